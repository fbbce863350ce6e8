using KRaftSharp.Client.Producer.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Producer;

/// <summary>The unsent batches of one partition, oldest first, and the sender's state for that partition.</summary>
internal sealed class PartitionQueue(TopicPartition partition)
{
    private readonly LinkedList<ProducerBatch> _waiting = [];
    private long _nextOrder;

    public TopicPartition Partition => partition;

    /// <summary>Guards the queued batches and their records. Nothing is awaited or called back under it.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The number of queued batches. Without the lock it can be outdated.</summary>
    public int Count => _waiting.Count;

    /// <summary>The callback count of the last completed batch, used as the capacity for the next.</summary>
    public int LastCallbackCount { get; set; }

    // ---- owned by the sender ----

    /// <summary>The batches that are in flight or queued for a retry, in order.</summary>
    public List<ProducerBatch> Unacknowledged { get; } = [];

    /// <summary>The producer id and epoch of the current sequences.</summary>
    public ProducerIdentity Identity { get; set; } = ProducerIdentity.None;

    public int NextSequence { get; set; }

    /// <summary>The producer id under which a batch was last acknowledged; -1 when none was.</summary>
    public long AcknowledgedId { get; set; } = RecordBatchLayout.NoProducerId;

    /// <summary>The time at which the last acknowledged batch was created.</summary>
    public long AcknowledgedAtMs { get; set; }

    /// <summary>True after a batch with a sequence has failed. New batches then wait for the next epoch. Those that
    /// were sent keep their sequences until the broker responds, because it may have written them.</summary>
    public bool MayHaveGap { get; set; }

    /// <summary>True after the broker has refused invalid records. The batches behind them then fail with a sequence
    /// error, for which a backoff would be of no use.</summary>
    public bool HasRefusedRecords { get; set; }

    /// <summary>True when the broker has rejected the oldest sequence, so all must restart under the next epoch.
    /// </summary>
    public bool NeedsNewEpoch { get; set; }

    /// <summary>The cause of the last retry since a batch was acknowledged. Any thread may read it.</summary>
    public ErrorCode LastError { get; set; }

    /// <summary>The broker's text for <see cref="LastError"/>, or null.</summary>
    public string? LastMessage { get; set; }

    public void RestartSequences(ProducerIdentity identity) =>
        (Identity, NextSequence, MayHaveGap, NeedsNewEpoch, HasRefusedRecords) = (identity, 0, false, false, false);

    /// <summary>Adds the cause of the retries to the message of a timeout.</summary>
    public string WithLastError(string timeout) => LastError is not ErrorCode.None and var error
        ? $"{timeout}; the last error was {ErrorCodes.KafkaName(error)}: {LastMessage ?? ErrorCodes.Message(error)}"
        : timeout;

    // ---- guarded by Gate ----

    public QueueState State { get; set; }

    /// <summary>The size at which a batch is full: <c>batch.size</c>, or less after a split.</summary>
    public int MaxBatchBytes { get; set; }

    /// <summary>The time at which <c>batch.size</c> applies again, since the topic's limit may have grown.</summary>
    public long ReducedUntilMs { get; set; } = long.MinValue;

    /// <summary>The oldest queued batch.</summary>
    public ProducerBatch? First => _waiting.First?.Value;

    public ProducerBatch? Last => _waiting.Last?.Value;

    public long NextOrder() => _nextOrder++;

    public void Add(ProducerBatch batch)
    {
        Open.AddLast(batch);
        _waiting.AddLast(batch);
    }

    /// <summary>Seals and removes the oldest batch if it meets the condition. Takes the lock.</summary>
    public ProducerBatch? TakeIf<T>(T state, Func<ProducerBatch, T, bool> condition)
    {
        lock (Gate)
        {
            if (First is not { } first || !condition(first, state))
            {
                return null;
            }

            first.IsSealed = true;
            _waiting.RemoveFirst();
            return first;
        }
    }

    /// <summary>Requeues a batch at its original position.</summary>
    public void PutBack(ProducerBatch batch)
    {
        LinkedListNode<ProducerBatch>? next = _waiting.First;
        while (next is not null
            && (next.Value.Order, next.Value.FirstIndex).CompareTo((batch.Order, batch.FirstIndex)) < 0)
        {
            next = next.Next;
        }

        if (next is null)
        {
            _waiting.AddLast(batch);
        }
        else
        {
            _waiting.AddBefore(next, batch);
        }
    }

    /// <summary>All incomplete batches, queued or in flight. They complete in roughly this order.</summary>
    public LinkedList<ProducerBatch> Open { get; } = [];
}
