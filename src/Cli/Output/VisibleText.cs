using System.Buffers;
using System.Text;
using KRaftSharp.Protocol.Compression;

namespace KRaftSharp.Cli.Output;

/// <summary>Replaces the characters that control a terminal or end a line with escapes such as <c>\x1b</c>. Clients
/// choose group ids, keys and other text that an operator's terminal must not obey.</summary>
internal static class VisibleText
{
    /// <summary>Returns the text as one line without tabs.</summary>
    public static string Line(string text) => Escape(text, keepsLayout: false);

    /// <summary>Returns the text with its line feeds and tabs.</summary>
    public static string Block(string text) => Escape(text, keepsLayout: true);

    /// <summary>Writes UTF-8 like <see cref="Line"/> or <see cref="Block"/>. Other bytes become escapes too.</summary>
    public static void Write(PooledBytes output, ReadOnlySpan<byte> bytes, bool keepsLayout)
    {
        while (!bytes.IsEmpty)
        {
            bool isText = Rune.DecodeFromUtf8(bytes, out Rune letter, out int length) == OperationStatus.Done;
            if (isText && !IsHidden(letter.Value, keepsLayout))
            {
                output.Write(bytes[..length]);
                bytes = bytes[length..];
            }
            else
            {
                output.Write(Encoding.ASCII.GetBytes(isText ? EscapeOf(letter.Value) : $"\\x{bytes[0]:x2}"));
                bytes = bytes[(isText ? length : 1)..];
            }
        }
    }

    private static string Escape(string text, bool keepsLayout) => text.Any(letter => IsHidden(letter, keepsLayout))
        ? string.Concat(text.Select(letter => IsHidden(letter, keepsLayout) ? EscapeOf(letter) : letter.ToString()))
        : text;

    private static bool IsHidden(int letter, bool keepsLayout) => letter switch
    {
        '\n' or '\t' => !keepsLayout,
        < 0x20 or (>= 0x7f and <= 0x9f) => true,

        // Unicode's line ends, and its controls that reorder the rest of a line.
        (>= 0x2028 and <= 0x202e) or (>= 0x2066 and <= 0x2069) => true,
        _ => false,
    };

    private static string EscapeOf(int letter) => letter switch
    {
        '\n' => "\\n",
        '\r' => "\\r",
        '\t' => "\\t",
        < 0x80 => $"\\x{letter:x2}",
        _ => $"\\u{letter:x4}",
    };
}
