using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Groups.Share;

/// <summary>Gets the end offsets of partitions from their leaders. Any thread.</summary>
internal sealed class PartitionEnds(ReplicaManager replicas, BrokerRequests brokers, Func<MetadataImage> image)
{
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

        var response = await brokers.SendAsync<ListOffsetsResponse>(
            registration.Leader,
            PeerMessages.ListOffsets([(partition.Topic, partition.Partition)], PeerMessages.Latest));
        return response is { Topics: [{ Partitions: [var found] }] }
            ? (found.ErrorCode, found.Offset)
            : (ErrorCode.NetworkException, -1);
    }
}
