using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Integrity.Comparing;
using KRaftSharp.Log.Space;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Integrity;

/// <summary>Takes one damaged replica out of the ISR, repairs its log from the other copies, and serves it again. It
/// rewrites the damaged segments if it can, and leaves the rest to a <see cref="ReplicaRenewal"/>.</summary>
internal sealed class ReplicaRepair(Partition partition, RepairServices services, SlicePacer pacer)
{
    /// <summary>The repaired log gets its role from the metadata, which should have the new leader by then.</summary>
    public static readonly TimeSpan MetadataDelay = TimeSpan.FromMilliseconds(100);

    private const int FirstPauseMs = 500;
    private const int MaxPauseMs = 10_000;

    // An attempt can read whole logs on several brokers.
    private const int PausePerWork = 10;

    private readonly ReplicaManager _replicas = services.Replicas;
    private readonly PartitionLog _log = partition.Log;
    private readonly LogRepair _repair = new(partition.Log, services.Logs);
    private readonly RepairSources _sources = new(partition, services, pacer);
    private readonly ReplicaRenewal _renewal = new(partition, services, pacer);
    private volatile DamagedRange[] _tried = [];
    private int _pauseMs = FirstPauseMs;
    private long _nextAttemptMs = long.MinValue;
    private RepairObstacle? _unnoted;

    public bool IsDue => _replicas.Time.MonotonicMs() >= _nextAttemptMs || HasNewDamage || HasJoinedTooEarly;

    /// <summary>True if no attempt has ended since the damage has changed. Any thread.</summary>
    public bool HasNewDamage => !_tried.SequenceEqual(_log.Damage);

    /// <summary>The offsets that an accepted loss would give up, if no copy of them exists. Any thread.</summary>
    public IReadOnlyList<(long First, long End)>? Unavailable { get; private set; }

    /// <summary>The offsets that the last attempt has given up.</summary>
    public List<(long First, long End)> GivenUp { get; private set; } = [];

    private int BrokerId => _replicas.Options.BrokerId;

    // A fetch that was delayed in the network can show the leader the end of the copy that was given up.
    private bool HasJoinedTooEarly =>
        _log.LogEndOffset < _renewal.CommittedEnd && partition.View.Isr.Contains(BrokerId) && Has(DamageKind.LostEnd);

    /// <summary>Makes one attempt, and leaves its obstacle in the log.</summary>
    public async Task AttemptAsync(bool acceptsLoss)
    {
        (long readBeforeMs, DamagedRange[] damage) = (_renewal.ReadingMs, [.. _log.Damage]);
        RepairObstacle? obstacle;
        GivenUp = [];
        try
        {
            obstacle = await RepairAsync(acceptsLoss);
        }
        catch (StorageException error)
        {
            // The log is unchanged, or has reported its failure. The folder may just have been deleted.
            obstacle = new($"the copy cannot be written: {error.Message}");
        }
        finally
        {
            _sources.Release();
        }

        if (obstacle is not null && obstacle.Reason != _log.Obstacle?.Reason && !pacer.IsStopped)
        {
            RepairLogMessages.Waits(_replicas.Logger, partition.TopicPartition, obstacle.Reason);
        }

        long workMs = _renewal.ReadingMs - readBeforeMs;
        _nextAttemptMs = _replicas.Time.MonotonicMs()
            + (obstacle is null ? workMs : Math.Max(_pauseMs, PausePerWork * workMs));
        _pauseMs = obstacle is null ? FirstPauseMs : Math.Min(2 * _pauseMs, MaxPauseMs);
        (_log.Obstacle, _tried) = (obstacle, damage);
    }

    private bool Has(DamageKind kind) => _log.Damage.Any(range => range.Kind == kind);

    private async Task<RepairObstacle?> RepairAsync(bool acceptsLoss)
    {
        _unnoted = null;
        if (acceptsLoss)
        {
            Report(_log.Damage.Where(IsLostEnd).Select(static range => (range.FirstOffset, range.EndOffset)));
            _log.Forget(DamageKind.LostEnd);
        }

        if (_log.Damage.Any(static range => range.IsOfSegment))
        {
            return await RewriteOrRenewAsync(acceptsLoss);
        }

        Unavailable = null;
        if (Has(DamageKind.Differs) || partition.Fitness.AwaitsProof)
        {
            return await _renewal.DecideAsync(acceptsLoss) is { } reason ? new(reason) : null;
        }

        if (HasJoinedTooEarly)
        {
            await StepBackAsync(StepBackCause.UnreadableEnd, holder: null);
        }

        partition.Fitness.SetDamage(null);
        return partition.View.IsLeader && Has(DamageKind.LostEnd)
            ? new("no replica can send the end of the leader's log again", IsLoss: true)
            : null;
    }

