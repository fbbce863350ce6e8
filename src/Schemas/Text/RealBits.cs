using System.Globalization;
using System.Numerics;

namespace KRaftSharp.Schemas.Text;

/// <summary>Converts between JSON and the bits of a float or a double.</summary>
internal sealed class RealBits
{
    public static readonly RealBits Float = new(sizeof(float), infinity: 0x7F80_0000);
    public static readonly RealBits Double = new(sizeof(double), infinity: 0x7FF0_0000_0000_0000);

    private readonly ulong _sign;
    private readonly ulong _infinity;
    private readonly (string Word, ulong Bits)[] _words;

    private RealBits(int size, ulong infinity)
    {
        (Size, _sign, _infinity) = (size, 1UL << ((8 * size) - 1), infinity);

        // The NaN of Java has the sign bit clear, and that of .NET has it set. So each gets a word of its own.
        ulong quiet = infinity | (infinity >> 1);
        _words = [("NaN", quiet), ("-NaN", _sign | quiet), ("Infinity", infinity), ("-Infinity", _sign | infinity)];
    }

    public int Size { get; }

    public bool IsFinite(ulong bits) => (bits & _infinity) != _infinity;

    /// <summary>Returns a number, or a word for the values that JSON lacks.</summary>
    public object ToJson(ulong bits)
    {
        if (!IsFinite(bits))
        {
            return _words.FirstOrDefault(one => one.Bits == bits).Word ?? $"NaN(0x{bits:x})";
        }

        return this == Float
            ? JsonNumber.Of(BitConverter.UInt32BitsToSingle((uint)bits))
            : JsonNumber.Of(BitConverter.UInt64BitsToDouble(bits));
    }

    /// <summary>Returns null for a text that <see cref="ToJson"/> never gives.</summary>
    public ulong? FromWord(string word)
    {
        ulong bits = _words.FirstOrDefault(one => one.Word == word).Bits;
        if (word is ['N', 'a', 'N', '(', '0', 'x', .. var digits, ')']
            && ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong given))
        {
            bits = given & (_sign | (_sign - 1));
        }

        return word.Equals(ToJson(bits)) ? bits : null;
    }

    /// <summary>Returns the nearest value, or null if the number would become infinite or zero.</summary>
    public ulong? FromNumber(ReadOnlySpan<byte> number)
    {
        ulong bits = this == Float
            ? BitConverter.SingleToUInt32Bits(float.Parse(number, CultureInfo.InvariantCulture))
            : BitConverter.DoubleToUInt64Bits(double.Parse(number, CultureInfo.InvariantCulture));
        ReadOnlySpan<byte> digits = number.IndexOfAny("eE"u8) is >= 0 and int end ? number[..end] : number;
        bool isLost = (bits & ~_sign) == 0 && digits.ContainsAnyInRange((byte)'1', (byte)'9');
        return IsFinite(bits) && !isLost ? bits : null;
    }

    /// <summary>True if the finite bits stand for exactly this number, even for a reader that widens a float to a
    /// double. For example, a float holds 0.5, but not 0.1.</summary>
    public bool Holds(ulong bits, ExactNumber number)
    {
        double value = this == Float
            ? BitConverter.UInt32BitsToSingle((uint)bits)
            : BitConverter.UInt64BitsToDouble(bits);

        // Print an integer with all its digits. The shortest form of a large one ends in zeros that the real value does
        // not have.
        IFormattable digits = double.IsInteger(value) ? new BigInteger(value) : (IFormattable)value;
        return ExactNumber.Parse(digits.ToString("R", CultureInfo.InvariantCulture)) == number;
    }
}
