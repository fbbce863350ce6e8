using KRaftSharp.Broker.Groups.Offsets;
using KRaftSharp.Operations;
using KRaftSharp.Server.Admin.Kafka;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>Turns successive samples of the groups of one coordinator into rates of consumption, and finds stalled
/// partitions. Not thread-safe.</summary>
/// <remarks>A lag alone does not show whether a group is healthy. A lag of 10,000 is fine while it shrinks, and a lag
/// of 5 is a fault if it never moves. So this class follows each committed offset from sample to sample. A partition is
/// stalled if its group has members, and its offset has had lag and has not moved for a minute.</remarks>
internal sealed class GroupTracks(TimeProvider time)
{
    /// <summary>The wait after which a partition is stalled. Kafka Streams commits only every 30 s.</summary>
    public const long StallMs = 60_000;

    // Clients commit every five seconds, so a shorter period would give erratic rates.
    private static readonly TimeSpan RatePeriod = TimeSpan.FromSeconds(19);

    // The number of partitions is part of the key. A further partition adds its whole end offset to the sum, which
    // would look like a burst, so the rate starts again.
    private readonly RateWindow<(string Group, string Topic, int Partitions), (long Consumed, long End)> _window =
        new(RatePeriod, time);

    private readonly RateWindow<(string Group, string Topic, int Partitions), long> _uncommittedEnds =
        new(RatePeriod, time);

    private readonly RateWindow<(string Group, string Topic, int Partition), (long Consumed, long End)> _partitions =
        new(RatePeriod, time);

    private Dictionary<string, Membership> _groups = [];
    private Dictionary<(string Group, string Topic, int Partition), Track> _tracks = [];
    private Dictionary<string, Track[]> _moving = [];

    public GroupUsage[] Add(
        ListedGroup[] groups, IEnumerable<GroupPosition> positions, IReadOnlyDictionary<(string, int), long> ends,
        params UncommittedPart[] uncommitted)
    {
        long nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        _groups = groups.DistinctBy(one => one.Id).ToDictionary(one => one.Id, one => MembershipOf(one, nowMs));
        _tracks = positions.Where(one => _groups.ContainsKey(one.Group)).ToDictionary(
            one => (one.Group, one.Topic, one.Partition),
            one => Follow(
                one, one.IsKnown && ends.TryGetValue((one.Topic, one.Partition), out long end) ? end : null, nowMs));
        _moving = _tracks.Values.Where(one => nowMs - one.Progress.MovedMs < StallMs)
            .GroupBy(one => one.Position.Group).ToDictionary(group => group.Key, group => group.ToArray());
        var topics = _tracks.Values.GroupBy(one => (one.Position.Group, one.Position.Topic))
            .ToDictionary(topic => (topic.Key.Group, topic.Key.Topic, topic.Count()), topic => topic.ToArray());
        _window.Add(topics.Where(topic => topic.Value.All(one => one.End is not null))
            .ToDictionary(topic => topic.Key, topic => CountersOf(topic.Value)));
        _partitions.Add(_tracks
            .Where(one => one.Value.End is not null && _groups[one.Key.Group] is { IsEmpty: false, IsShare: false })
            .ToDictionary(one => one.Key, one => (one.Value.Progress.Consumed, one.Value.End!.Value)));
        ILookup<string, GroupTopicUsage> usage = topics.ToLookup(
            topic => topic.Key.Group, topic => Summarize(topic.Key, topic.Value, nowMs));
        _uncommittedEnds.Add(uncommitted.Where(one => one.EndSum is not null)
            .ToDictionary(one => (one.Group, one.Topic, one.Partitions), one => one.EndSum!.Value));
        ILookup<string, UncommittedUsage> leftOut = uncommitted.ToLookup(one => one.Group, Summarize);
        return Array.ConvertAll(groups, one => new GroupUsage(
            one.Id, one.Type, one.State, one.Coordinator, [.. usage[one.Id]], [.. leftOut[one.Id]],
            _groups[one.Id] is { IsEmpty: true } left && nowMs - left.SinceMs < 2 * RatePeriod.TotalMilliseconds,
            GroupPurposes.Of(one.ProtocolType)));
    }

    /// <summary>Completes a group of the last sample with what its members' assignments show: topics that nobody reads,
    /// partitions that only wait behind another one, and the slowest member.</summary>
    public GroupUsage WithMembers(GroupUsage group, IReadOnlyList<AdminGroupMember> members)
    {
        group = MarkUnassigned(group, members);
        return (MayHaveQueue(group) ? MarkQueued(group, members) : group) with
        {
            // Judge each member by itself. Members do not help each other, so the group's total lag can shrink while
            // one member with a busy partition falls behind.
            Slowest = members.Select(member => PaceOf(group.Id, member))
                .Where(one => one.Rate > 0 && one.Lag > one.Rate * StallMs / 1000).MaxBy(one => one.SecondsLeft()),
        };
    }

