using System.Runtime.CompilerServices;
using KRaftSharp.Backup.Format;
using KRaftSharp.Client;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>Compares a restore with the model's own history, by the meaning of "at a time" in docs/recover/backup.md.
/// </summary>
/// <param name="next">The point after <paramref name="point"/>, if the restore has a time.</param>
internal sealed class RestoreOracle(SourceLoad load, SeenPoint point, SeenPoint? next, long until, TargetCluster target)
{
    public const string SameRecords = "a partition has the model's records up to the time";
    public const string Atomic = "a transaction is committed in all its partitions or in none";
    public const string NoDeletedKey = "a compacted partition has the model's last value of each key";

    private readonly Dictionary<SourceLog, TopicPartition> _restored =
        target.Logs.Keys.ToDictionary(partition => point.Logs[partition]);

    public void Check()
    {
        Assert.Equal(point.Point.Topics.Sum(topic => topic.Partitions.Length), _restored.Count);
        foreach ((SourceLog source, TopicPartition partition) in _restored)
        {
            CheckRecords(source, partition, target.Logs[partition]);
            SavedOffset? offset =
                Array.Find(point.Offsets, one => new TopicPartition(one.Topic, one.Partition) == partition);
            Assert.Equal(
                offset is null ? default : new(Math.Min(offset.Offset, target.Logs[partition].End), offset.Metadata),
                target.Offsets.GetValueOrDefault(partition));
        }

        foreach (IGrouping<long, SourceTransaction> producer in load.Transactions.GroupBy(one => one.Producer))
        {
            CheckTransactions(producer);
        }

        foreach ((SourceLog source, TopicPartition partition) in _restored.Where(one => one.Key.IsCompacted))
        {
            CheckKeys(source, partition, target.Logs[partition]);
        }
    }

    /// <summary>Checks a restore with new offsets against this one.</summary>
    public void CheckRenumbered(TargetCluster renumbered)
    {
        foreach ((TopicPartition partition, TargetLog log) in target.Logs)
        {
            Assert.Equal(log.Visible.Select((one, i) => one with { Offset = i }), renumbered.Logs[partition].Records);
            if (target.Offsets.TryGetValue(partition, out OffsetAndMetadata old))
            {
                Assert.Equal(
                    old with { Offset = log.Visible.Count(one => one.Offset < old.Offset) },
                    renumbered.Offsets[partition]);
            }
        }
    }

    // A truncated log continues if the point had only the batches that it shares with the old one.
    private SourceLog? Continuation(TopicPartition partition) =>
        next?[partition] is { } later && later.Series == point[partition]!.Series
        && later.Start <= point[partition]!.End
            ? next.Logs[partition]
            : null;

    private void CheckRecords(SourceLog source, TopicPartition partition, TargetLog log)
    {
        SavedPartition saved = point[partition]!;
        Require(saved.End >= point.EndsBefore.GetValueOrDefault(source) && log.Start == saved.Start, SameRecords);
        SourceLog? later = Continuation(partition);
        Require(later is not null || next?[partition] is not { } lost || next.Logs[partition] != source
            || lost.Start > saved.End || source.IsCompacted, SameRecords);
        SourceBatch[] expected =
        [
            .. source.History.Where(batch => batch.BaseOffset < saved.End && saved.Start < saved.End),
            .. (later?.History ?? []).Where(batch => batch.NextOffset > saved.End)
                .TakeWhile(batch => batch.BaseOffset < next![partition]!.End)
                .TakeWhile(batch => source.IsCompacted ? batch.BaseOffset < log.End : batch.Timestamp <= until),
        ];
        SourceRecord[] all = [.. expected.SelectMany(batch => batch.Records).Where(one => one.Offset >= log.Start)];
        SourceRecord[] found = [.. log.Records.Where(one => one.Offset >= log.Start)];
        if (source.IsCompacted)
        {
            Require(log.End >= saved.End && all.Intersect(found).SequenceEqual(found), SameRecords);
            Require(found.All(one => one.Offset < saved.End || one.Timestamp <= until), SameRecords);

            // Without topic ids, the log of a topic that was created again continues a saved log that was empty.
            IEnumerable<SourceRecord> live = (later ?? source).Live.SelectMany(batch => batch.Records);
            bool isCut = later is not null && until > point.Point.Time && log.End < next![partition]!.End;
            Require(
                !isCut || target.Gaps.Any(gap => gap.Name == partition.Topic)
                    || !all.Where(one => one.Offset >= saved.End).Except(found).Any(),
                "the plan names a topic that lacks records from between the point and the time");
            Require(!live.Where(one => one.Offset < log.End).Except(found).Any(), SameRecords);
        }
        else
        {
            Require(all.SequenceEqual(found), SameRecords);
            Require(log.End == Math.Max(saved.End, expected.LastOrDefault()?.NextOffset ?? 0), SameRecords);
        }
    }

