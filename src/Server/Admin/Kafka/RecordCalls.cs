using KRaftSharp.Broker.Peers;
using KRaftSharp.Client;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.SchemaRegistry;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Produces single records and reads small pages for scripts and the console. Not built for
/// throughput.</summary>
internal sealed class RecordCalls(
    KafkaGateway kafka, TimeProvider time, EffectiveConfigs configs, RecordValidation validation)
{
    private const long MaxBatchBytes = 64 * 1024 * 1024;

    private const int FetchBytes = 1024 * 1024;
    private const int SmallFetchBytes = 64 * 1024;
    private const int StoreTimeoutMs = 10_000;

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
        TopicImage topic = kafka.Topic(topicName);
        int target = TargetOf(topicName, partition, key);
        long timestamp = timestampMs ?? time.GetUtcNow().ToUnixTimeMilliseconds();
        using RecordBatchBuilder builder = new(new RecordBatchOptions { Compression = codec });
        builder.Append(timestamp, key, value, [.. headers]);
        if (isDryRun)
        {
            await CheckAppendAsync(topic, target, builder.Build());
            return new ProducedRecord(target, -1, timestamp);
        }

        ProduceRequest request = PeerMessages.Produce(topic, target, builder.Build(), KafkaGateway.RequestTimeout);

        // The request is not idempotent, so a retry could store the record twice. Retry only if no request was sent, or
        // if the broker's error shows that it has written nothing.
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
            if (result.ErrorCode == ErrorCode.NotLeaderOrFollower && !isUnwritten)
            {
                throw AdminHttpException.Of(ErrorCode.NetworkException, "The leader has changed during the write");
            }

            AdminHttpException.ThrowIf(result.ErrorCode, result.ErrorMessage);
            return new ProducedRecord(
                target, result.BaseOffset, result.LogAppendTimeMs >= 0 ? result.LogAppendTimeMs : timestamp);
        }
    }

    /// <summary>Passes the records of a single fetch to a visitor, in a turn of the request.</summary>
    /// <param name="isCostly">True if the visitor can take seconds.</param>
    /// <exception cref="AdminHttpException">The first record is too large, or the partition is unavailable.</exception>
    public async Task<RecordPage> ReadAsync(
        RequestBudget budget, TopicPartition from, long offset, bool onlyCommitted, RecordVisitor visit,
        int fetchBytes = FetchBytes, bool isCostly = false)
    {
        using MemoryLease memory = budget.NewLease();
        int bytes = memory.TryResize(fetchBytes) ? fetchBytes : SmallFetchBytes;
        memory.Resize(0);
        FetchRequest request =
            PeerMessages.Fetch(kafka.Topic(from.Topic), from.Partition, offset, bytes, onlyCommitted);
        FetchResponse.PartitionData fetched = await kafka.AtLeaderAsync(
            from.Topic, from.Partition, leader => FetchAsync(leader, request, data =>
            {
                AdminHttpException.ThrowIf(data.ErrorCode, data.ErrorCode == ErrorCode.OffsetOutOfRange
                    ? $"Offset {offset} is outside {data.LogStartOffset} to {data.HighWatermark}" : null);
                memory.Resize(data.Records?.Length ?? 0);
                data.Records = (data.Records ?? default).ToArray();
                return data;
            }));
        long visitedBytes = 0;
        long next = await (isCostly ? budget.RunLongAsync(Visit) : budget.RunAsync(Visit));

        // The caller pays for its page and not for the whole fetch. Compressed records cost at most their stored size.
        kafka.Quotas.ChargeRead(Math.Min(visitedBytes, fetched.Records?.Length ?? 0));
        return new RecordPage(next, fetched.LogStartOffset, fetched.HighWatermark, fetched.LastStableOffset);

        long Visit() => Read(fetched, offset, budget.Node.MaxPageBytes, Count);

        bool Count(in RecordView record, int leaderEpoch)
        {
            visitedBytes += record.SizeInBytes;
            return visit(record, leaderEpoch);
        }
    }

    /// <summary>Sends a fetch for one partition. Repeats it while the leader waits for tiered storage or for its
    /// quota, so that a response without records means the end.</summary>
    /// <param name="read">The data is valid only during this call.</param>
    /// <exception cref="AdminHttpException">The broker is unavailable, or gets no records from the store.</exception>
    public async Task<T> FetchAsync<T>(int leader, FetchRequest request, Func<FetchResponse.PartitionData, T> read)
        where T : class
    {
        (string topic, FetchRequest.FetchPartition wanted) = (request.Topics[0].Topic, request.Topics[0].Partitions[0]);
        string failure = $"Broker {leader} cannot read offset {wanted.FetchOffset} of {topic}-{wanted.Partition} from "
            + "tiered storage";
        Backoff backoff = new(time, firstMs: 10, maxMs: 200) { TimeoutMs = StoreTimeoutMs };
        do
        {
            if (await kafka.CallAsync<FetchResponse, T?>(leader, request, Read) is { } result)
            {
                return result;
            }
        }
        while (await backoff.WaitAsync());
        throw AdminHttpException.OfStore(ErrorCode.RequestTimedOut, failure);

        T? Read(FetchResponse response)
        {
            FetchResponse.PartitionData data = PeerMessages.DataOf(response);
            long end = request.IsolationLevel == 0 ? data.HighWatermark : data.LastStableOffset;
            return data.ErrorCode switch
            {
                _ when !kafka.IsTiered(topic) => read(data),
                ErrorCode.UnknownServerError => throw AdminHttpException.OfStore(data.ErrorCode, failure),
                ErrorCode.None when data.Records is not { IsEmpty: false } && wanted.FetchOffset < end => null,
                _ => read(data),
            };
        }
    }

    /// <returns>The offset for the next read.</returns>
    private static long Read(FetchResponse.PartitionData data, long offset, int maxBytes, RecordVisitor visit)
    {
        AbortedRanges aborted = new(data.AbortedTransactions ?? []);
        (long next, long bytesLeft) = (offset, maxBytes);
        for (RecordBatchEnumerator batches = new((data.Records ?? default).Span); batches.MoveNext();)
        {
            RecordBatchView batch = batches.Current;
            bool isVisible = !aborted.IsAborted(batch) && !batch.IsControl;
            using RecordReader reader = new(batch, MaxBatchBytes) { KeyOnlyAboveBytes = maxBytes };
            while (isVisible && reader.MoveNext())
            {
                ref readonly RecordView record = ref reader.Current;
                TurnMeter.Spend(record.SizeInBytes);
                if (record.Offset < offset)
                {
                    continue;
                }

                long bytes = RecordPage.SizeOf(record);
                if (bytes > maxBytes && bytesLeft == maxBytes)
                {
                    throw new AdminHttpException(413, 41301, $"The record at offset {record.Offset} is too large for "
                        + $"HTTP, which is limited to {maxBytes} bytes for a page. Use a consumer");
                }

                if (bytes > maxBytes || bytesLeft <= 0 || !visit(record, batch.PartitionLeaderEpoch))
                {
                    return next;
                }

                (next, bytesLeft) = (record.Offset + 1, bytesLeft - bytes);
            }

            next = Math.Max(next, batch.NextOffset);
        }

        return next;
    }

    /// <summary>Returns the partition that a record is written to.</summary>
    /// <exception cref="AdminHttpException">The partition does not exist or has no leader.</exception>
    private int TargetOf(string topicName, int? partition, ReadOnlyMemory<byte>? key)
    {
        int target = partition ?? PartitionOf(key, kafka.Topic(topicName).Partitions.Count);
        kafka.LeaderOf(topicName, target);
        return target;
    }

    private async Task CheckAppendAsync(TopicImage topic, int partition, Memory<byte> batch)
    {
        ConfigsImage all = kafka.Image.Configs;
        AdminHttpException.ThrowIf(TopicNames.IsInternal(topic.Name) ? ErrorCode.InvalidTopic : ErrorCode.None);
        AdminHttpException.ThrowIf(topic.Partitions[partition].IsUnderMinIsr(configs.MinInsyncReplicas(all, topic.Name))
            ? ErrorCode.NotEnoughReplicas
            : ErrorCode.None);
        if (await validation.DryRunAsync(topic.Name, batch) is { } refusal)
        {
            throw AdminHttpException.Of(refusal.Error, refusal.Message);
        }

        (ErrorCode error, string? message) = AppendDryRun.Check(
            batch, configs.LogOptionsOf(all, topic.Name), $"{topic.Name}-{partition}",
            time.GetUtcNow().ToUnixTimeMilliseconds());
        AdminHttpException.ThrowIf(error, message);
    }

    private int PartitionOf(ReadOnlyMemory<byte>? key, int count) => key is { } bytes
        ? Murmur2.PartitionOf(bytes.Span, count)
        : (Interlocked.Increment(ref _roundRobin) & int.MaxValue) % count;
}
