using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Producers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Transactions;

/// <summary>Writes markers to the partitions that this node leads, and responds when they are replicated.</summary>
internal sealed class MarkerWriter(
    ReplicaManager replicas, TransactionOptions options, OffsetsMarkerWriter writeOffsetsMarker)
{
    private const sbyte FirstVersionWithEpochs = 2;

    public async Task<WriteTxnMarkersResponse> WriteAsync(WriteTxnMarkersRequest request)
    {
        var response = new WriteTxnMarkersResponse();
        var operation = new ProduceOperation(-1);
        List<WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult> slots = [];
        List<(Task<ErrorCode> End, WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult Result)> offsets = [];
        foreach (WriteTxnMarkersRequest.WritableTxnMarker marker in
            request.Markers.DistinctBy(static marker => marker.ProducerId))
        {
            List<WriteTxnMarkersRequest.WritableTxnMarkerTopic> topics = RequestTopics.Merge(
                marker.Topics, static topic => topic.Name, static topic => topic.PartitionIndexes,
                static index => index);
            if (topics.Count == 0)
            {
                continue;
            }

            var answer = new WriteTxnMarkersResponse.WritableTxnMarkerResult { ProducerId = marker.ProducerId };
            response.Markers.Add(answer);
            foreach (WriteTxnMarkersRequest.WritableTxnMarkerTopic topic in topics)
            {
                var results = new WriteTxnMarkersResponse.WritableTxnMarkerTopicResult { Name = topic.Name };
                answer.Topics.Add(results);
                foreach (int index in topic.PartitionIndexes)
                {
                    var result = new WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult
                    {
                        PartitionIndex = index,
                    };
                    results.Partitions.Add(result);
                    Partition? partition = replicas.Get(new TopicPartition(topic.Name, index));
                    result.ErrorCode = Check(marker, partition);
                    if (result.ErrorCode != ErrorCode.None)
                    {
                        continue;
                    }

                    if (topic.Name == TopicNames.ConsumerOffsets)
                    {
                        offsets.Add((writeOffsetsMarker(
                            index, new TransactionEnd(
                                new ProducerStamp(marker.ProducerId, marker.ProducerEpoch),
                                marker.CoordinatorEpoch, marker.TransactionResult, BumpsEpoch(marker))), result));
                    }
                    else
                    {
                        operation.Add(partition!, AppendOf(marker), slots.Count);
                        slots.Add(result);
                    }
                }
            }
        }

        await AppendAsync(operation, slots);
        foreach ((Task<ErrorCode> end, WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult result) in offsets)
        {
            result.ErrorCode = MarkerErrors.ForCoordinator(await end);
        }

        return response;
    }

    private static ErrorCode Check(
        WriteTxnMarkersRequest.WritableTxnMarker marker, Partition? partition) => partition switch
        {
            null => ErrorCode.UnknownTopicOrPartition,

            // A marker without a producer ends no transaction. Kafka has no specific error for it.
            _ when marker.ProducerId < 0 || marker.ProducerEpoch < 0 => ErrorCode.UnknownServerError,
            _ => ErrorCode.None,
        };

    private async Task AppendAsync(
        ProduceOperation operation, List<WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult> slots)
    {
        if (operation.Appends.Count == 0)
        {
            return;
        }

        operation.Start();
        replicas.Run(operation, options.RequestTimeoutMs);
        await operation.Task;
        foreach (PartitionAppend append in operation.Appends)
        {
            slots[append.Slot].ErrorCode = MarkerErrors.ForCoordinator(append.Error);
        }
    }

    private LeaderAppend AppendOf(WriteTxnMarkersRequest.WritableTxnMarker marker)
    {
        using var builder = new RecordBatchBuilder(new RecordBatchOptions
        {
            ProducerId = marker.ProducerId,
            ProducerEpoch = marker.ProducerEpoch,
            IsTransactional = true,
            IsControl = true,
        });
        ControlRecords.AppendEndTxnMarker(
            builder, replicas.Time.WallClockMs(), marker.TransactionResult, marker.CoordinatorEpoch);
        return new LeaderAppend(
            builder.Build().ToArray(),
            AppendOrigin.Coordinator,
            BumpsEpoch: BumpsEpoch(marker));
    }

    private static bool BumpsEpoch(WriteTxnMarkersRequest.WritableTxnMarker marker) =>
        marker.TransactionVersion >= FirstVersionWithEpochs;
}
