using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace KRaftSharp.Testing.Records;

/// <summary>Shows bytes as UTF-8 text, with <c>\xFF</c> escapes for invalid bytes. The usual replacement character
/// would make different bytes look equal.</summary>
internal static class ByteText
{
    public static string Of(ReadOnlySpan<byte> bytes)
    {
        StringBuilder text = new(bytes.Length);
        Span<char> decoded = new char[bytes.Length];
        while (true)
        {
            Utf8.ToUtf16(bytes, decoded, out int read, out int written, replaceInvalidSequences: false);
            text.Append(decoded[..written]);
            if (read == bytes.Length)
            {
                return text.ToString();
            }

            text.Append(CultureInfo.InvariantCulture, $"\\x{bytes[read]:X2}");
            bytes = bytes[(read + 1)..];
        }
    }
}
