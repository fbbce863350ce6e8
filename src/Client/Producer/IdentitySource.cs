using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Client.Producer.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Producer;

/// <summary>Manages the producer id, epoch and sequences, which keep retries ordered and free of duplicates (KIP-98,
/// KIP-360).</summary>
/// <remarks>Owned by the sender's loop. Only the InitProducerId response arrives on another thread.</remarks>
internal sealed class IdentitySource(
    ClusterClient cluster, ProducerOptions options, ProducerTransactionState? transaction, Action wake)
{
    public const string WaitSubject = "a producer id";

    // Brokers remember the last five batches of a producer and partition.
    private const long MaxUnacknowledged = 5;

    // After a pause of this length, the first batch is sent alone (see MaySendNext). The value is far below any usual
    // producer.id.expiration.ms, and long enough that one more round trip does not matter.
    private const long LongPauseMs = 60_000;

    private readonly ILogger _logger = options.Loggers.CreateLogger(ClientLogMessages.ProducerCategory);
    private ProducerIdentity _identity = ProducerIdentity.None;
    private Task<ProducerIdentity>? _initRequest;
    private KafkaException? _newError;
    private KafkaException? _scanError;
    private int _attempts;
    private long _retryAtMs;

    public bool IsIdempotent { get; } = options.IsIdempotent;

    /// <summary>The error with which queued batches must fail, or null.</summary>
    public KafkaException? SendError => transaction is null ? _scanError : transaction.SendError;

    /// <summary>Begins one of the sender's scans of the queues. If the broker has refused a producer id, the batches
    /// that this scan finds fail. Later batches request an id again, because the missing permission may have been
    /// granted by then.</summary>
    public void BeginScan() => (_scanError, _newError) = (_newError, null);

    /// <summary>True when the producer id and the ordering rules allow sending the queue's oldest batch.</summary>
    public bool MaySend(PartitionQueue queue, long nowMs, ref long nextMs)
    {
        if (!IsIdempotent)
        {
            return true;
        }

        if (transaction is not null)
        {
            return MaySendInTransaction(queue, transaction);
        }

        if (!_identity.IsValid && !TryObtain(nowMs, ref nextMs))
        {
            return false;
        }

        if (queue.NeedsNewEpoch || queue is { MayHaveGap: true, Unacknowledged.Count: 0 })
        {
            if (queue.Unacknowledged.Exists(batch => batch.IsInFlight))
            {
                return false; // its completion wakes the loop
            }

            BeginNewEpoch(queue);
            if (!_identity.IsValid)
            {
                return TryObtain(nowMs, ref nextMs);
            }
        }
        else if (queue.Identity != _identity && queue.Unacknowledged.Count == 0)
        {
            queue.RestartSequences(_identity);
        }

        return MaySendNext(queue);
    }

    /// <summary>True when the queue's next batch may be sent in addition to those in flight.</summary>
    public bool MaySendNext(PartitionQueue queue)
    {
        if (!IsIdempotent)
        {
            // Wait while a part of a split batch is in flight. The part may be split and sent again, and without
            // sequences the next batch would overtake it.
            return !queue.Unacknowledged.Exists(static batch => batch is { Split: not null, IsInFlight: true });
        }

        if (queue.NeedsNewEpoch || !queue.Identity.IsValid)
        {
            return false;
        }

        ProducerBatch? first;
        lock (queue.Gate)
        {
            first = queue.First;
        }

        if (first is null || (queue.MayHaveGap && !first.IsStamped))
        {
            return false;
        }

        if (queue.Unacknowledged.Count == 0)
        {
            return true;
        }

        // A retried batch is sent alone: the broker detects duplicates only among the last five batches. The very first
        // batch is also sent alone: a broker accepts any sequence from an unknown producer, so after a transient error
        // the second batch could overtake it. So is the first batch after a long pause, in which the broker may have
        // forgotten the producer.
        return first.IsStamped
            ? queue.Unacknowledged[0] == first
            : queue.AcknowledgedId == queue.Identity.Id
                && queue.Unacknowledged[0].CreatedAtMs - queue.AcknowledgedAtMs < LongPauseMs
                && first.Order - queue.Unacknowledged[0].Order < MaxUnacknowledged
                && queue.Unacknowledged.TrueForAll(batch => batch is { IsInFlight: true, Attempts: 1 });
    }

    /// <summary>Assigns a sequence to a batch before its first attempt.</summary>
    public void Stamp(PartitionQueue queue, ProducerBatch batch)
    {
        if (IsIdempotent && !batch.IsStamped)
        {
            batch.Stamp(queue.Identity, queue.NextSequence);
            queue.NextSequence = RecordBatchLayout.IncrementSequence(queue.NextSequence, batch.Count);
        }
    }

    // A transactional producer gets its id and epoch only from the coordinator. It cannot start a new epoch by itself,
    // so lost sequences fail the transaction.
    private bool MaySendInTransaction(PartitionQueue queue, ProducerTransactionState open)
    {
        if (!open.MaySend(queue.Partition))
        {
            return false;
        }

        _identity = open.Identity;
        if (queue.Identity != _identity && queue.Unacknowledged.Count == 0)
        {
            queue.RestartSequences(_identity);
        }

        return MaySendNext(queue);
    }

    // Renumbers the unacknowledged batches from sequence 0 under the next epoch.
    private void BeginNewEpoch(PartitionQueue queue)
    {
        if (queue.Identity == _identity)
        {
            _identity = _identity.Epoch == short.MaxValue
                ? ProducerIdentity.None
                : _identity with { Epoch = (short)(_identity.Epoch + 1) };
            if (!_identity.IsValid)
            {
                return; // epochs are exhausted: get a new producer id first
            }
        }

        queue.RestartSequences(_identity);
        foreach (ProducerBatch batch in queue.Unacknowledged)
        {
            batch.Stamp(_identity, queue.NextSequence);
            queue.NextSequence = RecordBatchLayout.IncrementSequence(queue.NextSequence, batch.Count);
        }
    }

    private bool TryObtain(long nowMs, ref long nextMs)
    {
        if (_initRequest is { IsCompletedSuccessfully: true } completed)
        {
            _identity = completed.GetAwaiter().GetResult();
            ClientLogMessages.IdentityObtained(_logger, _identity.Id, _identity.Epoch);
            _initRequest = null;
            _attempts = 0;
            cluster.Waits.End(WaitSubject);
            return true;
        }

        if (_initRequest is { IsFaulted: true } failed)
        {
            if (failed.Exception!.InnerException is KafkaException { IsRetriable: false } refusal)
            {
                _newError = refusal;
                wake();
            }
            else if (failed.Exception.InnerException is KafkaException error)
            {
                cluster.Waits.Note(WaitSubject, error.Code, error.Message);
            }

            _attempts++;
            _retryAtMs = nowMs + (long)cluster.Rng.Backoff(
                options.RetryBackoff, options.RetryBackoffMax, _attempts).TotalMilliseconds;
            _initRequest = null;
        }

        if (_initRequest is null && nowMs >= _retryAtMs)
        {
            _initRequest = RequestAsync();
            _initRequest.ThenWake(wake);
        }

        nextMs = Math.Min(nextMs, Math.Max(_retryAtMs, nowMs + 1000));
        return false;
    }

    private async Task<ProducerIdentity> RequestAsync()
    {
        using BrokerResponse response = await cluster.SendToAnyAsync(
            new InitProducerIdRequest { TransactionalId = null, TransactionTimeoutMs = int.MaxValue },
            VersionRange.All, options.RequestTimeout).NoContext();
        if (response.Message is not InitProducerIdResponse result)
        {
            throw new KafkaException(response.TransportError, response.Reason);
        }

        return result.ErrorCode == ErrorCode.None
            ? new ProducerIdentity(result.ProducerId, result.ProducerEpoch)
            : throw new KafkaException(result.ErrorCode);
    }
}
