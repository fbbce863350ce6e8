using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using KRaftSharp.Protocol.Patterns;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Operations.Search.Matching;

/// <summary>A text or regular expression to find in UTF-8. Thread-safe.</summary>
internal sealed class TextPattern
{
    private static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(10);

    // A Regex allocates for each match when threads share it, so each core gets its own.
    private readonly Regex?[] _regexes = new Regex?[Environment.ProcessorCount];

    private readonly byte[]? _exact;
    private readonly RegexOptions? _options;

    /// <exception cref="FormatException">The regular expression is invalid, too complex, or needs backtracking.
    /// </exception>
    public TextPattern(string text, bool isRegex, bool ignoresCase)
    {
        Text = text;
        _exact = isRegex || ignoresCase ? null : Encoding.UTF8.GetBytes(text);
        if (!isRegex)
        {
            return;
        }

        if (PatternCost.Check(text) is { } reason)
        {
            throw new FormatException($"the regular expression is too complex: {reason}");
        }

        _options = RegexOptions.NonBacktracking | RegexOptions.CultureInvariant
            | (ignoresCase ? RegexOptions.IgnoreCase : RegexOptions.None);
        try
        {
            _ = RegexOfCore();
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            throw new FormatException(error.Message, error);
        }
    }

    public string Text { get; }

    public bool IsRegex => _options is not null;

    /// <summary>Checks whether the bytes are the whole text.</summary>
    public bool IsEqualTo(ReadOnlySpan<byte> bytes) =>
        _exact is not null ? bytes.SequenceEqual(_exact) : OrderOf(bytes) == 0;

    /// <summary>Returns a negative number if the bytes sort before the text, and a positive one if after it.</summary>
    public int OrderOf(ReadOnlySpan<byte> bytes)
    {
        if (_exact is not null)
        {
            return bytes.SequenceCompareTo(_exact);
        }

        // Convert only as many characters as the text has, and one more, which decides the order and can be a surrogate
        // pair. They fit on the stack, because SearchQuery limits the length of a condition.
        Span<char> start = stackalloc char[Text.Length + 2];
        Utf8.ToUtf16(bytes, start, out _, out int length);
        return start[..length].CompareTo(Text, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Returns false if no part of the bytes can match.</summary>
    public bool MayOccurIn(ReadOnlySpan<byte> bytes) => _exact is not null ? IsIn(bytes)
        : _options is not null || !Ascii.IsValid(Text) || IsIn(bytes, Encoding.Latin1);

    /// <exception cref="RegexMatchTimeoutException">The regular expression is too slow.</exception>
    public bool IsIn(ReadOnlySpan<byte> bytes) =>
        _exact is not null ? bytes.IndexOf(_exact) >= 0 : IsIn(bytes, Encoding.UTF8);

    private bool IsIn(ReadOnlySpan<byte> bytes, Encoding encoding)
    {
        byte[] buffer = BytePool.Rent(sizeof(char) * bytes.Length);
        Span<char> characters = MemoryMarshal.Cast<byte, char>(buffer.AsSpan());
        ReadOnlySpan<char> text = characters[..encoding.GetChars(bytes, characters)];
        bool isMatch = _options is null
            ? text.Contains(Text, StringComparison.OrdinalIgnoreCase)
            : RegexOfCore().IsMatch(text);
        BytePool.Return(buffer);
        return isMatch;
    }

    private Regex RegexOfCore() =>
        _regexes[Thread.GetCurrentProcessorId() % _regexes.Length] ??= new Regex(Text, _options!.Value, MatchTimeout);
}
