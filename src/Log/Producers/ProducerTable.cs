using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Producers;

/// <summary>The idempotent and transactional producers of one log (KIP-98, KIP-360), on its owner's strand.</summary>
/// <remarks>
/// <para>A producer that gets no acknowledgement sends its batch again, although the leader may have stored it. So each
/// batch carries the producer's id and epoch, and a sequence number. The table keeps the last five batches of each
/// producer. If the last batch had the sequences 10 to 14, a batch that begins at 15 is appended. A second 10 to 14 is
/// a retry, and gets the offsets of the first without being appended. A batch that begins at 20 is rejected, because
/// records before it are missing.</para>
/// <para>A batch with an older epoch is from a producer that was replaced, and is rejected too. The table also knows
/// the open transactions, which hold the last stable offset back. After a start, it is rebuilt from a snapshot and the
/// batches that follow. See docs/internals/log.md.</para>
/// </remarks>
internal sealed class ProducerTable(Func<long> expirationMs)
{
    private readonly Dictionary<long, ProducerEntry> _entries = [];

    /// <summary>The producers by a time that is not after their last timestamp. So a usual append moves none, and the
    /// expiry visits only the first ones.</summary>
    private readonly SortedSet<(long QueuedMs, long ProducerId)> _byAge = [];

    /// <summary>The last offset that may have changed the table. Snapshots do not store it, so loading assumes the
    /// offset just before the snapshot.</summary>
    private long _lastUpdateOffset = -1;

    /// <summary>The offset up to which batches are applied.</summary>
    public long EndOffset { get; private set; }

    public int Count => _entries.Count;

    public IReadOnlyCollection<ProducerEntry> Entries => _entries.Values;

    public UnstableTransactions Unstable { get; } = new();

    /// <summary>Produce requests being checked with the transaction coordinator.</summary>
    public PendingVerifications Verifications { get; } = new();

    /// <summary>True if the table can tell the next sequence of a producer. It cannot if it has only a marker of this
    /// epoch, as in a replica that was copied after the records were deleted.</summary>
    public bool KnowsSequence(long producerId, short epoch) =>
        _entries.TryGetValue(producerId, out ProducerEntry? entry) && KnowsSequence(entry, epoch);

    /// <summary>True if the producer has written to this log with a newer epoch.</summary>
    public bool HasLaterEpoch(long producerId, short epoch) =>
        _entries.TryGetValue(producerId, out ProducerEntry? entry) && entry.Epoch > epoch;

    /// <summary>True if the producer has an open transaction in this epoch.</summary>
    public bool HasOpenTransaction(long producerId, short epoch) =>
        _entries.TryGetValue(producerId, out ProducerEntry? entry) && entry.CurrentTxnFirstOffset >= 0
        && entry.Epoch == epoch;

    /// <summary>True if <see cref="Check"/> would find a client's batch among those that were written.</summary>
    public bool IsDuplicate(in ProducerHeader batch) =>
        _entries.GetValueOrDefault(batch.ProducerId)?.Find(batch.Epoch, batch.BaseSequence, batch.LastSequence)
            is not null;

    /// <summary>Validates a batch against the producer state before it is appended.</summary>
    /// <param name="whole">The whole batch, needed for control batches only.</param>
    /// <remarks>Only <see cref="RemoveExpired"/> expires producers. Expiring them here would miss the retry of a batch
    /// with old timestamps.</remarks>
    public ProducerCheckResult Check(in ProducerHeader batch, ReadOnlySpan<byte> whole, in LeaderAppend append)
    {
        if (!batch.HasProducerId)
        {
            return ProducerCheckResult.Accepted;
        }

        _entries.TryGetValue(batch.ProducerId, out ProducerEntry? entry);
        if (batch.IsControl)
        {
            return entry is null ? ProducerCheckResult.Accepted : CheckMarker(batch, whole, entry, append);
        }

        if (append.Origin == AppendOrigin.Client
            && entry?.Find(batch.Epoch, batch.BaseSequence, batch.LastSequence) is { } duplicate)
        {
            return new ProducerCheckResult(ErrorCode.None, null, duplicate);
        }

        if (batch.IsTransactional && append.IsVerificationRequired
            && !HasOpenTransaction(batch.ProducerId, batch.Epoch)
            && !Verifications.IsCurrent(batch.ProducerId, append.Verification))
        {
            return Reject(ErrorCode.InvalidTxnState, "Record was not part of an ongoing transaction");
        }

        return entry is null
            ? CheckUnknown(batch, append)
            : CheckData(batch, append.Origin, entry);
    }

