using System.Buffers;
using System.Globalization;
using System.Text;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Operations.Search.Matching;

/// <summary>Undoes the escapes of JSON, which hide text from a search of the stored bytes. System.Text.Json stores
/// <c>O'Brien</c> as <c>O\u0027Brien</c>, and people see and search the former.</summary>
/// <remarks>The input need not be valid or complete. What is no escape stays as it is.</remarks>
internal static class JsonEscapes
{
    private const int UnitLength = 6;

    /// <summary>True if the bytes begin like an object, an array or a string.</summary>
    public static bool LooksLikeJson(ReadOnlySpan<byte> bytes) =>
        bytes[ByteOrderMark.LengthIn(bytes)..].TrimStart(" \t\r\n"u8)
            is [(byte)'{' or (byte)'[' or (byte)'"', ..];

    /// <summary>Returns the UTF-16 unit of the <c>\uXXXX</c> at the start, or null.</summary>
    public static char? UnitAt(ReadOnlySpan<byte> bytes) => bytes is [(byte)'\\', (byte)'u', _, _, _, _, ..]
        && ushort.TryParse(bytes[2..UnitLength], NumberStyles.AllowHexSpecifier, null, out ushort unit)
            ? (char)unit
            : null;

    /// <summary>Replaces each escape with its character, and returns the length, which never grows.</summary>
    public static int Unescape(ReadOnlySpan<byte> json, Span<byte> output)
    {
        int length = 0;
        while (json.IndexOf((byte)'\\') is >= 0 and int at)
        {
            json[..at].CopyTo(output[length..]);
            json = json[at..];
            length += at + Read(ref json).EncodeToUtf8(output[(length + at)..]);
        }

        json.CopyTo(output[length..]);
        return length + json.Length;
    }

    public static string Unescape(string text)
    {
        byte[] output = Encoding.UTF8.GetBytes(text);
        return Encoding.UTF8.GetString(output, 0, Unescape([.. output], output));
    }

    /// <summary>Returns the content of the next string with its escapes, and moves behind it. At the end of the JSON,
    /// both are empty.</summary>
    public static ReadOnlySpan<byte> TakeString(scoped ref ReadOnlySpan<byte> json)
    {
        ReadOnlySpan<byte> rest = json.IndexOf((byte)'"') is >= 0 and int quote ? json[(quote + 1)..] : [];
        int end = 0;
        while (end < rest.Length && rest[end] != '"')
        {
            end += rest[end] == '\\' ? 2 : 1;
        }

        json = rest[Math.Min(end + 1, rest.Length)..];
        return rest[..Math.Min(end, rest.Length)];
    }

    /// <summary>Returns the form that all spellings of a JSON text share: without white space between its tokens, and
    /// with escapes only for quotes and backslashes. Numbers and the order of names stay as they are.</summary>
    public static byte[] Normalize(ReadOnlySpan<byte> json)
    {
        ArrayBufferWriter<byte> output = new(json.Length + 4);
        for (bool isInString = false; !json.IsEmpty;)
        {
            if (json[0] == '\\')
            {
                Rune character = Read(ref json);
                output.Write(character.Value is '"' or '\\' ? "\\"u8 : []);
                output.Advance(character.EncodeToUtf8(output.GetSpan(4)));
                continue;
            }

            isInString ^= json[0] == '"';
            output.Write(isInString || !" \t\r\n"u8.Contains(json[0]) ? json[..1] : []);
            json = json[1..];
        }

        return output.WrittenSpan.ToArray();
    }

    /// <summary>Takes the escape at the start, or only its backslash if it is invalid.</summary>
    private static Rune Read(ref ReadOnlySpan<byte> json)
    {
        (Rune character, int length) = (new Rune('\\'), 1);
        if (UnitAt(json) is { } unit)
        {
            if (Rune.TryCreate(unit, out Rune single))
            {
                (character, length) = (single, UnitLength);
            }
            else if (UnitAt(json[UnitLength..]) is { } low && Rune.TryCreate(unit, low, out Rune pair))
            {
                (character, length) = (pair, 2 * UnitLength);
            }
        }
        else if (json.Length > 1 && "\"\\/bfnrt"u8.IndexOf(json[1]) is >= 0 and int index)
        {
            (character, length) = (new Rune("\"\\/\b\f\n\r\t"[index]), 2);
        }

        json = json[length..];
        return character;
    }
}
