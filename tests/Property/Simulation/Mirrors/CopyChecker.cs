using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Checkers;

namespace KRaftSharp.Tests.Property.Simulation.Mirrors;

/// <summary>Compares the copy with its source, as consumers of both isolation levels see them.</summary>
internal sealed class CopyChecker(MirrorSites sites, MirrorPlan plan, Violations violations)
{
    public const string Beginning = "the copy is a beginning of the source's log, or the mirror is stopped";

    private readonly Dictionary<TopicPartition, LogContent> _whenStopped = [];

    public static IEnumerable<TopicPartition> Partitions =>
        from topic in MirrorPlan.Topics
        from index in Enumerable.Range(0, MirrorPlan.PartitionCount)
        select new TopicPartition(topic, index);

    /// <summary>True once a topic of the source was deleted.</summary>
    public bool HasDeletion { get; set; }

    private bool MayDiverge => plan.LosesRecords || HasDeletion;

    public CopiedTopic? CopyOf(string topic) => MirrorSites.ImageOf(sites.Ours) is var image
        && image.Topics.TryGet(topic, out TopicImage? found) ? image.Mirrors.Topics[found.Id] : null;

    /// <summary>Runs during the faults. A source that loses records differs until the mirror has noticed it.</summary>
    public void Sample()
    {
        foreach (TopicPartition name in Partitions)
        {
            if (MirrorSites.LeaderOf(sites.Ours, name) is not { } leader || CopyOf(name.Topic) is not { } state)
            {
                continue;
            }

            violations.Require(
                MayDiverge || state.Phase != CopyPhase.Stopped, "a mirror stops only if its source has lost records",
                () => $"{name}: {state.Reason}");
            violations.Require(
                state.IsClosed || leader.View.LeaderEpoch < EpochOf(name) || !HasOpenTransaction(leader),
                "a writable topic has no open transaction of the source", () => $"{name}");
            LogContent copy = new(leader.Log);
            if (state.Phase == CopyPhase.Stopped && !plan.LosesRecords)
            {
                _whenStopped.TryAdd(name, copy);
            }

            if (!MayDiverge && MirrorSites.LeaderOf(sites.Source, name) is { } original)
            {
                Compare(name, copy, new LogContent(original.Log));
            }
        }
    }

    /// <summary>Describes a partition that should still be following its source, and is behind; or returns null.
    /// </summary>
    public string? FindBehind() => (
        from name in Partitions
        where CopyOf(name.Topic)?.IsFollowing != false
        let copy = MirrorSites.LeaderOf(sites.Ours, name)?.Log
        let source = MirrorSites.LeaderOf(sites.Source, name)?.Log
        where copy is null || source is null || copy.HighWatermark != source.HighWatermark
            || copy.LogStartOffset < source.LogStartOffset
        select $"{name} has {copy?.LogStartOffset} to {copy?.HighWatermark} here, and {source?.LogStartOffset} to "
            + $"{source?.HighWatermark} at the source").FirstOrDefault();

    /// <summary>True if each partition of the source is at least as long as its copy.</summary>
    public bool IsSourceAhead() => Partitions.All(name => MirrorSites.LeaderOf(sites.Source, name)?.Log.HighWatermark
        >= (MirrorSites.LeaderOf(sites.Ours, name)?.Log.LogEndOffset ?? 0));

    /// <summary>Checks a partition when all replicas of both sides are in sync.</summary>
    public void Conclude(TopicPartition name, SourceWriter writer, MirrorOperator operatorOfRun)
    {
        CopiedTopic state = CopyOf(name.Topic)!;
        long shift = MirrorSites.ImageOf(sites.Ours).Mirrors.ProducerIdShift(state.TopicId);
        LogContent source = new(MirrorSites.LeaderOf(sites.Source, name)!.Log);
        foreach (LogContent copy in sites.Ours.Select(one => new LogContent(one.Node!.Replicas!.Get(name)!.Log)))
        {
            violations.Require(
                copy.Start <= writer.HighestDeletion, "the copy deletes only what the source has deleted",
                () => $"{name} starts at {copy.Start}");
            if (state.Phase == CopyPhase.Stopped)
            {
                violations.Require(
                    copy.End >= (_whenStopped.GetValueOrDefault(name)?.End ?? 0), "a stopped topic keeps its records",
                    () => $"{name} ends at {copy.End}");
                continue;
            }

            Compare(name, copy, source);
            violations.Require(
                copy.StableEnd == copy.End, "no transaction of the copy hangs", () => $"{name} at {copy.StableEnd}");
            violations.Require(
                plan.Ending != MirrorEnding.Promotion || copy.CopiedEnd == source.End, "a promotion loses nothing",
                () => $"{name} has {copy.CopiedEnd} of {source.End}");
            violations.Require(
                plan.Ending == MirrorEnding.None
                    || copy.Records.Count(record => record.Value == MirrorOperator.NewRecord) == 1,
                "a new producer's record is written once", () => $"{name}");
            violations.Require(
                operatorOfRun.Aborted is not { } reported || copy.FailedOver.TrueForAll(producer => reported.Any(
                    one => new TopicPartition(one.Topic, one.Partition) == name && one.ProducerId == producer - shift)),
                "a failover says what it has aborted", () => $"{name}: {string.Join(' ', copy.FailedOver)}");
        }
    }

    private static bool HasOpenTransaction(Partition replica) =>
        replica.Log.Producers.Active.Any(producer => producer.CurrentTxnStartOffset >= 0);

    private static IEnumerable<string> Newest(IEnumerable<LogContent.Entry> records) =>
        records.GroupBy(record => record.Key).Select(same => same.Last().Text).Order(StringComparer.Ordinal);

    private int EpochOf(TopicPartition name) =>
        MirrorSites.ImageOf(sites.Ours).Topics.Partition(name.Topic, name.Partition)!.LeaderEpoch;

    private void Compare(TopicPartition name, LogContent copy, LogContent source)
    {
        long start = Math.Max(copy.Start, source.Start);
        foreach (bool onlyCommitted in (bool[])[false, true])
        {
            long end = Math.Min(copy.CopiedEnd, source.End);
            end = onlyCommitted ? Math.Min(end, Math.Min(copy.CopiedStableEnd, source.StableEnd)) : end;
            List<LogContent.Entry> ours = [.. copy.Between(start, end, onlyCommitted)];
            List<LogContent.Entry> theirs = [.. source.Between(start, end, onlyCommitted)];
            bool isWhole = onlyCommitted && end == source.End && end == copy.End;
            if (name.Topic == MirrorPlan.Compacted)
            {
                // Each side compacts on its own.
                Require(isWhole ? Newest(ours) : [], isWhole ? Newest(theirs) : []);
                HashSet<long> common = [.. ours.Select(one => one.Offset).Intersect(theirs.Select(one => one.Offset))];
                ours.RemoveAll(one => !common.Contains(one.Offset));
                theirs.RemoveAll(one => !common.Contains(one.Offset));
            }

            Require(ours.Select(one => one.Text), theirs.Select(one => one.Text));
        }

        void Require(IEnumerable<string> ours, IEnumerable<string> theirs) => violations.Require(
            ours.SequenceEqual(theirs), Beginning,
            () => $"{name}: only here [{string.Join(", ", ours.Except(theirs).Take(3))}], only at the source "
                + $"[{string.Join(", ", theirs.Except(ours).Take(3))}]");
    }
}
