using System.Text;
using System.Text.Unicode;

namespace KRaftSharp.Cli.Input;

/// <summary>Reads a text file or a named pipe whole.</summary>
internal static class TextFile
{
    private const int MaxBytes = 32 * 1024 * 1024;

    /// <summary>Reads a file and decodes it with <see cref="Decode"/>.</summary>
    /// <exception cref="InvalidDataException">The file is larger than 32 MiB.</exception>
    public static string Read(string path)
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

        return Decode(bytes.ToArray());
    }

    /// <summary>Decodes the encoding that a byte order mark names, else UTF-8, else ISO 8859-1.</summary>
    public static string Decode(byte[] bytes)
    {
        using StreamReader reader = new(new MemoryStream(bytes), Utf8.IsValid(bytes) ? Encoding.UTF8 : Encoding.Latin1);
        return reader.ReadToEnd();
    }

    // .NET reports a directory as "access denied".
    public static FileStream Open(string path) => Directory.Exists(path)
        ? throw new IOException($"{path} is a directory, not a file")
        : File.OpenRead(path);

    /// <summary>Shortens input that an error message quotes.</summary>
    public static string Excerpt(string text) => text.Length <= 80 ? text : text[..80] + "...";
}
