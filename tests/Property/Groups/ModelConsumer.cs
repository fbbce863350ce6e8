using KRaftSharp.Broker.Groups.Consumer;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Property.Groups;

/// <summary>A member of the consumer protocol.</summary>
internal sealed class ModelConsumer(GroupWorld world, string groupId, string name) : ModelMember(world, groupId, name)
{
    private bool _isFull = true;
    private bool _hasFailed;

    public override bool IsClassic => false;

    public string Host { get; set; } = "/host";

    /// <summary>True if the response to the next heartbeat gets lost.</summary>
    public bool LosesResponse { get; set; }

    public override void Step()
    {
        if (_hasFailed)
        {
            return;
        }

        ConsumerGroupHeartbeatRequest request = new()
        {
            GroupId = GroupId,
            MemberId = Id,
            InstanceId = InstanceId,
            MemberEpoch = Epoch,
            RebalanceTimeoutMs = _isFull ? 20_000 : -1,
            SubscribedTopicNames = _isFull ? [.. Topics] : null,
            TopicPartitions = [.. Owned.GroupBy(partition => partition.TopicId).Select(
                topic => new ConsumerGroupHeartbeatRequest.TopicPartitionsValue
                {
                    TopicId = topic.Key,
                    Partitions = [.. topic.Select(partition => partition.Partition)],
                })],
        };
        ConsumerGroupHeartbeatResponse? response = Send(request);
        if (LosesResponse)
        {
            (LosesResponse, _isFull) = (false, true);
            return;
        }

        switch (response?.ErrorCode)
        {
            case null:
                return;
            case ErrorCode.UnreleasedInstanceId:
                // The error ends a client. While a former process has the id, this one stands for its next start.
                _hasFailed = ((ConsumerGroup)World.Shard.Find(GroupId)!).StaticMemberId(InstanceId) == Id;
                break;
            case ErrorCode.None:
                _isFull = false;
                Epoch = response.MemberEpoch;
                if (response.Assignment is { } assignment)
                {
                    Owned = [.. assignment.TopicPartitions.SelectMany(topic => topic.Partitions.Select(
                        index => new TopicIdPartition(topic.TopicId, index)))];
                }

                break;
            default:
                Restart();
                break;
        }
    }

    public void Subscribe(IEnumerable<string> topics)
    {
        Topics = Topics.Clear().Union(topics);
        _isFull = true;
    }

    public override void Leave()
    {
        Send(new ConsumerGroupHeartbeatRequest
        {
            GroupId = GroupId,
            MemberId = Id,
            InstanceId = InstanceId,
            MemberEpoch = InstanceId is null ? -1 : ConsumerMember.LeftEpoch,
        });
        Restart();
    }

    public override void Disconnected() => _isFull = true;

    private void Restart()
    {
        Owned = [];
        Epoch = 0;
        _isFull = true;
    }

    private ConsumerGroupHeartbeatResponse? Send(ConsumerGroupHeartbeatRequest request) =>
        World.CallNow<ConsumerGroupHeartbeatResponse>((shard, response) => shard.Consumers.Heartbeat(
            shard.Find(GroupId), request, new GroupClient(Name, Host, 1), response));
}
