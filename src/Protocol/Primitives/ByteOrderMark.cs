using System.Text;

namespace KRaftSharp.Protocol.Primitives;

/// <summary>Reads text that may begin with a byte order mark, as editors on Windows save it.</summary>
public static class ByteOrderMark
{
    /// <summary>Decodes the encoding that the mark specifies, or <paramref name="unmarked"/>, by default UTF-8.
    /// </summary>
    public static string Decode(byte[] bytes, Encoding? unmarked = null)
    {
        using StreamReader reader = new(new MemoryStream(bytes), unmarked ?? Encoding.UTF8);
        return reader.ReadToEnd();
    }

    /// <summary>Returns the length of the mark at the start of UTF-8, or 0.</summary>
    public static int LengthIn(ReadOnlySpan<byte> utf8) =>
        utf8.StartsWith(Encoding.UTF8.Preamble) ? Encoding.UTF8.Preamble.Length : 0;
}
