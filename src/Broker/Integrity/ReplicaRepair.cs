using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Space;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Integrity;

/// <summary>Takes one damaged replica out of the ISR, repairs its log from the other replicas, and serves it again.
/// </summary>
/// <remarks>It fetches as a consumer does, which followers serve too (KIP-392). So the copy needs neither a new leader
/// nor one replica that is whole.</remarks>
internal sealed class ReplicaRepair(Partition partition, RepairServices services, SlicePacer pacer)
{
    private const int FirstPauseMs = 500;
    private const int MaxPauseMs = 10_000;
    private static readonly TimeSpan MetadataDelay = TimeSpan.FromMilliseconds(100);

    private readonly ReplicaManager _replicas = services.Replicas;
    private readonly LogRepair _repair = new(partition.Log, services.Logs);
    private int _pauseMs = FirstPauseMs;
    private long _nextAttemptMs = long.MinValue;
    private string? _obstacle;

    public bool IsDue => _replicas.Time.MonotonicMs() >= _nextAttemptMs;

    private int BrokerId => _replicas.Options.BrokerId;

    /// <summary>Makes one attempt. Returns the reason why damage is left, if that is known.</summary>
    public async Task<string?> AttemptAsync(bool acceptsLoss)
    {
        string? obstacle;
        try
        {
            await RepairAsync(acceptsLoss);
            obstacle = _repair.Obstacle;
        }
        catch (StorageException error)
        {
            // The log is unchanged, or has reported its failure. The folder may just have been deleted.
            obstacle = $"the copy cannot be written: {error.Message}";
        }

        if (obstacle is not null && obstacle != _obstacle && !pacer.IsStopped)
        {
            RepairLogMessages.Waits(_replicas.Logger, partition.TopicPartition, obstacle);
        }

        _nextAttemptMs = _replicas.Time.MonotonicMs() + _pauseMs;
        _pauseMs = Math.Min(2 * _pauseMs, MaxPauseMs);
        return _obstacle = obstacle;
    }

    private async Task RepairAsync(bool acceptsLoss)
    {
        ReplicaView view = partition.View;
        bool isPossible = await _repair.PlanAsync(
            view.Replicas.Where(id => id != BrokerId)
                .Select(id => new RepairSource(id, view.Isr.Contains(id), offset => FetchAsync(id, offset))),
            view.Isr.Contains(BrokerId),
            acceptsLoss);

        // Only records that another replica has really sent are a reason to step back.
        if (isPossible && _repair.Source is { IsInSync: true } source)
        {
            await StepBackAsync(StepBackCause.Damaged, source.Broker);
        }
        else
        {
            if (!isPossible && view.IsLeader && partition.Log.Damage.Any(BlocksFollowers))
            {
                await StepBackAsync(StepBackCause.UnreadableEnd, holder: null);
            }

            partition.Fitness.SetDamage(null);
        }

        if (!isPossible || !await new CleanerTarget(partition.Log, partition.Post).RunAsync(
            () => _repair.Prepare(bytes => partition.Space.HasRoom(SpaceUse.NewData, bytes))))
        {
            return;
        }

        try
        {
            await pacer.NextSliceAsync(0); // leaves the strand
            if (!await _repair.CopyAsync(pacer))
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

    /// <summary>True for records that can never be committed. Under another leader they are truncated.</summary>
    private bool BlocksFollowers(DamagedRange range) =>
        range.Kind != DamageKind.LostEnd && range.EndOffset > partition.HighWatermark;

    private async Task<(ErrorCode, ReadOnlyMemory<byte>)> FetchAsync(int broker, long offset)
    {
        if (pacer.IsStopped || _replicas.Image.Cluster.Broker(broker) is not { IsFenced: false }
            || !_replicas.Image.Topics.TryGet(partition.TopicId, out var topic))
        {
            return (ErrorCode.BrokerNotAvailable, default);
        }

        FetchRequest request = PeerMessages.Fetch(
            topic, partition.TopicPartition.Partition, offset, _replicas.Options.ReplicaFetchMaxBytes);
        request.ReplicaState.ReplicaId = FetchParameters.DebuggingConsumer;
        return await services.Brokers.FetchAsync(broker, request) is { } response
            && PeerMessages.DataOf(response) is var data
                ? (data.ErrorCode, data.Records ?? default)
                : (ErrorCode.NetworkException, default);
    }

    /// <summary>Asks to leave the ISR. If the controller refuses, the repair goes on all the same.</summary>
    private async Task StepBackAsync(StepBackCause cause, int? holder)
    {
        partition.Fitness.SetDamage(cause, holder);
        if (await services.WithdrawAsync(partition))
        {
            // The repaired log gets its role from the metadata, which should have the new leader by then.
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
                Report(gone);
            }
        }
        catch (StorageException error) when (partition.Log.IsClosed)
        {
            services.OnStorageError(error);
        }
        finally
        {
            _replicas.Attach(partition.TopicPartition);
        }
    }

    private void Report(IReadOnlyList<DamagedRange> gone)
    {
        foreach ((long first, long end) in _repair.Lost)
        {
            RepairLogMessages.GaveUp(_replicas.Logger, partition.TopicPartition, first, end - 1);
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
