using KRaftSharp.Broker.Network.Scheduling;

namespace KRaftSharp.Server.Admin.Budget;

/// <summary>Runs the work of HTTP requests in fair turns on a few threads. Thread-safe.</summary>
/// <remarks>Each <see cref="WorkKey"/> has a line, which runs one turn at a time. While Kafka clients have traffic, a
/// line rests after its turns, without a thread, so that all lines together keep to the <see cref="CpuShare"/>.
/// </remarks>
/// <param name="totalPause">Returns the sum of all garbage collection pauses, if lines must rest for those too.</param>
internal sealed class TurnQueue(
    CpuShare share, GarbageDebts garbage, TimeProvider time, int threads, Func<TimeSpan>? totalPause = null)
{
    public const int MaxStarted = 8;

    /// <summary>The time after which a request stops waiting for the budget.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    // A line may owe this much rest without taking it, so that a burst of ordinary work is not delayed.
    private static readonly TimeSpan Credit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxRest = TimeSpan.FromSeconds(15);

    // One turn can cost more than the longest rest. New requests are then rejected until the line has paid.
    private static readonly TimeSpan MaxDebt = TimeSpan.FromMinutes(2);

    // One full collection can cost this much rest. It delays a caller, but must not get its next request rejected.
    private static readonly TimeSpan GarbageCredit = TimeSpan.FromMinutes(1);

    private readonly FairQueue _threads = new(time, NodeScheduler.RunInPool, threads);
    private readonly Dictionary<WorkKey, Line> _lines = [];
    private readonly long _createdAt = time.GetTimestamp();

    /// <summary>The turns that wait or run.</summary>
    public int Count
    {
        get
        {
            lock (_lines)
            {
                return _lines.Values.Sum(line => line.Turns);
            }
        }
    }

    private TimeSpan Now => time.GetElapsedTime(_createdAt);

    /// <summary>Rejects a new request, before it has cost anything, if its line owes more than one rest.</summary>
    /// <exception cref="BudgetException">It does, and clients have traffic.</exception>
    public void Admit(WorkKey key)
    {
        lock (_lines)
        {
            if (!_lines.TryGetValue(key, out Line? line) || DebtOf(key, line) <= Credit + MaxRest)
            {
                return;
            }
        }

        if (share.HasTraffic)
        {
            throw TooBusy(key);
        }
    }

    /// <summary>Runs work in the caller's next turn.</summary>
    /// <exception cref="BudgetException">The wait is, or would be, too long.</exception>
    public async Task<T> RunAsync<T>(WorkKey key, Func<T> work, CancellationToken cancellation)
    {
        Line line = Join(key, turns: 1);
        try
        {
            await WaitAsync(key, line.Gate, () => RestOf(key, line), cancellation);
            try
            {
                await line.Switch;
                return Run(key, line, work, cancellation);
            }
            finally
            {
                line.Gate.Release();
            }
        }
        finally
        {
            Leave(line, turns: 1);
        }
    }

    /// <summary>Starts an operation in a turn, once the line has fewer than <see cref="MaxStarted"/> unfinished ones.
    /// That bounds the responses of brokers that they hold.</summary>
    /// <inheritdoc cref="RunAsync"/>
    public async Task<T> StartAsync<T>(WorkKey key, Func<Task<T>> start, CancellationToken cancellation)
    {
        Line line = Join(key, turns: 0);
        try
        {
            await WaitAsync(key, line.Started, static () => TimeSpan.Zero, cancellation);
            try
            {
                return await await RunAsync(key, start, cancellation);
            }
            finally
            {
                line.Started.Release();
            }
        }
        finally
        {
            Leave(line, turns: 0);
        }
    }

    /// <summary>Charges a line for the bytes that it has allocated and processed outside its turns.</summary>
    public void Charge(WorkKey key, long allocated, long processed = 0)
    {
        Line line = Join(key, turns: 0);
        Charge(key, line, allocated, processed, TimeSpan.Zero);
        Leave(line, turns: 0);
    }

    private static BudgetException TooBusy(WorkKey key) =>
        new(BudgetLimit.Cpu, $"{key.Owner} has reached its share of the limit of CPU time for HTTP requests");

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;

    private Line Join(WorkKey key, int turns)
    {
        lock (_lines)
        {
            if (!_lines.TryGetValue(key, out Line? line))
            {
                _lines.Where(one => one.Value.Users == 0 && one.Value.PaidAt + MaxRest < Now
                    && DebtOf(one.Key, one.Value) <= TimeSpan.Zero).ToList().ForEach(one => _lines.Remove(one.Key));
                _lines[key] = line = new Line(_threads, totalPause is null ? null : new PauseBudget(time, totalPause));
            }

            if (turns > 0 && line.Turns > 1 && line.Turns * line.UsualTurn > Credit + MaxWait)
            {
                throw TooBusy(key);
            }

            (line.Users, line.Turns) = (line.Users + 1, line.Turns + turns);
            return line;
        }
    }

    private void Leave(Line line, int turns)
    {
        lock (_lines)
        {
            (line.Users, line.Turns) = (line.Users - 1, line.Turns - turns);
        }
    }

    private TimeSpan RestOf(WorkKey key, Line line)
    {
        TimeSpan rest;
        lock (_lines)
        {
            rest = Min(DebtOf(key, line) - Credit, MaxRest);
        }

        return rest > TimeSpan.Zero && share.HasTraffic ? rest : TimeSpan.Zero;
    }

    // Only heavy lines answer for their caller's garbage, because a console can have the address of a greedy client.
    private TimeSpan DebtOf(WorkKey key, Line line)
    {
        TimeSpan own = line.PaidAt - Now;
        TimeSpan shared = line.IsHeavy || own > Credit / 2 ? garbage.OwedBy(key.Owner) : TimeSpan.Zero;
        line.IsHeavy = shared > TimeSpan.Zero;
        return Max(own, shared > GarbageCredit ? shared : Min(shared, Credit + MaxRest));
    }

    /// <summary>Takes a gate, and then waits for the rest.</summary>
    private async Task WaitAsync(WorkKey key, SemaphoreSlim gate, Func<TimeSpan> rest, CancellationToken cancellation)
    {
        bool isTaken = gate.Wait(0, cancellation);
        if (isTaken && rest() <= TimeSpan.Zero)
        {
            return;
        }

        using CancellationTokenSource deadline = new(MaxWait, time);
        using CancellationTokenRegistration link = cancellation.Register(deadline.Cancel);
        try
        {
            await (isTaken ? Task.CompletedTask : gate.WaitAsync(deadline.Token));
            isTaken = true;
            await Task.Delay(new TimeSpan(Math.Max(0, rest().Ticks)), time, deadline.Token);
        }
        catch (OperationCanceledException)
        {
            if (isTaken)
            {
                gate.Release();
            }

            cancellation.ThrowIfCancellationRequested();
            throw TooBusy(key);
        }
    }

    private T Run<T>(WorkKey key, Line line, Func<T> work, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        garbage.Add(key.Owner, 0, share.HasTraffic);
        using TurnMeter meter = new(share, cancellation);
        TimeSpan? pausesBefore = line.Pauses?.Begin();
        try
        {
            return work();
        }
        finally
        {
            if (line.Pauses is not null && share.HasTraffic)
            {
                line.Pauses.OnOtherRequest();
            }

            TimeSpan minRest = pausesBefore is { } before ? line.Pauses!.End(before) : TimeSpan.Zero;
            Charge(key, line, meter.AllocatedBytes, meter.ProcessedBytes, minRest);
        }
    }

    private void Charge(WorkKey key, Line line, long allocated, long processed, TimeSpan minRest)
    {
        TimeSpan cost = TurnMeter.CostOf(allocated + processed);
        TimeSpan pause = share.PauseAfter(cost);
        garbage.Add(key.Owner, allocated, share.HasTraffic);
        lock (_lines)
        {
            TimeSpan now = Now;
            if (pause > TimeSpan.Zero)
            {
                // The callers that work divide the share equally, and so do the lines of each caller.
                object[] owners =
                    [.. _lines.Where(one => one.Value == line || one.Value.PaidAt > now).Select(one => one.Key.Owner)];
                pause *= owners.Distinct().Count() * owners.Count(key.Owner.Equals);
            }

            TimeSpan owed = Max(line.PaidAt - now, TimeSpan.Zero) + pause;
            owed = minRest > TimeSpan.Zero ? Max(owed, Credit + minRest) : owed;
            line.PaidAt = now + Min(owed, Credit + (pause > TimeSpan.Zero ? MaxDebt : MaxRest));
            line.IsHeavy |= owed > Credit / 2;
            line.UsualTurn += (cost + Max(pause, minRest) - line.UsualTurn) / 2;
        }
    }

    private sealed class Line(FairQueue threads, PauseBudget? pauses)
    {
        public SemaphoreSlim Gate { get; } = new(1);

        public SemaphoreSlim Started { get; } = new(MaxStarted);

        public ThreadSwitch Switch { get; } = threads.NewSwitch();

        public PauseBudget? Pauses => pauses;

        /// <summary>True from the time when the line owes half of its credit until its caller's garbage is paid.
        /// </summary>
        public bool IsHeavy { get; set; }

        public int Users { get; set; }

        public int Turns { get; set; }

        /// <summary>The time at which the line has rested for all its work.</summary>
        public TimeSpan PaidAt { get; set; }

        /// <summary>The average cost of the latest turns, with their rests.</summary>
        public TimeSpan UsualTurn { get; set; }
    }
}
