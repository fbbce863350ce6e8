using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Text;

namespace KRaftSharp.Operations.Search.Matching;

/// <summary>Looks in one pass for a word, and for a <c>\uXXXX</c> of any of its characters. Thread-safe.</summary>
/// <remarks>Most of a search for a plain word is this pass over each batch. A second pass for the escapes would make it
/// a third slower, and more than twice as slow if each record has an escape of some other character.</remarks>
internal sealed class WordScan
{
    // The position of the third of the four digits of an escape, and the bit that makes a letter among them lower case.
    private const int DigitAt = 4;
    private const byte LowerCase = 0x20;

    private readonly byte[] _word;
    private readonly string _characters;
    private readonly byte _lowestDigit;
    private readonly byte _digitRange;

    /// <param name="word">Not empty.</param>
    /// <param name="characters">The characters whose escapes count.</param>
    public WordScan(string word, string characters)
    {
        (_word, _characters) = (Encoding.UTF8.GetBytes(word), characters);
        char[] digits = [.. characters.Select(character => "0123456789abcdef"[(character >> 4) & 15])];
        (_lowestDigit, _digitRange) = ((byte)digits.Min(), (byte)(digits.Max() - digits.Min()));
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool IsInOrEscaped(ReadOnlySpan<byte> bytes)
    {
        (int middle, int last) = (_word.Length / 2, _word.Length - 1);
        Vector256<byte> first = Vector256.Create(_word[0]), second = Vector256.Create(_word[middle]);
        Vector256<byte> third = Vector256.Create(_word[last]), backslash = Vector256.Create((byte)'\\');
        Vector256<byte> lowest = Vector256.Create(_lowestDigit), range = Vector256.Create(_digitRange);
        ref byte start = ref MemoryMarshal.GetReference(bytes);

        // Test 32 positions at once. Comparing three bytes of the word, or two bytes of an escape, rules out nearly all
        // of them. The loop ends early enough that each load stays in bounds, and the rest is searched below.
        int at = 0;
        for (int end = bytes.Length - Math.Max(last, DigitAt) - Vector256<byte>.Count; at <= end;)
        {
            ref byte block = ref Unsafe.Add(ref start, at);
            Vector256<byte> here = Vector256.LoadUnsafe(ref block);
            Vector256<byte> digits = Vector256.LoadUnsafe(ref block, DigitAt) | Vector256.Create(LowerCase);
            Vector256<byte> likely = (Vector256.Equals(here, first)
                & Vector256.Equals(Vector256.LoadUnsafe(ref block, (uint)middle), second)
                & Vector256.Equals(Vector256.LoadUnsafe(ref block, (uint)last), third))
                | (Vector256.Equals(here, backslash) & Vector256.LessThanOrEqual(digits - lowest, range));
            for (uint places = likely.ExtractMostSignificantBits(); places != 0; places &= places - 1)
            {
                if (IsAtStart(bytes[(at + BitOperations.TrailingZeroCount(places))..]))
                {
                    return true;
                }
            }

            at += Vector256<byte>.Count;
        }

        bytes = bytes[at..];
        for (; bytes.IndexOfAny(_word[0], (byte)'\\') is >= 0 and int next; bytes = bytes[(next + 1)..])
        {
            if (IsAtStart(bytes[next..]))
            {
                return true;
            }
        }

        return false;
    }

    private bool IsAtStart(ReadOnlySpan<byte> bytes) => bytes.StartsWith(_word)
        || (JsonEscapes.UnitAt(bytes) is { } unit && _characters.Contains(unit, StringComparison.Ordinal));
}
