using KRaftSharp.Broker.ShareCoordinator;

namespace KRaftSharp.Broker.SharePartitions.Core;

/// <summary>Acquires the available records of one log read for a member.</summary>
/// <remarks>
/// <para>It goes through the offsets of the read in order. First it takes the records that were delivered before and
/// are available again, and then new ones, up to the member's count and the limit of locks.</para>
/// <para>A record that crashes its consumer would use up the delivery attempts of all records that come with it. So
/// from half of the delivery limit on, a batch is delivered in shrinking portions, which the code calls throttling.
/// With a limit of 5, a batch of 100 records is delivered whole three times, then in portions of 50, and at the last
/// attempt one record at a time.</para>
/// </remarks>
internal sealed class Acquisition(InFlightRecords records, ShareLimits limits, AcquireRequest request, long nowMs)
{
    private readonly List<AcquiredRange> _acquired = [];
    private long _count;

    private long LockEndMs => nowMs + limits.LockMs;

    public static IReadOnlyList<AcquiredRange> Run(
        InFlightRecords records, ShareLimits limits, AcquireRequest request, long nowMs)
    {
        if (request.MaxRecords <= 0 || request.Log.Count == 0 || request.LastOffset < records.StartOffset)
        {
            return [];
        }

        Acquisition acquisition = new(records, limits, request, nowMs);
        acquisition.Acquire();
        return acquisition._acquired;
    }

    private void Acquire()
    {
        long first = request.FirstOffset;
        if (request.FetchOffset < first)
        {
            // These offsets are no longer in the log.
            records.Archive(request.FetchOffset, first - 1, RecordState.Available);
            records.MarkAvailable();
        }

        (long last, long max) = Bounds();
        if (max <= 0 || last < Math.Max(first, records.StartOffset))
        {
            return;
        }

        IReadOnlyList<InFlightBatch> known = records.Overlapping(first, last);
        if (known.Count == 0)
        {
            AcquireNew(Math.Max(first, records.StartOffset), last, max);
            return;
        }

        bool isThrottled = false;
        foreach (InFlightBatch batch in known)
        {
            if (_count >= max)
            {
                break;
            }

            bool throttles = Throttles(batch, first, last);
            if (throttles && _count > 0)
            {
                isThrottled = true;
                break;
            }

            if (AcquireAgain(batch, first, last, max - _count, throttles) && throttles)
            {
                isThrottled = true;
                break;
            }
        }

        if (!isThrottled && _count < max && known[^1].LastOffset < last)
        {
            AcquireNew(known[^1].LastOffset + 1, last, max - _count);
        }
    }

    /// <summary>Returns the last offset and the number of records that may be acquired.</summary>
    private (long Last, long Max) Bounds()
    {
        long max = Math.Min(request.MaxRecords, limits.MaxRecordLocks - records.Count);
        if (max > 0 || request.FetchOffset > records.EndOffset)
        {
            return (request.LastOffset, max);
        }

        // The lock limit is reached, so only in-flight records can be redelivered.
        return (
            Math.Min(request.LastOffset, records.EndOffset),
            Math.Min(request.MaxRecords, records.EndOffset - request.FetchOffset + 1));
    }

    /// <summary>True if the batch's delivery count is high enough to redeliver it in small portions.</summary>
    private bool Throttles(InFlightBatch batch, long first, long last) => batch.Runs.Any(run => run.IsAvailable
        && run.DeliveryCount >= limits.ThrottledCount
        && (!batch.IsSplit || (run.LastOffset >= first && run.FirstOffset <= last)));

    /// <summary>Reacquires the available records of an in-flight batch. Returns false if there are none.</summary>
    private bool AcquireAgain(InFlightBatch batch, long first, long last, long max, bool throttles)
    {
        if (!batch.IsSplit && !batch.Whole.IsAvailable)
        {
            return false;
        }

        if (batch is { IsFresh: true, IsSplit: false })
        {
            AcquireFresh(batch, last, max);
            return true;
        }

        bool isCut = batch.IsSplit || throttles || !batch.IsWithin(first, last)
            || (request.IsStrict && batch.Count > max);
        if (isCut)
        {
            return AcquireSome(batch, Math.Max(first, batch.FirstOffset), Math.Min(last, batch.LastOffset), max);
        }

        batch.Whole.Acquire(request.Member, LockEndMs);
        AddAcquired(new AcquiredRange(batch.FirstOffset, batch.LastOffset, batch.Whole.DeliveryCount));
        return true;
    }