    /// <summary>Marks the topics that the group has left. Their offsets stay until they expire.</summary>
    private static GroupUsage MarkUnassigned(GroupUsage group, IReadOnlyList<AdminGroupMember> members)
    {
        HashSet<string> left = AdminGroupMember.LeftTopics(
            group.Topics.Where(one => one.Rate is null or 0).Select(one => one.Topic), group.State, members);
        return group with
        {
            Topics = Array.ConvertAll(
                group.Topics, one => left.Contains(one.Topic) ? one with { IsUnassigned = true, Stalled = [] } : one),
            Uncommitted = Array.ConvertAll(
                group.Uncommitted, one => one with { IsUnassigned = left.Contains(one.Topic) }),
        };
    }

    private Pace PaceOf(string group, AdminGroupMember member)
    {
        Pace sum = new(0, 0, 0);
        foreach (var key in member.Assignment.Select(one => (group, one.Topic, one.Partition)))
        {
            if (_tracks.GetValueOrDefault(key) is { Lag: { } lag, End: { } end } track
                && _partitions.Baseline(key) is var (before, seconds))
            {
                sum = new(
                    sum.Lag + lag, sum.Rate + (Math.Max(0, track.Progress.Consumed - before.Consumed) / seconds),
                    sum.ProduceRate + (Math.Max(0, end - before.End) / seconds));
            }
        }

        return sum;
    }

    private bool MayHaveQueue(GroupUsage group) =>
        group.Topics.SelectMany(one => one.Stalled ?? []).Max(one => (long?)one.SinceMs) is { } sinceMs
        && _moving.GetValueOrDefault(group.Id, []).Any(one => one.Reach.PassedMs < sinceMs);

    /// <summary>Marks a stalled partition as queued if its member is still working through an older backlog in another
    /// partition. Such a partition only waits for its turn, and is not stuck.</summary>
    /// <remarks>A client hands out the fetched records of one partition before those of the next. A partition stays
    /// stuck if, in all partitions where its member makes progress, that member already reads records that arrived
    /// after this partition began to wait.</remarks>
    /// <param name="members">Without any assignment, as in a rebalance, the group counts as one member.</param>
    private GroupUsage MarkQueued(GroupUsage group, IReadOnlyList<AdminGroupMember> members)
    {
        var moving = _moving.GetValueOrDefault(group.Id, [])
            .ToDictionary(one => (one.Position.Topic, one.Position.Partition), one => one.Reach.PassedMs);
        IEnumerable<IReadOnlyList<(string, int)>> assignments = members.Any(one => one.Assignment.Count > 0)
            ? members.Select(one => one.Assignment)
            : [[.. moving.Keys, .. group.Topics.SelectMany(one => one.Stalled ?? [], Name)]];
        ILookup<(string, int), long> passedMs = (
            from assignment in assignments
            let oldestMs = assignment.Min(one => (long?)moving.GetValueOrDefault(one, long.MaxValue))
            from partition in assignment
            select (partition, oldestMs)).ToLookup(one => one.partition, one => one.oldestMs ?? long.MaxValue);
        return group with
        {
            Topics = Array.ConvertAll(group.Topics, topic => topic with
            {
                Stalled = Array.ConvertAll(topic.Stalled ?? [], stall =>
                    stall with { IsQueued = passedMs[Name(topic, stall)].Any(ms => ms < stall.SinceMs) }),
            }),
        };

        static (string, int) Name(GroupTopicUsage topic, StalledPartition stall) => (topic.Topic, stall.Partition);
    }

    // The sums may wrap around, because a client can commit any number.
    private static (long Consumed, long End) CountersOf(Track[] tracks) => tracks.Aggregate(
        (Consumed: 0L, End: 0L), (sum, one) => (sum.Consumed + one.Progress.Consumed, sum.End + (one.End ?? 0)));

    private static UnreadRange[] UnreadOf(Track[] tracks) => [.. tracks.Where(one => one.Lag > 0)
        .Select(one => new UnreadRange(one.Position.Partition, one.Position.Offset, one.End!.Value))];

    private Membership MembershipOf(ListedGroup group, long nowMs)
    {
        bool isEmpty = group.IsEmpty;
        return _groups.GetValueOrDefault(group.Id) switch
        {
            null => new Membership(isEmpty, group.IsShare, 0),
            var known when known.IsEmpty == isEmpty => known,
            _ => new Membership(isEmpty, group.IsShare, nowMs),
        };
    }

