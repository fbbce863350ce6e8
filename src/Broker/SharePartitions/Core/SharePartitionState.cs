using KRaftSharp.Broker.ShareCoordinator;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.SharePartitions.Core;

/// <summary>The leader's in-memory state of a share partition: record locks and delivery states (KIP-932).</summary>
/// <remarks>
/// <para>Say member A acquires the offsets 0 to 9, and B 10 to 19. Each has a lock on its records, for 30 s by default.
/// B accepts its records, but the start offset stays at 0, because A's are not finished. If A's lock expires, its
/// records become available again, and the next member gets them with the delivery count 2. When they are accepted, the
/// start offset moves to 20. A record that reaches the delivery limit is archived: it is never delivered again.</para>
/// <para>The rule: a record has at most one owner, and only that owner can acknowledge it.</para>
/// <para>The class is pure. It takes requests and the time, and returns results and the changes to persist. A member's
/// change takes effect on <see cref="Commit"/>, or is undone by <see cref="RollBack"/>. Until then its records have no
/// owner and are not delivered. The expiry of a lock takes effect at once.</para>
/// </remarks>
internal sealed class SharePartitionState(InFlightRecords records)
{
    public long StartOffset => records.StartOffset;

    public int CompleteCount => records.CompleteCount();

    public long NextOffset => records.NextOffset();

    public InFlightRecords Records => records;

    /// <summary>True if a record awaits redelivery or the lock limit allows new records.</summary>
    public bool MayAcquire(ShareLimits limits) =>
        records.NextOffset() != records.EndOffset + 1 || records.Count < limits.MaxRecordLocks;

    public IReadOnlyList<AcquiredRange> Acquire(ShareLimits limits, AcquireRequest request, long nowMs) =>
        Acquisition.Run(records, limits, request, nowMs);

    /// <summary>Archives acquired records of aborted transactions and returns the remaining ranges.</summary>
    /// <param name="aborted">Sorted by offset.</param>
    public IReadOnlyList<AcquiredRange> WithoutAborted(
        IReadOnlyList<AcquiredRange> acquired, IReadOnlyList<LogBatch> aborted)
    {
        foreach (LogBatch batch in aborted)
        {
            records.Archive(batch.BaseOffset, batch.LastOffset, RecordState.Acquired);
            if (batch.BaseOffset <= StartOffset)
            {
                // Move the start past every aborted batch that the fetch has read, also beyond the acquired records.
                // Otherwise a member that asks for few records would need many fetches to get past a long aborted
                // transaction.
                records.MoveStart(batch.LastOffset + 1);
            }
        }

        List<AcquiredRange> kept = [];
        foreach (AcquiredRange range in acquired)
        {
            long next = range.FirstOffset;
            foreach (LogBatch batch in aborted)
            {
                if (batch.LastOffset < next || batch.BaseOffset > range.LastOffset)
                {
                    continue;
                }

                if (batch.BaseOffset > next)
                {
                    kept.Add(range with { FirstOffset = next, LastOffset = batch.BaseOffset - 1 });
                }

                next = batch.LastOffset + 1;
            }

            if (next <= range.LastOffset)
            {
                kept.Add(range with { FirstOffset = next });
            }
        }

        return kept;
    }

    /// <summary>Applies a member's acknowledgements, all or none.</summary>
    /// <param name="transition">Receives the changes to persist.</param>
    public ShareError? Acknowledge(
        string member, IReadOnlyList<Acknowledgement> acks, ShareLimits limits, long nowMs,
        DeliveryTransition transition)
    {
        foreach (Acknowledgement one in acks)
        {
            if (Acknowledge(member, one, limits, nowMs, transition) is { } error)
            {
                RollBack(transition, limits, nowMs);
                transition.Batches.Clear();
                return error;
            }
        }

        return null;
    }

    /// <summary>Releases all records of a member that has left.</summary>
    public DeliveryTransition Release(string member, ShareLimits limits)
    {
        DeliveryTransition transition = new();
        foreach (InFlightBatch batch in records.Batches)
        {
            CutAtStart(batch);
            foreach (InFlightRun run in batch.Runs)
            {
                if (run.IsHeld && run.Member == member)
                {
                    run.Begin(transition, Released(run, limits));
                }
            }
        }

        return transition;
    }