    private async Task<RepairObstacle?> RewriteOrRenewAsync(bool acceptsLoss)
    {
        await RewriteAsync(acceptsLoss);
        if (_unnoted is not null)
        {
            return _unnoted;
        }

        // One failure can be chance, and a renewal copies far more.
        bool isStuck = _log.Obstacle is not null && !_repair.AwaitsSource && !acceptsLoss;
        if (_repair.Obstacle is not { } reason || _log.IsClosed || (isStuck && await _renewal.ReplaceDamagedAsync()))
        {
            return null;
        }

        ReplicaView view = partition.View;
        if (!_repair.LacksCopy || _repair.AwaitsSource)
        {
            Unavailable = null;
        }
        else if (Unavailable is null || HasNewDamage || reason != _log.Obstacle?.Reason)
        {
            Unavailable = await new LogRepair(_log, services.Logs)
                .RehearseLossAsync(_sources.In(view), view.Isr.Contains(BrokerId), pacer);
        }

        return new RepairObstacle(reason, IsLoss: _repair.LacksCopy && view.IsLeader);
    }

    private async Task RewriteAsync(bool acceptsLoss)
    {
        ReplicaView view = partition.View;
        bool isPossible = await _repair.PlanAsync(_sources.In(view), view.Isr.Contains(BrokerId), acceptsLoss);

        // Only records that another replica has really sent are a reason to step back.
        if (isPossible && _repair.Source is { IsInSync: true } source)
        {
            await StepBackAsync(StepBackCause.Damaged, source.Broker);
        }
        else
        {
            if (!isPossible && view.IsLeader && _log.Damage.Any(BlocksFollowers))
            {
                await StepBackAsync(StepBackCause.UnreadableEnd, holder: null);
            }

            partition.Fitness.SetDamage(null);
        }

        if (!isPossible || !await new CleanerTarget(_log, partition.Post).RunAsync(
            () => _repair.Prepare(bytes => partition.Space.HasRoom(SpaceUse.NewData, bytes))))
        {
            return;
        }

        try
        {
            await pacer.NextSliceAsync(0); // leaves the strand
            if (!await _repair.CopyAsync(pacer) || !await TryNoteLossAsync())
            {
                partition.Fitness.SetDamage(null);
            }
            else if (!pacer.IsStopped && await _replicas.DetachAsync(partition))
            {
                await SwapAsync();
            }
        }
        finally
        {
            _repair.Discard();
        }
    }

    /// <summary>Stores a loss before it happens, so that no crash leaves a gap that looks like compaction.</summary>
    private async Task<bool> TryNoteLossAsync()
    {
        if (_repair.Lost.Any() && services.Origins is { } origins
            && await origins.NoteLossAsync(partition, _repair.Lost) is { } reason)
        {
            _unnoted = new($"the loss cannot be recorded: {reason}");
        }

        return _unnoted is null;
    }

    private static bool IsLostEnd(DamagedRange range) => range.Kind == DamageKind.LostEnd;

    /// <summary>True for records that can never be committed. Under another leader they are truncated.</summary>
    private bool BlocksFollowers(DamagedRange range) => range.IsOfSegment && range.EndOffset > partition.HighWatermark;

    /// <summary>Asks to leave the ISR. If the controller refuses, the repair goes on all the same.</summary>
    private async Task StepBackAsync(StepBackCause cause, int? holder)
    {
        partition.Fitness.SetDamage(cause, holder);
        if (await services.WithdrawAsync(partition))
        {
            await pacer.WaitAsync(MetadataDelay);
        }
    }

    private async Task SwapAsync()
    {
        try
        {
            await pacer.NextSliceAsync(0);
            if (await _repair.SwapAsync() is { } gone)
            {
                Report(_repair.Lost);
                Report(gone);
            }
        }
        catch (StorageException error) when (_log.IsClosed)
        {
            services.OnStorageError(error);
        }
        finally
        {
            _replicas.Attach(partition.TopicPartition);
        }
    }

    private void Report(IEnumerable<(long First, long End)> lost)
    {
        foreach ((long first, long end) in lost)
        {
            GivenUp.Add((first, end));
            RepairLogMessages.GaveUp(_replicas.Logger, partition.TopicPartition, first, end - 1);
        }
    }

    private void Report(IReadOnlyList<DamagedRange> gone)
    {
        if (!_repair.Lost.Any())
        {
            services.Logs.CountRepair();
        }

        foreach ((_, _, long first, long end) in gone)
        {
            if (!_repair.Lost.Any(lost => lost.First < end && first < lost.End))
            {
                RepairLogMessages.Repaired(_replicas.Logger, partition.TopicPartition, first, end - 1);
            }
        }
    }
}
