using System.Collections.Concurrent;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Integrity;

/// <summary>Repairs the damaged replicas of a broker, one at a time, to limit the load and the disk space.</summary>
internal sealed class ReplicaRepairs(RepairServices services) : IAsyncDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    private readonly SlicePacer _pacer = new(services.Replicas.Time);
    private readonly Dictionary<Partition, ReplicaRepair> _repairs = [];

    // An operator's consent holds for one attempt, so that it never covers later damage.
    private readonly ConcurrentDictionary<PartitionLog, bool> _accepting = new();
    private readonly ConcurrentDictionary<TopicPartition, string?> _obstacles = new();
    private Task _loop = Task.CompletedTask;

    public void Start() => _loop = RunAsync();

    /// <summary>Lists the damage of some replicas, and begins to give it up if that is asked for. Any thread.</summary>
    public AcceptLossResultData Respond(AcceptLossData request)
    {
        AcceptLossResultData result = new();
        foreach (TopicPartition name in request.Partitions.Select(index => new TopicPartition(request.Topic, index)))
        {
            if (services.Logs.Get(name) is { Damage: [_, ..] damage } log)
            {
                result.IsBusy |= (request.Executes && _accepting.TryAdd(log, true)) || _accepting.ContainsKey(log);
                result.Ranges.AddRange(damage.Select(range => new AcceptLossResultData.Damage
                {
                    PartitionIndex = name.Partition,
                    FirstOffset = range.FirstOffset,
                    EndOffset = range.EndOffset,
                    Obstacle = range.Kind == DamageKind.LostEnd
                        ? "no leader has sent the end of the log again"
                        : _obstacles.GetValueOrDefault(name) ?? "",
                }));
            }
        }

        return result;
    }

    /// <summary>Completes when no repair uses a log any more.</summary>
    public async ValueTask DisposeAsync()
    {
        _pacer.Dispose();
        await _loop;
    }

    private async Task RunAsync()
    {
        try
        {
            while (!_pacer.IsStopped)
            {
                await _pacer.WaitAsync(Tick);
                ForgetEnded();
                foreach (Partition partition in services.Replicas.Partitions.Where(NeedsRepair))
                {
                    await AttemptAsync(partition);
                }
            }
        }
        catch (Exception error)
        {
            services.OnStorageError(error);
        }
    }

    private bool NeedsRepair(Partition partition) =>
        partition.Log.Damage.Count > 0 && !_pacer.IsStopped
        && services.Replicas.Get(partition.TopicPartition) == partition;

    private async Task AttemptAsync(Partition partition)
    {
        if (!_repairs.TryGetValue(partition, out ReplicaRepair? repair))
        {
            _repairs[partition] = repair = new ReplicaRepair(partition, services, _pacer);
        }

        bool acceptsLoss = _accepting.ContainsKey(partition.Log);
        if ((acceptsLoss || repair.IsDue) && partition is { Fitness.IsHanging: false, View.Replicas.Count: > 0 })
        {
            _obstacles[partition.TopicPartition] = await repair.AttemptAsync(acceptsLoss);
        }

        if (acceptsLoss)
        {
            _accepting.TryRemove(partition.Log, out _);
        }
    }

    private void ForgetEnded()
    {
        foreach (Partition partition in _repairs.Keys.Where(partition => !NeedsRepair(partition)))
        {
            partition.Fitness.SetDamage(null);
            _repairs.Remove(partition);
            _obstacles.TryRemove(partition.TopicPartition, out _);
        }

        foreach (PartitionLog log in _accepting.Keys.Where(static log => log.IsClosed || log.Damage.Count == 0))
        {
            _accepting.TryRemove(log, out _);
        }
    }
}
