using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.Comparing;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Copies;

/// <summary>The operations on mirrors, on any node. They act as the node, so the caller checks the user's rights.
/// Thread-safe. A refusal is a <see cref="MirrorException"/>.</summary>
/// <param name="local">Null on a dedicated controller.</param>
internal sealed class MirrorOperations(MirrorServices services, MirrorLeaders? local)
{
    private const int FirstResponseMs = 2000;

    public MirrorStore Store => services.Store;

    /// <summary>Asks the leaders. Waits a moment for new ones, whose lag is not known yet.</summary>
    public async Task<IReadOnlyList<MirroredTopicStatus>> DescribeAsync(string mirror)
    {
        Backoff backoff = new(services.Time, 20, 400) { TimeoutMs = FirstResponseMs };
        List<MirroredTopicStatus> rows;
        do
        {
            List<TopicCopy> topics = services.TopicsOf(new(services.Find(mirror).Name));
            ILookup<Uuid, CopyReportData.Report> reports = await new LeaderReports(services).AskAsync(
                CopyQuery.Status, topics.Where(static one => one.Copy.IsClosed).Select(static one => one.Topic), 0);
            rows = topics.ConvertAll(one => StatusOf(
                one, [.. reports[one.Topic.Id]], one.Topic.Partitions.Count - reports[one.Topic.Id].Count()));
        }
        while (rows.Exists(static row => row is { State: MirrorState.Mirroring, IsLagKnown: false })
            && await backoff.WaitAsync());
        return rows;
    }

    /// <summary>Describes the topics of all mirrors by the partitions that this node leads.</summary>
    public IReadOnlyList<MirroredTopicStatus> DescribeLocal() =>
    [
        .. from mirror in services.Image.Mirrors.Definitions.Keys
           from one in services.TopicsOf(new CopyOwner(mirror))
           let reports = local?.Describe(one.Topic.Id) ?? []
           where reports.Count > 0
           select StatusOf(one, reports, missing: 0),
    ];

    /// <inheritdoc cref="Promotion.RunAsync"/>
    /// <param name="sync">Copies new topics and partitions, configs, group offsets and ACLs once.</param>
    public async Task<IReadOnlyList<string>> PromoteAsync(
        string mirror, Func<string, bool> selects, Func<Task> sync, int timeoutMs) =>
        await new Promotion(services.Find(mirror), selects, sync, services, new(services)).RunAsync(timeoutMs);

    /// <inheritdoc cref="Promotion.RehearseAsync"/>
    public Task RehearseAsync(string mirror, Func<string, bool> selects, int timeoutMs) =>
        new Promotion(services.Find(mirror), selects, static () => Task.CompletedTask, services, new(services))
            .RehearseAsync(timeoutMs);

    /// <inheritdoc cref="MirrorComparison.RunAsync"/>
    public Task CompareAsync(string mirror, Func<string, bool> selects, HashSet<string> compacted, ComparisonRun run) =>
        new MirrorComparison(services.Find(mirror), compacted, services, run).RunAsync(selects);

    /// <inheritdoc cref="Failover.RunAsync"/>
    public Task<SwitchResult> FailoverAsync(string mirror, Func<string, bool> selects, int timeoutMs) =>
        new Failover(new CopyOwner(mirror), services, new(services)).RunAsync(selects, timeoutMs);

    private MirroredTopicStatus StatusOf(TopicCopy topic, List<CopyReportData.Report> reports, int missing) =>
        TopicStatusRules.Of(
            topic.Topic.Name, topic.Copy, new TopicLacks(services.Image.Mirrors, topic.Topic.Id), reports, missing);
}
