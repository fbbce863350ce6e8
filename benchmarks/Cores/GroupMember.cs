using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Client;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Benchmarks.Cores;

/// <summary>A member of a consumer group (KIP-848) that commits offsets. It ignores its assignment.</summary>
internal sealed class GroupMember : IDisposable
{
    private const int HeartbeatMs = 5000;

    private readonly LoadConnection _coordinator;
    private readonly string _group;
    private readonly string _topic;
    private readonly string _id = $"{Guid.NewGuid():N}";
    private int _epoch;
    private long _heartbeatDueMs;

    public GroupMember(BrokerAddress coordinator, string group, string topic)
    {
        (_coordinator, _group, _topic) = (new LoadConnection(coordinator), group, topic);
        _epoch = LoadTopic.Retry(() => Heartbeat(
            new() { RebalanceTimeoutMs = 3_600_000, SubscribedTopicNames = [topic], TopicPartitions = [] }));
    }

    public static BrokerAddress CoordinatorOf(string group, LoadTopic cluster) => LoadTopic.Retry(() =>
    {
        var found = cluster.CallAnyBroker<FindCoordinatorResponse>(new FindCoordinatorRequest { Key = group });
        LoadConnection.Check(found.ErrorCode);
        return new BrokerAddress(found.Host, found.Port);
    });

    public void Commit(int partition, long offset)
    {
        if (Environment.TickCount64 > _heartbeatDueMs)
        {
            _epoch = Heartbeat(new());
        }

        OffsetCommitRequest.OffsetCommitRequestPartition position =
            new() { PartitionIndex = partition, CommittedOffset = offset, CommittedMetadata = "" };
        LoadConnection.Check(_coordinator.Call<OffsetCommitResponse>(new OffsetCommitRequest
        {
            GroupId = _group,
            MemberId = _id,
            GenerationIdOrMemberEpoch = _epoch,
            Topics = [new() { Name = _topic, Partitions = [position] }],
        }).Topics[0].Partitions[0].ErrorCode);
    }

    public void Dispose() => _coordinator.Dispose();

    private int Heartbeat(ConsumerGroupHeartbeatRequest request)
    {
        (request.GroupId, request.MemberId, request.MemberEpoch) = (_group, _id, _epoch);
        var response = _coordinator.Call<ConsumerGroupHeartbeatResponse>(request);
        LoadConnection.Check(response.ErrorCode);
        _heartbeatDueMs = Environment.TickCount64 + HeartbeatMs;
        return response.MemberEpoch;
    }
}
