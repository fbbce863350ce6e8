using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Quotas;
using KRaftSharp.Tiering.Rules;
using KRaftSharp.Tiering.Status;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>Copies the closed segments of this node's replicas (KIP-405). Thread-safe.</summary>
internal sealed class SegmentCopier(
    TierServices services, StoreGate gate, SegmentRemover remover, DeletionProofs proofs)
{
    // A wait for the quota is cut into steps of at most this length, because an operator can change the quota.
    private const int MaxQuotaWaitMs = 1000;

    private readonly Lock _lock = new();
    private TokenBucket? _quota;

    public TaskSlots Slots { get; } = new(() => services.Options().MaxCopies, services.Offload);

    /// <summary>Returns the closed segments from the first without a recorded copy on. Any thread.</summary>
    public IEnumerable<ClosedSegment> Uncopied(Partition partition)
    {
        PartitionLog log = partition.Log;
        RemoteSegmentList listed = services.Catalog.SegmentsOf(partition.TopicId, partition.TopicPartition.Partition)
            ?? RemoteSegmentList.Empty;
        return log.ClosedFrom(listed.In(log.Epochs.Entries, log.LogEndOffset).CopiedEnd(log.LocalStartOffset));
    }

    /// <summary>Copies a leader's segments that are due, one after the other.</summary>
    public async Task CopyAsync(Partition partition, CancellationToken cancellation)
    {
        if (NextDue(partition) is null)
        {
            return;
        }

        try
        {
            await gate.VerifyAsync();
            await services.Catalog.CatchUpAsync(partition.TopicId, partition.TopicPartition.Partition, cancellation);
            while (NextDue(partition) is { } due)
            {
                await AwaitQuotaAsync(due.SizeBytes, cancellation);
                if (!await Slots.RunAsync(() => TryCopyChosenAsync(partition, NextDue, cancellation)))
                {
                    return;
                }
            }
        }
        catch (ObjectStoreException)
        {
            // Count also a failure before the upload has begun, so that the metric rises for as long as an outage
            // lasts.
            services.Stats.Add(partition.TopicPartition.Topic, TierCounter.CopyErrors);
            throw;
        }
    }

    /// <summary>Copies the segment of any replica that holds an offset. Returns false if it cannot be copied yet.
    /// </summary>
    public async Task<bool> TryCopyAgainAsync(Partition partition, long offset, CancellationToken cancellation)
    {
        if (Holding(partition) is not { } segment)
        {
            return false;
        }

        await gate.VerifyAsync();
        await AwaitQuotaAsync(segment.SizeBytes, cancellation);
        return await Slots.RunAsync(() => TryCopyChosenAsync(partition, Holding, cancellation));

        ClosedSegment? Holding(Partition replica) => replica.Log is { Options.Tiering.IsCopyDisabled: false } log
            && log.ClosedFrom(offset).FirstOrDefault() is { } first
            && first.BaseOffset <= offset && first.NextOffset <= log.LastStableOffset
                ? first
                : null;
    }

    private ClosedSegment? NextDue(Partition partition) =>
        partition is { View.IsLeader: true, Log: { Options.Tiering: { } tiering } log }
        && Uncopied(partition).FirstOrDefault() is { } next
        && CopyRule.IsDue(tiering, next, log.LastStableOffset, services.Time.WallClockMs())
            ? next
            : null;

    /// <summary>Counts a copy and returns 0, or returns the time to wait before the next try (KIP-956).</summary>
    /// <remarks>Kafka measures a rate over a few windows and forgets a copy after them, so large segments exceed its
    /// limit. A token bucket keeps the debt until it is paid.</remarks>
    private long TakeQuota(int bytes)
    {
        lock (_lock)
        {
            (long rate, QuotaWindows windows) = (services.Options().CopyBytesPerSecond, services.Options().CopyWindows);
            long nowMs = services.Time.MonotonicMs();
            _quota ??= new TokenBucket(windows with { Count = windows.Count - 1 }); // the current one is no burst
            long waitMs = _quota.ThrottleMs(rate, nowMs);
            _quota.Take(waitMs == 0 ? bytes : 0, rate, nowMs);
            return waitMs;
        }
    }

    private async Task AwaitQuotaAsync(int bytes, CancellationToken cancellation)
    {
        long start = services.Time.GetTimestamp();
        bool hasWaited = false;
        while (TakeQuota(bytes) is > 0 and var waitMs)
        {
            hasWaited = true;
            await services.Time.DelayAsync(Math.Min(waitMs, MaxQuotaWaitMs));
            cancellation.ThrowIfCancellationRequested();
        }

        if (hasWaited)
        {
            services.Stats.CopyThrottles.Record(services.Time.GetElapsedTime(start));
        }
    }

    private async Task<bool> TryCopyChosenAsync(
        Partition partition, Func<Partition, ClosedSegment?> choose, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        await proofs.RevokeAsync(partition, cancellation);
        using SealedSegment? source = await services.OnStrandAsync(
            partition, () => choose(partition) is { } due ? partition.Log.TakeSealed(due.BaseOffset) : null);
        if (source is null)
        {
            return false;
        }

        services.Stats.Add(partition.TopicPartition.Topic, TierCounter.CopyRequests);
        RemoteSegment segment = Describe(partition, source);
        if (await CopyCheck.FindDamageAsync(source, segment, cancellation) is { } position)
        {
            // Do not upload a corrupt segment. All replicas would then drop their own segments in favour of the copy,
            // and no intact one would be left for a repair.
            throw new ObjectStoreException(
                ObjectStoreError.Damaged, $"Segment {source.BaseOffset} of {segment.Partition} is corrupt at position "
                + $"{position} on broker {services.BrokerId}. It is copied after its repair. {DamagedRange.Advice}");
        }

        return await TryCopyAsync(segment, source, cancellation);
    }

    private RemoteSegment Describe(Partition partition, SealedSegment source) => new()
    {
        Partition = new(partition.TopicPartition.Topic, partition.TopicId, partition.TopicPartition.Partition),
        Id = services.Random.NextUuid(),
        StartOffset = source.BaseOffset,
        EndOffset = source.EndOffset,
        MaxTimestampMs = source.MaxTimestampMs,
        SizeBytes = source.SizeBytes,
        Epochs = source.Epochs.Count > 0 ? source.Epochs : throw new ObjectStoreException(
            ObjectStoreError.Damaged,
            $"The offsets {source.BaseOffset} to {source.EndOffset} of {partition.TopicPartition} have no leader "
            + "epoch, so no replica could find their copy. Elect another leader, or delete these records."),
        IsTxnIndexEmpty = source.TransactionIndex.Length == 0,
        State = RemoteSegmentState.CopyStarted,
    };

    private async Task<bool> TryCopyAsync(RemoteSegment segment, SealedSegment source, CancellationToken cancellation)
    {
        if (!await services.Catalog.RecordAsync(segment, cancellation))
        {
            return false;
        }

        byte[]? custom;
        try
        {
            await gate.AnnounceAsync(segment.Id);
            custom = await services.Segments.UploadAsync(segment, source, cancellation);
        }
        catch (Exception error) when (error is ObjectStoreException or OperationCanceledException)
        {
            // If this fails too, the leader deletes the remains once another copy has replaced them.
            await services.AttemptAsync(() => remover.RemoveNowAsync([segment], services.Stopping));
            throw;
        }

        // If RecordAsync throws, the record may still take effect, so the objects must stay. They are deleted only if
        // it returns false, which shows that the catalog has not accepted the copy as finished.
        segment = segment with { State = RemoteSegmentState.CopyFinished, CustomMetadata = custom };
        if (!await services.Catalog.RecordAsync(segment, services.Stopping))
        {
            await services.Segments.DeleteAsync(segment, services.Stopping);
            return false;
        }

        services.Stats.Add(segment.Partition.Topic, TierCounter.CopyBytes, segment.SizeBytes);
        TierLogMessages.Copied(services.Logger, segment);
        return true;
    }
}
