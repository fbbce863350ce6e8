using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using static KRaftSharp.Broker.Replication.Stalls.HandoverSender;

namespace KRaftSharp.Broker.Replication.Stalls;

/// <summary>Takes back the leaderships that were handed over, once the disks have worked for a while. Belongs to the
/// monitor's strand.</summary>
/// <remarks>The wait doubles each time that a disk hangs again soon, so that a failing disk keeps no leader.</remarks>
internal sealed class Reclaims(StallServices services, HandoverSender sender)
{
    private const int FirstWaitTicks = 10_000 / DiskMonitor.TickMs;
    private const int MaxWaitTicks = 320_000 / DiskMonitor.TickMs;
    private const int ForgivenTicks = 2 * MaxWaitTicks;

    private readonly List<(Partition Partition, int SuccessorEpoch)> _handedOver = [];
    private long _calmTicks;
    private int _waitTicks = FirstWaitTicks;
    private bool _hasReclaimed;

    public void Add(Partition partition, int successorEpoch)
    {
        _handedOver.Add((partition, successorEpoch));
        if (_hasReclaimed)
        {
            (_waitTicks, _hasReclaimed) = (Math.Min(2 * _waitTicks, MaxWaitTicks), false);
        }
    }

    public void OnTick(bool isStalled)
    {
        _calmTicks = isStalled ? 0 : _calmTicks + 1;
        if (_calmTicks == ForgivenTicks)
        {
            (_waitTicks, _hasReclaimed) = (FirstWaitTicks, false);
        }

        // After another election, the leader is no longer the one that stood in.
        _handedOver.RemoveAll(static one => one.Partition.View is var view
            && (view.LeaderEpoch > one.SuccessorEpoch || view.Role == PartitionRole.None));
        if (_handedOver.Count == 0 || _calmTicks < _waitTicks || !sender.IsReady)
        {
            return;
        }

        List<Handover> ready =
        [
            .. _handedOver
                .Select(static one => new Handover(one.Partition, one.Partition.View, new() { IsReclaim = true }))
                .Where(one => one.View.Isr.Contains(services.BrokerId) && !one.Partition.Space.IsLow)
                .Take(MaxPartitions),
        ];
        if (ready.Count > 0)
        {
            sender.Send(ready, OnDecided);
        }
    }

    private void OnDecided(Handover handover, AlterPartitionResponse.PartitionData? result)
    {
        if (result is { ErrorCode: ErrorCode.None })
        {
            _hasReclaimed = true;
            services.Spawn(() => ReplicationLogMessages.Reclaimed(services.Logger, handover.Partition.TopicPartition));
        }
    }
}
