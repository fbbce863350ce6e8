using KRaftSharp.Client.Diagnostics;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Client.Producer.Transactions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Producer;

/// <summary>Completes, retries or fails batches. Owned by the sender's loop.</summary>
internal sealed class BatchResultHandler(
    ClusterClient cluster, ProducerOptions options, Accumulator accumulator, IdentitySource identity,
    ProducerTransactionState? transaction)
{
    /// <summary>The start of the error of a valid record that fails together with an invalid one.</summary>
    public const string Bystander = "another record of its batch was refused";

    private readonly ILogger _logger = options.Loggers.CreateLogger(ClientLogMessages.ProducerCategory);
    private readonly MessagingTelemetry _telemetry = new(options.TelemetryId, options.ParseBootstrap()[0]);
    private readonly ProduceResults _results = new();

    /// <summary>Handles the response to one request.</summary>
    /// <returns>True if the metadata is stale.</returns>
    public bool Handle(ProduceFlight flight, BrokerResponse response, long nowMs)
    {
        bool isStale = false;
        ProduceResponse? result = response.Message as ProduceResponse;
        _results.Load(result);
        foreach (ProducerBatch batch in flight.Batches)
        {
            batch.IsInFlight = false;
            if (response.Status != ResponseStatus.Ok)
            {
                isStale = true;
                batch.UncountedAttempts += response.Status == ResponseStatus.Unreachable ? 1 : 0;
                OnError(batch, response.TransportError, response.Reason, nowMs);
            }
            else if (options.Acks == Acks.None)
            {
                Finish(batch, new BatchResult(ErrorCode.None, null, -1, -1));
            }
            else if (result is null || _results.Find(batch.Queue.Partition, cluster.View) is not { } part)
            {
                isStale = true;
                OnError(batch, ErrorCode.NetworkException, "the response omits the partition", nowMs);
            }
            else if (part.ErrorCode == ErrorCode.None)
            {
                Finish(batch, new BatchResult(ErrorCode.None, null, part.BaseOffset, part.LogAppendTimeMs));
            }
            else if (!ErrorCodes.IsRetriable(part.ErrorCode)
                && InvalidRecordsOf(batch, part) is { Count: > 0 } invalid)
            {
                OnInvalidRecords(batch, invalid, part.ErrorCode, MessageOf(part));
            }
            else
            {
                isStale |= IsMetadataError(part.ErrorCode) && !LearnLeader(batch, part, result);
                OnError(batch, part.ErrorCode, MessageOf(part), nowMs);
            }
        }

        return isStale;
    }

    /// <summary>Ends the backoff of batches whose partition has a new leader, from a hint or from metadata (KIP-951).
    /// </summary>
    public void EndBackoffIfMoved(PartitionQueue queue, long nowMs)
    {
        foreach (ProducerBatch batch in queue.Unacknowledged)
        {
            if (batch.RetryAtMs > nowMs && cluster.View.Find(queue.Partition) is { LeaderId: >= 0 } view
                && view.LeaderId != batch.NodeId)
            {
                batch.RetryAtMs = nowMs;
            }
        }
    }

    /// <summary>Fails the queued batches that have expired or can no longer be sent.</summary>
    public void ExpireWaiting(PartitionQueue queue, long nowMs)
    {
        // Read SendError anew for each batch, because a transaction cannot end while one of its batches is queued. A
        // value that was read earlier could be from between two transactions, and would fail the first records of the
        // next transaction.
        while (queue.TakeIf(
            (identity, nowMs),
            static (batch, at) => batch.DeadlineMs <= at.nowMs || at.identity.SendError is not null) is { } expired)
        {
            KafkaException? error = identity.SendError;
            const string Late = "not acknowledged within delivery.timeout.ms";
            string timeout = cluster.View.Find(queue.Partition) is { LeaderId: < 0 }
                ? $"{Late}; {KnownCauses.NoLeader}"
                : queue.WithLastError(Late);
            Fail(expired, error?.Code ?? ErrorCode.RequestTimedOut, error?.Message ?? timeout);
        }
    }

    /// <summary>Fails all pending batches after the sender's loop has stopped.</summary>
    /// <remarks>Requests may still refer to the buffers, so they are left to the garbage collector.</remarks>
    public void FailOpen(ErrorCode error, string message)
    {
        foreach (PartitionQueue queue in accumulator.Queues)
        {
            ProducerBatch[] open;
            lock (queue.Gate)
            {
                open = [.. queue.Open];
                queue.Open.Clear();
            }

            foreach (ProducerBatch batch in open)
            {
                LogFailure(batch, error, message);
                batch.ReportResult(
                    new BatchResult(error, message, -1, -1), batch.Count, _logger, accumulator.Unobserved);
                batch.Release();
            }
        }
    }

    /// <summary>Fails all queued batches.</summary>
    public void FailAll(ErrorCode error, string message)
    {
        foreach (PartitionQueue queue in accumulator.Queues)
        {
            while (queue.TakeIf(0, static (_, _) => true) is { } batch)
            {
                Fail(batch, error, message);
            }
        }
    }

    private void OnError(ProducerBatch batch, ErrorCode error, string? message, long nowMs)
    {
        bool isBehindGap = IsSequenceError(error) && (batch.WasPipelined || batch.Queue.MayHaveGap);
        batch.UncountedAttempts += isBehindGap ? 1 : 0;
        if (error == ErrorCode.DuplicateSequenceNumber)
        {
            // The batch was written earlier, and the broker no longer has its offset.
            Finish(batch, new BatchResult(ErrorCode.None, null, -1, -1));
        }
        else if (IsTooLarge(error) && batch.Count > 1 && nowMs < batch.DeadlineMs)
        {
            ClientMetrics.BatchSplit(options.TelemetryId, batch.Queue.Partition.Topic);
            accumulator.Split(batch);
        }
        else if (error == ErrorCode.OutOfOrderSequenceNumber && !isBehindGap
            && batch.Split is { Original.Attempts: > 1 } or { HasDroppedRecords: true })
        {
            FailParts(batch, error);
        }
        else if (batch.Attempts - batch.SplitDepth - batch.UncountedAttempts > options.Retries
            || nowMs >= batch.DeadlineMs || !CanRetry(batch, error))
        {
            bool isTimeout = error == ErrorCode.RequestTimedOut;
            Fail(batch, error, isTimeout ? batch.Queue.WithLastError(message ?? ErrorCodes.Message(error)) : message);
        }
        else
        {
            // These two errors also follow from the failure of an earlier attempt, and would hide its cause.
            if (error is not (ErrorCode.RequestTimedOut or ErrorCode.OutOfOrderSequenceNumber))
            {
                batch.Queue.LastError = error;
                batch.Queue.LastMessage = message;
            }

            if (error != ErrorCode.OutOfOrderSequenceNumber)
            {
                cluster.Waits.Note(batch.Queue.Partition, error, message);
            }

            ClientMetrics.BatchRetried(options.TelemetryId, batch.Queue.Partition.Topic, batch.Count);
            ClientLogMessages.BatchRetried(
                _logger, batch.Count, batch.Queue.Partition, batch.Attempts, error, message);
            TimeSpan pause = cluster.Rng.Backoff(options.RetryBackoff, options.RetryBackoffMax, batch.Attempts);
            batch.RetryAtMs = isBehindGap && batch.Queue.HasRefusedRecords
                ? nowMs
                : nowMs + (long)pause.TotalMilliseconds;
            accumulator.Schedule.Requeue(batch);
        }
    }

    private static Dictionary<int, BatchResult> InvalidRecordsOf(
        ProducerBatch batch, ProduceResponse.PartitionProduceResponse part) =>
        part.RecordErrors.Where(one => one.BatchIndex >= 0 && one.BatchIndex < batch.Count)
            .DistinctBy(one => one.BatchIndex).ToDictionary(
                one => one.BatchIndex,
                one => new BatchResult(part.ErrorCode, one.BatchIndexErrorMessage ?? part.ErrorMessage, -1, -1));

    /// <summary>Fails the records that the broker has named, and sends the others again. In a transaction, which must
    /// abort now, the others fail too.</summary>
    private void OnInvalidRecords(
        ProducerBatch batch, Dictionary<int, BatchResult> invalid, ErrorCode error, string? message)
    {
        batch.Queue.HasRefusedRecords = true;
        if (transaction is not null || invalid.Count == batch.Count)
        {
            BatchResult other = new(error, $"{Bystander}: {message}", -1, -1);
            Fail(batch, error, message, [.. Enumerable.Range(0, batch.Count).Select(
                index => invalid.GetValueOrDefault(index, other))]);
            return;
        }

        ClientLogMessages.BatchFailed(
            _logger, invalid.Count, batch.Queue.Partition, error, message ?? ErrorCodes.Message(error));
        Count(batch, invalid.Count, error);
        accumulator.Drop(batch, invalid);
    }

    private bool CanRetry(ProducerBatch batch, ErrorCode error)
    {
        if (IsSequenceError(error))
        {
            // The broker rejects a pipelined batch whenever it has rejected an earlier one. That one may have been
            // retried and acknowledged before this response is handled, so being the oldest batch now proves nothing.
            // The sequences are lost only if the batch was sent as the oldest, or if a failed batch has left a gap.
            PartitionQueue queue = batch.Queue;
            bool isLost = !batch.WasPipelined || (queue.MayHaveGap && queue.Unacknowledged[0] == batch);
            queue.NeedsNewEpoch |= isLost;
            return !isLost || transaction is null;
        }

        return ErrorCodes.IsRetriable(error);
    }

    private bool IsSequenceError(ErrorCode error) =>
        identity.IsIdempotent && error is ErrorCode.OutOfOrderSequenceNumber or ErrorCode.UnknownProducerId;

    private static bool IsTooLarge(ErrorCode error) =>
        error is ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge;

    // Fails the parts of a split batch after a sequence error, instead of sending them under a new epoch. There are two
    // cases. First, an earlier attempt may have written the whole batch before the topic's size limit was lowered, so a
    // new epoch would write its records twice. Second, the batch had an invalid record, and a broker that had forgotten
    // this producer has accepted the next batch. The remaining records would then be written out of order.
    private void FailParts(ProducerBatch first, ErrorCode error)
    {
        for (ProducerBatch? part = first; part is not null;)
        {
            Fail(part, error, first.Split!.HasDroppedRecords
                ? "another record of its batch was refused, and this one could not be sent again in its order"
                : "the batch was split after an attempt that may have written it");
            part = first.Queue.TakeIf(first.Split, static (next, split) => next.Split == split);
        }
    }

    private void Fail(ProducerBatch batch, ErrorCode error, string? message, BatchResult[]? byRecord = null)
    {
        batch.Queue.MayHaveGap |= batch.IsStamped;
        transaction?.BatchFailed(error, message, batch.IsStamped);
        LogFailure(batch, error, message);
        Finish(batch, new BatchResult(error, message, -1, -1) { ByRecord = byRecord });
    }

    private void LogFailure(ProducerBatch batch, ErrorCode error, string? message) => ClientLogMessages.BatchFailed(
        _logger, batch.Count, batch.Queue.Partition, error, message ?? ErrorCodes.Message(error));

    private void Finish(ProducerBatch batch, in BatchResult result)
    {
        batch.Queue.Unacknowledged.Remove(batch);
        cluster.Waits.End(batch.Queue.Partition);
        cluster.Waits.End(IdentitySource.WaitSubject);
        if (result.Error == ErrorCode.None)
        {
            batch.Queue.AcknowledgedId = batch.Queue.Identity.Id;
            batch.Queue.AcknowledgedAtMs = batch.CreatedAtMs;
            batch.Queue.LastError = ErrorCode.None;
        }

        // Dropped records leave a gap in the sequences. Mark the gap only now that a part has ended, and not when the
        // records are dropped. Otherwise a sequence error of the remaining records would start a new epoch instead of
        // failing them (see FailParts).
        batch.Queue.MayHaveGap |= batch is { IsStamped: true, Split.HasDroppedRecords: true };
        Count(batch, batch.Count, result.Error);
        accumulator.Finish(batch, result);
    }

    private void Count(ProducerBatch batch, int records, ErrorCode result)
    {
        string topic = batch.Queue.Partition.Topic;
        string? error = result == ErrorCode.None ? null : ErrorCodes.KafkaName(result);
        long tookMs = cluster.Runtime.NowMs - batch.CreatedAtMs;
        ClientMetrics.BatchEnded(options.TelemetryId, topic, records, tookMs, error);
        _telemetry.Sent(topic, records, error);
        _telemetry.RecordDuration(MessagingTelemetry.Send, tookMs, error, topic);
    }

    private bool LearnLeader(
        ProducerBatch batch, ProduceResponse.PartitionProduceResponse part, ProduceResponse response)
    {
        if (part.CurrentLeader is not { LeaderId: >= 0 } leader)
        {
            return false;
        }

        ProduceResponse.NodeEndpoint? endpoint = response.NodeEndpoints.Find(node => node.NodeId == leader.LeaderId);
        cluster.LearnLeader(
            batch.Queue.Partition, leader.LeaderId, leader.LeaderEpoch,
            endpoint is null ? null : new BrokerNode(endpoint.NodeId, endpoint.Host, endpoint.Port, endpoint.Rack));
        return true;
    }

    private static bool IsMetadataError(ErrorCode error) => error is ErrorCode.NotLeaderOrFollower
        or ErrorCode.LeaderNotAvailable or ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId
        or ErrorCode.FencedLeaderEpoch or ErrorCode.ReplicaNotAvailable or ErrorCode.KafkaStorageError
        or ErrorCode.NetworkException;

    private static string? MessageOf(ProduceResponse.PartitionProduceResponse part) =>
        part.RecordErrors is [{ BatchIndexErrorMessage: { } text }, ..] ? text : part.ErrorMessage;
}
