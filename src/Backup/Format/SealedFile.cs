using System.Globalization;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using static KRaftSharp.Backup.Format.DamagedFileException;

namespace KRaftSharp.Backup.Format;

/// <summary>The frame of points, summaries and indexes: a line with the SHA-256 of all that follows, a line with the
/// version and the length of the JSON, and the JSON in gzip.</summary>
/// <remarks>The checksum covers the version, so that damage cannot look like a newer format.</remarks>
internal static class SealedFile
{
    public const int Version = 1;

    /// <summary>The limit for any file, and for the JSON in it.</summary>
    public const int MaxBytes = 1 << 30;

    private const string Magic = "kraftsharp-backup";
    private const int ChecksumLength = 2 * SHA256.HashSizeInBytes;
    private const int MaxHeaderBytes = 100;

    // Deflate cannot compress by more than this factor. A header that claims a greater length is rejected before memory
    // is taken for it.
    private const int MaxCompression = 1040;

    public static byte[] Write<T>(T value, JsonTypeInfo<T> type) =>
        Seal(JsonSerializer.SerializeToUtf8Bytes(value, type), Version);

    public static byte[] Seal(ReadOnlySpan<byte> json, int version)
    {
        if (json.Length > MaxBytes)
        {
            throw new BackupException(
                "the description of this restore point needs more than 1 GiB",
                "divide the topics among several backups");
        }

        using MemoryStream rest = new();
        rest.Write(Encoding.ASCII.GetBytes($"{Magic} {version} {json.Length}\n"));
        using (GZipStream gzip = new(rest, CompressionLevel.Optimal, leaveOpen: true))
        {
            gzip.Write(json);
        }

        ReadOnlySpan<byte> bytes = rest.GetBuffer().AsSpan(0, (int)rest.Length);
        return [.. Encoding.ASCII.GetBytes(Hash(bytes) + "\n"), .. bytes];
    }

    /// <summary>Returns the checksum of a file that is whole.</summary>
    public static string ChecksumOf(byte[] file) => Encoding.ASCII.GetString(file, 0, ChecksumLength);

    /// <exception cref="BackupException">The file is damaged, or has a newer format.</exception>
    public static T Read<T>(string key, byte[] file, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(Unseal(key, file), type) ?? throw new JsonException();
        }
        catch (Exception error) when (error is JsonException or InvalidDataException or EndOfStreamException)
        {
            throw Corrupt(key, "its contents cannot be read");
        }
    }

    public static byte[] Unseal(string key, byte[] file)
    {
        const int HeaderAt = ChecksumLength + 1;
        ThrowUnless(
            file.Length > HeaderAt && file[ChecksumLength] == '\n' && ChecksumOf(file) == Hash(file.AsSpan(HeaderAt)),
            key, "its checksum is wrong");
        int headerBytes = file.AsSpan(HeaderAt, Math.Min(MaxHeaderBytes, file.Length - HeaderAt)).IndexOf((byte)'\n');
        string[] header = Encoding.ASCII.GetString(file, HeaderAt, Math.Max(headerBytes, 0)).Split(' ');
        int version = header is [Magic, var digits, ..] ? NumberIn(digits) : -1;
        if (version > Version)
        {
            throw new BackupException(
                $"the file {key} has the format version {version}, and this release reads up to {Version}",
                "use a newer release of kraftsharp");
        }

        int length = header is [_, _, var count] ? NumberIn(count) : -1;
        ThrowUnless(
            version == Version && length >= 0 && length <= Math.Min(MaxBytes, (long)file.Length * MaxCompression),
            key, "its header is wrong");
        int bodyAt = HeaderAt + headerBytes + 1;
        using GZipStream gzip = new(new MemoryStream(file, bodyAt, file.Length - bodyAt), CompressionMode.Decompress);
        byte[] json = new byte[length];
        gzip.ReadExactly(json);
        return json;
    }

    private static string Hash(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    private static int NumberIn(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : -1;
}