    /// <summary>Acquires records in a gap between persisted batches, as a first delivery.</summary>
    private void AcquireFresh(InFlightBatch batch, long last, long max)
    {
        records.Remove(batch);
        long end = AcquireNew(batch.FirstOffset, Math.Min(last, batch.LastOffset), max);
        if (end < batch.LastOffset)
        {
            records.Add(InFlightBatch.Fresh(end + 1, batch.LastOffset));
        }
    }

    private bool AcquireSome(InFlightBatch batch, long first, long last, long max)
    {
        long acquired = 0;
        long throttleLimit = -1;
        AcquiredRange? open = null;
        batch.Split();
        foreach (InFlightRun run in batch.Runs.ToArray())
        {
            if (!run.IsAvailable || run.LastOffset < first || run.FirstOffset > last)
            {
                continue;
            }

            bool isLast = limits.IsolatesLast && run.DeliveryCount == limits.MaxDeliveryCount - 1;
            if (isLast && acquired > 0)
            {
                break;
            }

            if (run.DeliveryCount >= limits.ThrottledCount && throttleLimit < 0)
            {
                int halvings = run.DeliveryCount - limits.ThrottledCount + 1;
                throttleLimit = Math.Max(1, batch.Count >> Math.Min(halvings, 62));
            }

            long room = isLast ? 1 : long.MaxValue;
            room = request.IsStrict ? Math.Min(room, max - acquired) : room;
            room = acquired < throttleLimit ? Math.Min(room, throttleLimit - acquired) : room;
            AcquiredRange taken = Take(batch, run, first, last, room);
            acquired += taken.Count;
            if (open is { } before && before.LastOffset + 1 == taken.FirstOffset
                && before.DeliveryCount == taken.DeliveryCount)
            {
                open = before with { LastOffset = taken.LastOffset };
            }
            else
            {
                Flush(open);
                open = taken;
            }

            if (isLast || (request.IsStrict && acquired == max) || acquired == throttleLimit)
            {
                break;
            }
        }

        Flush(open);
        return acquired > 0;
    }

    private AcquiredRange Take(InFlightBatch batch, InFlightRun run, long first, long last, long room)
    {
        long from = Math.Max(run.FirstOffset, first);
        long to = Math.Min(run.LastOffset, last);
        to = room < to - from + 1 ? from + room - 1 : to;
        InFlightRun taken = from == run.FirstOffset ? run : batch.Cut(from)!;
        batch.Cut(to + 1);
        taken.Acquire(request.Member, LockEndMs);
        return new AcquiredRange(from, to, taken.DeliveryCount);
    }

    /// <summary>Acquires undelivered records, up to the end of a record batch.</summary>
    /// <returns>The last offset that is in flight now.</returns>
    private long AcquireNew(long first, long last, long max)
    {
        if (records.IsEmpty)
        {
            first = Math.Max(first, records.EndOffset);
        }

        if (max < last - first + 1)
        {
            last = Math.Min(last, request.BatchEnd(first + max - 1));
        }

        if (request.IsStrict)
        {
            AcquireStrictly(first, last, max);
            return last;
        }

        foreach (LogBatch batch in request.Log)
        {
            if (batch.BaseOffset > last)
            {
                break;
            }

            if (last - first + 1 > request.BatchSize && batch.BaseOffset - first >= request.BatchSize)
            {
                AddNew(first, batch.BaseOffset - 1);
                first = batch.BaseOffset;
            }
        }

        AddNew(first, last);
        return last;
    }

    /// <summary>Acquires at most the requested count. The rest of the last batch is in flight and available.</summary>
    private void AcquireStrictly(long first, long last, long max)
    {
        if (last - first + 1 <= max)
        {
            AddNew(first, last);
            return;
        }

        InFlightBatch batch = new(new InFlightRun(first, last));
        batch.Cut(first + max);
        batch.Whole.Acquire(request.Member, LockEndMs);
        records.Add(batch);
        records.MarkAvailable();
        AddAcquired(new AcquiredRange(first, first + max - 1, batch.Whole.DeliveryCount));
    }

    private void AddNew(long first, long last)
    {
        InFlightRun run = new(first, last);
        run.Acquire(request.Member, LockEndMs);
        records.Add(new InFlightBatch(run));
        AddAcquired(new AcquiredRange(first, last, run.DeliveryCount));
    }

    private void Flush(AcquiredRange? range)
    {
        if (range is { } ended)
        {
            AddAcquired(ended);
        }
    }

    private void AddAcquired(AcquiredRange range)
    {
        _acquired.Add(range);
        _count += range.Count;
    }
}
