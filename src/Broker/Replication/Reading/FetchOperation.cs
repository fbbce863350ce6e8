using System.Runtime.ExceptionServices;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Remote;
using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>One fetch request: completes at once, or stays parked until it has a response or its deadline passes.
/// </summary>
/// <remarks>
/// A consumer parks at the high watermark gate of each partition, a follower at its own gate. The thread that wakes the
/// fetch runs it. A wake-up during a run is ignored but not lost: the run reads the gates' versions first, and parking
/// with an outdated version wakes the fetch again. A consumer of remote records also parks at the gate of each read.
/// <para>After <see cref="TryReset"/> the object runs another fetch. Each fetch has waiters of its own, so an earlier
/// one can at worst cause a run in vain.</para>
/// </remarks>
/// <param name="completed">Called once for each fetch, on any thread, also inside <see cref="Start"/>.</param>
internal sealed class FetchOperation(FetchSessionCache sessions, PartitionServices services, Action completed)
{
    private readonly FetchReader _reader = new(sessions, services);
    private FollowerReports? _reports;
    private FetchSession? _session;
    private FollowerGate? _followerGate;
    private long[] _gateVersions = [];
    private volatile State _state = State.Done;
    private bool _mayWait;
    private volatile DetachableWaiter? _waiter;
    private DetachableWaiter? _laterWaiter;
    private FetchResponse? _response;
    private ExceptionDispatchInfo? _error;

    private enum State
    {
        Parked,
        Running,
        Done,
    }

    /// <summary>The object that gates and the deadline wheel hold in place of this fetch. Null unless it has parked.
    /// </summary>
    public IWaiter? Waiter => _waiter;

    /// <summary>The owners of the records in the response. The caller disposes them.</summary>
    public List<IDisposable> Leases => _reader.Leases;

    /// <summary>The deadline, set by <see cref="Start"/>.</summary>
    public long DeadlineMs { get; private set; }

    private bool IsExpired => _waiter is { IsExpired: true };

    /// <summary>Runs a fetch for the first time. Returns true if it is parked.</summary>
    public bool Start(in FetchPlan plan, in FetchParameters fetch, List<FetchEntry> active, long receivedAtMs)
    {
        _state = State.Running;
        _reader.Begin(plan, fetch);
        _session = plan.Session;
        _followerGate = fetch.IsFollower ? services.FollowerGate(fetch.ReplicaId) : null;
        int gates = fetch.IsFollower ? 1 : plan.Entries.Count;
        _gateVersions = gates == _gateVersions.Length ? _gateVersions : new long[gates];
        if (fetch.IsFollower)
        {
            (_reports ??= new FollowerReports(services)).Send(active, fetch, receivedAtMs);
            plan.Session?.DeactivateIdle();
        }

        long waitMs = Math.Max(0, fetch.MaxWaitMs);
        int partitions = active.Count;
        _mayWait = waitMs > 0 && plan.Entries.Exists(static entry => entry.Partition is not null);
        Run();
        waitMs = Math.Min(waitMs, _followerGate?.MaxPollMs(services.NowMs, partitions) ?? waitMs);
        waitMs = Math.Min(waitMs, _reader.PauseMs ?? waitMs);
        DeadlineMs = receivedAtMs + (_reader.Remote?.MaxWaitMs ?? waitMs);
        return _state != State.Done;
    }

    /// <summary>Returns the response of a completed fetch, or throws its error.</summary>
    public FetchResponse GetResponse()
    {
        _error?.Throw();
        return _response!;
    }

    /// <summary>Forgets a completed fetch. Returns false if no other fetch may start.</summary>
    public bool TryReset()
    {
        (_session, _response, _waiter, _laterWaiter) = (null, null, null, null);
        return _error is null && _gateVersions.Length <= FetchReader.MaxKeptEntries && _reader.TryReset();
    }

    private void Wake()
    {
        if (TryUnpark())
        {
            Run();
        }
    }

    private bool TryUnpark() => Interlocked.CompareExchange(ref _state, State.Running, State.Parked) == State.Parked;

    private void Run()
    {
        do
        {
            // Once it is parked, another thread can complete this fetch and start the next, while this one continues.
            (FollowerGate? own, List<FetchEntry> entries, long[] versions) =
                (_followerGate, _reader.Entries, _gateVersions);
            WaitGate? GateAt(int index) => own ?? entries[index].Partition?.HighWatermarkGate;

            for (int i = 0; i < versions.Length; i++)
            {
                versions[i] = GateAt(i)?.Version ?? 0;
            }

            if (TryComplete())
            {
                return;
            }

            IWaiter waiter = _waiter is null || own is not null
                ? _waiter ??= new DetachableWaiter { Operation = this }
                : RenewWaiter();
            List<WaitGate>? remote = _reader.Remote?.Gates;
            _state = State.Parked;
            for (int i = 0; i < versions.Length && !waiter.IsDone; i++)
            {
                GateAt(i)?.Park(waiter, versions[i]);
            }

            for (int i = 0; i < remote?.Count && !waiter.IsDone; i++)
            {
                remote[i].Park(waiter, RemoteFetch.PendingVersion);
            }
        }
        while (IsExpired && TryUnpark()); // The deadline may have passed during the run.
    }

    /// <summary>Withdraws the last waiter, which is still parked at the gates that have not opened. Otherwise each wake
    /// would double the number of the next.</summary>
    private DetachableWaiter RenewWaiter()
    {
        _laterWaiter?.Operation = null;
        return _laterWaiter = new DetachableWaiter { Operation = this };
    }

    private bool TryComplete()
    {
        try
        {
            if ((_response = _reader.TryRead(_mayWait, IsExpired)) is null)
            {
                return false;
            }
        }
        catch (OutOfMemoryException error)
        {
            // Only this request fails. The current thread may be running the strand of a partition.
            _reader.Leases.ForEach(static lease => lease.Dispose());
            _error = ExceptionDispatchInfo.Capture(error);
        }

        _session?.Leave();
        _state = State.Done;
        _waiter?.Operation = null;
        _laterWaiter?.Operation = null;
        completed();
        return true;
    }

    /// <summary>Releases the fetch when it completes. Gates and the deadline wheel drop their waiters much later.
    /// </summary>
    private sealed class DetachableWaiter : IWaiter
    {
        public volatile FetchOperation? Operation;
        public volatile bool IsExpired;

        public bool IsDone => Operation is null;

        public void Wake() => Operation?.Wake();

        public void Expire()
        {
            IsExpired = true;
            Wake();
        }
    }
}
