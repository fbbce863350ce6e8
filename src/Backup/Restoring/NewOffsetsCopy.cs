using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Client;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Backup.Restoring;

/// <summary>Writes the records of a restore as a producer, for a cluster that cannot keep their offsets.</summary>
/// <remarks>Only the committed records are written, and they get the offsets from 0 on. If the backup has committed
/// records at 100, 101 and 105, they become 0, 1 and 2, and a group that was at 105 continues at 2. The numbering
/// depends only on the backup, so a second run after a kill skips as many records as the log already has.</remarks>
internal sealed class NewOffsetsCopy(RestorePlan plan, IRestoreTarget target)
{
    private const int Width = 16;

    /// <summary>Writes the records, and returns the function that translates a group's saved offset into the new one.
    /// </summary>
    public async Task<Func<RestoredPartition, OffsetAndMetadata, OffsetAndMetadata>> RunAsync(
        CancellationToken cancellation)
    {
        // A marker comes after its records, so a first pass finds the aborted transactions.
        RestoredRecords records = plan.Records;
        var aborted = records.Partitions.ToDictionary(one => one, _ => new List<FetchResponse.AbortedTransaction>());
        await records.ReadAsync(
            static (_, _) => false, static (_, _, _) => Task.CompletedTask,
            (partition, part) =>
                aborted[partition].Add(new() { ProducerId = part.Producer, FirstOffset = part.FirstOffset }),
            cancellation);

        ILookup<RestoredPartition, SavedOffset> committed =
            plan.Groups.SelectMany(group => group.Offsets).ToLookup(offset => records.Find(offset)!);
        Dictionary<RestoredPartition, Renumbering> logs = records.Partitions.ToDictionary(
            one => one,
            one => new Renumbering(one, aborted[one], committed[one].Select(old => old.Offset), plan.MaxBatchBytes));
        await TaskGroup.ForEachAsync(
            records.Partitions, Width,
            async (one, token) => logs[one].End = await target.ReadEndAsync(one.Target, 0, token) ?? 0, cancellation);
        await records.ReadAsync(
            static (_, _) => true,
            async (partition, batches, token) =>
            {
                Renumbering log = logs[partition];
                foreach (byte[] batch in log.Convert(batches.Span))
                {
                    log.End = await target.AppendAsync(partition.Target, 0, log.End, batch, token);
                }
            },
            null, cancellation);
        if (Array.Find(records.Partitions, one => logs[one].End != logs[one].Count) is { } foreign)
        {
            throw ForeignRecords(foreign.Target);
        }

        return (partition, offset) => new(logs[partition].NewOffsetOf(offset.Offset), offset.Metadata);
    }

    /// <summary>Reads the pieces that can have a record above a cluster's limit.</summary>
    /// <exception cref="BackupException">There is such a record.</exception>
    public static Task CheckSizesAsync(RestoredRecords records, int limit, CancellationToken cancellation)
    {
        // A record can grow when it is compressed again, so each piece above half of the limit is checked.
        int safe = limit / 2;
        return Array.Exists(records.Partitions, one => one.LargestPiece > safe)
            ? records.ReadAsync((_, piece) => piece.Size > safe, CheckAsync, null, cancellation)
            : Task.CompletedTask;

        Task CheckAsync(RestoredPartition partition, Memory<byte> batches, CancellationToken token) =>
            new Renumbering(partition, [], [], limit).Convert(batches.Span).Find(one => one.Length > limit) is { } large
                ? throw new BackupException(
                    $"{partition.Source} has a record that needs max.message.bytes={large.Length}, and the cluster "
                    + $"allows {limit}; nothing was changed", "have that limit raised, or choose other topics")
                : Task.CompletedTask;
    }

    public static BackupException ForeignRecords(TopicPartition partition) => new(
        $"{partition} has records that this restore has not written",
        "stop the topic's producers, delete the topic, and restore it again");
}
