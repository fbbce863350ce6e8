using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups.Share;

/// <summary>Gets the end offsets of partitions from their leaders. Any thread.</summary>
internal sealed class PartitionEnds(
    ReplicaManager replicas, BrokerRequests brokers, Func<MetadataImage> image, TimeSpan timeout)
{
    private const short RequestVersion = 7;
    private const int Consumer = -1;
    private const long Latest = -1;

    /// <summary>Returns the high watermark of a partition, or an error.</summary>
    public async Task<(ErrorCode Error, long Offset)> LatestAsync(TopicPartition partition)
    {
        if (image().Topics.Partition(partition.Topic, partition.Partition) is not { } registration)
        {
            return (ErrorCode.UnknownTopicOrPartition, -1);
        }

        if (registration.Leader == replicas.Options.BrokerId)
        {
            if (replicas.Get(partition) is not { View: { IsLeader: true } view } local)
            {
                return (ErrorCode.NotLeaderOrFollower, -1);
            }

            long end = local.HighWatermark;
            return view.IsBehind(end) ? (ErrorCode.OffsetNotAvailable, -1) : (ErrorCode.None, end);
        }

        ListOffsetsRequest.ListOffsetsPartition requested = new()
        {
            PartitionIndex = partition.Partition,
            CurrentLeaderEpoch = -1,
            Timestamp = Latest,
        };
        ListOffsetsRequest request = new()
        {
            ReplicaId = Consumer,
            Topics = [new ListOffsetsRequest.ListOffsetsTopic { Name = partition.Topic, Partitions = [requested] }],
        };
        TaskCompletionSource<ListOffsetsResponse?> completion = new();
        brokers.Send<ListOffsetsResponse>(
            registration.Leader, request, RequestVersion, timeout, completion.SetResult);
        return await completion.Task is { Topics: [{ Partitions: [var found] }] }
            ? (found.ErrorCode, found.Offset)
            : (ErrorCode.NetworkException, -1);
    }
}
