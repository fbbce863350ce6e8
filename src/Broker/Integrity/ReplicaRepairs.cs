using System.Collections.Concurrent;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Integrity;

/// <summary>Repairs the corrupt replicas of a broker, one at a time, to limit the load and the disk space.</summary>
/// <remarks>
/// <para>Say a read or a scan finds that the offsets 200 to 250 of a segment fail their checksum. The log notes that as
/// damage, and this loop finds the note within half a second. The replica writes the segment again, from its own intact
/// batches and those of the other copies (<see cref="ReplicaRewrite"/>). If that keeps failing, or its records differ
/// from the majority's, it copies its log again from the leader (<see cref="ReplicaRenewal"/>).</para>
/// <para><see cref="RepairRules"/> chooses these steps. If no copy has the records, the repair waits and says why,
/// until an operator accepts the loss. See "Repair" in docs/internals/log.md.</para>
/// </remarks>
internal sealed class ReplicaRepairs(RepairServices services) : IAsyncDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    private readonly SlicePacer _pacer = new(services.Replicas.Time);
    private readonly Dictionary<Partition, ReplicaRepair> _repairs = [];

    // The logs whose loss an operator has accepted. The consent holds for one attempt, so that it never covers later
    // damage.
    private readonly ConcurrentDictionary<PartitionLog, bool> _accepting = new();
    private readonly ConcurrentDictionary<TopicPartition, List<(long First, long End)>> _givenUp = new();
    private volatile Partition? _current;
    private Task _loop = Task.CompletedTask;

    public RepairServices Services => services;

    public void Start() => _loop = RunAsync();

    /// <summary>Responds to an operator's request to accept a loss. It lists the damage of the named replicas. Unless
    /// the request is a dry run, their next attempt gives up the records that no copy has. Any thread.</summary>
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

        // Tell the caller to ask again if new damage has had no attempt yet, unless that attempt has to wait for the
        // repair of another log.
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
            _repairs.GetValueOrDefault(partition) ?? new(new ReplicaInRepair(partition, services, _pacer));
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
