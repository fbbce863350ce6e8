using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.Copies;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Copies;

/// <summary>Opens copied topics to producers without asking their source, which may be lost. A restore ends in the same
/// way.</summary>
/// <remarks>
/// <para>The copy can end inside a transaction. No coordinator of this cluster knows that transaction, so it would
/// block read_committed consumers for good. A failover therefore has three steps. It stores the phase in which the
/// leaders copy nothing more. The leaders then append an abort marker for each open transaction. A topic becomes
/// writable when all its in-sync replicas have these markers.</para>
/// <para>A mirror's topics open one by one, as they get ready. The topics of a restore open together. A later run
/// finishes an interrupted failover. See docs/internals/mirror.md.</para>
/// </remarks>
internal sealed class Failover(CopyOwner owner, MirrorServices services, LeaderReports leaders)
{
    private readonly SortedSet<string> _opened = new(StringComparer.Ordinal);
    private readonly HashSet<AbortedTransactionPart> _aborted = [];
    private readonly HashSet<(Uuid Topic, int Partition)> _storedEnds = [];

    /// <exception cref="MirrorException">The failover has not begun.</exception>
    public async Task<SwitchResult> RunAsync(Func<string, bool> selects, int timeoutMs)
    {
        Backoff backoff = new(services.Time, 5, 200) { TimeoutMs = timeoutMs };
        await services.Store.CatchUpAsync(owner);
        HashSet<Uuid> ids =
        [
            .. from one in services.TopicsOf(owner)
               where one.Copy.IsClosed && selects(one.Topic.Name)
               select one.Topic.Id,
        ];

        // An interrupted run may have written markers since it stored an end.
        _storedEnds.UnionWith(
            from one in services.TopicsOf(owner)
            where one.Copy.Phase == CopyPhase.Aborting
            from index in one.Topic.Partitions.Keys
            where SwitchEnds.Find(services.Image.Mirrors, owner.Name, one.Topic.Name, index) is not null
            select (one.Topic.Id, index));
        long offset = (await services.Store.MoveAsync(MirrorChange.Abort, owner, ids)).MetadataOffset;
        string? error;
        do
        {
            try
            {
                error = await TryFinishAsync(ids, offset);
            }
            catch (MirrorException failure)
            {
                error = failure.Message;
            }
        }
        while (error is not null && await backoff.WaitAsync());

        await leaders.SpreadAsync(services.Image.Provenance.EndOffset);
        return new SwitchResult(
            [.. _opened],
            [
                .. _aborted.OrderBy(static part => part.Topic, StringComparer.Ordinal)
                    .ThenBy(static part => part.Partition).ThenBy(static part => part.FirstOffset),
            ],
            error);
    }

    private static string? CheckReady(TopicImage topic, IEnumerable<CopyReportData.Report> reports)
    {
        HashSet<int> ready =
            [.. reports.Where(static one => one is { IsReplicated: true, Open: [] }).Select(one => one.PartitionIndex)];
        return ready.Count == topic.Partitions.Count
            ? null
            : $"Topic {topic.Name} is not writable yet: partition {topic.Partitions.Keys.Except(ready).First()} lacks "
                + "a leader or in-sync replicas here. Run the command again when they are back.";
    }

    /// <summary>Returns the cause for which topics are still closed, or null.</summary>
    private async Task<string?> TryFinishAsync(HashSet<Uuid> ids, long offset)
    {
        MetadataImage image = services.Image;
        List<TopicImage> topics = [.. ids.Select(id => image.Topics.ById.GetValueOrDefault(id)).OfType<TopicImage>()];
        List<TopicImage> closed = topics.FindAll(topic => image.Mirrors.Closed(topic.Id) is not null);
        _opened.UnionWith(topics.Except(closed).Select(static topic => topic.Name));

        // The transactions are listed first, because the response to their abort can be lost.
        ILookup<Uuid, CopyReportData.Report> reports = await AskAsync(CopyQuery.Inspect, closed, offset);
        await (owner.IsRestore ? Task.CompletedTask : StoreEndsAsync(reports.SelectMany(static same => same)));
        await AskAsync(CopyQuery.Abort, closed.FindAll(one => reports[one.Id].Any(it => it.Open.Count > 0)), offset);
        ILookup<string?, TopicImage> byError = closed.ToLookup(topic => CheckReady(topic, reports[topic.Id]));
        string? error = byError.Select(static same => same.Key).FirstOrDefault(static key => key is not null);
        if (!byError.Contains(null) || (error is not null && owner.IsRestore))
        {
            return error;
        }

        await services.Store.MoveAsync(MirrorChange.Open, owner, byError[null].Select(static topic => topic.Id));
        _opened.UnionWith(byError[null].Select(static topic => topic.Name));
        return error;
    }

    private async Task StoreEndsAsync(IEnumerable<CopyReportData.Report> reports)
    {
        var first = reports.Where(one => !_storedEnds.Contains((one.TopicId, one.PartitionIndex))).ToList();
        await SwitchEnds.StoreAsync(services, owner.Name, first);
        _storedEnds.UnionWith(first.Select(static one => (one.TopicId, one.PartitionIndex)));
    }

    private async Task<ILookup<Uuid, CopyReportData.Report>> AskAsync(
        CopyQuery kind, List<TopicImage> topics, long offset)
    {
        ILookup<Uuid, CopyReportData.Report> reports = await leaders.AskAsync(kind, topics, offset);
        _aborted.UnionWith(
            from topic in topics
            from report in reports[topic.Id]
            from open in report.Open
            select new AbortedTransactionPart(topic.Name, report.PartitionIndex, open.ProducerId, open.FirstOffset));
        return reports;
    }
}
