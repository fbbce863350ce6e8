namespace KRaftSharp.Broker.Network.Scheduling;

/// <summary>Runs the turns of many members, which are connections, on a limited number of threads.
/// Thread-safe.</summary>
/// <remarks>With a plain queue, a client whose request takes 1 ms would wait behind all those whose requests take 100
/// ms. This is start-time fair queuing instead. The queue has a virtual clock, and a member's place is that clock plus
/// the duration of its own last turn. So members with short turns overtake those with long ones, and busy members get
/// equal time.</remarks>
/// <param name="budget">Makes the thread rest between turns. Only for a queue with one thread.</param>
internal sealed class FairQueue(TimeProvider time, Action<Action> start, int maxThreads, PauseBudget? budget = null)
{
    private readonly Lock _lock = new();
    private readonly PriorityQueue<Member, (long Start, long Sequence)> _waiting = new();
    private ITimer? _rest;
    private long _virtualTime;
    private long _sequence;
    private long _dequeuedAt = time.GetTimestamp();
    private int _threads;

    /// <summary>Queues one turn. A member may call this during its turn, and is queued once at most.</summary>
    public void Enqueue(Member member)
    {
        lock (_lock)
        {
            long duration = member.EndTurn(time.GetTimestamp());
            _waiting.Enqueue(member, (_virtualTime + duration, _sequence++));
            if (_threads == maxThreads)
            {
                return;
            }

            _threads++;
        }

        start(Work);
    }

    /// <summary>Creates a member, and returns an awaitable that continues the awaiting method as that member's next
    /// turn. One method may await it at a time.</summary>
    public ThreadSwitch NewSwitch()
    {
        Action? next = null;
        Member member = new(() => next!());
        return new ThreadSwitch(continuation =>
        {
            next = continuation;
            Enqueue(member);
        });
    }

    private void Work()
    {
        while (Dequeue() is { } member)
        {
            TimeSpan rest = TimeSpan.Zero;
            if (budget is null)
            {
                member.Turn();
            }
            else
            {
                rest = budget.Run(member.Turn);
            }

            member.EndTurn(time.GetTimestamp());
            if (rest > TimeSpan.Zero)
            {
                _rest ??= time.CreateTimer(_ => start(Work), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
                _rest.Change(rest, Timeout.InfiniteTimeSpan);
                return;
            }
        }
    }

    private Member? Dequeue()
    {
        lock (_lock)
        {
            if (!_waiting.TryDequeue(out Member? member, out (long Start, long) place))
            {
                _threads--;
                return null;
            }

            // The virtual clock also advances by each member's share of the real time. New members have no last turn
            // and are placed first, so a stream of them would otherwise hold the clock still and starve the others.
            long now = time.GetTimestamp();
            _virtualTime = Math.Max(place.Start, _virtualTime + ((now - _dequeuedAt) / (_waiting.Count + 1)));
            _dequeuedAt = now;
            member.BeginTurn(now);
            return member;
        }
    }

    internal sealed class Member(Action turn)
    {
        private const long NotRunning = long.MinValue;

        private long _startedAt = NotRunning;
        private long _duration;

        public Action Turn => turn;

        public void BeginTurn(long now) => Volatile.Write(ref _startedAt, now);

        /// <summary>Returns the duration of the latest turn.</summary>
        public long EndTurn(long now) => Interlocked.Exchange(ref _startedAt, NotRunning) is not NotRunning and long at
            ? _duration = now - at
            : _duration;
    }
}
