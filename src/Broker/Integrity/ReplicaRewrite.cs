using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Space;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Broker.Integrity;

/// <summary>Carries out <see cref="RepairStep.Rewrite"/>: it takes the replica out of the ISR, writes its damaged
/// segments from the other copies, and serves it again.</summary>
/// <param name="gaveUp">Receives the offsets that an accepted loss has cost.</param>
internal sealed class ReplicaRewrite(ReplicaInRepair replica, Action<IEnumerable<(long First, long End)>> gaveUp)
{
    private readonly Partition _partition = replica.Partition;
    private readonly PartitionLog _log = replica.Partition.Log;
    private readonly ReplicaManager _replicas = replica.Services.Replicas;
    private readonly LogRepair _repair = new(replica.Partition.Log, replica.Services.Logs);
    private readonly RepairSources _sources = new(replica.Partition, replica.Services, replica.Pacer);

    /// <summary>Tries the rewrite once.</summary>
    /// <returns>The obstacle, if any, and whether it may go away by itself. See
    /// <see cref="RepairCase.Rewritten"/>.</returns>
    public async Task<(RepairObstacle?, bool)> RunAsync(bool acceptsLoss)
    {
        try
        {
            if (await PrepareAsync(acceptsLoss) && await CopyAsync() is { } unnoted)
            {
                return (new RepairObstacle($"the loss cannot be recorded: {unnoted}"), true);
            }

            if (_repair.Obstacle is not { } reason || _log.IsClosed)
            {
                return default;
            }

            IReadOnlyList<(long, long)>? unavailable = await FindUnavailableAsync(reason);
            await replica.ChangeAsync(state => state with { Unavailable = unavailable });
            return (new RepairObstacle(reason, _repair.LacksCopy && _partition.View.IsLeader), _repair.AwaitsSource);
        }
        finally
        {
            _sources.Release();
        }
    }

    private async Task<IReadOnlyList<(long, long)>?> FindUnavailableAsync(string reason) => replica.State switch
    {
        _ when !_repair.LacksCopy || _repair.AwaitsSource => null,
        { Unavailable: { } known, Obstacle: { } last } when !replica.HasNewDamage && last.Reason == reason => known,
        _ => await new LogRepair(_log, replica.Services.Logs)
            .RehearseLossAsync(_sources.In(_partition.View), replica.IsInIsr, replica.Pacer),
    };

    private async Task<bool> PrepareAsync(bool acceptsLoss)
    {
        ReplicaView view = _partition.View;
        bool isPossible = await _repair.PlanAsync(_sources.In(view), replica.IsInIsr, acceptsLoss);

        // The replica leaves the ISR only if an in-sync replica has really sent the records. If all copies are damaged,
        // another leader would not help.
        if (isPossible && _repair.Source is { IsInSync: true } source)
        {
            await replica.StepBackAsync(StepBackCause.Damaged, source.Broker);
        }
        else
        {
            if (!isPossible && view.IsLeader && _log.Damage.Any(BlocksFollowers))
            {
                await replica.StepBackAsync(StepBackCause.UnreadableEnd);
            }

            await replica.ResumeAsync();
        }

        return isPossible && await replica.RunAsync(
            () => _repair.Prepare(bytes => _partition.Space.HasRoom(SpaceUse.NewData, bytes)));
    }

    /// <summary>Writes the new segments, and replaces the damaged ones with them. Returns null, unless a mirrored topic
    /// could not record the offsets that it would give up. The result is then the reason, and the log is
    /// unchanged.</summary>
    private async Task<string?> CopyAsync()
    {
        try
        {
            // A mirrored topic records the lost offsets before the segments are replaced. Otherwise a crash in between
            // could leave a gap in the offsets that looks like the work of compaction.
            bool isCopied = await _repair.CopyAsync(replica.Pacer);
            string? unnoted = isCopied && _repair.Lost.Any() && replica.Services.Origins is { } origins
                ? await origins.NoteLossAsync(_partition, _repair.Lost)
                : null;
            if (!isCopied || unnoted is not null)
            {
                await replica.ResumeAsync();
            }
            else if (!replica.Pacer.IsStopped && await _replicas.DetachAsync(_partition))
            {
                await SwapAsync();
            }

            return unnoted;
        }
        finally
        {
            _repair.Discard();
        }
    }

    /// <summary>True for corrupt records above the high watermark. No follower can copy them, so they can never be
    /// committed. Under another leader they are truncated.</summary>
    private bool BlocksFollowers(DamagedRange range) => range.IsOfSegment && range.EndOffset > _log.HighWatermark;

    private async Task SwapAsync()
    {
        try
        {
            await replica.Pacer.NextSliceAsync(0);
            if (await _repair.SwapAsync() is { } gone)
            {
                gaveUp(_repair.Lost);
                Report(gone);
            }
        }
        catch (StorageException error) when (_log.IsClosed)
        {
            replica.Services.OnStorageError(error);
        }
        finally
        {
            _replicas.Attach(_log.TopicPartition, _repair.Lost.Select(static lost => lost.End).DefaultIfEmpty().Max());
        }
    }

    private void Report(IReadOnlyList<DamagedRange> gone)
    {
        if (!_repair.Lost.Any())
        {
            replica.Services.Logs.CountRepair();
        }

        foreach ((_, _, long first, long end) in gone)
        {
            if (!_repair.Lost.Any(lost => lost.First < end && first < lost.End))
            {
                RepairLogMessages.Repaired(_replicas.Logger, _log.TopicPartition, first, end - 1);
            }
        }
    }
}
