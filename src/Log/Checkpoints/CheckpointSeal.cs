using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Checkpoints;

/// <summary>The checksum of a checkpoint file. Without it, one flipped bit in a log start deletes records on all
/// replicas.</summary>
/// <remarks>Kafka rejects a further line or field, and a second file would be outdated after Kafka has run. But it
/// ignores white space after an entry. So the last line ends with the CRC-32C as 32 spaces and tabs.</remarks>
internal static class CheckpointSeal
{
    private const int Bits = 32;
    private const int HeaderLines = 2;

    public static byte[] Add(byte[] text) =>
        text.AsSpan().Count((byte)'\n') > HeaderLines ? [.. text.AsSpan(..^1), .. Of(text.AsSpan(..^1))] : text;

    /// <summary>True if the file has a checksum, and that is wrong.</summary>
    /// <remarks>The last 31 characters are enough to recognize a checksum. Damage can turn the first one into a digit,
    /// which would otherwise pass as a part of the last offset.</remarks>
    public static bool IsBroken(ReadOnlySpan<byte> file) =>
        file.Length - Bits - 1 is > 0 and int end && !file.Slice(end + 1, Bits - 1).ContainsAnyExcept(" \t"u8)
        && !file[end..].SequenceEqual(Of(file[..end]));

    /// <summary>True if a file with entries was written by Apache Kafka or an older release.</summary>
    public static bool IsMissing(ReadOnlySpan<byte> file) => !file.Contains((byte)'\t');

    private static byte[] Of(ReadOnlySpan<byte> text)
    {
        uint checksum = Crc32C.Compute(text);
        return [.. Enumerable.Range(0, Bits).Select(bit => " \t"u8[(int)(checksum >> bit) & 1]), (byte)'\n'];
    }
}
