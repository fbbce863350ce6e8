using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using KRaftSharp.Operations;

namespace KRaftSharp.Server.Admin.Search.Matching;

/// <summary>The bytes that a searched text stands for, beside its own: those that the plain serializers write for it,
/// and those that the console or a terminal shows as this text. Thread-safe.</summary>
/// <remarks>A search for the key 42 must find <c>00 00 00 2a</c>. But the short 12594 has the bytes of the text 12, and
/// a search of a topic with text keys must not return that record. Such a form is no hit. It only causes a warning if
/// the search finds nothing else.</remarks>
internal sealed partial class BinaryForms
{
    private const int UuidBytes = 16;

    private readonly byte[] _text;
    private readonly bool _isWhole;
    private readonly long? _integer;
    private readonly List<byte[]> _certain = [];
    private readonly List<byte[]> _doubtful = [];

    // The digits cafe can be a word, or the start of a hash. So binary data that has such a part is only a warning.
    private readonly List<byte[]> _parts;

    /// <param name="isWhole">True for a key or a header, which the user may have copied in base64.</param>
    public BinaryForms(string text, bool isWhole)
    {
        (_text, _isWhole) = (Encoding.UTF8.GetBytes(text), isWhole);
        _integer = long.TryParse(text, CultureInfo.InvariantCulture, out long integer) ? integer : null;
        foreach (PlainFormat format in PlainFormat.All.Where(one => one != PlainFormat.Hex))
        {
            if (format.ToBytes(text) is not { } bytes)
            {
                continue;
            }

            IsNumber = bytes.Length < UuidBytes;
            bool isDoubtful = IsNumber && (IsRounded(format.ToText(bytes)) || PlainFormat.IsText(bytes));
            (isDoubtful ? _doubtful : _certain).Add(bytes);

            // Some applications write little-endian numbers, as BitConverter does.
            _doubtful.AddRange(IsNumber ? [[.. Enumerable.Reverse(bytes)]] : []);
        }

        // An unsigned number has the bytes of a negative one.
        if (ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong unsigned))
        {
            byte[] bytes = Convert.FromHexString($"{unsigned:x16}");
            int size = unsigned switch { <= ushort.MaxValue => 2, <= uint.MaxValue => 4, _ => 8 };
            _doubtful.Add(bytes[^size..]);
        }

        // Without a schema id, Protobuf's {id: "a"} and Avro's "a" are the text after its length.
        if (isWhole && _text.Length is > 0 and < 64)
        {
            _doubtful.AddRange([[0x0a, (byte)_text.Length, .. _text], [(byte)(2 * _text.Length), .. _text]]);
        }

        // The console writes the word hex before the digits.
        string digits = text.StartsWith("hex ", StringComparison.Ordinal) ? text[4..] : text;
        byte[]? hex = PlainFormat.Hex.ToBytes(digits);
        byte[]?[] spelt = [hex, isWhole && Base64.IsValid(text) ? Convert.FromBase64String(text) : null];
        (IsNumber ? _doubtful : _certain).AddRange(spelt.OfType<byte[]>().Where(bytes => !PlainFormat.IsText(bytes)));
        _certain.Add(FromEscapes(text));
        _certain.RemoveAll(bytes => bytes.AsSpan().SequenceEqual(_text));

