using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>Routes for the recorded history of nodes, topics, groups and mirrors.</summary>
internal sealed class SeriesRoutes(AdminServices services, NodeHistory history)
{
    // The newest step is left out until all nodes have had time to record it.
    private const int SettleMs = 1000;
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(2);

    private static readonly AdminQuery[] Period =
    [
        new("minutes", "integer", "The length of the period (default 60, maximum 1440)."),
        new("end_ms", "integer", "The end of the period (default: now)."),
        new("broker", "integer", "The id of this node, to get only its own samples."),
    ];

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/history", Right.DescribeCluster, "Each broker's throughput, latency, lag and disks over time.",
            call => CollectAsync(
                call, "/v1", UsageJson.Default.NodeHistoryDataArray, (end, minutes) => [history.OfNode(end, minutes)],
                (parts, _) => [.. parts.SelectMany(part => part).OrderBy(node => node.Node)]))
        { Response = UsageJson.Default.NodeHistoryDataArray, Query = Period },
        new("GET", "/v1/topics/{topic_name}/history", Right.DescribeTopic, "A topic's throughput and size over time.",
            call => CollectAsync(
                call, $"/v1/topics/{services.In(call).Topic(services.Image).Name}", UsageJson.Default.HistoryData,
                (end, minutes) => history.OfTopic(call.Route("topic_name"), end, minutes),
                (parts, missing) => Combine(parts, missing, adds: _ => true, series =>
                    series == "records_in" || call.Caller.MaySeeSizeOf(call.Route("topic_name")))))
        { Response = UsageJson.Default.HistoryData, Query = Period },
        new("GET", "/v1/groups/{group_id}/history", Right.DescribeGroup, "A group's lag and rate over time.",
            GroupAsync)
        { Response = UsageJson.Default.HistoryData, Query = Period },
        new("GET", "/v1/mirrors/{mirror}/history", Right.DescribeCluster, "A mirror's lag over time.", MirrorAsync)
        { Response = UsageJson.Default.HistoryData, Query = Period },
    ];

    private ValueTask<AdminResponse> MirrorAsync(AdminCall call)
    {
        string name = call.Route("mirror");
        return services.Image.Mirrors.Definitions.ContainsKey(name)
            ? CollectAsync(
                call, $"/v1/mirrors/{V3Scope.Escape(name)}", UsageJson.Default.HistoryData,
                (end, minutes) => history.OfMirror(name, end, minutes),
                (parts, missing) => Combine(parts, missing, adds: series => series != NodeHistory.LagAge, _ => true))
            : throw AdminHttpException.NotFound($"There is no mirror {name}");
    }

    private async ValueTask<AdminResponse> GroupAsync(AdminCall call)
    {
        // A group's series are sums over all its topics, so a user sees them only if it may describe each of those
        // topics.
        string id = call.Route("group_id");
        bool isVisible = call.Caller.User is null || call.Caller.Allows(AclOperation.ClusterAction)
            || (await history.Usage.OfGroupAsync(id)).SelectMany(node => node.Groups ?? [])
                .Where(group => group.Id == id)
                .All(group => group.Topics.All(part => call.Caller.MayDescribeTopic(part.Topic))
                    && group.Uncommitted.All(part => call.Caller.MayDescribeTopic(part.Topic)));
        return await CollectAsync(
            call, $"/v1/groups/{V3Scope.Escape(id)}", UsageJson.Default.HistoryData,
            (end, minutes) => history.OfGroup(id, end, minutes),
            (parts, missing) => Combine(parts, missing, adds: _ => false, _ => isVisible));
    }

    private async ValueTask<AdminResponse> CollectAsync<T>(
        AdminCall call, string path, JsonTypeInfo<T> type, Func<long, int, T> read, Func<T[], int[], T> combine)
        where T : class
    {
        int self = services.Node.Config.NodeId;
        int minutes = (int)call.QueryLong("minutes", 60, 1, TimeSeries.MaxMinutes);
        long endMs = call.QueryLong("end_ms", services.Time.GetUtcNow().ToUnixTimeMilliseconds() - SettleMs);
        bool isLocal = call.QueryLong("broker", -1, self, self) == self;
        int[] peers = [.. services.Kafka.AliveBrokers.Where(id => id != self && !isLocal)];
        T?[] others = await Task.WhenAll(peers.Select(id => services.Peers.TryGetAsync(
            id, $"{path}/history?broker={id}&minutes={minutes}&end_ms={endMs}", type, PeerTimeout, call.Aborted)));
        int[] missing = [.. peers.Where((_, i) => others[i] is null)];
        return AdminResponse.Ok(combine([read(endMs, minutes), .. others.OfType<T>()], missing), type);
    }

    /// <param name="adds">True for a series that is the sum of the nodes, and false for their maximum.</param>
    private static HistoryData Combine(
        HistoryData[] parts, int[] missing, Func<string, bool> adds, Func<string, bool> shows)
    {
        var byName = parts.SelectMany(part => part.Series).GroupBy(one => one.Key, one => one.Value);
        return parts[0] with
        {
            MissingNodes = missing,
            Series = byName.ToDictionary(
                one => one.Key, one => shows(one.Key) ? Merge(one, adds(one.Key)) : new float?[one.First().Length]),
        };

        static float?[] Merge(IEnumerable<float?[]> nodes, bool isSum) => nodes.Aggregate((all, next) =>
            [.. all.Zip(next, (left, right) => isSum ? left + right ?? left ?? right : new[] { left, right }.Max())]);
    }
}
