using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Server.Faults;
using KRaftSharp.Server.Waiting;
using KRaftSharp.Testing.Groups;
using KRaftSharp.Testing.Records;
using GroupCoordinator = KRaftSharp.Broker.Groups.GroupCoordinator;

namespace KRaftSharp.Testing;

/// <summary>A consumer group of a test cluster, with either protocol. Its requests skip the request faults that a test
/// injects, and its calls time out after <see cref="TestClusterOptions.WaitTimeout"/>. It converts implicitly to its
/// id.</summary>
public sealed class TestGroup
{
    // The longest wait for the members to start. A member that pauses its partitions never fetches them, and one that
    // seeks to offsets of its own never asks for the committed ones.
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(5);

    private readonly KafkaTestCluster _cluster;

    internal TestGroup(KafkaTestCluster cluster, string id) => (_cluster, Id) = (cluster, id);

    public string Id { get; }

    private GroupAdmin Admin => _cluster.Own.Admin.Groups;

    [return: NotNullIfNotNull(nameof(group))]
    public static implicit operator string?(TestGroup? group) => group?.Id;

    /// <summary>Waits until the group has committed every record. For a queue worker, it also waits until no job is
    /// left in a retry topic.</summary>
    /// <param name="topics">Default: those that its members read, or without members those with offsets.</param>
    public Task CaughtUpAsync(params string[] topics)
    {
        GroupWait wait = NewWait(members: null, topics);
        return _cluster.Deadline.RepeatAsync(() => Explain(wait), limit => RunAsync(wait, limit));
    }

