using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>OffsetForLeaderEpoch v2-4 (KIP-101, KIP-320). New in v3: replica id; v4: the flexible encoding.</summary>
public sealed class OffsetForLeaderEpochHandler(ReplicaManager replicas) : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var response = new OffsetForLeaderEpochResponse();
        foreach (OffsetForLeaderEpochRequest.OffsetForLeaderTopic topic
            in ((OffsetForLeaderEpochRequest)request).Topics)
        {
            var results = new OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult { Topic = topic.Topic };
            foreach (OffsetForLeaderEpochRequest.OffsetForLeaderPartition requested in topic.Partitions)
            {
                results.Partitions.Add(Respond(topic.Topic, requested));
            }

            response.Topics.Add(results);
        }

        return new(response);
    }

    private OffsetForLeaderEpochResponse.EpochEndOffset Respond(
        string topic, OffsetForLeaderEpochRequest.OffsetForLeaderPartition requested)
    {
        var response = new OffsetForLeaderEpochResponse.EpochEndOffset { Partition = requested.Partition };
        if (replicas.Get(new TopicPartition(topic, requested.Partition)) is not { } partition)
        {
            response.ErrorCode = replicas.MissingPartitionError(topic, requested.Partition);
            return response;
        }

        response.ErrorCode =
            PartitionReader.CheckEpoch(partition.View, requested.CurrentLeaderEpoch, requiresLeader: true);
        if (response.ErrorCode == ErrorCode.None)
        {
            LogPoint end = partition.Log.EndOffsetForEpoch(requested.LeaderEpoch);
            response.LeaderEpoch = end.Epoch;
            response.EndOffset = end.EndOffset;
        }

        return response;
    }
}
