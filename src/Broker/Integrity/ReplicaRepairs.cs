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
    private readonly ConcurrentDictionary<TopicPartition, List<(long First, long End)>> _givenUp = new();
    private volatile Partition? _current;
    private Task _loop = Task.CompletedTask;

    public RepairServices Services => services;

    public void Start() => _loop = RunAsync();

    /// <summary>Lists the damage of some replicas, and begins to give it up if that is asked for. Any thread.</summary>
    public AcceptLossResultData Respond(AcceptLossData request)
    {
        AcceptLossResultData result = new();
        foreach (TopicPartition name in request.Partitions.Select(index => new TopicPartition(request.Topic, index)))
        {
            if (request.Executes)
            {
                _givenUp.TryRemove(name, out _);
            }

            result.IsBusy |= _current is { } busy && busy.TopicPartition == name && _accepting.ContainsKey(busy.Log);
            if (services.Logs.Get(name) is { Damage: [_, ..] } log)
            {
                result.IsBusy |= (request.Executes && _accepting.TryAdd(log, true)) || _accepting.ContainsKey(log);
                Describe(log, result);
            }

            result.GivenUp.AddRange(_givenUp.GetValueOrDefault(name, []).Select(lost => new AcceptLossResultData.Loss
            {
                PartitionIndex = name.Partition,
                FirstOffset = lost.First,
                EndOffset = lost.End,
            }));
        }

        return result;
    }

    /// <summary>Completes when no repair uses a log any more.</summary>
    public async ValueTask DisposeAsync()
    {
        _pacer.Dispose();
        await _loop;
    }

    private static bool IsReady(Partition partition) =>
        partition is { Fitness.IsHanging: false, View.Replicas.Count: > 0 };

    /// <summary>Lists the offsets that would be lost where they are known, and else those that are suspected.</summary>
    private void Describe(PartitionLog log, AcceptLossResultData result)
    {
        Partition? partition = services.Replicas.Get(log.TopicPartition);
        RepairState repair = partition?.Fitness.Repair ?? RepairState.None;

        // The next attempt is worth waiting for, unless the repair of another log holds it up.
        result.IsBusy |= partition is not null && IsReady(partition) && !repair.HasTried(log.Damage)
            && (_current ?? partition) == partition;
        IReadOnlyList<(long First, long End)> lost = repair.Unavailable ?? [];
        foreach ((long first, long end) in lost)
        {
            Add(first, end, $"no replica has an intact copy of offset {first}");
        }

        foreach (DamagedRange range in log.Damage.Where(range => lost.Count == 0 || !range.IsOfSegment))
        {
            Add(range.FirstOffset, range.EndOffset, range.Kind == DamageKind.LostEnd
                ? "no leader has sent the end of the log again"
                : repair.Obstacle?.Reason ?? "");
        }

        void Add(long first, long end, string obstacle) => result.Ranges.Add(new AcceptLossResultData.Damage
        {
            PartitionIndex = log.TopicPartition.Partition,
            FirstOffset = first,
            EndOffset = end,
            Obstacle = obstacle,
        });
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
        ReplicaRepair repair = _repairs[partition] =
            _repairs.GetValueOrDefault(partition) ?? new(new RepairedReplica(partition, services, _pacer));
        bool acceptsLoss = _accepting.ContainsKey(partition.Log);
        if ((acceptsLoss || repair.IsDue) && IsReady(partition))
        {
            _current = partition;
            await repair.AttemptAsync(acceptsLoss);
        }

        if (acceptsLoss)
        {
            _givenUp[partition.TopicPartition] = repair.GivenUp;
            _accepting.TryRemove(partition.Log, out _);
        }

        _current = null;
    }

    private void ForgetEnded()
    {
        foreach (Partition partition in _repairs.Keys.Where(partition => !NeedsRepair(partition))
            .OrderBy(static partition => partition.TopicPartition))
        {
            partition.ChangeRepair(static _ => RepairState.None);
            _repairs.Remove(partition);
        }

        foreach (PartitionLog log in _accepting.Keys.Where(static log => log.IsClosed || log.Damage.Count == 0))
        {
            _accepting.TryRemove(log, out _);
        }
    }
}