    /// <summary>Releases records whose locks expired, with immediate effect.</summary>
    /// <returns>The changes to persist.</returns>
    public IReadOnlyList<StateBatch> Expire(ShareLimits limits, long nowMs)
    {
        List<StateBatch> changed = [];
        foreach (InFlightBatch batch in records.Batches)
        {
            if (!batch.Runs.Any(run => run.IsHeld && run.LockEndMs <= nowMs))
            {
                continue;
            }

            CutAtStart(batch);
            foreach (InFlightRun run in batch.Runs)
            {
                if (!run.IsHeld || run.LockEndMs > nowMs)
                {
                    continue;
                }

                run.SetState(Released(run, limits));
                changed.Add(new StateBatch(run.FirstOffset, run.LastOffset, run.State, (short)run.DeliveryCount));
                records.MarkAvailable();
            }
        }

        return changed;
    }

    /// <summary>Returns the earliest lock deadline on the monotonic clock, or null if there are no locks.</summary>
    public long? NextLockEndMs()
    {
        long? next = null;
        foreach (InFlightBatch batch in records.Batches)
        {
            foreach (InFlightRun run in batch.Runs)
            {
                if (run.IsHeld && (next is null || run.LockEndMs < next))
                {
                    next = run.LockEndMs;
                }
            }
        }

        return next;
    }

    /// <summary>Confirms a persisted transition.</summary>
    public void Commit(DeliveryTransition transition)
    {
        foreach (InFlightRun run in RunsOf(transition))
        {
            run.Commit();
        }

        records.MarkAvailable();
        records.Advance();
    }

    /// <summary>Undoes a transition that could not be persisted.</summary>
    public void RollBack(DeliveryTransition transition, ShareLimits limits, long nowMs)
    {
        foreach (InFlightRun run in RunsOf(transition))
        {
            run.RollBack(nowMs, limits.MaxDeliveryCount);
        }

        records.MarkAvailable();
        records.Advance();
    }

    /// <summary>Archives records after their dead letter write succeeded or finally failed.</summary>
    /// <returns>The changes to persist.</returns>
    public IReadOnlyList<StateBatch> ArchiveDeadLetters(long firstOffset, long lastOffset)
    {
        List<StateBatch> changed = [];
        foreach (InFlightBatch batch in records.Overlapping(firstOffset, lastOffset))
        {
            foreach (InFlightRun run in batch.Runs)
            {
                if (run.State == RecordState.Archiving && run.Pending is null
                    && run.FirstOffset >= firstOffset && run.LastOffset <= lastOffset)
                {
                    run.SetState(RecordState.Archived);
                    changed.Add(new StateBatch(
                        run.FirstOffset, run.LastOffset, run.State, (short)run.DeliveryCount));
                }
            }
        }

        return changed;
    }

    /// <summary>Returns the records that wait for the dead letter queue.</summary>
    public IReadOnlyList<StateBatch> DeadLetters() =>
    [
        .. records.Batches.SelectMany(batch => batch.Runs)
            .Where(run => run.State == RecordState.Archiving && run.Pending is null)
            .Select(run => new StateBatch(run.FirstOffset, run.LastOffset, run.State, (short)run.DeliveryCount)),
    ];

    private ShareError? Acknowledge(
        string member, in Acknowledgement acks, ShareLimits limits, long nowMs, DeliveryTransition transition)
    {
        if (acks.LastOffset < StartOffset)
        {
            return null;
        }

        IReadOnlyList<InFlightBatch> batches = records.Overlapping(acks.FirstOffset, acks.LastOffset);
        if (CheckRange(acks, batches) is { } missing)
        {
            return missing;
        }

        foreach (InFlightBatch batch in batches)
        {
            if (batch.LastOffset < StartOffset)
            {
                continue;
            }

            long first = Math.Max(Math.Max(acks.FirstOffset, batch.FirstOffset), StartOffset);
            long last = Math.Min(acks.LastOffset, batch.LastOffset);
            bool isWhole = !batch.IsSplit && acks.Types.Count == 1 && batch.IsWithin(first, last);
            IEnumerable<InFlightRun> runs = isWhole ? batch.Runs : Cut(batch, acks, first, last);
            foreach (InFlightRun run in runs)
            {
                if (AcknowledgeRun(member, run, acks.TypeOf(run.FirstOffset), limits, nowMs, transition) is { } error)
                {
                    return error;
                }
            }
        }

        return null;
    }

