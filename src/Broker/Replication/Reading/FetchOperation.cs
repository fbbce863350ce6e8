using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Remote;
using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>One fetch request: completes at once, or stays parked until it has a response or its deadline passes.
/// </summary>
/// <remarks>
/// The fetch parks at the gate of its session. The thread that wakes the fetch runs it. A wake-up during a run is
/// ignored but not lost: the run reads the gate's version first, and parking with an outdated version wakes the fetch
/// again. A consumer of remote records also parks at the gate of each read.
/// A run that may wait for the disk first moves to another thread.
/// </remarks>
internal sealed class FetchOperation(
    FetchPlan plan, FetchParameters fetch, FetchSessionCache sessions, PartitionServices services,
    DeadlineWheel deadlines, long receivedAtMs) : TaskCompletionSource<FetchResponse>
{
    private readonly FetchReader _reader = new(plan, fetch, sessions, services);

    private volatile State _state = State.Running;
    private volatile bool _isExpired;
    private bool _mayWait;
    private bool _hasDeadline;
    private int _activeCount;
    private DetachableWaiter? _waiter;
    private DetachableWaiter? _laterWaiter;

    private enum State
    {
        Parked,
        Running,
        Done,
    }

    /// <summary>The object that gates and the deadline wheel hold in place of this fetch.</summary>
    public IWaiter Waiter => _waiter ??= new DetachableWaiter { Operation = this };

    private bool IsDone => _state == State.Done;

    /// <summary>The response. Its records are valid until the <see cref="Leases"/> are disposed.</summary>
    public Task<FetchResponse> Completion => Task;

    public List<IDisposable> Leases => _reader.Leases;

    /// <summary>Runs the fetch for the first time.</summary>
    public void Start(List<FetchEntry> active)
    {
        if (fetch.IsFollower)
        {
            FollowerReports.Send(active, fetch, receivedAtMs, services);
        }

        plan.Session.DeactivateIdle();
        _activeCount = active.Count;
        _mayWait = fetch.MaxWaitMs > 0 && plan.Session.HasReplica;
        Run();
    }

    public void Wake()
    {
        if (TryUnpark())
        {
            Run();
        }
    }

    public void Expire()
    {
        _isExpired = true;
        Wake();
    }

    private bool TryUnpark() => Interlocked.CompareExchange(ref _state, State.Running, State.Parked) == State.Parked;

    private void Run(bool mayBlock = false)
    {
        do
        {
            long version = plan.Session.Gate.Version;

            // A read from the disk moves to another thread. Consumers take theirs from a limited set. Followers are
            // few, and use the general pool, so that they never queue behind consumers.
            if (_reader.Prepare() && !mayBlock
                && (fetch.IsFollower ? services.Offload : services.OffloadRead) is { } offload)
            {
                // Create the waiter now. Otherwise this thread and the other one could each create their own.
                _ = Waiter;
                offload(RunBlocking);
                return;
            }

            if (TryComplete())
            {
                return;
            }

            List<WaitGate>? remote = _reader.Remote?.Gates;
            IWaiter waiter = _waiter is null || fetch.IsFollower ? Waiter : RenewWaiter();
            bool isFirst = !_hasDeadline;
            _hasDeadline = true;
            _state = State.Parked;
            plan.Session.Gate.Park(waiter, version);
            for (int i = 0; i < remote?.Count && !IsDone; i++)
            {
                remote[i].Park(waiter, RemoteFetch.PendingVersion);
            }

            if (isFirst && !IsDone)
            {
                AddDeadline();
            }
        }
        while (_isExpired && TryUnpark()); // The deadline may have passed during the run.
    }

    private void RunBlocking()
    {
        try
        {
            Run(mayBlock: true);
        }
        catch (Exception error) when (!IsDone)
        {
            // This thread has no caller that could catch the exception, so pass it on in the fetch's task.
            Fail(error);
        }
    }

    private void AddDeadline()
    {
        long waitMs = Math.Max(0, fetch.MaxWaitMs);
        if (fetch.IsFollower)
        {
            waitMs = Math.Min(waitMs, services.PollsOf(fetch.ReplicaId).Add(Waiter, services.NowMs, _activeCount));
        }

        waitMs = Math.Min(waitMs, _reader.PauseMs ?? waitMs);
        deadlines.Add(Waiter, receivedAtMs + (_reader.Remote?.MaxWaitMs ?? waitMs));
    }

    /// <summary>Replaces a consumer's waiter before the fetch parks again. The last waiter is still parked at the gates
    /// that have not been signaled. If it stayed alive, those gates would hold the fetch twice, and the number of wakes
    /// would double with each round.</summary>
    private DetachableWaiter RenewWaiter()
    {
        _laterWaiter?.Operation = null;
        return _laterWaiter = new DetachableWaiter { Operation = this };
    }

    private bool TryComplete()
    {
        FetchResponse? response;
        try
        {
            response = _reader.TryRead(_mayWait, _isExpired);
        }
        catch (OutOfMemoryException error)
        {
            // Fail only this request, and do not let the exception escape. The current thread may be running the strand
            // of a partition, where an exception would end the node.
            Fail(error);
            return true;
        }

        if (response is not null)
        {
            Finish();
            SetResult(response);
        }

        return response is not null;
    }

    private void Fail(Exception error)
    {
        _reader.Leases.ForEach(static lease => lease.Dispose());
        Finish();
        SetException(error);
    }

    private void Finish()
    {
        plan.Session.Leave();
        _state = State.Done;
        _waiter?.Operation = null;
        _laterWaiter?.Operation = null;
    }

    /// <summary>Stands in for the fetch at the gates and in the deadline wheel, which drop their waiters only long
    /// after a fetch has completed. It lets go of a completed fetch, so that the fetch's memory can be freed.</summary>
    private sealed class DetachableWaiter : IWaiter
    {
        public volatile FetchOperation? Operation;

        public bool IsDone => Operation is null;

        public void Wake() => Operation?.Wake();

        public void Expire() => Operation?.Expire();
    }
}
