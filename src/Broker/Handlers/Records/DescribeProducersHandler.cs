using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Handlers.Records;

/// <summary>DescribeProducers v0 (KIP-664): the producer state of local replicas.</summary>
internal sealed class DescribeProducersHandler(ReplicaManager replicas) : IRequestHandler
{
    public async ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        var response = new DescribeProducersResponse();
        foreach (DescribeProducersRequest.TopicRequest topic in ((DescribeProducersRequest)request).Topics)
        {
            var results = new DescribeProducersResponse.TopicResponse { Name = topic.Name };
            response.Topics.Add(results);
            foreach (int index in topic.PartitionIndexes)
            {
                results.Partitions.Add(context.Counted(await DescribeAsync(new TopicPartition(topic.Name, index))));
            }
        }

        return response;
    }

    private async Task<DescribeProducersResponse.PartitionResponse> DescribeAsync(TopicPartition name)
    {
        var response = new DescribeProducersResponse.PartitionResponse { PartitionIndex = name.Partition };
        if (!TopicNames.IsValid(name.Topic))
        {
            response.ErrorCode = ErrorCode.InvalidTopic;
            response.ErrorMessage = ErrorCodes.KafkaMessage(response.ErrorCode);
            return response;
        }

        if (replicas.Get(name) is not { } partition)
        {
            response.ErrorCode = replicas.MissingPartitionError(name.Topic, name.Partition);
            if (!replicas.Image.Topics.TryGet(name.Topic, out _))
            {
                // Kafka adds a message only for an unknown topic, not for an unknown partition.
                response.ErrorMessage = ErrorCodes.KafkaMessage(response.ErrorCode);
            }

            return response;
        }

        TaskCompletionSource<IReadOnlyList<ProducerView>> read = new();
        partition.Inspect(() => read.SetResult(partition.Log.Producers.Active));
        foreach (ProducerView producer in await read.Task)
        {
            response.ActiveProducers.Add(new DescribeProducersResponse.ProducerState
            {
                ProducerId = producer.ProducerId,
                ProducerEpoch = producer.ProducerEpoch,
                LastSequence = producer.LastSequence,
                LastTimestamp = producer.LastTimestampMs,
                CoordinatorEpoch = producer.CoordinatorEpoch,
                CurrentTxnStartOffset = producer.CurrentTxnStartOffset,
            });
        }

        return response;
    }
}
