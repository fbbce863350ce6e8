using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Server.Backup.Archive;
using KRaftSharp.Server.Backup.Format;
using KRaftSharp.Server.Backup.Running;
using KRaftSharp.Server.Operations;

namespace KRaftSharp.Server.Backup.Creating;

/// <summary>The records that a run has saved.</summary>
internal sealed record CopiedRecords(SavedTopic[] Topics, long Bytes, long Lost);

/// <summary>Copies the partitions of one point, and writes their data files and the index.</summary>
internal sealed class PointCopy(BackupArchive archive, IBackupSource source, PointPlanner planner, string run)
{
    private const int Readers = 4;
    private const int MaxAttempts = 50;

    private int _attempts;
    private long _lost;

    public async Task<CopiedRecords> RunAsync(List<PartitionPlan> plans, CancellationToken cancellation)
    {
        archive.Services.Progress.Start(plans.Sum(plan => Math.Max(plan.End - plan.From, 0)));
        var done = new PartitionCopy?[plans.Count];
        IReadOnlyList<DataFile> files = [];
        await TaskGroup.RunAsync(
            async writes =>
            {
                DataFileWriter writer = new(archive, run, writes, Readers);
                await TaskGroup.ForEachAsync(
                    [.. Enumerable.Range(0, plans.Count)], Readers,
                    async (i, token) => done[i] = await CopyAsync(plans[i], writer, token), writes.Token);
                writer.Flush();
                files = writer.Files;
            },
            cancellation);

        HashSet<SourceTopic> deleted = [.. plans.Where((_, i) => done[i] is null).Select(plan => plan.Topic)];
        deleted.ToList().ForEach(planner.WarnDeleted);
        PartitionCopy[] copies = [.. done.OfType<PartitionCopy>().Where(one => !deleted.Contains(one.Plan.Topic))];
        string? index = await WriteIndexAsync(Array.FindAll(copies, HasEntry), files, cancellation);

        // Only a producer with an unfinished transaction can need the parts before the end.
        HashSet<long> unfinished =
        [
            .. copies.SelectMany(copy => copy.Transactions.Where(part => part.ReachesPast(copy.End)))
                .Select(part => part.Producer),
        ];
        return new CopiedRecords(
            [
                .. copies.GroupBy(copy => copy.Plan.Topic.Name).Select(topic => Saved(
                    topic.First().Plan.Topic, [.. topic.Select(copy => Saved(copy, index, unfinished))])),
            ],
            copies.Sum(copy => copy.Pieces.Bytes), _lost);
    }

    private static bool HasEntry(PartitionCopy copy) => copy.End > copy.Plan.From;

    // All values that are not built in, so that a later release can choose other configs to restore.
    private static SavedTopic Saved(SourceTopic topic, SavedPartition[] partitions)
    {
        SavedConfig[] configs =
        [
            .. from entry in topic.Configs
               where entry is { Value: not null, IsSensitive: false }
               where !entry.IsDefault || CopiedConfigs.Decides(entry.Name)
               select new SavedConfig(entry.Name, entry.Value!, entry.Source),
        ];
        return new SavedTopic(topic.Name, topic.Id.ToString(), topic.Replicas, configs, partitions);
    }

    private SavedPartition Saved(PartitionCopy copy, string? index, HashSet<long> unfinished)
    {
        SavedPartition? continued = copy.Plan.Continues ? copy.Plan.Previous : null;
        return new SavedPartition(
            copy.Plan.Previous?.Series ?? BackupKeys.NumberOf(run), copy.Plan.Start, copy.End, copy.Epoch,
            (continued?.Bytes ?? 0) + copy.Pieces.Bytes, HasEntry(copy) ? index : continued?.Index,
            [.. copy.Transactions.Where(part => unfinished.Contains(part.Producer))]);
    }

    /// <summary>Returns null if the topic is deleted.</summary>
    private async Task<PartitionCopy?> CopyAsync(
        PartitionPlan first, DataFileWriter writer, CancellationToken cancellation)
    {
        // The end of what the backup has, or has had, of this log.
        long? reached = first.Previous?.End;
        PartitionPlan? plan = first;
        for (int attempt = 1; plan is not null; attempt++)
        {
            if (attempt > MaxAttempts)
            {
                throw new KafkaException(
                    ErrorCode.OffsetOutOfRange, $"{plan.Partition} changes faster than it can be read");
            }

            if (plan.Start - reached is > 0 and long lost)
            {
                Interlocked.Add(ref _lost, lost);
                archive.Services.Warn($"{plan.Partition} starts at offset {plan.Start} now: "
                    + $"{Amounts.Of(lost, "offset")} before it can no longer be saved. Add points more often, or keep "
                    + "the records longer");
                reached = plan.Start;
            }

            PartitionCopy copy = new(
                plan, source, new PieceWriter(writer, Interlocked.Increment(ref _attempts), plan.From),
                archive.Services);
            CopyEnd end = await copy.RunAsync(cancellation);
            if (end == CopyEnd.Complete)
            {
                return copy;
            }

            copy.Pieces.Discard();
            plan = await planner.ReplanAsync(copy, end, cancellation);
            reached = plan?.Previous is null ? null : reached;
        }

        return null;
    }

    private async Task<string?> WriteIndexAsync(
        PartitionCopy[] copies, IReadOnlyList<DataFile> files, CancellationToken cancellation)
    {
        if (copies.Length == 0)
        {
            return null;
        }

        // The pieces of an attempt that did not finish are left out.
        Dictionary<int, int> positions = copies.Index().ToDictionary(one => one.Item.Pieces.Id, one => one.Index);
        BackupIndex index = new(
            Array.ConvertAll(copies, copy => new IndexedPartition(
                copy.Plan.Partition.Topic, copy.Plan.Partition.Partition, copy.Plan.From, copy.End,
                copy.Plan.Continues ? copy.Plan.Previous!.Index : null)),
            [
                .. files.Select(file => file with
                {
                    Pieces =
                    [
                        .. file.Pieces.Where(piece => positions.ContainsKey(piece.Partition))
                            .Select(piece => piece with { Partition = positions[piece.Partition] }),
                    ],
                }).Where(file => file.Pieces.Length > 0),
            ]);
        byte[] bytes = SealedFile.Write(index, BackupJson.Default.BackupIndex);
        string key = BackupKeys.Index(run, SealedFile.ChecksumOf(bytes));
        await archive.WriteAsync(key, bytes, cancellation);
        return key;
    }
}
