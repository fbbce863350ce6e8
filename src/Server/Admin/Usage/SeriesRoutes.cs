using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Quorum.Acls;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>Routes for the recorded history of nodes, topics and groups.</summary>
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
                (parts, missing) => Combine(parts, missing, (left, right) => left + right, series =>
                    series == "records_in" || call.Caller.MaySeeSizeOf(call.Route("topic_name")))))
        { Response = UsageJson.Default.HistoryData, Query = Period },
        new("GET", "/v1/groups/{group_id}/history", Right.DescribeGroup, "A group's lag and rate over time.",
            GroupAsync)
        { Response = UsageJson.Default.HistoryData, Query = Period },
    ];

    private async ValueTask<AdminResponse> GroupAsync(AdminCall call)
    {
        // The series are sums over all topics of the group.
        string id = call.Route("group_id");
        bool isVisible = call.Caller.User is null || call.Caller.Allows(AclOperation.ClusterAction)
            || (await history.Usage.OfAllAsync()).SelectMany(node => node.Groups ?? []).Where(group => group.Id == id)
                .SelectMany(group => group.Topics).All(part => call.Caller.MayDescribeTopic(part.Topic));
        return await CollectAsync(
            call, $"/v1/groups/{V3Scope.Escape(id)}", UsageJson.Default.HistoryData,
            (end, minutes) => history.OfGroup(id, end, minutes),
            (parts, missing) => Combine(parts, missing, Math.Max, _ => isVisible));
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

    private static HistoryData Combine(
        HistoryData[] parts, int[] missing, Func<float, float, float> combine, Func<string, bool> shows)
    {
        var byName = parts.SelectMany(part => part.Series).GroupBy(one => one.Key, one => one.Value);
        return parts[0] with
        {
            MissingNodes = missing,
            Series = byName.ToDictionary(
                one => one.Key, one => shows(one.Key) ? one.Aggregate(Merge) : new float?[one.First().Length]),
        };

        float?[] Merge(float?[] all, float?[] next) =>
            [.. all.Zip(next, (left, right) => left is { } a && right is { } b ? combine(a, b) : left ?? right)];
    }
}