    private ProducerCheckResult CheckUnknown(in ProducerHeader batch, in LeaderAppend append)
    {
        if (append.Origin != AppendOrigin.Client)
        {
            return ProducerCheckResult.Accepted;
        }

        return batch.BaseSequence != 0 && Verifications.BumpsEpochs(batch.ProducerId)
            ? Reject(ErrorCode.OutOfOrderSequenceNumber,
                $"Invalid sequence number for producer {batch.ProducerId}: {batch.BaseSequence} "
                + "(incoming seq. number). Expected sequence 0 for transactions v2 idempotent producer with no "
                + "existing state.")
            : CheckEarlier(batch);
    }

    /// <summary>Rejects a batch while a lower sequence is unverified, because the producer will resend that
    /// one.</summary>
    /// <remarks>This is only for a producer whose next sequence is unknown. The unverified batch can also be a late
    /// duplicate from a finished transaction, which nobody resends. Kafka then refuses the next transaction's batch
    /// although it is in sequence.</remarks>
    private ProducerCheckResult CheckEarlier(in ProducerHeader batch) =>
        Verifications.IsBehind(batch.ProducerId, batch.BaseSequence)
            ? Reject(ErrorCode.OutOfOrderSequenceNumber,
                $"Out of order sequence number for producer {batch.ProducerId}: {batch.BaseSequence} (incoming seq. "
                + "number), an earlier sequence is still being verified")
            : ProducerCheckResult.Accepted;

    private ProducerCheckResult CheckData(in ProducerHeader batch, AppendOrigin origin, ProducerEntry entry)
    {
        if (batch.Epoch < entry.Epoch)
        {
            return Reject(ErrorCode.InvalidProducerEpoch,
                $"Epoch of producer {batch.ProducerId} is {batch.Epoch}, which is smaller than the last seen "
                + $"epoch {entry.Epoch}");
        }

        if (entry.CurrentTxnFirstOffset >= 0 && !batch.IsTransactional)
        {
            return Reject(ErrorCode.InvalidTxnState, $"Expected transactional write from producer {batch.ProducerId}");
        }

        if (origin != AppendOrigin.Client)
        {
            return ProducerCheckResult.Accepted;
        }

        // A producer that gets a new epoch with each transaction always begins at 0 after a marker.
        bool isChecked = KnowsSequence(entry, batch.Epoch) || Verifications.BumpsEpochs(batch.ProducerId);
        return isChecked ? CheckSequence(batch, entry) : CheckEarlier(batch);
    }

    private static bool KnowsSequence(ProducerEntry entry, short epoch) =>
        entry.BatchCount > 0 || (entry.Epoch != epoch && entry.Epoch != RecordBatchLayout.NoProducerEpoch);

    /// <summary>Applies a batch that was, or is about to be, appended.</summary>
    /// <param name="whole">The whole batch, needed for control batches only.</param>
    /// <param name="bumpsEpoch">True for a marker that carries the epoch of the producer's next transaction.</param>
    /// <returns>The transaction that it ends, if any.</returns>
    public EndedTransaction? Append(in ProducerHeader batch, ReadOnlySpan<byte> whole, bool bumpsEpoch = false)
    {
        EndOffset = batch.LastOffset + 1;
        if (!batch.HasProducerId)
        {
            return null;
        }

        _lastUpdateOffset = batch.LastOffset;
        if (!_entries.TryGetValue(batch.ProducerId, out ProducerEntry? entry))
        {
            entry = new ProducerEntry(batch.ProducerId);
            _entries.Add(batch.ProducerId, entry);
        }

        if (batch.IsControl)
        {
            EndedTransaction? ended = EndTransaction(batch, whole, entry, bumpsEpoch);
            QueueIfOlder(entry);
            return ended;
        }

        entry.SetEpoch(batch.Epoch);
        entry.Add(new ProducerBatch(
            batch.LastSequence, batch.LastOffset, batch.LastOffsetDelta, batch.MaxTimestampMs));
        QueueIfOlder(entry);
        if (batch.IsTransactional && entry.CurrentTxnFirstOffset < 0)
        {
            entry.CurrentTxnFirstOffset = batch.BaseOffset;
            Unstable.Begin(batch.BaseOffset);
        }

        if (batch.IsTransactional)
        {
            Verifications.Remove(batch.ProducerId);
        }

        return null;
    }