    /// <summary>Waits until the group is stable with at least this many members, and they know where to start. So they
    /// see a record that is written afterwards, even if they start at the end.</summary>
    public Task AssignedAsync(int members = 1)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(members, 1);
        GroupWait wait = NewWait(members);
        return _cluster.Deadline.RepeatAsync(() => Explain(wait), limit => StartedAsync(wait, limit));
    }

    /// <summary>Returns the number of committed records beyond the group's offsets.</summary>
    /// <param name="topics">Default: those that its members read, or without members those with offsets.</param>
    /// <exception cref="InvalidOperationException">No topic is given, and the group has read none.</exception>
    public Task<long> LagAsync(params string[] topics) => _cluster.Deadline.RepeatAsync(
        () => $"the lag of group {Id}",
        async limit =>
        {
            GroupStanding standing = await SettledAsync(topics, limit);
            long lag = standing.Partitions.Count > 0 ? 0 : throw new InvalidOperationException(
                $"group {Id} reads no topic that exists; wait with AssignedAsync, or name its topics");
            lag += standing.Partitions.Sum(one => one.ShareLag ?? 0);
            var unread = standing.Partitions.Where(one => one is { ShareLag: null, Lag: > 0 });
            foreach (var topic in unread.GroupBy(one => one.Partition.Topic))
            {
                var ranges =
                    await new TopicReader(_cluster.Own.Admin, topic.Key, onlyCommitted: true).RangesAsync(limit);
                await using KafkaConsumer consumer = _cluster.Own.NewConsumer();
                lag += (await TopicReader.ReadAsync(
                    consumer, topic.ToDictionary(one => one.Partition, one => (one.Next, ranges[one.Partition].End)),
                    limit)).Count;
            }

            return lag;
        });

    /// <summary>Delivers committed records again. The members are expired, and find older offsets when they have
    /// joined again.</summary>
    /// <param name="partition">Default: all partitions.</param>
    /// <exception cref="InvalidOperationException">The group has committed nothing beyond that offset.</exception>
    public Task RedeliverAsync(
        string topic, long fromOffset = 0, int? partition = null) => _cluster.Deadline.RepeatAsync(
        () => $"the offsets of group {Id} to go back",
        async limit =>
        {
            ArgumentOutOfRangeException.ThrowIfNegative(fromOffset);
            var older = (await ReadAsync([topic], limit)).Partitions
                .Where(one => (partition ?? one.Partition.Partition) == one.Partition.Partition)
                .Select(one => (one.Partition, one.Committed, Offset: Math.Max(fromOffset, one.Range?.Start ?? 0)))
                .Where(one => one.Committed > one.Offset)
                .ToDictionary(one => one.Partition, one => new OffsetAndMetadata(one.Offset));
            if (older.Count == 0)
            {
                throw new InvalidOperationException($"nothing can be delivered again: group {Id} has committed no "
                    + $"record of {topic} from offset {fromOffset} on. Wait with CaughtUpAsync first");
            }

            // Only a group without members accepts other offsets.
            using IDisposable joins =
                _cluster.Faults.Add(new(FaultEffect.Hold) { Traffic = Traffic.Joins, Group = Id });
            await Wait.PollAsync(
                async () =>
                {
                    await ExpireAsync(clientId: null, limit);
                    return (await Admin.AlterOffsetsAsync(Id, older, limit)).Values.All(result => result.IsOk);
                },
                limit);
            return older;
        });

    /// <summary>Takes the partitions from the members and assigns them again, and returns when they have started.
    /// Members of a classic group with a cooperative assignor join again, but keep theirs.</summary>
    public Task RebalanceAsync() => _cluster.Deadline.RepeatAsync(
        () => $"a rebalance of group {Id}",
        async limit =>
        {
            GroupDescription group = (await StartedAsync(NewWait(members: 1), limit)).Group!;
            if (group.Type is not (GroupType.Classic or GroupType.Consumer))
            {
                throw new InvalidOperationException($"{Id} is a {group.Type} group, and no consumer group");
            }

            if (!ForcedRebalance.KeepsPartitions(group))
            {
                _cluster.Requests.Starts.Forget(Id);
            }

            await AtCoordinatorAsync(ForcedRebalance.RevokeAsync, limit);
            await SettledAsync([], limit);
            await AtCoordinatorAsync(ForcedRebalance.AssignAsync, limit);
            return await StartedAsync(NewWait(members: 1), limit);
        });

    /// <summary>Removes members as their session timeout would, without the wait for it. A member that still runs
    /// loses its partitions and its next commit, and joins again.</summary>
    /// <param name="clientId">Default: all members.</param>
    /// <exception cref="InvalidOperationException">The group has no such member.</exception>
    public Task ExpireMembersAsync(string? clientId = null) => _cluster.Deadline.RepeatAsync(
        () => $"the members of group {Id} to expire",
        async limit => await ExpireAsync(clientId, limit) > 0 ? true : throw new InvalidOperationException(
            $"group {Id} has no member{(clientId is null ? "" : $" of client '{clientId}'")} that could expire; "
            + "wait with AssignedAsync first"));

    /// <summary>Returns the node that coordinates the group, for example to kill it.</summary>
    public Task<TestNode> CoordinatorAsync() => _cluster.Deadline.RepeatAsync(
        () => $"a coordinator of group {Id}", async limit => await (await LeadershipAsync(limit)).FindAsync(limit));

    /// <summary>Makes another node the coordinator, and returns that.</summary>
    /// <exception cref="InvalidOperationException">No other node runs and is in sync.</exception>
    public Task<TestNode> MoveCoordinatorAsync() => _cluster.Deadline.RepeatAsync(
        () => $"a new coordinator of group {Id}", async limit => await (await LeadershipAsync(limit)).MoveAsync(limit));

    public override string ToString() => Id;

    /// <summary>Returns the number of members that it has removed.</summary>
    internal async Task<int> ExpireAsync(string? clientId, CancellationToken limit)
    {
        GroupDescription? group = await _cluster.Own.NewGroupSource().DescribeAsync(Id, limit);
        MemberToRemove[] members =
        [
            .. from member in @group is { Type: GroupType.Classic or GroupType.Consumer } ? @group.Members : []
               where (clientId ?? member.ClientId) == member.ClientId
               select new MemberToRemove(member.Id, member.InstanceId),
        ];
        if (members.Length == 0)
        {
            return 0;
        }

        if (clientId is null)
        {
            _cluster.Requests.Starts.Forget(Id);
        }

        var results = (await Admin.RemoveMembersAsync(Id, members, "the test has expired it", limit)).Values;
        foreach (Outcome result in results.Where(result => result.Error != ErrorCode.UnknownMemberId))
        {
            result.ThrowIfFailed();
        }

        return members.Length;
    }

    internal Task AtCoordinatorAsync(Func<GroupCoordinator, string, Task<bool>> change, CancellationToken limit) =>
        Wait.PollAsync(
            async () => (await (await LeadershipAsync(limit)).FindAsync(limit)).Node?.Groups is { } coordinator
                && await change(coordinator, Id),
            limit);

    // Describes a wait that has timed out. The report on the cluster follows this text, and shows the existing groups
    // with the topics that they read. So add details only if the wait names topics, the group does not exist, or it
    // has retries.
    private static string Explain(GroupWait wait)
    {
        bool hasDetails = wait is { Topics.Count: > 0 } or { Last.Group: null } or { Retries: not null };
        return string.Join(Environment.NewLine, [$"{wait}", .. hasDetails ? wait.Lines() : []]);
    }

    private GroupWait NewWait(int? members, string[]? topics = null) => new(Id, members, topics ?? []);

    private Task<GroupStanding> RunAsync(GroupWait wait, CancellationToken limit) =>
        wait.RunAsync(_cluster.Own.NewGroupSource(), TimeProvider.System, limit);

    private Task<GroupStanding> ReadAsync(string[] topics, CancellationToken limit) =>
        GroupStanding.ReadAsync(_cluster.Own.NewGroupSource(), Id, topics, limit);

    private async Task<GroupStanding> SettledAsync(string[] topics, CancellationToken limit)
    {
        GroupStanding? standing = null;
        await Wait.PollAsync(
            async () => (standing = await ReadAsync(topics, limit)) is { IsSettled: true } or { Group: null }
                && standing.Partitions.All(one => one.Range is not null),
            limit);
        return standing!;
    }

    private async Task<GroupStanding> StartedAsync(GroupWait wait, CancellationToken limit)
    {
        GroupStanding standing = await RunAsync(wait, limit);
        long begun = Stopwatch.GetTimestamp();
        await Wait.PollAsync(
            () => Task.FromResult(
                standing.Group!.Type is GroupType.Share or GroupType.Streams
                || Stopwatch.GetElapsedTime(begun) > StartPatience
                || standing.Partitions.All(one =>
                    _cluster.Requests.Starts.HasStarted(standing.Group, one.Partition, one.Committed is not null))),
            limit);
        return standing;
    }

    private async Task<Leadership> LeadershipAsync(CancellationToken limit)
    {
        await Admin.DescribeAsync([Id], limit); // the first request for a coordinator creates its topic
        int count = (await _cluster.Own.Admin.Topics.DescribeAsync(TopicNames.ConsumerOffsets, limit)).Partitions.Count;
        return new Leadership(_cluster, new(TopicNames.ConsumerOffsets, CoordinatorPartition.Of(Id, count)));
    }
}