    private void CheckTransactions(IEnumerable<SourceTransaction> ofProducer)
    {
        // A part that the backup could not see may or may not abort its transaction and the later ones.
        (bool mustAbort, bool mayAbort) = (false, false);
        foreach (SourceTransaction transaction in ofProducer)
        {
            SourceLog[] outside = [.. transaction.Markers.Keys.Where(log => !IsInside(transaction, log))];
            bool isCommit = transaction.IsCommit == true;
            mustAbort |= isCommit && Array.Exists(outside, log => IsSeen(transaction, log));
            mayAbort |= isCommit && outside.Length > 0;
            bool[] states =
            [
                .. from log in transaction.Markers.Keys
                   where _restored.ContainsKey(log) && (next is null || Continuation(_restored[log]) is not null)
                   let restored = target.Logs[_restored[log]]
                   from record in RecordsOf(transaction, log).Intersect(restored.Records)
                   where record.Offset >= restored.Start
                   select restored.Committed.Contains(record),
            ];
            Require(states.Distinct().Count() <= 1 && !(states.Contains(true) && (mustAbort || !isCommit)), Atomic);
            Require(!states.Contains(false) || mayAbort || !isCommit, "a whole transaction stays committed");
        }
    }

    private static IEnumerable<SourceRecord> RecordsOf(SourceTransaction transaction, SourceLog log) =>
        log.History.Where(batch => batch.Transaction == transaction).SelectMany(batch => batch.Records);

    private bool IsInside(SourceTransaction transaction, SourceLog log) =>
        _restored.TryGetValue(log, out TopicPartition partition)
        && transaction.Markers[log]?.BaseOffset < target.Logs[partition].End;

    private bool IsSeen(SourceTransaction transaction, SourceLog log) =>
        _restored.TryGetValue(log, out TopicPartition partition)
        && (next is null || Continuation(partition) is not null)
        && RecordsOf(transaction, log).Intersect(log.Live.SelectMany(batch => batch.Records))
            .Any(record => record.Offset >= log.Start);

    /// <summary>At a point, compaction has changed no key, and a tombstone that it has removed still counts.</summary>
    private void CheckKeys(SourceLog source, TopicPartition partition, TargetLog log)
    {
        IEnumerable<SourceRecord> history = source.History
            .Where(batch => batch.BaseOffset < log.End && batch.Transaction?.IsCommit != false)
            .SelectMany(batch => batch.Records).Where(one => log.Committed.Contains(one) || !log.Records.Contains(one));
        Require(next is not null || LastValues(history) == LastValues(log.Visible), $"{NoDeletedKey}: {partition}");

        static string LastValues(IEnumerable<SourceRecord> records) => string.Join(
            ' ', records.GroupBy(one => one.Key).Select(versions => versions.Last().Value).OfType<string>().Order());
    }

    private static void Require(
        bool condition, string property, [CallerArgumentExpression(nameof(condition))] string check = "") =>
        Assert.True(condition, $"{property}: {check}");
}
