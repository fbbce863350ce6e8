using System.Text;
using System.Text.Unicode;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Cli.Input;

/// <summary>Reads a text file or a named pipe whole.</summary>
internal static class TextFile
{
    public const string EncodingHint = "save it as UTF-8, or give its --encoding, such as windows-1252";

    private const int MaxBytes = 32 * 1024 * 1024;

    // With its byte order mark as the preamble, the reader keeps this encoding instead of a lenient one.
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: true, true);

    /// <summary>Reads a file and decodes it with <see cref="Decode"/>.</summary>
    /// <exception cref="InvalidDataException">The file is larger than 32 MiB, or is not Unicode.</exception>
    public static string Read(string path) => Decode(ReadBytes(path), path);

    /// <summary>Reads a file and decodes it with <see cref="DecodeProperties"/>.</summary>
    public static string ReadProperties(string path) => DecodeProperties(ReadBytes(path));

    /// <summary>Decodes UTF-8, or the encoding that a byte order mark specifies.</summary>
    /// <exception cref="InvalidDataException">The bytes are not UTF-8.</exception>
    public static string Decode(byte[] bytes, string name)
    {
        try
        {
            return ByteOrderMark.Decode(bytes, StrictUtf8);
        }
        catch (DecoderFallbackException error)
        {
            throw new InvalidDataException($"{name} is not UTF-8; save it in that encoding", error);
        }
    }

    /// <summary>Decodes a file of Java properties. Kafka reads those as ISO 8859-1, so that is accepted too.</summary>
    public static string DecodeProperties(byte[] bytes) =>
        ByteOrderMark.Decode(bytes, Utf8.IsValid(bytes) ? Encoding.UTF8 : Encoding.Latin1);

    // .NET reports a directory as "access denied".
    public static FileStream Open(string path) => Directory.Exists(path)
        ? throw new IOException($"{path} is a directory, not a file")
        : File.OpenRead(path);

    /// <summary>Shortens input that an error message quotes.</summary>
    public static string Excerpt(string text) => text.Length <= 80 ? text : text[..80] + "...";

    private static byte[] ReadBytes(string path)
    {
        using FileStream file = Open(path);
        using MemoryStream bytes = new();
        byte[] chunk = new byte[64 * 1024];
        while (file.Read(chunk) is > 0 and int read)
        {
            if (bytes.Length + read > MaxBytes)
            {
                throw new InvalidDataException($"{path} is larger than {MaxBytes >> 20} MiB, the limit of a text file");
            }

            bytes.Write(chunk, 0, read);
        }

        return bytes.ToArray();
    }
}
