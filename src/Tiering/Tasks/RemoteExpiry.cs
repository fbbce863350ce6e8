using KRaftSharp.Broker;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tiering.Rules;
using KRaftSharp.Tiering.Status;

namespace KRaftSharp.Tiering.Tasks;

/// <summary>Moves the start of a partition that this node leads, and deletes the remote segments that it no longer
/// needs (KIP-405, KIP-950). One run at a time.</summary>
internal sealed class RemoteExpiry(
    Partition partition, TierServices services, SegmentRemover remover, LogDescriber describer, CopyProbe probe,
    CancellationToken cancellation)
{
    private volatile PartitionTier _measures = new(partition.TopicPartition);

    // The segments that were chosen for deletion while the topic's tiering was off. Their deletion may take effect at
    // any time, even if tiering is on again.
    private volatile RemoteSegment[] _condemned = [];

    /// <summary>The deletion lag at the last run. Any thread.</summary>
    public PartitionTier Measures => _measures;

    /// <summary>True while segments that are still listed as finished must not count as copies. Any thread.</summary>
    public bool IsDeletingCopies => _condemned.Length > 0;

    private int Index => partition.TopicPartition.Partition;

    public async Task RunAsync()
    {
        await RemoveCondemnedAsync();
        if (!partition.Log.Options.IsTiered)
        {
            await RemoveAllAsync();
            return;
        }

        // Go on if the description cannot be written, and throw that error at the end. A full store rejects the
        // description, and only the deletions below can make room.
        ObjectStoreException? undescribed = await services.AttemptAsync(describer.DescribeAsync);
        if (await LookAsync() is { } log && HasWork(log) && !await describer.IsHeldAsync())
        {
            await services.Catalog.CatchUpAsync(partition.TopicId, Index, cancellation);
            await ExpireAsync();
        }

        if (undescribed is not null)
        {
            throw undescribed;
        }
    }

    private bool HasWork(TieredLogView log) => Measure(log).Count > 0
        || ExpiryRule.StartAfterRetention(log, services.Time.ExpiryClockMs()) > log.StartOffset
        || ExpiryRule.FirstStoredOffset(log) > log.StartOffset;

    private async Task ExpireAsync()
    {
        int epoch = partition.View.LeaderEpoch;
        if (await LookAsync() is not { } log)
        {
            return;
        }

        long start = ExpiryRule.StartAfterRetention(log, services.Time.ExpiryClockMs());
        string reason = start > ExpiryRule.StartAfterRetention(log, TimeExtensions.NothingExpiresMs)
            ? $"retention.ms={log.Options.RetentionMs}"
            : $"retention.bytes={log.Options.RetentionBytes}";
        if (ExpiryRule.FirstStoredOffset(log) is var stored && stored > start)
        {
            await RequireNothingUnlistedAsync(log, stored);
            start = stored;
            reason = "the retention of a former leader";
        }

        if (await LookAsync((epoch, start)) is not { } moved)
        {
            return;
        }

        if (start > log.StartOffset && moved.StartOffset >= start)
        {
            BrokerLogMessages.RetentionDeleted(
                services.Logger, partition.TopicPartition, "remote offsets", log.StartOffset, start - 1, reason);
        }

        List<RemoteSegment> unneeded = await ConfirmAsync(Measure(moved), moved);

        // Write the description with the new log start before deleting. Otherwise a restore would take the deleted
        // segments for lost ones.
        await services.AttemptAsync(describer.DescribeAsync);
        foreach (RemoteSegment[] batch in unneeded.Chunk(SegmentRemover.BatchSize))
        {
            await remover.RemoveAsync(batch, cancellation);
            _measures = _measures with
            {
                DeleteLagSegments = _measures.DeleteLagSegments - batch.Length,
                DeleteLagBytes = _measures.DeleteLagBytes - batch.Sum(static segment => (long)segment.SizeBytes),
            };
        }
    }

    /// <summary>Returns the segments that may really be deleted. An unfinished copy stays if the store lacks a finished
    /// copy of its records, because it may be the upload that repairs that one.</summary>
    private async Task<List<RemoteSegment>> ConfirmAsync(List<RemoteSegment> unneeded, TieredLogView log)
    {
        List<RemoteSegment> confirmed = [];
        foreach (RemoteSegment segment in unneeded)
        {
            long first = Math.Max(segment.StartOffset, log.StartOffset);
            if (segment.State != RemoteSegmentState.CopyStarted
                || await probe.HasCopiesAsync(log.Segments, first, segment.EndOffset))
            {
                confirmed.Add(segment);
            }
        }

        return confirmed;
    }

    /// <summary>Returns null unless this replica leads a tiered log whose segments are known.</summary>
    /// <param name="move">A new log start, with the leader epoch in which it was computed.</param>
    private Task<TieredLogView?> LookAsync((int Epoch, long Start)? move = null) =>
        services.OnStrandAsync(partition, () =>
        {
            PartitionLog log = partition.Log;
            if (!partition.View.IsLeader || !log.Options.IsTiered || log.IsClosed
                || services.Catalog.SegmentsOf(partition.TopicId, Index) is not { } listed)
            {
                return null;
            }

            if (move is var (epoch, start) && epoch == partition.View.LeaderEpoch && start <= log.HighWatermark)
            {
                log.AdvanceLogStartOffset(start);
            }

            return TieredLogView.Of(log, listed);
        });

    /// <summary>Publishes the deletion lag, and returns the segments to delete.</summary>
    private List<RemoteSegment> Measure(TieredLogView log)
    {
        long startMs = services.Time.MonotonicMs();
        List<RemoteSegment> unneeded = [.. ExpiryRule.Unneeded(log)];
        _measures = new PartitionTier(partition.TopicPartition)
        {
            DeleteLagBytes = unneeded.Sum(static segment => (long)segment.SizeBytes),
            DeleteLagSegments = unneeded.Count,
            SizeComputationMs = services.Time.MonotonicMs() - startMs,
        };
        return unneeded;
    }

    /// <summary>Throws if the store has a segment between the log start and an offset that the catalog has forgotten.
    /// The log start then stays where it is.</summary>
    private async Task RequireNothingUnlistedAsync(TieredLogView log, long endOffset)
    {
        string folder = ObjectNames.FolderOf(
            services.KeyPrefix, partition.TopicPartition.Topic, partition.TopicId, Index);
        await foreach ((string key, ObjectName name) in services.ListSegmentsAsync(folder, cancellation))
        {
            if (key.EndsWith(ObjectNames.Manifest, StringComparison.Ordinal)
                && name.StartOffset < endOffset && log.Segments.Find(name.SegmentId) is null
                && (name.StartOffset >= log.StartOffset
                    || (await services.Segments.TryDescribeAsync(name, cancellation))?.EndOffset >= log.StartOffset))
            {
                throw new ObjectStoreException(
                    ObjectStoreError.Missing,
                    $"__remote_log_metadata lacks the offsets {log.StartOffset} to {endOffset - 1}, but the store has "
                    + $"{key}. To give them up, delete the records before offset {endOffset}.");
            }
        }
    }

    private async Task RemoveAllAsync()
    {
        if (services.Catalog.SegmentsOf(partition.TopicId, Index) is not { } listed
            || (listed.All.Count == 0 && !describer.HasDescribed && !describer.IsHeld) || await describer.IsHeldAsync())
        {
            return;
        }

        // This node's metadata may be outdated. Tiering may be on again, and the listed segments may be the copies of a
        // newer leader. So confirm with the current metadata before deleting anything.
        MetadataImage image = await services.CurrentImageAsync();
        TieringState state = HoldRule.StateOf(image.Configs, partition.TopicPartition.Topic);
        if (state == TieringState.On || !image.Topics.ById.ContainsKey(partition.TopicId))
        {
            return;
        }

        if (state == TieringState.Lost && listed.All.Count > 0)
        {
            await describer.HoldAsync();
            return;
        }

        await describer.RemoveAsync();
        foreach (RemoteSegment[] batch in listed.All.Chunk(SegmentRemover.BatchSize))
        {
            if (!await services.OnStrandAsync(partition, () => TryCondemn(batch)))
            {
                return;
            }

            await RemoveCondemnedAsync();
        }
    }

    private bool TryCondemn(RemoteSegment[] batch)
    {
        _condemned = partition.View.IsLeader && !partition.Log.Options.IsTiered ? batch : [];
        return IsDeletingCopies;
    }

    private async Task RemoveCondemnedAsync()
    {
        if (IsDeletingCopies)
        {
            await remover.RemoveAsync(_condemned, cancellation);
            _condemned = [];
        }
    }
}
