using System.Runtime.InteropServices;
using KRaftSharp.Client.Producer.Transactions;
using KRaftSharp.Protocol.Records;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Producer;

/// <summary>A batch of records for one partition, with its delivery state.</summary>
/// <remarks>Guarded by the queue's lock until it is dequeued. After that, owned by the sender.</remarks>
internal sealed class ProducerBatch(
    PartitionQueue queue, RecordBatchBuilder builder, int reservedBytes, long order, long createdAtMs, long deadlineMs)
{
    private List<CallbackRun>? _callbacks;
    private BatchAcknowledgement? _acknowledgement;
    private List<PendingFlush>? _flushes;
    private List<(TaskCompletionSource<RecordMetadata> Completion, int Index)>? _completions;
    private bool _isReported;

    public PartitionQueue Queue => queue;

    public RecordBatchBuilder Builder => builder;

    /// <summary>Bytes of the memory budget that this batch holds.</summary>
    public int ReservedBytes => reservedBytes;

    /// <summary>The batch's serial number in its queue, which keeps retries in order.</summary>
    public long Order => order;

    /// <summary>Set if this is a part of a split batch.</summary>
    public BatchSplit? Split { get; init; }

    /// <summary>For a part: the index of each of its records in the original batch.</summary>
    public List<int>? Indexes { get; init; }

    /// <summary>The index of the first record in the original batch. The parts of a split batch have the same
    /// <c>Order</c>, so the queue sorts them by this index.</summary>
    public int FirstIndex => Indexes?[0] ?? 0;

    /// <summary>The attempts that ended in a split. They do not count against <c>retries</c>.</summary>
    public int SplitDepth { get; init; }

    /// <summary>The capacity for lists with one entry per record, so that they need not grow.</summary>
    public int ExpectedRecords { get; init; }

    public long CreatedAtMs => createdAtMs;

    public long LingersUntilMs { get; init; }

    /// <summary>The end of its delivery timeout.</summary>
    public long DeadlineMs => deadlineMs;

    /// <summary>True when no more records can be added.</summary>
    public bool IsSealed { get; set; }

    /// <summary>The number of times it was sent.</summary>
    public int Attempts { get; set; }

    /// <summary>The attempts that found no connection, or a gap that an earlier batch left. They do not count against
    /// <c>retries</c>.</summary>
    public int UncountedAttempts { get; set; }

    /// <summary>The end of its retry backoff.</summary>
    public long RetryAtMs { get; set; }

    /// <summary>The broker of its last attempt.</summary>
    public int NodeId { get; set; }

    /// <summary>True while the batch is in flight.</summary>
    public bool IsInFlight { get; set; }

    /// <summary>True if an earlier batch of the partition was unacknowledged when the last attempt was sent.</summary>
    public bool WasPipelined { get; set; }

    /// <summary>The encoded batch; empty until it is first sent.</summary>
    public Memory<byte> Bytes { get; private set; }

    /// <summary>The sequence of the first record; -1 without one.</summary>
    public int BaseSequence { get; private set; } = RecordBatchLayout.NoSequence;

    public bool IsStamped => BaseSequence != RecordBatchLayout.NoSequence;

    public int Count => builder.Count;

    /// <summary>Compresses and encodes, once.</summary>
    public void Build()
    {
        if (Bytes.IsEmpty)
        {
            Bytes = builder.Build();
        }
    }

    public void Stamp(ProducerIdentity identity, int baseSequence)
    {
        BaseSequence = baseSequence;
        if (Bytes.IsEmpty)
        {
            builder.SetProducerState(identity.Id, identity.Epoch, baseSequence);
        }
        else
        {
            RecordBatchMutator.SetProducerState(Bytes.Span, identity.Id, identity.Epoch, baseSequence);
        }
    }

    /// <summary>Makes a flush wait for this batch. Under the queue's lock.</summary>
    public void Hold(PendingFlush flush)
    {
        flush.Add();
        (_flushes ??= []).Add(flush);
    }

    /// <summary>Registers the callback of a record. Under the queue's lock.</summary>
    public void AddCallback(Action<RecordMetadata, KafkaException?> callback, int index)
    {
        _callbacks ??= new(queue.LastCallbackCount);
        if (_callbacks.Count > 0)
        {
            ref CallbackRun last = ref CollectionsMarshal.AsSpan(_callbacks)[^1];
            if (ReferenceEquals(last.Callback, callback) && last.End == index)
            {
                last.End++;
                return;
            }
        }

        _callbacks.Add(new CallbackRun { Callback = callback, From = index, End = index + 1 });
    }

    /// <summary>Completes the task with the result of a record; under the queue's lock.</summary>
    public void AddCompletion(TaskCompletionSource<RecordMetadata> completion, int index) =>
        (_completions ??= new(ExpectedRecords)).Add((completion, index));

    /// <summary>Returns the source of a record's task. Under the queue's lock.</summary>
    public BatchAcknowledgement AcknowledgementOf(int index, ClientRuntime runtime)
    {
        if (_acknowledgement is null || !_acknowledgement.Covers(index))
        {
            _acknowledgement = new BatchAcknowledgement(queue.Partition, index, runtime, _acknowledgement)
            {
                ExpectedWaiters = ExpectedRecords,
            };
        }

        return _acknowledgement;
    }

    /// <summary>Reports the result once: runs the callbacks in order, then completes the tasks. The batch's buffers
    /// must no longer be in use.</summary>
    /// <remarks>An exception from a callback is logged and does not affect the others.</remarks>
    public void ReportResult(in BatchResult result, int count, ILogger logger, UnobservedSends? unobserved)
    {
        if (!_isReported && unobserved is not null && (result.ByRecord is not null || !result.IsAcknowledged(0)))
        {
            WatchFailures(result, count, unobserved);
        }

        _isReported = true;
        if (_callbacks is not null)
        {
            queue.LastCallbackCount = _callbacks.Count;
            foreach (CallbackRun run in _callbacks)
            {
                for (int next = run.From; next < run.End;)
                {
                    try
                    {
                        CallBack(run, result, ref next);
                    }
                    catch (Exception exception) when (exception is not OutOfMemoryException)
                    {
                        ClientLogMessages.CallbackThrew(logger, queue.Partition, exception);
                    }
                }
            }

            _callbacks = null;
        }

        foreach ((TaskCompletionSource<RecordMetadata> task, int index) in CollectionsMarshal.AsSpan(_completions))
        {
            if (result.ErrorOf(index) is { } error)
            {
                unobserved?.Watch(queue.Partition.Topic, error);
                task.TrySetException(error);
            }
            else
            {
                task.TrySetResult(result.MetadataOf(queue.Partition, index));
            }
        }

        _completions = null;
        _acknowledgement?.End(result);
    }

    /// <summary>Notifies the waiting flushes, once.</summary>
    public void Release()
    {
        _flushes?.ForEach(static flush => flush.CountDown());
        _flushes = null;
    }

    /// <summary>Watches the failed records that have neither a callback nor a task of their own.</summary>
    private void WatchFailures(BatchResult result, int count, UnobservedSends unobserved)
    {
        HashSet<int> failed = [.. Enumerable.Range(0, count).Where(index => !result.IsAcknowledged(index))];
        _callbacks?.ForEach(run => failed.ExceptWith(Enumerable.Range(run.From, run.End - run.From)));
        _completions?.ForEach(completion => failed.Remove(completion.Index));
        if (failed.Count > 0)
        {
            Func<bool> isReceived = _acknowledgement is { } source ? source.HasThrown : static () => false;
            unobserved.Watch(queue.Partition.Topic, result.ErrorOf(failed.Min())!, failed.Count, isReceived);
        }
    }

    private void CallBack(CallbackRun run, in BatchResult result, ref int next)
    {
        while (next < run.End)
        {
            int index = next++;
            run.Callback(result.MetadataOf(queue.Partition, index), result.ErrorOf(index));
        }
    }

    /// <summary>Consecutive records that share a callback, which is the common case.</summary>
    private struct CallbackRun
    {
        public Action<RecordMetadata, KafkaException?> Callback;
        public int From;
        public int End;
    }
}
