using System.Globalization;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Offsets and lag of the groups that this node coordinates, named as in kafka_exporter.</summary>
/// <remarks>Fetched from the brokers on demand and cached for five seconds.</remarks>
internal sealed class GroupMetrics(AdminServices services) : IMetricsSource
{
    private const string Prefix = "kafka_consumergroup_";
    private const string ClassicGroups = "kafka_coordinator_group_groupmetadatamanager_numgroups";
    private static readonly TimeSpan MaxCacheAge = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxCompleteAge = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan MaxReadTime = TimeSpan.FromSeconds(2);
    private static readonly string[] ClassicStates =
        ["Stable", "Empty", "Dead", "PreparingRebalance", "CompletingRebalance"];

    private readonly Lock _lock = new();
    private volatile Reading _last = new([], IsWhole: false, StartedAt: 0);
    private Task _refresh = Task.CompletedTask;
    private Task _wait = Task.CompletedTask;
    private long _refreshedAt;

    public async ValueTask RefreshAsync()
    {
        Task pending;
        lock (_lock)
        {
            if (_refresh.IsCompleted && (_refreshedAt == 0 || services.Time.GetElapsedTime(_refreshedAt) > MaxCacheAge))
            {
                _refreshedAt = services.Time.GetTimestamp();
                _refresh = CallAsync();

                // A broker that does not respond must not make the scrapes of the other nodes time out.
                _wait = Task.WhenAny(_refresh, Task.Delay(MaxWait, services.Time)).Unwrap();
            }

            pending = _wait;
        }

        await pending;
    }

    public void Write(MetricsSink sink)
    {
        (IReadOnlyList<GroupSnapshot> groups, bool isWhole, long startedAt) = _last;
        MetricFamily members = sink.Begin(Prefix + "members", "gauge", "Members of a group.", "consumergroup");
        foreach (GroupSnapshot group in groups)
        {
            members.Add(group.Members, group.Id);
        }

        Gauge(sink, groups, Prefix + "current_offset", "The committed offset or share start offset.",
            (_, lag) => lag.Current);
        Gauge(sink, groups, Prefix + "lag", "Records between the committed offset and the end.",
            (_, lag) => IsKnown(lag) ? lag.Lag : null);
        Gauge(sink, groups, "kraftsharp_consumergroup_empty_lag",
            "The lag of a group with members, if all of it is transaction markers, and aborted or deleted records.",
            (group, lag) => group.EmptyLags.Contains(lag) ? lag.Lag : null);
        Gauge(sink, groups, "kraftsharp_consumergroup_unassigned_lag",
            "The lag of a group in a topic that it has left, because its members read only other topics.",
            (group, lag) => group.LeftTopics.Contains(lag.Topic) && IsKnown(lag) ? lag.Lag : null);
        sink.Gauge(
            "kraftsharp_consumergroup_metrics_complete",
            "0 if a group or a lag of this node is missing, or the values are older than ten seconds.",
            isWhole && services.Time.GetElapsedTime(startedAt) <= MaxCompleteAge ? 1 : 0);
        sink.Gauge(ClassicGroups, "Classic groups.", groups.Count(group => group.ClassicState is not null));
        foreach (string state in ClassicStates)
        {
            sink.Gauge(ClassicGroups + state.ToLowerInvariant(), $"Classic groups in the state {state}.",
                groups.Count(group => group.ClassicState == state));
        }
    }

    private static void Gauge(
        MetricsSink sink, IReadOnlyList<GroupSnapshot> groups, string name, string help,
        Func<GroupSnapshot, PartitionLag, long?> value)
    {
        MetricFamily family = sink.Begin(name, "gauge", help, "consumergroup", "topic", "partition");
        foreach (GroupSnapshot group in groups)
        {
            foreach (PartitionLag lag in group.Lags)
            {
                family.Add(
                    value(group, lag), group.Id, lag.Topic, lag.Partition.ToString(CultureInfo.InvariantCulture));
            }
        }
    }

    private static bool IsKnown(PartitionLag lag) => lag is not ({ Current: null } or { End: null, KnownLag: null });

    private static PartitionLag LagOf(GroupPosition position, GroupSample sample) => new(
        position.Topic, position.Partition, position.IsKnown ? position.Offset : null,
        sample.Ends.TryGetValue((position.Topic, position.Partition), out long end) ? end : null, Owner: null)
    {
        KnownLag = position.Lag >= 0 ? position.Lag : null,
    };

    private async Task CallAsync()
    {
        long startedAt = services.Time.GetTimestamp();
        try
        {
            GroupSample sample = await services.GroupSampler.TakeAsync(services.Node.Config.NodeId);
            var members = await services.GroupSampler.MembersAsync(sample.Groups);
            var lags = sample.Positions.ToLookup(one => one.Group, one => LagOf(one, sample));
            GroupSnapshot[] groups = Array.ConvertAll(sample.Groups, group => new GroupSnapshot(
                group.Id, members[group.Id].Count(), [.. lags[group.Id]], group.IsClassic ? group.State : null,
                AdminGroupMember.LeftTopics(lags[group.Id].Select(lag => lag.Topic), group.State, members[group.Id])));
            await FindEmptyLagsAsync(groups);
            _last = new(groups, groups.All(group => group.Lags.All(IsKnown)), startedAt);
        }
        catch (AdminHttpException)
        {
            _last = new([], IsWhole: false, startedAt);
        }
    }

    /// <summary>Marks the lags that hold no record for their group, such as a lone transaction marker. It reads behind
    /// each committed offset that has not moved. The time is limited, so the smallest lags come first: they are the
    /// most likely to be empty.</summary>
    private async Task FindEmptyLagsAsync(GroupSnapshot[] groups)
    {
        var before = _last.Groups.Where(group => group.Members > 0)
            .SelectMany(group => group.Lags, (group, lag) => (group.Id, Lag: lag))
            .ToLookup(one => (one.Id, one.Lag.Topic, one.Lag.Partition), one => one.Lag.Current);
        using CancellationTokenSource limit = new(MaxReadTime, services.Time);
        foreach ((GroupSnapshot group, PartitionLag lag) in groups.Where(group => group.Members > 0)
            .SelectMany(group => group.Lags, (group, lag) => (group, lag)).OrderBy(one => one.lag.Lag))
        {
            if (lag is { Lag: > 0, Current: { } offset }
                && (before[(group.Id, lag.Topic, lag.Partition)].FirstOrDefault() ?? offset) == offset
                && await services.Unread.FindAsync(lag.Topic, lag.Partition, offset, lag.End, limit.Token)
                    is { Exists: false })
            {
                group.EmptyLags.Add(lag);
            }
        }
    }

    private sealed record Reading(IReadOnlyList<GroupSnapshot> Groups, bool IsWhole, long StartedAt);

    private sealed record GroupSnapshot(
        string Id, int Members, IReadOnlyList<PartitionLag> Lags, string? ClassicState, HashSet<string> LeftTopics)
    {
        public HashSet<PartitionLag> EmptyLags { get; } = [];
    }
}
