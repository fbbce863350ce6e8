using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using KRaftSharp.Protocol.Records;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Producer;

/// <summary>Collects records into batches within the memory budget, with one queue per partition.</summary>
/// <remarks>Any thread appends under the queue's lock. The sender drains under the same lock, one queue at a time.
/// Appending to an open batch does not allocate.</remarks>
internal sealed class Accumulator(ProducerOptions options, ClientRuntime runtime, MemoryBudget memory) : IDisposable
{
    private readonly ConcurrentDictionary<TopicPartition, PartitionQueue> _queues = new();
    private readonly ConcurrentStack<RecordBatchBuilder> _builders = new();
    private readonly RecordBatchOptions _batchOptions = new()
    {
        Compression = options.Compression,
        CompressionLevel = options.CompressionLevel,
        IsTransactional = options.TransactionalId is not null,
    };

    private readonly ILogger _logger = options.Loggers.CreateLogger(ClientLogMessages.ProducerCategory);
    private readonly Lock _growing = new();
    private readonly ConcurrentQueue<PartitionQueue> _all = new();
    private bool _isClosed;
    private int _reportingThreadId;

    public MemoryBudget Memory => memory;

    public UnobservedSends? Unobserved { get; } = UnobservedSends.Create(options, runtime);

    /// <summary>The queues, in order of creation.</summary>
    public IEnumerable<PartitionQueue> Queues => _all;

    public SendSchedule Schedule { get; } = new(runtime, memory);

    public bool IsClosed => Volatile.Read(ref _isClosed);

    /// <summary>True if the current thread is running a delivery callback. The sender waits for that callback to
    /// return, so the callback must not wait for the sender.</summary>
    public bool IsInCallback => _reportingThreadId == Environment.CurrentManagedThreadId;

    public PartitionQueue QueueOf(TopicPartition partition)
    {
        if (_queues.TryGetValue(partition, out PartitionQueue? known))
        {
            return known;
        }

        lock (_growing)
        {
            if (!_queues.TryGetValue(partition, out known))
            {
                _all.Enqueue(known = new PartitionQueue(partition));
                _queues[partition] = known;
            }

            return known;
        }
    }

    /// <summary>Returns the bytes to reserve for a new batch that starts with a record of this size.</summary>
    public int BytesFor(int recordBytes) => Math.Max(options.BatchSize, RecordBatchLayout.HeaderSize + recordBytes);

    /// <summary>Adds a record to the open batch, or to a new one if that is full.</summary>
    /// <param name="recordBytes">An upper bound for the encoded size.</param>
    /// <param name="taken">The bytes already reserved for a new batch, or 0. They are released if unused.</param>
    /// <returns>False if there is no memory for a new batch.</returns>
    public bool TryAppend(
        PartitionQueue queue, in ProducerRecord record, int recordBytes, int taken, in AppendRequest request,
        out AppendedRecord added)
    {
        bool wakes, endsRound;
        lock (queue.Gate)
        {
            ObjectDisposedException.ThrowIf(_isClosed, typeof(KafkaProducer));
            ProducerBatch? batch = queue.Last;
            if (batch is not { IsSealed: false } || batch.Builder.UncompressedSize + recordBytes > queue.MaxBatchBytes)
            {
                int needed = BytesFor(recordBytes);
                if (taken == 0 && !Memory.TryTake(needed))
                {
                    added = default;
                    return false;
                }

                batch?.IsSealed = true;
                (batch, taken) = (NewBatch(queue, needed), 0);
            }

            endsRound = Schedule.Rounds.Add();
            added = Add(batch, record, request);
            wakes = (batch.Count == 1 || batch.IsSealed) && Schedule.OnChanged(queue);
        }

        if (taken > 0)
        {
            Memory.Release(taken);
        }

        if (endsRound && Schedule.Rounds.IsSerial && request is { WantsTask: true, Callback: null })
        {
            Schedule.Signal.SetOnCallersThread(); // the caller would only wait for the thread that it wakes
        }
        else if (wakes || endsRound)
        {
            Schedule.Signal.Set();
        }

        return true;
    }

    /// <summary>Seals the open batch if it is half full, because few more records are expected.</summary>
    public void Seal(PartitionQueue queue)
    {
        bool wakes = false;
        lock (queue.Gate)
        {
            if (queue.Last is { IsSealed: false } last && last.Builder.UncompressedSize >= options.BatchSize / 2)
            {
                last.IsSealed = true;
                wakes = Schedule.OnChanged(queue);
            }
        }

        if (wakes)
        {
            Schedule.Signal.Set();
        }
    }

    /// <summary>Suspends lingering and returns a task that completes with all currently pending batches.</summary>
    public Task BeginFlush()
    {
        PendingFlush flush = new(runtime);
        foreach (PartitionQueue queue in Queues)
        {
            lock (queue.Gate)
            {
                foreach (ProducerBatch batch in queue.Open)
                {
                    batch.Hold(flush);
                }
            }
        }

        flush.CountDown();
        Schedule.BeginFlush();
        return flush.End;
    }

