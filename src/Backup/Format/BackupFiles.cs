using KRaftSharp.Protocol.Records;
using static KRaftSharp.Backup.Format.DamagedFileException;

namespace KRaftSharp.Backup.Format;

/// <summary>Parses the files of a backup, and checks each rule that the rest of the code relies on, such as that a
/// partition's pieces follow each other without a gap.</summary>
/// <remarks>Each method throws <see cref="DamagedFileException"/> for a file that breaks a rule.</remarks>
internal static class BackupFiles
{
    private static readonly long MaxTime = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    public static PointSummary ReadSummary(int number, byte[] file)
    {
        string key = BackupKeys.Summary(number);
        PointSummary summary = SealedFile.Read(key, file, BackupJson.Default.PointSummary);
        Check(key, number, summary);
        return summary;
    }

    public static BackupPoint ReadPoint(int number, byte[] file)
    {
        string key = BackupKeys.Point(number);
        BackupPoint point = SealedFile.Read(key, file, BackupJson.Default.BackupPoint);
        Check(key, number, point.Summary);
        ThrowUnless(
            BackupKeys.RunOf(BackupKeys.Claim(point.Run)) == point.Run && BackupKeys.NumberOf(point.Run) == number,
            key, "its run has a wrong name");
        ThrowUnless(
            All(point.Topics, topic => topic.Partitions.Length > 0 && All(topic.Configs, _ => true)
                && (topic.Origin?.CompleteUntil ?? 0) is >= 0 and var until && until <= point.Time
                && All(topic.Origin?.Lacks ?? [], _ => true)
                && All(topic.Partitions, partition => IsValid(partition, number)))
            && All(point.Absent ?? [], _ => true) && All(point.Brokers ?? [], _ => true)
            && All(point.Vanished ?? [], one => All(one.Ranges, _ => true))
            && point.Topics.DistinctBy(topic => topic.Name).Count() == point.Topics.Length,
            key, "a topic is not valid");
        ThrowUnless(
            All(point.Groups, group => All(group.Offsets, offset => offset.Offset >= 0)
                && All(group.Configs ?? [], config => config.Name.Length > 0))
            && All(point.Acls ?? [], _ => true) && All(point.Quotas ?? [], _ => true),
            key, "a group, an ACL or a quota is not valid");
        return point;
    }

    public static BackupIndex ReadIndex(string key, byte[] file)
    {
        BackupIndex index = SealedFile.Read(key, file, BackupJson.Default.BackupIndex);
        string run = BackupKeys.RunOf(key)!;
        ThrowUnless(key == BackupKeys.Index(run, SealedFile.ChecksumOf(file)), key, "it is another index");
        ThrowUnless(
            All(index.Partitions, one => one.From >= 0 && one.From < one.To
                && (one.Previous is null || IsIndexUpTo(one.Previous, BackupKeys.NumberOf(run) - 1)))
            && index.Partitions.DistinctBy(one => (one.Topic, one.Partition)).Count() == index.Partitions.Length,
            key, "a partition is not valid");
        long[] next = Array.ConvertAll(index.Partitions, one => one.From);
        ThrowUnless(
            All(index.Files, one => one is { Number: >= 0, Size: > 0 and <= SealedFile.MaxBytes }
                && All(one.Pieces, piece => piece is { Position: >= 0, Size: > 0 }
                    && (long)piece.Position + piece.Size <= one.Size && Follows(piece))),
            key, "a piece is not valid");
        return index;

        bool Follows(Piece piece)
        {
            if ((uint)piece.Partition >= next.Length || piece.Contents.From != next[piece.Partition])
            {
                return false;
            }

            next[piece.Partition] = piece.Contents.To;
            return piece.Contents.From < piece.Contents.To && piece.Contents.To <= index.Partitions[piece.Partition].To;
        }
    }

    /// <summary>Checks that a piece has its checksum, and whole batches with the offsets that its index names.
    /// </summary>
    public static void CheckPiece(string key, Piece piece, ReadOnlySpan<byte> bytes)
    {
        ThrowUnless(Crc32C.Compute(bytes) == piece.Checksum, key, "its checksum is wrong");
        long next = piece.Contents.From;
        RecordBatchEnumerator batches = new(bytes);
        while (batches.MoveNext())
        {
            // Each batch must begin at or after the end of the previous one. The first batch is the exception: a piece
            // can begin at the log start, which can lie inside a batch.
            RecordBatchView batch = batches.Current;
            ThrowUnless(
                batch is { BaseOffset: >= 0, LastOffsetDelta: >= 0 } && batch.NextOffset > next
                && (batch.BaseOffset >= next || batches.Position == 0),
                key, "its batches are out of order");
            next = batch.NextOffset;
        }

        ThrowUnless(batches.BytesUsed == bytes.Length && next == piece.Contents.To, key, "its batches are not whole");
    }

    private static void Check(string key, int number, PointSummary summary) => ThrowUnless(
        summary.Number == number && summary.Time >= 0 && summary.Time <= MaxTime, key,
        "it belongs to another restore point");

    private static bool IsValid(SavedPartition partition, int number) =>
        partition.Start >= 0 && All(partition.Transactions, _ => true) && (partition.Index is null
            ? partition.Start == partition.End
            : partition.Start < partition.End && IsIndexUpTo(partition.Index, number));

    private static bool IsIndexUpTo(string key, int number) =>
        BackupKeys.IsIndex(key) && BackupKeys.NumberOf(BackupKeys.RunOf(key)!) <= number;

    // Also checks each item for null, because the JSON reader accepts null in an array of a non-nullable type.
    private static bool All<T>(T[] items, Func<T, bool> isValid)
        where T : class => Array.TrueForAll(items, item => item is not null && isValid(item));
}
