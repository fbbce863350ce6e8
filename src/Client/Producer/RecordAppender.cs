using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Producer;

/// <summary>Puts a record into a batch: at once, or after a wait for metadata and memory. Thread-safe.</summary>
/// <remarks>Errors that can hit every pending send are returned, because a throw for each would take seconds.</remarks>
internal sealed class RecordAppender(
    ClusterClient cluster, ProducerOptions options, Accumulator accumulator, ProducerTransactionState? transaction)
{
    private readonly TopicRoutes _routes = new(options, cluster.Rng, accumulator);

    /// <summary>Returns null if the metadata lacks the topic or the partition.</summary>
    public TopicRoute? FindRoute(string topic, int? partition) =>
        _routes.Find(topic, cluster.View) is { } route && partition.GetValueOrDefault() < route.Count ? route : null;

    /// <summary>Appends the record if that needs no wait.</summary>
    public bool TryAppend(in ProducerRecord record, in AppendRequest request, out AppendedRecord added)
    {
        if (FindRoute(record.Topic, record.Partition) is not { } route)
        {
            added = default;
            return false;
        }

        int recordBytes = SizeOf(record);
        PartitionQueue queue = PartitionSelector.Choose(record, route, recordBytes, options);
        return accumulator.TryAppend(queue, record, recordBytes, 0, request, out added);
    }

    /// <summary>Waits until the metadata has the topic and the partition of the lane.</summary>
    public ValueTask<KafkaException?> WaitForMetadataAsync(SendLane lane, PendingSend send) =>
        transaction?.SendError switch
        {
            { } error => new(error),
            null when FindRoute(lane.Topic, lane.Partition) is not null => default,
            null when lane.MetadataFailure is { } last && send.DeadlineMs <= last.MaxDeadlineMs => new(last.Error),
            null => RequestMetadataAsync(lane, send, lane.Partition),
        };

    public async ValueTask<KafkaException?> AppendAsync(SendLane lane, PendingSend send)
    {
        TopicRoute? route;
        while ((route = FindRoute(lane.Topic, send.Partition)) is null)
        {
            // The partition was known a moment ago, but a broker with older metadata has responded in the meantime.
            if (await RequestMetadataAsync(lane, send, send.Partition).NoContext() is { } unknown)
            {
                return unknown;
            }
        }

        ProducerRecord record = send.ToRecord(lane.Topic);
        int recordBytes = SizeOf(record);
        PartitionQueue queue = PartitionSelector.Choose(record, route, recordBytes, options);
        int needed = accumulator.BytesFor(recordBytes);
        if (needed > options.BufferMemory)
        {
            return new KafkaException(ErrorCode.MessageTooLarge, "the record is larger than buffer.memory");
        }

        if (!accumulator.TryAppend(queue, record, recordBytes, 0, send.Request, out _))
        {
            if (!await TryTakeMemoryAsync(lane, send, queue, needed).NoContext())
            {
                return new KafkaException(
                    ErrorCode.RequestTimedOut,
                    queue.WithLastError("the buffer stayed full for max.block.ms: the brokers do not keep up"));
            }

            if (transaction?.SendError is { } ended)
            {
                accumulator.Memory.Release(needed);
                return ended;
            }

            accumulator.TryAppend(queue, record, recordBytes, needed, send.Request, out _);
        }

        return null;
    }

    private async ValueTask<KafkaException?> RequestMetadataAsync(SendLane lane, PendingSend send, int? partition)
    {
        using CancellationTokenSource stop = Link(lane, send);
        try
        {
            TopicView topic = await cluster.TopicAsync(lane.Topic, send.DeadlineMs, stop.Token).NoContext();
            for (int attempt = 0; partition >= topic.Partitions.Count; attempt++)
            {
                long leftMs = send.DeadlineMs - cluster.Runtime.NowMs;
                if (attempt > 0 && leftMs <= 0)
                {
                    throw new KafkaException(
                        ErrorCode.UnknownTopicOrPartition,
                        $"topic '{topic.Name}' has partitions 0 to {topic.Partitions.Count - 1}; partition "
                        + $"{partition} did not appear within max.block.ms");
                }

                await RefreshAsync(attempt, send.DeadlineMs, stop.Token).NoContext();
                topic = await cluster.TopicAsync(lane.Topic, send.DeadlineMs, stop.Token).NoContext();
            }

            return transaction?.SendError;
        }
        catch (KafkaException error)
        {
            // A timeout applies to the sends that expire with this one; any other error applies to all.
            long nowMs = cluster.Runtime.NowMs;
            bool isTimeout = error.Code == ErrorCode.RequestTimedOut || nowMs >= send.DeadlineMs;
            lane.MetadataFailure = (error, isTimeout
                ? Math.Max(nowMs, send.DeadlineMs) + (long)options.RetryBackoff.TotalMilliseconds
                : nowMs + (long)options.MaxBlock.TotalMilliseconds);
            return error;
        }
    }

    private async Task RefreshAsync(int attempt, long deadlineMs, CancellationToken cancellation)
    {
        if (attempt > 0)
        {
            long leftMs = Math.Max(deadlineMs - cluster.Runtime.NowMs, 0);
            TimeSpan backoff = cluster.Rng.Backoff(options.RetryBackoff, options.RetryBackoffMax, attempt);
            await Task.Delay(
                TimeSpan.FromMilliseconds(Math.Min(backoff.TotalMilliseconds, leftMs)), cluster.Runtime.Time,
                cancellation).NoContext();
        }

        await cluster.TryRefreshAsync(deadlineMs, cancellation).NoContext();
    }

    private async ValueTask<bool> TryTakeMemoryAsync(SendLane lane, PendingSend send, PartitionQueue queue, int bytes)
    {
        long leftMs = send.DeadlineMs - cluster.Runtime.NowMs;
        if (leftMs <= 0)
        {
            accumulator.Seal(queue); // it is full, and no wait ends its lingering
            return false;
        }

        using CancellationTokenSource stop = Link(lane, send);
        ValueTask turn = accumulator.Memory.TakeAsync(bytes, TimeSpan.FromMilliseconds(leftMs), stop.Token);
        accumulator.Schedule.Signal.Set(); // batches do not linger while a send waits for memory
        try
        {
            await turn.NoContext();
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    private static CancellationTokenSource Link(SendLane lane, PendingSend send) =>
        CancellationTokenSource.CreateLinkedTokenSource(lane.Abandoned, send.Cancellation);

    private int SizeOf(in ProducerRecord record)
    {
        int size = RecordBatchBuilder.MaxSizeOf(
            record.Key?.Length ?? 0, record.Value?.Length ?? 0, record.HeaderSpan());
        return size <= (options.MaxRecordSize ?? options.MaxRequestSize) ? size : throw TooLarge(size);
    }

    // This is a separate method because, within SizeOf, every send would clear the stack space for building the
    // message.
    private KafkaException TooLarge(int size) =>
        new(ErrorCode.MessageTooLarge, $"the record takes {size} bytes, max.request.size is {options.MaxRequestSize}");
}