        // A short hash such as 5feceb6 ends in half a byte, which is left out.
        byte[]? part = hex ?? PlainFormat.Hex.ToBytes($"{digits}0")?[..^1];
        _parts = UuidStartsOf(text);
        if (!IsNumber && part is [_, ..] && !IsAmong(_certain, part))
        {
            _parts.Add(part);
        }
    }

    public bool IsNumber { get; }

    /// <summary>True for a regular expression with a digit, whose binary forms cannot be listed.</summary>
    public bool MayBeAnyNumber { get; init; }

    /// <summary>Returns false if a batch has no record for which <see cref="Names"/>, <see cref="AreIn"/> or
    /// <see cref="MayBeIn"/> is true, unless it also has the text itself.</summary>
    public bool MayOccurIn(ReadOnlySpan<byte> payload) => IsNumber || MayBeAnyNumber || HasPart(payload);

    /// <summary>True if the bytes are the text in one of its forms.</summary>
    public bool Names(ReadOnlySpan<byte> bytes) => IsAmong(_certain, bytes);

    /// <summary>Like <see cref="Names"/>, but a UUID is long enough to be recognized within other bytes.</summary>
    public bool AreIn(ReadOnlySpan<byte> bytes) => Names(bytes) || Contains(bytes, _certain, UuidBytes);

    /// <summary>True if bytes that are no hit may still hold the value, in a form that the search does not know.
    /// </summary>
    /// <param name="mayBePlain">True for a key or header, which counts as one number or UUID if it has such a size.
    /// </param>
    public bool MayBeIn(ReadOnlySpan<byte> bytes, bool mayBePlain = true)
    {
        bool mayHide = IsNumber
            ? !mayBePlain || bytes.Length is not (2 or 4 or 8 or UuidBytes) || HasHalf(bytes)
                || (bytes.Length == UuidBytes && Contains(bytes, _parts))
                || (_integer is { } number && VarintKeys.Has(bytes, number, _text))
            : (_isWhole && _text.Length > 0 && bytes.IndexOf(_text) >= 0) || HasPart(bytes);
        return IsAmong(_doubtful, bytes) || ((mayHide || MayBeAnyNumber) && !PlainFormat.IsColouredText(bytes));
    }

    // People copy the first digits of a UUID. Java stores them in that order, and .NET reverses the first three groups.
    private static List<byte[]> UuidStartsOf(string text)
    {
        string digits = text.Replace("-", "", StringComparison.Ordinal);
        if (!UuidStart().IsMatch(text) || digits.Length >= 2 * UuidBytes)
        {
            return [];
        }

        Guid id = Guid.ParseExact(digits.PadRight(2 * UuidBytes, '0'), "N");
        int wholeGroups = digits.Length switch { < 12 => 4, < 16 => 6, _ => digits.Length / 2 };
        return [id.ToByteArray(bigEndian: true)[..(digits.Length / 2)], id.ToByteArray()[..wholeGroups]];
    }

    private static bool IsAmong(List<byte[]> forms, ReadOnlySpan<byte> bytes)
    {
        foreach (byte[] form in forms)
        {
            if (bytes.SequenceEqual(form))
            {
                return true;
            }
        }

        return false;
    }

    private static bool Contains(ReadOnlySpan<byte> bytes, List<byte[]> forms, int? size = null)
    {
        foreach (byte[] form in forms)
        {
            if (form.Length == (size ?? form.Length) && bytes.IndexOf(form) >= 0)
            {
                return true;
            }
        }

        return false;
    }

    // A terminal shows a byte as \x00, and JSON as \u0000. Split puts the digits of each \x at an odd index.
    private static byte[] FromEscapes(string text) =>
    [
        .. ByteEscape().Split(text).SelectMany((part, index) =>
            index % 2 == 1 ? Convert.FromHexString(part) : Encoding.UTF8.GetBytes(JsonEscapes.Unescape(part))),
    ];

    // A float cannot hold 16777217, and has the bytes of 16777216 for it.
    private bool IsRounded(string? shown) => _integer is { } integer
        && decimal.TryParse(shown, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal stored)
        && stored != integer;

    private bool HasPart(ReadOnlySpan<byte> bytes) => Contains(bytes, _certain) || Contains(bytes, _parts);

    // A key can be made of two numbers, as that of a window in Kafka Streams is.
    private bool HasHalf(ReadOnlySpan<byte> bytes) => bytes.Length >= sizeof(long)
        && (IsPart(bytes[..(bytes.Length / 2)]) || IsPart(bytes[(bytes.Length / 2)..]));

    private bool IsPart(ReadOnlySpan<byte> half) => Names(half) || IsAmong(_doubtful, half) || HasHalf(half);

    [GeneratedRegex(@"\\x([0-9A-Fa-f]{2})")]
    private static partial Regex ByteEscape();

    [GeneratedRegex(@"\A[0-9A-Fa-f]{8}[0-9A-Fa-f-]*\z")]
    private static partial Regex UuidStart();
}