    /// <summary>Rejects further records. A record that was appended during the close would otherwise stay in its batch
    /// forever.</summary>
    public void Close() => Interlocked.Exchange(ref _isClosed, true);

    /// <summary>Replaces a rejected batch with smaller ones, and keeps the next batches of its partition that small.
    /// </summary>
    public void Split(ProducerBatch batch)
    {
        PartitionQueue queue = batch.Queue;
        int maxBytes;
        lock (queue.Gate)
        {
            maxBytes = queue.MaxBatchBytes = Math.Min(queue.MaxBatchBytes, batch.Builder.UncompressedSize / 2);
            queue.ReducedUntilMs = runtime.NowMs + (long)options.MetadataMaxAge.TotalMilliseconds;
        }

        List<ProducerBatch> parts = BatchSplit.Cut(batch, maxBytes, _batchOptions);
        ProducerLogMessages.BatchSplit(_logger, batch.Bytes.Length, queue.Partition, parts.Count);
        Replace(batch, parts);
    }

    /// <summary>Replaces a rejected batch with one that lacks its invalid records.</summary>
    public void Drop(ProducerBatch batch, Dictionary<int, BatchResult> invalid) =>
        Replace(batch, BatchSplit.Cut(batch, int.MaxValue, _batchOptions, invalid));

    private void Replace(ProducerBatch batch, List<ProducerBatch> parts)
    {
        PartitionQueue queue = batch.Queue;
        if (batch.Split is not null)
        {
            batch.Builder.Dispose();
        }

        int at = queue.Unacknowledged.IndexOf(batch);
        queue.Unacknowledged.RemoveAt(at);
        queue.Unacknowledged.InsertRange(at, parts);
        parts.Reverse(); // the queue searches from the front
        parts.ForEach(Schedule.Requeue);
    }

    /// <summary>Completes a batch in this order: frees its memory, runs callbacks, then completes tasks and
    /// flushes.</summary>
    public void Finish(ProducerBatch batch, in BatchResult result)
    {
        if (batch.Split is { } split)
        {
            if (split.Complete(batch, result))
            {
                Finish(split.Original, new BatchResult { ByRecord = split.Results });
            }

            return;
        }

        int count = batch.Count; // before the builder is reused
        if (batch.ReservedBytes == options.BatchSize)
        {
            _builders.Push(batch.Builder);
        }
        else
        {
            batch.Builder.Dispose();
        }

        Memory.Release(batch.ReservedBytes);
        Schedule.OnCompleted(count);
        _reportingThreadId = Environment.CurrentManagedThreadId;
        batch.ReportResult(result, count, _logger, Unobserved);
        _reportingThreadId = 0;
        lock (batch.Queue.Gate)
        {
            batch.Queue.Open.Remove(batch);
        }

        batch.Release();
    }

    /// <summary>Returns the pooled buffers. No request may be in flight.</summary>
    public void Dispose()
    {
        while (_builders.TryPop(out RecordBatchBuilder? builder))
        {
            builder.Dispose();
        }

        Memory.Dispose();
        Schedule.Dispose();
    }

    private ProducerBatch NewBatch(PartitionQueue queue, int reserved)
    {
        if (_builders.TryPop(out RecordBatchBuilder? builder))
        {
            builder.Reset(_batchOptions);
        }
        else
        {
            builder = new RecordBatchBuilder(_batchOptions, options.BatchSize);
        }

        long nowMs = runtime.NowMs;
        if (nowMs >= queue.ReducedUntilMs)
        {
            queue.MaxBatchBytes = options.BatchSize;
        }

        ProducerBatch batch = new(
            queue, builder, reserved, queue.NextOrder(), nowMs,
            nowMs + (long)options.DeliveryTimeout.TotalMilliseconds)
        {
            ExpectedRecords = (queue.Last?.Count ?? 0) * 17 / 16,
            LingersUntilMs = Schedule.StartLinger(reserved, nowMs, (long)options.Linger.TotalMilliseconds),
        };
        queue.Add(batch);
        return batch;
    }

    // If the JIT inlined this method into the try blocks of its callers, the record encoder would keep its local
    // variables on the stack, and each send would have to clear them.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private AppendedRecord Add(ProducerBatch batch, in ProducerRecord record, in AppendRequest request)
    {
        int index = batch.Count;
        long timestampMs = record.TimestampMs ?? runtime.Time.GetUtcNow().ToUnixTimeMilliseconds();
        batch.Builder.Append(timestampMs, record.Key, record.Value, record.HeaderSpan());
        batch.IsSealed |= batch.Builder.UncompressedSize >= batch.Queue.MaxBatchBytes;
        if (request.Callback is { } callback)
        {
            batch.AddCallback(callback, index);
        }

        if (request.Completion is { } completion)
        {
            batch.AddCompletion(completion, index);
        }

        return new(request.WantsTask ? batch.AcknowledgementOf(index, runtime) : null, index);
    }
}
