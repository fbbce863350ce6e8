using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>DeleteRecords v0-2 (KIP-107). Responds once all live replicas have checkpointed their new log start
/// offset.</summary>
public sealed class DeleteRecordsHandler(ReplicaManager replicas) : IRequestHandler
{
    private static readonly string[] s_internalTopics =
        ["__consumer_offsets", "__transaction_state", "__share_group_state"];

    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var delete = (DeleteRecordsRequest)request;
        var response = new DeleteRecordsResponse();
        List<(RecordDeletion, DeleteRecordsResponse.DeleteRecordsPartitionResult)> started = [];
        foreach (DeleteRecordsRequest.DeleteRecordsTopic topic in RequestTopics.Merge(
            delete.Topics, static topic => topic.Name, static topic => topic.Partitions,
            static partition => partition.PartitionIndex))
        {
            var results = new DeleteRecordsResponse.DeleteRecordsTopicResult { Name = topic.Name };
            foreach (DeleteRecordsRequest.DeleteRecordsPartition requested in topic.Partitions)
            {
                var result = new DeleteRecordsResponse.DeleteRecordsPartitionResult
                {
                    PartitionIndex = requested.PartitionIndex,
                    LowWatermark = -1,
                    ErrorCode = Check(topic.Name, requested.PartitionIndex),
                };
                results.Partitions.Add(result);
                if (result.ErrorCode == ErrorCode.None)
                {
                    var name = new TopicPartition(topic.Name, requested.PartitionIndex);
                    started.Add((replicas.Delete(name, requested.Offset, delete.TimeoutMs), result));
                }
            }

            response.Topics.Add(results);
        }

        foreach ((RecordDeletion deletion, DeleteRecordsResponse.DeleteRecordsPartitionResult result) in started)
        {
            await deletion.Completion;
            result.ErrorCode = deletion.Error;
            result.LowWatermark = deletion.LowWatermark;
        }

        return response;
    }

    private ErrorCode Check(string topic, int partition)
    {
        if (replicas.Image.Topics.Partition(topic, partition) is null)
        {
            return ErrorCode.UnknownTopicOrPartition;
        }

        if (Array.IndexOf(s_internalTopics, topic) >= 0)
        {
            return ErrorCode.InvalidTopic;
        }

        if (replicas.Image.ClosedCopy(topic) is not null)
        {
            return ErrorCode.PolicyViolation;
        }

        return replicas.Get(new TopicPartition(topic, partition)) is null
            ? ErrorCode.NotLeaderOrFollower
            : ErrorCode.None;
    }
}
