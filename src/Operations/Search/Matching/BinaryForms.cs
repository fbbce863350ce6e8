using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace KRaftSharp.Operations.Search.Matching;

/// <summary>The bytes that a searched text stands for, beside its own: those that the plain serializers write for it,
/// and those that the console or a terminal shows as this text. Thread-safe.</summary>
/// <remarks>A search for the key 42 must find <c>00 00 00 2a</c>. But the short 12594 has the bytes of the text 12, and
/// a search of a topic with text keys must not return that record. Such a form is no hit.</remarks>
internal sealed partial class BinaryForms
{
    private const int UuidBytes = 16;

    private readonly List<byte[]> _numbers = [];
    private readonly List<byte[]> _numbersLikeText = [];
    private readonly List<byte[]> _others = [];

    /// <param name="isWhole">True for a key or a header, which the user may have copied in base64.</param>
    public BinaryForms(string text, bool isWhole)
    {
        foreach (PlainFormat format in PlainFormat.All.Where(one => one != PlainFormat.Hex))
        {
            if (format.ToBytes(text) is not { } bytes)
            {
                continue;
            }

            IsNumber = bytes.Length < UuidBytes;
            if (!IsNumber)
            {
                _others.Add(bytes);
            }
            else if (!IsRounded(text, format.ToText(bytes)))
            {
                (PlainFormat.IsText(bytes) ? _numbersLikeText : _numbers).Add(bytes);
            }
        }

        if (!IsNumber)
        {
            // The console writes the word hex before the digits.
            byte[]? hex = PlainFormat.Hex.ToBytes(text.StartsWith("hex ", StringComparison.Ordinal) ? text[4..] : text);
            byte[]?[] spelt = [hex, isWhole && Base64.IsValid(text) ? Convert.FromBase64String(text) : null];
            _others.AddRange(spelt.OfType<byte[]>().Where(bytes => !PlainFormat.IsText(bytes)));
        }

        byte[] own = Encoding.UTF8.GetBytes(text);
        _others.Add(FromEscapes(text));
        _others.RemoveAll(bytes => bytes.AsSpan().SequenceEqual(own));
    }

    public bool IsNumber { get; }

    /// <summary>Returns false if the records of a batch have no key, value or header in one of these forms.</summary>
    public bool MayOccurIn(ReadOnlySpan<byte> payload) =>
        (_numbers.Count + _numbersLikeText.Count > 0 && HasNumber(payload)) || Contains(payload, size: null);

    /// <summary>True if the bytes are the text in one of its forms.</summary>
    public bool Names(ReadOnlySpan<byte> bytes) => IsAmong(_numbers, bytes) || IsAmong(_others, bytes);

    /// <summary>Like <see cref="Names"/>, but a UUID is long enough to be recognized within other bytes.</summary>
    public bool AreIn(ReadOnlySpan<byte> bytes) => Names(bytes) || Contains(bytes, UuidBytes);

    /// <summary>True if the bytes are the number in a binary form, but are also a text and are shown as that.</summary>
    public bool IsNumberLikeText(ReadOnlySpan<byte> bytes) => IsAmong(_numbersLikeText, bytes);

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

    // A terminal shows a byte as \x00, and JSON as \u0000. Split puts the digits of each \x at an odd index.
    private static byte[] FromEscapes(string text) =>
    [
        .. ByteEscape().Split(text).SelectMany((part, index) =>
            index % 2 == 1 ? Convert.FromHexString(part) : Encoding.UTF8.GetBytes(JsonEscapes.Unescape(part))),
    ];

    // A float cannot hold 16777217, and has the bytes of 16777216 for it.
    private static bool IsRounded(string text, string? shown) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out long integer)
        && decimal.TryParse(shown, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal stored)
        && stored != integer;

    // A number is a whole key, value or header of 2, 4 or 8 bytes. A record stores twice that length in the byte before
    // it, so one pass over the batch finds the places of all five forms.
    private bool HasNumber(ReadOnlySpan<byte> payload)
    {
        while (payload.IndexOfAny((byte)4, (byte)8, (byte)16) is >= 0 and int at)
        {
            int size = payload[at] / 2;
            payload = payload[(at + 1)..];
            if (size <= payload.Length && (IsAmong(_numbers, payload[..size]) || IsNumberLikeText(payload[..size])))
            {
                return true;
            }
        }

        return false;
    }

    private bool Contains(ReadOnlySpan<byte> bytes, int? size)
    {
        foreach (byte[] form in _others)
        {
            if (form.Length == (size ?? form.Length) && bytes.IndexOf(form) >= 0)
            {
                return true;
            }
        }

        return false;
    }

    [GeneratedRegex(@"\\x([0-9A-Fa-f]{2})")]
    private static partial Regex ByteEscape();
}
