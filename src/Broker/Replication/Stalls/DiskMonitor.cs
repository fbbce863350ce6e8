using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Space;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Stalls;

/// <summary>Finds the replicas whose disk hangs, and keeps them from stopping other partitions.</summary>
/// <remarks>
/// <para>A write to a failing disk can block for minutes without an error. The broker still sends its heartbeats, so
/// the controller does not replace it, and its partitions would stand still. So the monitor looks at every replica in
/// each tick, twice a second. A replica whose write or flush has not returned for a second (<see cref="StallTable"/>)
/// stops fetching. After the stall timeout, 5 s by default, it hands its place over to replicas that can write
/// (<see cref="Withdrawals"/>). When the disk works again, it takes its leaderships back
/// (<see cref="Reclaims"/>). A disk that ends its flushes, but slowly, is left to <see cref="SlowDisks"/>.</para>
/// <para>The monitor's strand must never block. A post to a partition or a fetcher may end up running the write that
/// hangs, so all such calls are spawned on other threads. See "A disk that hangs" in docs/internals/threads.md.</para>
/// </remarks>
internal sealed class DiskMonitor : IDisposable
{
    public const int TickMs = 500;

    private const int MaxTestedFolders = 16;

    // After a leader has moved, connections whose requests wait for the disk are closed for this many ticks. A request
    // that began just before the move counts as stuck only two ticks later.
    private const int ClosingTicks = 3;

    // If the stall timeout is turned off, a hanging disk is reported after this time. A disk that is only busy can hold
    // a write for a few seconds.
    private const int LastingMs = 10_000;

    private readonly StallServices _services;
    private readonly Strand _strand;
    private readonly DiskProbes _probes;
    private readonly StallTable _table;
    private readonly Withdrawals _withdrawals;
    private readonly Reclaims _reclaims;
    private readonly SlowDisks _slowDisks;
    private readonly ITimer _timer;
    private List<Partition> _stalled = [];
    private Action? _answers;
    private volatile string[] _hanging = [];
    private long _closesUntil;
    private bool _isDisposed;

    public DiskMonitor(StallServices services)
    {
        _services = services;
        _strand = new Strand { OnFatalError = services.OnFatalError };
        _probes = new DiskProbes(services.Storage, _strand, services.Spawn);
        _table = new StallTable(_probes, services.Time, services.Storage.IsRealDisk ? DiskCall.LongestMs : null);
        HandoverSender sender = new(services, _strand);
        _reclaims = new Reclaims(services, sender);
        _withdrawals = new Withdrawals(services, _strand, _table, sender, OnWithdrawn);
        _slowDisks = new SlowDisks(services, _strand, _withdrawals);
        _timer = services.Time.CreateTimer(
            _ => _strand.Post(OnTick), null, TimeSpan.FromMilliseconds(TickMs), Timeout.InfiniteTimeSpan);
    }

    /// <summary>Tests the replicas that another broker asks about, and answers at the next tick. Any thread.</summary>
    public Task<WriteCheck> RespondAsync(WriteCheck question)
    {
        TaskCompletionSource<WriteCheck> answer = new();
        _strand.Post(() =>
        {
            List<Partition> asked =
                [.. question.Replicas.Select(one => _services.Find(one.TopicId, one.Index)).OfType<Partition>()];
            asked.RemoveAll(partition => _isDisposed || !partition.Space.HasRoom(SpaceUse.NewData)
                || !_table.IsTrusted(partition));
            asked = question.Slow is { } slow ? _slowDisks.Compare(slow, asked) : StartProbes(asked);
            _answers += () =>
            {
                WriteCheck writable = new(
                    _services.QuorumLeader(),
                    [.. asked.Where(_table.IsTrusted).Select(one => (one.TopicId, one.TopicPartition.Partition))])
                {
                    Slow = question.Slow,
                };
                _services.Spawn(() => answer.SetResult(writable));
            };
            if (_isDisposed)
            {
                Respond();
            }
        });
        return answer.Task;
    }

    /// <summary>Lets a replica leave the ISR now, if its <see cref="ReplicaFitness"/> says so. Completes with true if
    /// the controller has agreed. Any thread.</summary>
    public Task<bool> WithdrawAsync(Partition partition)
    {
        TaskCompletionSource<bool> hasLeft = new();
        _strand.Post(() =>
        {
            if (_isDisposed)
            {
                hasLeft.SetResult(false);
            }
            else
            {
                _withdrawals.WithdrawNow(partition, result => _services.Spawn(() => hasLeft.SetResult(result)));
            }
        });
        return hasLeft.Task;
    }

    public void Dispose() => _strand.Post(() =>
    {
        _isDisposed = true;
        _timer.Dispose();
        Respond();
    });

