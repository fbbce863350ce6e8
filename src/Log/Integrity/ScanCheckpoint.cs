using System.Globalization;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Log.Integrity;

/// <summary>The state of a broker's background scan that outlasts a restart.</summary>
/// <param name="StartedMs">The start of the newest scan, or 0.</param>
/// <param name="CompletedMs">The end of the last scan that has checked all logs, or 0.</param>
/// <param name="Partition">The log at which the scan continues. Null between two scans.</param>
/// <param name="Offset">The <see cref="LogVerification.Offset"/> in that log.</param>
public sealed record ScanCheckpoint(long StartedMs, long CompletedMs, TopicPartition? Partition = null, long Offset = 0)
{
    public const string FileName = "kraftsharp-scan";

    private const int FieldCount = 5;
    private const string NoTopic = "*";

    /// <summary>Returns null if the file is missing or malformed.</summary>
    /// <exception cref="StorageException">The disk failed.</exception>
    public static ScanCheckpoint? TryRead(IStorage storage, string directory) =>
        CheckpointText.TryRead(storage, SegmentFiles.Path(directory, FileName), FieldCount) is [var fields]
        && TryParseTime(fields[0], out long started) && TryParseTime(fields[1], out long completed)
        && int.TryParse(fields[3], NumberStyles.None, CultureInfo.InvariantCulture, out int index)
        && long.TryParse(fields[4], NumberStyles.None, CultureInfo.InvariantCulture, out long offset)
            ? new ScanCheckpoint(started, completed, PartitionOf(fields[2], index), offset)
            : null;

    /// <summary>Writes the file without a flush, because its loss only starts the scan again.</summary>
    /// <exception cref="StorageException">The disk failed.</exception>
    public void Write(IStorage storage, string directory) => storage.WriteAtomically(
        SegmentFiles.Path(directory, FileName),
        CheckpointText.Format([Partition ?? new TopicPartition(NoTopic, 0)], (text, at) => text.Append(
            CultureInfo.InvariantCulture, $"{StartedMs} {CompletedMs} {at.Topic} {at.Partition} {Offset}")),
        isDurable: false);

    private static TopicPartition? PartitionOf(string topic, int index) => topic == NoTopic ? null : new(topic, index);

    private static bool TryParseTime(string text, out long ms) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ms)
        && ms <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
}
