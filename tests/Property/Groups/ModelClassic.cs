using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Groups.Consumer;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Property.Groups;

/// <summary>An eager member of the classic protocol. As leader it assigns round-robin.</summary>
internal sealed class ModelClassic : ModelMember
{
    private Task<CoordinatorResult<JoinGroupResponse>>? _join;
    private Task<CoordinatorResult<SyncGroupResponse>>? _sync;
    private bool _mustJoin = true;
    private bool _isLeader;
    private int _assignedCount;

    public ModelClassic(GroupWorld world, string groupId, string name)
        : base(world, groupId, name) => Id = "";

    public override bool IsClassic => true;

    public override void Step()
    {
        if (_join is { } join)
        {
            if (join.IsCompleted)
            {
                _join = null;
                Joined(join.GetAwaiter().GetResult().Value);
            }
        }
        else if (_sync is { } sync)
        {
            if (sync.IsCompleted)
            {
                _sync = null;
                Synced(sync.GetAwaiter().GetResult().Value);
            }
        }
        else if (_mustJoin)
        {
            Join();
        }
        else
        {
            Heartbeat();
        }
    }

    public override void Leave()
    {
        (_join, _sync, _mustJoin) = (null, null, true);
        Owned = [];
        World.CallNow<LeaveGroupResponse>((shard, response) => ClassicDispatch.Leave(
            shard,
            new LeaveGroupRequest
            {
                GroupId = GroupId,
                Members = [new() { MemberId = Id, GroupInstanceId = InstanceId }],
            },
            response));
        Id = "";
    }

    public override void Disconnected()
    {
        if (_join is { IsCompleted: false } || _sync is { IsCompleted: false })
        {
            (_join, _sync, _mustJoin) = (null, null, true);
            Owned = [];
        }
    }

    private void Join()
    {
        Owned = [];
        ConsumerProtocolSubscription subscription = new() { Topics = [.. Topics] };
        _join = World.Call<JoinGroupResponse>((shard, response) => ClassicDispatch.Join(
            shard,
            new JoinGroupRequest
            {
                GroupId = GroupId,
                MemberId = Id,
                GroupInstanceId = InstanceId,
                SessionTimeoutMs = 30_000,
                RebalanceTimeoutMs = 20_000,
                ProtocolType = "consumer",
                Protocols =
                [
                    new() { Name = "range", Metadata = VersionPrefixCodec.Encode(subscription, 1) },
                ],
            },
            new GroupClient(Name, "/host", 9), response));
    }

    private void Joined(JoinGroupResponse? response)
    {
        switch (response?.ErrorCode)
        {
            case ErrorCode.None:
                break;
            case ErrorCode.MemberIdRequired:
                Id = response.MemberId;
                return;
            case ErrorCode.UnknownMemberId or ErrorCode.FencedInstanceId:
                Id = "";
                return;
            default:
                return;
        }

        (Id, Epoch, _mustJoin, _isLeader) =
            (response.MemberId, response.GenerationId, false, response.Leader == response.MemberId);
        _assignedCount = PartitionCount();
        _sync = World.Call<SyncGroupResponse>((shard, result) => ClassicDispatch.Sync(
            shard,
            new SyncGroupRequest
            {
                GroupId = GroupId,
                MemberId = Id,
                GroupInstanceId = InstanceId,
                GenerationId = Epoch,
                Assignments = _isLeader && !response.SkipAssignment ? Assign(response) : [],
            },
            result));
    }

    private void Synced(SyncGroupResponse? response)
    {
        if (response?.ErrorCode != ErrorCode.None)
        {
            Refused(response?.ErrorCode);
            return;
        }

        Owned = ConsumerAssignments.Partitions(
            ConsumerAssignments.Assignment(response.Assignment)!.AssignedPartitions
                .Select(topic => (topic.Topic, topic.Partitions.AsEnumerable())),
            World.Image.Topics);
    }

    private void Heartbeat()
    {
        HeartbeatResponse? response = World.CallNow<HeartbeatResponse>((shard, result) => ClassicDispatch.Heartbeat(
            shard,
            new HeartbeatRequest
            {
                GroupId = GroupId,
                MemberId = Id,
                GroupInstanceId = InstanceId,
                GenerationId = Epoch,
            },
            result));
        if (response?.ErrorCode is { } error && error != ErrorCode.None)
        {
            Refused(error);
        }

        // The leader rejoins when the partition count changes.
        _mustJoin |= _isLeader && PartitionCount() != _assignedCount;
    }

    private int PartitionCount() => World.Image.Topics.ById.Values.Sum(topic => topic.Partitions.Count);

    private void Refused(ErrorCode? error)
    {
        Owned = [];
        _mustJoin = true;
        if (error is ErrorCode.UnknownMemberId or ErrorCode.FencedInstanceId)
        {
            Id = "";
        }
    }

    private List<SyncGroupRequest.SyncGroupRequestAssignment> Assign(JoinGroupResponse response)
    {
        Dictionary<string, ConsumerProtocolAssignment> assignments = response.Members.ToDictionary(
            member => member.MemberId, _ => new ConsumerProtocolAssignment(), StringComparer.Ordinal);
        int next = 0;
        foreach (string topic in response.Members.SelectMany(
            member => ConsumerAssignments.Subscription(member.Metadata)!.Topics).Distinct().Order())
        {
            string[] takers = [.. response.Members.Where(member => ConsumerAssignments.Subscription(member.Metadata)!
                .Topics.Contains(topic)).Select(member => member.MemberId)];
            int count = World.Image.Topics.TryGet(topic, out var known) ? known.Partitions.Count : 0;
            for (int index = 0; index < count; index++)
            {
                assignments[takers[next++ % takers.Length]].AssignedPartitions.Add(
                    new() { Topic = topic, Partitions = [index] });
            }
        }

        return [.. assignments.Select(assignment => new SyncGroupRequest.SyncGroupRequestAssignment
        {
            MemberId = assignment.Key,
            Assignment = VersionPrefixCodec.Encode(assignment.Value, 1),
        })];
    }
}