    public void RemoveExpired(long nowMs)
    {
        long limitMs = nowMs - expirationMs();
        foreach (var due in _byAge.TakeWhile(one => one.QueuedMs <= limitMs).ToArray())
        {
            _byAge.Remove(due);
            if (_entries.TryGetValue(due.ProducerId, out ProducerEntry? entry) && !IsExpired(entry, nowMs))
            {
                Queue(entry);
            }
            else
            {
                _entries.Remove(due.ProducerId);
            }
        }

        Verifications.RemoveExpired(nowMs, expirationMs());
    }

    /// <summary>Forgets the expired producers that a replay has found in the compacted range. The cleaner keeps the
    /// last batch only of an active producer, so the sequences of the others may be outdated.</summary>
    public void RemoveExpiredBelow(long cleanedTo, long nowMs)
    {
        foreach (ProducerEntry entry in _entries.Values)
        {
            if (entry.LastBatch?.LastOffset < cleanedTo && IsExpired(entry, nowMs))
            {
                _byAge.Remove((entry.QueuedMs, entry.ProducerId));
                _entries.Remove(entry.ProducerId);
            }
        }
    }

    /// <summary>Advances over offsets that have no producer batches.</summary>
    public void AdvanceEndOffset(long offset) => EndOffset = Math.Max(EndOffset, offset);

    /// <summary>True if a batch at or above the offset may have changed the table. This includes expired producers,
    /// because truncating a marker reopens its transaction.</summary>
    public bool WasUpdatedSince(long offset) => _lastUpdateOffset >= offset;

    /// <summary>Lowers the end offset after a truncation that affected no producer.</summary>
    public void MoveEndBack(long offset) => EndOffset = Math.Min(EndOffset, offset);

    public void Reset(long endOffset)
    {
        _entries.Clear();
        _byAge.Clear();
        Unstable.Clear();
        _lastUpdateOffset = -1;
        EndOffset = endOffset;
    }

    /// <summary>Loads the entries of a snapshot, except expired ones.</summary>
    public void Load(IReadOnlyList<ProducerEntry> entries, long endOffset, long nowMs)
    {
        Reset(endOffset);
        _lastUpdateOffset = endOffset - 1;
        foreach (ProducerEntry entry in entries)
        {
            if (IsExpired(entry, nowMs))
            {
                continue;
            }

            _entries[entry.ProducerId] = entry;
            Queue(entry);
            if (entry.CurrentTxnFirstOffset >= 0)
            {
                Unstable.Begin(entry.CurrentTxnFirstOffset);
            }
        }
    }

    private static ProducerCheckResult CheckSequence(in ProducerHeader batch, ProducerEntry entry)
    {
        int next = batch.BaseSequence;
        if (batch.Epoch != entry.Epoch)
        {
            return next == 0 ? ProducerCheckResult.Accepted : Reject(ErrorCode.OutOfOrderSequenceNumber,
                $"Invalid sequence number for new epoch of producer {batch.ProducerId}: {batch.Epoch} "
                + $"(request epoch), {next} (seq. number), {entry.Epoch} (current producer epoch)");
        }

        int last = entry.LastSequence;
        bool isNext = last == int.MaxValue ? next == 0 : next == last + 1;
        return isNext ? ProducerCheckResult.Accepted : Reject(ErrorCode.OutOfOrderSequenceNumber,
            $"Out of order sequence number for producer {batch.ProducerId}: {next} (incoming seq. number), {last} "
            + "(current end sequence number)");
    }