    private ShareError? CheckRange(in Acknowledgement acks, IReadOnlyList<InFlightBatch> batches)
    {
        bool startsWithin = records.Floor(acks.FirstOffset) >= 0
            || (acks.FirstOffset < StartOffset && records.Floor(StartOffset) >= 0);
        if (!startsWithin)
        {
            return new ShareError(
                ErrorCode.InvalidRecordState,
                "Batch record not found. The request batch offsets are not found in the cache.");
        }

        if (batches.Count == 0 || acks.LastOffset > batches[^1].LastOffset)
        {
            string which = batches.Count == 0 ? "first" : "last";
            return new ShareError(
                ErrorCode.InvalidRequest,
                $"Batch record not found. The {which} offset in request is past acquired records.");
        }

        return null;
    }

    /// <summary>Splits a range into runs with a single acknowledge type each.</summary>
    private static IEnumerable<InFlightRun> Cut(InFlightBatch batch, Acknowledgement acks, long first, long last)
    {
        if (!batch.IsSplit && batch.Whole.State != RecordState.Acquired)
        {
            return batch.Runs;
        }

        for (long offset = first + 1; acks.Types.Count > 1 && offset <= last; offset++)
        {
            if (acks.TypeOf(offset) != acks.TypeOf(offset - 1))
            {
                batch.Cut(offset);
            }
        }

        return batch.Within(first, last);
    }

    private static ShareError? AcknowledgeRun(
        string member, InFlightRun run, AcknowledgeType type, ShareLimits limits, long nowMs,
        DeliveryTransition transition)
    {
        if (run.Pending is not null)
        {
            return new ShareError(
                ErrorCode.InvalidRecordState,
                "The record state is invalid. The acknowledgement of delivery could not be completed.");
        }

        if (run.State != RecordState.Acquired)
        {
            return new ShareError(
                ErrorCode.InvalidRecordState,
                "The records cannot be acknowledged. They are not in the acquired state.");
        }

        if (run.Member != member)
        {
            return new ShareError(ErrorCode.InvalidRecordState, "Member is not the owner of the records");
        }

        switch (type)
        {
            case AcknowledgeType.Renew when limits.RenewsLocks:
                run.LockEndMs = nowMs + limits.LockMs;
                return null;
            case AcknowledgeType.Renew:
                return new ShareError(
                    ErrorCode.InvalidRecordState, "Renewing acquisition locks is not enabled for the group.");
            case AcknowledgeType.Accept:
                run.Begin(transition, RecordState.Acknowledged);
                return null;
            case AcknowledgeType.Release:
                run.Begin(transition, StateAtDeliveryLimit(run, limits) ?? RecordState.Available);
                return null;
            case AcknowledgeType.Reject when limits.HasDeadLetters:
                transition.Rejected.Add(run.FirstOffset);
                run.Begin(transition, RecordState.Archiving);
                return null;
            case AcknowledgeType.Gap or AcknowledgeType.Reject:
                run.Begin(transition, RecordState.Archived);
                return null;
            default:
                return new ShareError(ErrorCode.InvalidRequest, $"Invalid acknowledge type: {(sbyte)type}");
        }
    }

    /// <summary>Returns the next state of records that are released without an acknowledgement.</summary>
    private RecordState Released(InFlightRun run, ShareLimits limits) => run.LastOffset < StartOffset
        ? RecordState.Archived
        : StateAtDeliveryLimit(run, limits) ?? RecordState.Available;

    private static RecordState? StateAtDeliveryLimit(InFlightRun run, ShareLimits limits)
    {
        RecordState givenUp = limits.HasDeadLetters ? RecordState.Archiving : RecordState.Archived;
        return run.DeliveryCount < limits.MaxDeliveryCount ? null : givenUp;
    }

    private void CutAtStart(InFlightBatch batch)
    {
        if (batch.IsCutBy(StartOffset))
        {
            batch.Cut(StartOffset);
        }
    }

    private IEnumerable<InFlightRun> RunsOf(DeliveryTransition transition) =>
    [
        .. transition.Batches.SelectMany(change => records.Overlapping(change.FirstOffset, change.LastOffset))
            .Distinct().SelectMany(batch => batch.Runs).Where(run => run.Pending == transition),
    ];
}
