using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>The route that shows the lag and the commits of a group as ages.</summary>
internal sealed class GroupAgeRoutes(AdminServices services)
{
    private const int MaxReads = 64;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(3);

    public IEnumerable<AdminRoute> Routes =>
    [
        new("GET", "/v1/groups/{group_id}/ages", Right.DescribeGroup,
            "The age of a group's last commit, and of its oldest unread record.", GetAsync)
        { Response = UsageJson.Default.GroupAges },
    ];

    private async ValueTask<AdminResponse> GetAsync(AdminCall call)
    {
        AdminGroupDescription description = await services.Groups.DescribeAsync(call.Route("group_id"));
        ListedGroup group = description.Group;
        IReadOnlyList<PartitionLag> lags = await services.Lags.OfAsync(description);
        var activity = (group.IsShare ? [] : await services.Groups.PositionsAsync(group.Coordinator, [group.Id]))
            .ToDictionary(one => (one.Topic, one.Partition), one => one.Activity);
        using CancellationTokenSource limit = new(TimeLimit, services.Time);
        Dictionary<PartitionLag, long?> oldest = [];
        foreach (PartitionLag lag in lags.Where(one => one is { Lag: > 0, Current: not null })
            .OrderBy(one => activity.GetValueOrDefault((one.Topic, one.Partition))?.MovedMs)
            .ThenByDescending(one => one.Lag).Take(MaxReads))
        {
            oldest[lag] = (await services.Unread.FindAsync(
                lag.Topic, lag.Partition, lag.Current!.Value, lag.End, limit.Token))?.TimestampMs;
        }

        long nowMs = services.Time.GetUtcNow().ToUnixTimeMilliseconds();
        PartitionAges[] partitions = [.. lags.Select(one => new PartitionAges(
            one.Topic, one.Partition,
            GroupRow.AgeOf(activity.GetValueOrDefault((one.Topic, one.Partition))?.CommitMs, nowMs),
            GroupRow.AgeOf(oldest.GetValueOrDefault(one), nowMs)))];
        return AdminResponse.Ok(
            new GroupAges(partitions.Min(one => one.LastCommitAgeMs), partitions.Max(one => one.LagAgeMs), partitions),
            UsageJson.Default.GroupAges);
    }
}