    private Track Follow(GroupPosition position, long? end, long nowMs)
    {
        Membership group = _groups[position.Group];
        Track? before = _tracks.GetValueOrDefault((position.Group, position.Topic, position.Partition));
        long? lag = GroupLag.After(position.Offset, end, end is null || position.Lag < 0 ? null : position.Lag).Counted;
        bool hadMembers = !group.IsEmpty && group.SinceMs < nowMs;
        long done = position.Offset;
        if (group.IsShare)
        {
            // A share group can finish records beyond its start offset, so its progress is the end minus the lag. These
            // two are not read at the same moment, so the value jitters. It may not fall while the group has members.
            done = Math.Max(end - lag ?? done, hadMembers ? before?.Done ?? 0 : 0);
        }

        OffsetProgress progress = (position.Activity, before) switch
        {
            ({ } reported, _) => new(reported.Consumed, reported.MovedMs),
            (_, null) => new(0, nowMs),
            _ when group.IsShare && !hadMembers =>
                before.Progress.BeforeReset().After(done - before.Done, nowMs, isOfConsumer: false),
            _ => before.Progress.After(done - before.Done, nowMs, hadMembers),
        };
        long waitsSinceMs = lag > 0 ? Math.Max(before?.WaitsSinceMs ?? 0, progress.MovedMs) : nowMs;
        Reach reach = (before?.Reach ?? default).After(done, end, nowMs);
        return new Track(position, end, lag, done, progress, Math.Max(waitsSinceMs, group.SinceMs), reach);
    }

    private UncommittedUsage Summarize(UncommittedPart part) => new(
        part.Topic, part.Lag.UncountedPartitions, part.Lag.UncountedRecords,
        (part.EndSum, _uncommittedEnds.Baseline((part.Group, part.Topic, part.Partitions)))
            is ({ } end, var (before, seconds))
            ? Math.Max(0, end - before) / seconds
            : null,
        IsUnknown: part.Lag.Full is null);

    private GroupTopicUsage Summarize((string Group, string Topic, int Partitions) key, Track[] tracks, long nowMs)
    {
        long? lag = tracks.All(one => one.Lag is not null) ? tracks.Sum(one => one.Lag) : null;
        (long consumed, long end) = CountersOf(tracks);
        GroupTopicUsage usage = new(
            key.Topic, key.Partitions, lag, null, null, tracks.Max(one => one.Position.Activity?.CommitMs),
            [
                .. tracks.Where(one => !_groups[key.Group].IsEmpty && nowMs - one.WaitsSinceMs >= StallMs)
                    .OrderByDescending(one => one.Lag).Select(one => new StalledPartition(
                        one.Position.Partition, one.Position.Offset, one.Lag ?? 0, one.WaitsSinceMs, one.End)),
            ],
            !_groups[key.Group].IsEmpty && tracks.All(one => nowMs - one.WaitsSinceMs < StallMs),
            _groups[key.Group].IsEmpty ? UnreadOf(tracks) : null);
        return lag is not null && _window.Baseline(key) is var (before, seconds)
            ? usage with
            {
                Rate = Math.Max(0, consumed - before.Consumed) / seconds,
                ProduceRate = Math.Max(0, end - before.End) / seconds,
            }
            : usage;
    }

    /// <param name="SinceMs">The sample at which <paramref name="IsEmpty"/> changed, or 0.</param>
    private sealed record Membership(bool IsEmpty, bool IsShare, long SinceMs);

    /// <param name="WaitsSinceMs">The last time at which the offset moved, had no lag, or got members.</param>
    private sealed record Track(
        GroupPosition Position, long? End, long? Lag, long Done, OffsetProgress Progress, long WaitsSinceMs,
        Reach Reach);

    /// <summary>Tracks how old the records are that a group reads in a partition, by this node's clock. The producers'
    /// timestamps cannot be trusted for that.</summary>
    /// <remarks>If the partition ended at 500 at 10:00, and the group later passes 500, it has read a record that
    /// arrived after 10:00.</remarks>
    /// <param name="End">The end of the partition at <paramref name="EndMs"/>, which is 0 before the first.</param>
    /// <param name="PassedMs">A time after which a record came that the group has read, or 0.</param>
    private readonly record struct Reach(long End, long EndMs, long PassedMs)
    {
        public Reach After(long done, long? end, long nowMs) => end switch
        {
            null => this,
            { } now when EndMs > 0 && done > End => new(now, nowMs, EndMs),
            { } now when EndMs == 0 || now <= End => new(now, nowMs, PassedMs),
            _ => this,
        };
    }
}
