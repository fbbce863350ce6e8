using System.Buffers;
using System.Globalization;
using System.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>The strings of a .proto file and their escapes.</summary>
/// <remarks>Such a string is a run of bytes. Here it is text, in which a byte that is no part of a UTF-8 character is
/// a lone surrogate from U+DC80 to U+DCFF.</remarks>
internal static class ProtoStrings
{
    private const int LoneByte = 0xDC00;
    private const string Specials = "\n\r\t\\'\"\a\b\f\v";
    private const string Letters = "nrt\\'\"abfv";

    // In a default value, a descriptor escapes only the first six of Specials by a letter, and the others in octal.
    private const int SpecialsOfDefaults = 6;

    public static string FromBytes(ReadOnlySpan<byte> bytes)
    {
        StringBuilder text = new(bytes.Length);
        Span<char> pair = stackalloc char[2];
        while (!bytes.IsEmpty)
        {
            bool isText = Rune.DecodeFromUtf8(bytes, out Rune rune, out int length) == OperationStatus.Done;
            _ = isText ? text.Append(pair[..rune.EncodeToUtf16(pair)]) : text.Append((char)(LoneByte + bytes[0]));
            bytes = bytes[(isText ? length : 1)..];
        }

        return text.ToString();
    }

    public static byte[] ToBytes(ReadOnlySpan<char> text)
    {
        ArrayBufferWriter<byte> bytes = new(text.Length + 1);
        Append(text, bytes);
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Returns a literal with its quotes.</summary>
    public static string Quote(ReadOnlySpan<char> text)
    {
        StringBuilder quoted = new("\"", text.Length + 2);
        while (!text.IsEmpty)
        {
            bool isText = Rune.DecodeFromUtf16(text, out _, out int length) == OperationStatus.Done;
            _ = Specials.IndexOf(text[0]) switch
            {
                >= 0 and int at => quoted.Append('\\').Append(Letters[at]),
                _ when isText && text[0] != '\0' => quoted.Append(text[..length]),
                _ => AppendOctal(quoted, (byte)text[0]),
            };
            text = text[length..];
        }

        return quoted.Append('"').ToString();
    }

    /// <summary>Spells the default of a bytes field as a descriptor has it.</summary>
    public static string EscapeDefault(string text)
    {
        StringBuilder escaped = new();
        foreach (byte code in ToBytes(text))
        {
            _ = Specials.IndexOf((char)code, 0, SpecialsOfDefaults) switch
            {
                >= 0 and int at => escaped.Append('\\').Append(Letters[at]),
                _ when code is >= (byte)' ' and <= (byte)'~' => escaped.Append((char)code),
                _ => AppendOctal(escaped, code),
            };
        }

        return escaped.ToString();
    }

    /// <summary>Returns the value of the text between two quotes.</summary>
    public static string Unescape(ReadOnlySpan<char> text)
    {
        ArrayBufferWriter<byte> bytes = new(text.Length + 1);
        while (text.IndexOf('\\') is >= 0 and int at && at < text.Length - 1)
        {
            Append(text[..at], bytes);
            text = text[(at + 1)..];
            AppendEscape(ref text, bytes);
        }

        Append(text, bytes);
        return FromBytes(bytes.WrittenSpan);
    }

    private static StringBuilder AppendOctal(StringBuilder text, byte code) =>
        text.Append(CultureInfo.InvariantCulture, $"\\{code >> 6}{(code >> 3) & 7}{code & 7}");

    private static void Append(ReadOnlySpan<char> text, ArrayBufferWriter<byte> bytes)
    {
        while (!text.IsEmpty)
        {
            if (Rune.DecodeFromUtf16(text, out Rune rune, out int length) == OperationStatus.Done)
            {
                bytes.Advance(rune.EncodeToUtf8(bytes.GetSpan(rune.Utf8SequenceLength)));
            }
            else
            {
                bytes.Write([(byte)text[0]]);
            }

            text = text[length..];
        }
    }

    // An escape that protoc does not know stands for its letter, as in Confluent's registry.
    private static void AppendEscape(ref ReadOnlySpan<char> text, ArrayBufferWriter<byte> bytes)
    {
        if ((Take(ref text, "", 8, 1, 3) ?? Take(ref text, "x", 16, 1, 2) ?? Take(ref text, "X", 16, 1, 2)) is { } code)
        {
            bytes.Write([(byte)code]);
        }
        else if ((Take(ref text, "u", 16, 4, 4) ?? Take(ref text, "U", 16, 8, 8)) is { } point)
        {
            if (point is >= 0xD800 and < 0xDC00
                && Take(ref text, "\\u", 16, 4, 4) is >= 0xDC00 and < 0xE000 and var low)
            {
                point = char.ConvertToUtf32((char)point, (char)low);
            }

            Rune rune = point <= int.MaxValue && Rune.IsValid((int)point)
                ? new Rune((int)point)
                : throw new FormatException($"U+{point:X4} in a string is no character");
            Append(rune.ToString(), bytes);
        }
        else if (Letters.IndexOf(text[0]) is >= 0 and int at)
        {
            bytes.Write([(byte)Specials[at]]);
            text = text[1..];
        }
    }

    /// <summary>Reads a prefix and the digits after it, or nothing.</summary>
    private static long? Take(ref ReadOnlySpan<char> text, string prefix, int radix, int minDigits, int maxDigits)
    {
        ReadOnlySpan<char> digits = text.StartsWith(prefix) ? text[prefix.Length..] : [];
        (int count, long value) = (0, 0);
        for (; count < Math.Min(maxDigits, digits.Length) && ProtoLexer.DigitOf(digits[count]) < radix; count++)
        {
            value = (value * radix) + ProtoLexer.DigitOf(digits[count]);
        }

        text = count < minDigits ? text : digits[count..];
        return count < minDigits ? null : value;
    }
}