    private List<Partition> StartProbes(List<Partition> partitions)
    {
        partitions.ForEach(partition => _probes.StartInDirectory(partition, _table.Tick));
        partitions.Take(MaxTestedFolders).ToList().ForEach(partition => _probes.StartInFolder(partition, _table.Tick));
        return partitions;
    }

    private void OnTick()
    {
        if (_isDisposed)
        {
            return;
        }

        _table.Scan(_services.Partitions());
        Respond();
        if (_table.Stalls.Count > 0 || _stalled.Count > 0)
        {
            Report();
            MarkStalled();
            Isolate();
        }

        _withdrawals.OnTick();
        _slowDisks.OnTick(_table.Tick);
        _reclaims.OnTick(isStalled: _stalled.Count > 0);
        if (_stalled.Count > 0 || _table.Tick < _closesUntil)
        {
            _services.FreeConnections(_table.Tick < _closesUntil);
        }

        // The timer is set anew after each tick. With a periodic timer, delayed ticks could run right after each other,
        // and a short write would seem to hang for several ticks.
        _timer.Change(TimeSpan.FromMilliseconds(TickMs), Timeout.InfiniteTimeSpan);
    }

    private void Respond()
    {
        (Action? answers, _answers) = (_answers, null);
        answers?.Invoke();
    }

    private void Report()
    {
        int lastingMs = _services.TimeoutMs > 0 ? _services.TimeoutMs : LastingMs;
        string[] before = _hanging;
        Partition[] lasting =
        [
            .. _table.Stalls.Where(stall => stall.Ticks >= lastingMs / TickMs).Select(static stall => stall.Partition)
                .DistinctBy(static partition => partition.LogDirectory),
        ];
        _hanging = Array.ConvertAll(lasting, static partition => partition.LogDirectory);
        foreach (Partition first in lasting.Where(partition => !before.Contains(partition.LogDirectory)))
        {
            ConditionCause cause = new($"The writes to {first.TopicPartition} in {first.LogDirectory} do not return")
            {
                IsGone = () => !_hanging.Contains(first.LogDirectory),
            };
            _services.Spawn(() => _services.Conditions.Raise(FailureCodes.DiskHanging, first.LogDirectory, cause));
        }

        foreach (string directory in before.Except(_hanging))
        {
            _services.Spawn(() => _services.Conditions.Clear(FailureCodes.DiskHanging, directory));
        }
    }

    private void MarkStalled()
    {
        List<Partition> now = _table.Stalls.ConvertAll(static stall => stall.Partition);
        List<Partition> changed = [.. now.Except(_stalled), .. _stalled.Except(now)];
        _stalled = now;
        changed.ForEach(static partition => partition.Fitness.IsHanging = !partition.Fitness.IsHanging);
        if (changed.Count > 0)
        {
            _services.Spawn(() => changed.ForEach(static partition => partition.RefreshFetching()));
        }
    }

    /// <summary>Frees what waits for the hanging replicas. It tests the rest of their disk, replaces a fetcher that is
    /// stuck in such a write, and lets requests see a new leader that the blocked strand cannot apply.</summary>
    private void Isolate()
    {
        SortedSet<int> heldFetchers = [];
        foreach ((Partition partition, _, int ownTicks) in _table.Stalls)
        {
            if (ownTicks >= StallTable.StalledTicks)
            {
                _probes.StartInDirectory(partition, _table.Tick);
            }

            ReplicaView view = partition.View;
            if (ownTicks == StallTable.StalledTicks && view is { IsLeader: false, LeaderId: >= 0 })
            {
                heldFetchers.Add(view.LeaderId);
            }

            if (view.IsLeader && _services.MetadataOf(partition.TopicId, partition.TopicPartition.Partition) is { } now
                && ShowLeader(partition, now.Leader, now.LeaderEpoch))
            {
                _closesUntil = _table.Tick + ClosingTicks;
            }
        }

        foreach (int leaderId in heldFetchers)
        {
            _services.Spawn(() => _services.ReplaceFetcher(leaderId));
        }
    }

    private void OnWithdrawn(HandoverSender.Handover handover, int leaderId, int leaderEpoch)
    {
        if (handover.Replica is not { View.IsLeader: true, Partition: { } partition })
        {
            return;
        }

        ShowLeader(partition, leaderId, leaderEpoch);
        if (handover.Cause is { BlocksWrites: true })
        {
            _closesUntil = _table.Tick + ClosingTicks;
            _reclaims.Add(partition, leaderEpoch);
        }
    }

    /// <summary>Returns false if the replica knows of that leader already.</summary>
    private bool ShowLeader(Partition partition, int leaderId, int leaderEpoch)
    {
        bool isNews = leaderId != _services.BrokerId && leaderEpoch > partition.View.LeaderEpoch;
        if (isNews)
        {
            partition.Fitness.ResignedEpoch = leaderEpoch - 1;
            partition.ShowLeader(leaderId, leaderEpoch);
        }

        return isNews;
    }
}
