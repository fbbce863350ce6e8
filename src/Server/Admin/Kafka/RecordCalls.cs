using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Produces single records and reads small pages for scripts and the console. Not built for
/// throughput.</summary>
internal sealed class RecordCalls(KafkaGateway kafka, TimeProvider time, EffectiveConfigs configs)
{
    /// <summary>The size after decompression at which a page ends.</summary>
    public const long MaxPageBytes = 64 * 1024 * 1024;

    private const int FetchBytes = 1024 * 1024;

    private int _roundRobin;

    /// <summary>Appends one record with acks=all.</summary>
    /// <param name="partition">Null selects by key hash, or round-robin without a key.</param>
    /// <param name="isDryRun">True to make only the leader's checks. The result has the offset -1.</param>
    /// <exception cref="AdminHttpException">The topic does not exist, or the leader rejects the record.</exception>
    public async Task<ProducedRecord> ProduceAsync(
        string topicName, int? partition, ReadOnlyMemory<byte>? key, ReadOnlyMemory<byte>? value,
        IReadOnlyList<RecordHeader> headers, long? timestampMs, bool isDryRun,
        CompressionCodec codec = CompressionCodec.None)
    {
        TopicImage topic = Topic(topicName);
        int target = TargetOf(topicName, partition, key);
        long timestamp = timestampMs ?? time.GetUtcNow().ToUnixTimeMilliseconds();
        using RecordBatchBuilder builder = new(new RecordBatchOptions { Compression = codec });
        builder.Append(timestamp, key, value, [.. headers]);
        if (isDryRun)
        {
            CheckAppend(topic, target, builder.Build());
            return new ProducedRecord(target, -1, timestamp);
        }

        ProduceRequest request = PeerMessages.Produce(topic, target, builder.Build(), KafkaGateway.RequestTimeout);

        // The request is not idempotent, so only a broker that has written nothing allows a retry.
        bool isUnwritten = true;
        return await kafka.AtLeaderAsync(topicName, target, SendAsync, () => isUnwritten);

        Task<ProducedRecord> SendAsync(int leader)
        {
            isUnwritten = false;
            return kafka.CallAsync<ProduceResponse, ProducedRecord>(leader, request, ReadResult);
        }

        ProducedRecord ReadResult(ProduceResponse response)
        {
            ProduceResponse.PartitionProduceResponse result = response.Responses[0].PartitionResponses[0];
            isUnwritten = result is
            {
                BaseOffset: < 0, ErrorCode: ErrorCode.NotLeaderOrFollower or ErrorCode.UnknownTopicId,
            };
            AdminHttpException.ThrowIf(result.ErrorCode, result.ErrorMessage);
            return new ProducedRecord(
                target, result.BaseOffset, result.LogAppendTimeMs >= 0 ? result.LogAppendTimeMs : timestamp);
        }
    }

    /// <summary>Reads records from an offset with a single fetch, up to a maximum count and size.</summary>
    public async Task<RecordPage> ReadAsync(
        string topicName, int partition, long offset, int max, bool onlyCommitted, int fetchBytes = FetchBytes)
    {
        FetchRequest request = PeerMessages.Fetch(Topic(topicName), partition, offset, fetchBytes, onlyCommitted);
        return await kafka.AtLeaderAsync(topicName, partition, leader => kafka.CallAsync(leader, request, (
            FetchResponse response) =>
        {
            FetchResponse.PartitionData data = PeerMessages.DataOf(response);
            AdminHttpException.ThrowIf(data.ErrorCode, data.ErrorCode == ErrorCode.OffsetOutOfRange
                ? $"Offset {offset} is outside {data.LogStartOffset} to {data.HighWatermark}" : null);
            return Read(new TopicPartition(topicName, partition), data, offset, max);
        }));
    }

    private static RecordPage Read(TopicPartition from, FetchResponse.PartitionData data, long offset, int max)
    {
        List<ConsumerRecord> records = [];
        AbortedRanges aborted = new(data.AbortedTransactions ?? []);
        (long next, long bytesLeft) = (offset, MaxPageBytes);
        var batches = new RecordBatchEnumerator((data.Records ?? default).Span);
        while (records.Count < max && bytesLeft > 0 && batches.MoveNext())
        {
            RecordBatchView batch = batches.Current;
            next = aborted.IsAborted(batch) || batch.IsControl
                ? batch.NextOffset
                : ReadBatch(from, batch, offset, max, records, next, ref bytesLeft);
        }

        return new RecordPage(records, next, data.LogStartOffset, data.HighWatermark, data.LastStableOffset);
    }

    private static long ReadBatch(
        TopicPartition from, RecordBatchView batch, long offset, int max, List<ConsumerRecord> records, long next,
        ref long bytesLeft)
    {
        using RecordReader reader = new(batch, MaxPageBytes);
        while (records.Count < max && reader.MoveNext())
        {
            ref readonly RecordView record = ref reader.Current;
            next = record.Offset + 1;
            if (record.Offset >= offset)
            {
                long bytes = record.SizeInBytes + (RecordPage.HeaderOverhead * record.HeaderCount);
                records.Add(bytes <= MaxPageBytes
                    ? new ConsumerRecord(from, record, batch.PartitionLeaderEpoch)
                    : throw new AdminHttpException(
                        413, 41301, $"The record at offset {record.Offset} is too large for HTTP. Use a consumer"));
                if ((bytesLeft -= bytes) <= 0)
                {
                    return next;
                }
            }
        }

        return reader.Error != RecordErrorKind.None || records.Count < max ? Math.Max(next, batch.NextOffset) : next;
    }

    /// <summary>Returns the partition that a record is written to.</summary>
    /// <exception cref="AdminHttpException">The partition does not exist or has no leader.</exception>
    private int TargetOf(string topicName, int? partition, ReadOnlyMemory<byte>? key)
    {
        int target = partition ?? PartitionOf(key, Topic(topicName).Partitions.Count);
        kafka.LeaderOf(topicName, target);
        return target;
    }

    private void CheckAppend(TopicImage topic, int partition, Memory<byte> batch)
    {
        ConfigsImage all = kafka.Image.Configs;
        AdminHttpException.ThrowIf(TopicNames.IsInternal(topic.Name) ? ErrorCode.InvalidTopic : ErrorCode.None);
        AdminHttpException.ThrowIf(topic.Partitions[partition].IsUnderMinIsr(configs.MinInsyncReplicas(all, topic.Name))
            ? ErrorCode.NotEnoughReplicas
            : ErrorCode.None);
        (ErrorCode error, string? message) = AppendDryRun.Check(
            batch, configs.LogOptionsOf(all, topic.Name), $"{topic.Name}-{partition}",
            time.GetUtcNow().ToUnixTimeMilliseconds());
        AdminHttpException.ThrowIf(error, message);
    }

    private TopicImage Topic(string name) => kafka.Image.Topics.TryGet(name, out TopicImage? topic)
        ? topic
        : throw AdminHttpException.Of(ErrorCode.UnknownTopicOrPartition, null);

    private int PartitionOf(ReadOnlyMemory<byte>? key, int count) => key is { } bytes
        ? Murmur2.PartitionOf(bytes.Span, count)
        : (Interlocked.Increment(ref _roundRobin) & int.MaxValue) % count;
}
