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

/// <summary>The leader's side of WriteTxnMarkers: it writes the markers that a <see cref="MarkerSender"/> sends to the
/// partitions that this node leads, and responds when they are replicated.</summary>
internal sealed class MarkerWriter(
    ReplicaManager replicas, TransactionOptions options, OffsetsMarkerWriter writeOffsetsMarker)
{
    private const sbyte FirstVersionWithEpochs = 2;

    /// <remarks>The coordinator of Apache Kafka does not merge its waiting markers, so after a change of leader a
    /// request can have several entries of one producer. This method writes all of them, and merges their results. That
    /// coordinator expects one result for each producer, and never sends a marker again whose partition is missing from
    /// that result.</remarks>
    public async Task<WriteTxnMarkersResponse> WriteAsync(WriteTxnMarkersRequest request)
    {
        var operation = new ProduceOperation(-1);
        List<Write> writes = [];
        foreach (WriteTxnMarkersRequest.WritableTxnMarker marker in request.Markers)
        {
            writes.AddRange(marker.Topics
                .SelectMany(
                    static topic => topic.PartitionIndexes,
                    static (topic, index) => new TopicPartition(topic.Name, index))
                .Distinct().Select(partition => Begin(marker, partition, operation)));
        }

        if (operation.Appends.Count > 0)
        {
            operation.Start();
            replicas.Run(operation, options.RequestTimeoutMs);
            await operation.Task;
        }

        foreach (Write write in writes)
        {
            if (write.Append is { } append)
            {
                write.Error = MarkerErrors.ForCoordinator(append.Error);
            }
            else if (write.OffsetsMarker is { } end)
            {
                write.Error = MarkerErrors.ForCoordinator(await end);
            }
        }

        return new WriteTxnMarkersResponse
        {
            Markers = [.. writes.GroupBy(static write => write.ProducerId).Select(ResultOf)],
        };
    }

    private static WriteTxnMarkersResponse.WritableTxnMarkerResult ResultOf(IGrouping<long, Write> producer)
    {
        WriteTxnMarkersResponse.WritableTxnMarkerResult result = new() { ProducerId = producer.Key };
        foreach (IGrouping<string, Write> topic in producer.GroupBy(static write => write.Partition.Topic))
        {
            result.Topics.Add(new() { Name = topic.Key });
            foreach (IGrouping<int, Write> same in topic.GroupBy(static write => write.Partition.Partition))
            {
                result.Topics[^1].Partitions.Add(new() { PartitionIndex = same.Key, ErrorCode = same.Last().Error });
            }
        }

        return result;
    }

    private static ErrorCode Check(
        WriteTxnMarkersRequest.WritableTxnMarker marker, Partition? partition) => partition switch
        {
            null => ErrorCode.UnknownTopicOrPartition,

            // A marker without a producer ends no transaction. Kafka has no specific error for it.
            _ when marker.ProducerId < 0 || marker.ProducerEpoch < 0 => ErrorCode.UnknownServerError,
            _ => ErrorCode.None,
        };

    private Write Begin(
        WriteTxnMarkersRequest.WritableTxnMarker marker, TopicPartition name, ProduceOperation operation)
    {
        Partition? partition = replicas.Get(name);
        Write write = new(marker.ProducerId, name) { Error = Check(marker, partition) };
        if (write.Error != ErrorCode.None)
        {
            return write;
        }

        if (name.Topic == TopicNames.ConsumerOffsets)
        {
            write.OffsetsMarker = writeOffsetsMarker(name.Partition, new TransactionEnd(
                new ProducerStamp(marker.ProducerId, marker.ProducerEpoch), marker.CoordinatorEpoch,
                marker.TransactionResult, BumpsEpoch(marker)));
        }
        else
        {
            write.Append = operation.Add(partition!, AppendOf(marker), operation.Appends.Count);
        }

        return write;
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

    /// <summary>One marker for one partition. The group coordinator writes those for its own topic.</summary>
    private sealed record Write(long ProducerId, TopicPartition Partition)
    {
        public PartitionAppend? Append { get; set; }

        public Task<ErrorCode>? OffsetsMarker { get; set; }

        public ErrorCode Error { get; set; }
    }
}