    private static ProducerCheckResult Reject(ErrorCode error, string message) =>
        new(error, message, null);

    /// <summary>Moves a producer forward in the queue for expiry if its timestamp has gone back. Clients choose the
    /// timestamps, so that can happen.</summary>
    private void QueueIfOlder(ProducerEntry entry)
    {
        if (entry.LastTimestampMs < entry.QueuedMs)
        {
            _byAge.Remove((entry.QueuedMs, entry.ProducerId));
            Queue(entry);
        }
    }

    private void Queue(ProducerEntry entry)
    {
        entry.QueuedMs = entry.LastTimestampMs;
        _byAge.Add((entry.QueuedMs, entry.ProducerId));
    }

    private bool IsExpired(ProducerEntry entry, long nowMs) =>
        entry.CurrentTxnFirstOffset < 0 && nowMs - entry.LastTimestampMs >= expirationMs();

    /// <summary>Rejects markers with a stale coordinator epoch or producer epoch (KIP-98, KIP-890).</summary>
    private static ProducerCheckResult CheckMarker(
        in ProducerHeader batch, ReadOnlySpan<byte> whole, ProducerEntry entry, in LeaderAppend append)
    {
        // With per-transaction epochs a marker has a new epoch. Only a retried marker may have the current one.
        bool isPast = append.BumpsEpoch && batch.Epoch == entry.Epoch
            ? entry.CurrentTxnFirstOffset >= 0
            : batch.Epoch < entry.Epoch;
        if (isPast)
        {
            return Reject(ErrorCode.InvalidProducerEpoch,
                $"Epoch of producer {batch.ProducerId} is {batch.Epoch}, which is smaller than the last seen "
                + $"epoch {entry.Epoch}");
        }

        return TryReadMarker(whole, out _, out int coordinatorEpoch) && entry.CoordinatorEpoch > coordinatorEpoch
            ? Reject(ErrorCode.TransactionCoordinatorFenced,
                $"Invalid coordinator epoch for producer {batch.ProducerId}: {coordinatorEpoch} (zombie), "
                + $"{entry.CoordinatorEpoch} (current)")
            : ProducerCheckResult.Accepted;
    }

    private static bool TryReadMarker(ReadOnlySpan<byte> whole, out bool isAbort, out int coordinatorEpoch)
    {
        isAbort = false;
        coordinatorEpoch = -1;
        if (!RecordBatchView.TryParse(whole, out RecordBatchView view))
        {
            return false;
        }

        using var records = new RecordReader(view);
        if (!records.MoveNext() || !ControlRecords.TryReadKey(records.Current.Key, out ControlRecordType type)
            || type is not (ControlRecordType.Abort or ControlRecordType.Commit)
            || !ControlRecords.TryReadEndTxnMarker(records.Current.Value, out coordinatorEpoch))
        {
            return false;
        }

        isAbort = type == ControlRecordType.Abort;
        return true;
    }

    private EndedTransaction? EndTransaction(
        in ProducerHeader batch, ReadOnlySpan<byte> whole, ProducerEntry entry, bool bumpsEpoch)
    {
        if (!TryReadMarker(whole, out bool isAbort, out int coordinatorEpoch))
        {
            return null;
        }

        // Keep verifications in the marker's epoch: the next transaction may start before the marker arrives.
        Verifications.Remove(batch.ProducerId, bumpsEpoch ? (short)(batch.Epoch - 1) : short.MaxValue);
        entry.SetEpoch(batch.Epoch);
        entry.CoordinatorEpoch = coordinatorEpoch;
        entry.LastTimestampMs = batch.MaxTimestampMs;
        if (entry.CurrentTxnFirstOffset < 0)
        {
            return null;
        }

        long first = entry.CurrentTxnFirstOffset;
        Unstable.End(first, batch.LastOffset);
        entry.CurrentTxnFirstOffset = -1;
        return new EndedTransaction(
            entry.ProducerId, first, batch.LastOffset, Unstable.FirstOpenOffset ?? batch.LastOffset + 1, isAbort);
    }
}
