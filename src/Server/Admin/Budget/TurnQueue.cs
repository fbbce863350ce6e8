using KRaftSharp.Broker.Network.Scheduling;
using KRaftSharp.Quorum.Quotas;

namespace KRaftSharp.Server.Admin.Budget;

/// <summary>Runs the heavy work of HTTP requests on a few threads, so that one caller can starve neither other callers
/// nor Kafka's clients. Thread-safe.</summary>
/// <remarks>
/// <para>A turn is one piece of such work, such as printing a page of records. Each <see cref="WorkKey"/> runs one turn
/// at a time, so a script with 100 requests in flight does not get ahead of a console with one.</para>
/// <para>While Kafka clients have traffic, each key also pays for its turns from a token bucket of CPU seconds, which
/// fills at the rate of the <see cref="CpuShare"/>. With a share of 10 %, a key that is half a second in debt waits
/// five seconds. A request that would wait too long is rejected.</para>
/// </remarks>
internal sealed class TurnQueue(CpuShare share, TimeProvider time, int threads)
{
    /// <summary>The time after which a request stops waiting for the budget.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    private const int MaxStarted = 8;
    private const int BurstMs = 5000;

    // The longest delay for a debt. It is below MaxWait, so that a response that has started is slowed down and not
    // ended.
    private const int MaxDelayMs = 15_000;
    private const int MaxThrottleSeconds = 120;

    private readonly FairQueue _threads = new(time, NodeScheduler.RunInPool, threads);
    private readonly Dictionary<WorkKey, Account> _accounts = [];
    private readonly long _createdAt = time.GetTimestamp();
    private int _count;

    /// <summary>The turns that wait or run.</summary>
    public int Count => Volatile.Read(ref _count);

    private long NowMs => (long)time.GetElapsedTime(_createdAt).TotalMilliseconds;

    /// <summary>Rejects a new request, before it has cost anything, if its delay would be too long.</summary>
    /// <exception cref="BudgetException">It would.</exception>
    public void Admit(WorkKey key)
    {
        if (ThrottleMs(key) > MaxDelayMs)
        {
            throw TooBusy(key);
        }
    }

    /// <summary>Runs work in the caller's next turn.</summary>
    /// <exception cref="BudgetException">The wait is too long.</exception>
    public async Task<T> RunAsync<T>(WorkKey key, Func<T> work, CancellationToken cancellation)
    {
        Account account = Join(key);
        Interlocked.Increment(ref _count);
        try
        {
            await WaitAsync(key, account.Gate, () => Math.Min(ThrottleMs(key), MaxDelayMs), cancellation);
            try
            {
                await account.Switch;
                return Run(key, work, cancellation);
            }
            finally
            {
                account.Gate.Release();
            }
        }
        finally
        {
            Interlocked.Decrement(ref _count);
            Leave(account);
        }
    }

    /// <summary>Starts an asynchronous operation in a turn, once the key has fewer than <see cref="MaxStarted"/>
    /// unfinished operations. Each of them can hold the responses of brokers in memory, so this bounds that
    /// memory.</summary>
    /// <inheritdoc cref="RunAsync"/>
    public async Task<T> StartAsync<T>(WorkKey key, Func<Task<T>> start, CancellationToken cancellation)
    {
        Account account = Join(key);
        try
        {
            await WaitAsync(key, account.Started, static () => 0, cancellation);
            try
            {
                return await await RunAsync(key, start, cancellation);
            }
            finally
            {
                account.Started.Release();
            }
        }
        finally
        {
            Leave(account);
        }
    }

    /// <summary>Charges a key for allocated and processed bytes. Call it for work outside a turn, because the work in a
    /// turn is charged automatically.</summary>
    public void Charge(WorkKey key, long bytes)
    {
        if (!share.HasTraffic)
        {
            return;
        }

        lock (_accounts)
        {
            TokenBucket bucket = AccountOf(key).Bucket;

            // A cost is multiplied by the number of callers in debt, and by the number of this caller's routes in debt.
            // So they all divide one share. Otherwise a flood from many addresses would get a share for each.
            object[] owners =
                [.. _accounts.Where(one => one.Key == key || BalanceOf(one.Value) < 0).Select(one => one.Key.Owner)];
            int parts = owners.Distinct().Count() * owners.Count(key.Owner.Equals);
            double maxCost = bucket.Tokens(share.Rate, NowMs) + (share.Rate * MaxThrottleSeconds);
            bucket.Take(Math.Min(parts * TurnMeter.CostOf(bytes).TotalSeconds, maxCost), share.Rate, NowMs);
        }
    }

    private static BudgetException TooBusy(WorkKey key) =>
        new(BudgetLimit.Cpu, $"{key.Owner} has reached its share of the limit of CPU time for HTTP requests");

    private double BalanceOf(Account account) => account.Bucket.Tokens(share.Rate, NowMs);

    private Account AccountOf(WorkKey key)
    {
        if (!_accounts.TryGetValue(key, out Account? account))
        {
            // An unused account with a full bucket is the same as a new one.
            account = new Account(_threads);
            double full = BalanceOf(account);
            _accounts.Where(one => one.Value.Users == 0 && BalanceOf(one.Value) >= full).ToList()
                .ForEach(one => _accounts.Remove(one.Key));
            _accounts[key] = account;
        }

        return account;
    }

    private Account Join(WorkKey key)
    {
        lock (_accounts)
        {
            Account account = AccountOf(key);
            account.Users++;
            return account;
        }
    }

    private void Leave(Account account)
    {
        lock (_accounts)
        {
            account.Users--;
        }
    }

    private long ThrottleMs(WorkKey key)
    {
        long throttleMs;
        lock (_accounts)
        {
            throttleMs = _accounts.GetValueOrDefault(key)?.Bucket.ThrottleMs(share.Rate, NowMs) ?? 0;
        }

        return throttleMs > 0 && share.HasTraffic ? throttleMs : 0;
    }

    /// <summary>Takes a gate, and then waits for a delay.</summary>
    private async Task WaitAsync(WorkKey key, SemaphoreSlim gate, Func<long> delayMs, CancellationToken cancellation)
    {
        bool isTaken = gate.Wait(0, cancellation);
        if (isTaken && delayMs() == 0)
        {
            return;
        }

        using CancellationTokenSource deadline = new(MaxWait, time);
        using CancellationTokenRegistration link = cancellation.Register(deadline.Cancel);
        try
        {
            await (isTaken ? Task.CompletedTask : gate.WaitAsync(deadline.Token));
            isTaken = true;
            await Task.Delay(TimeSpan.FromMilliseconds(delayMs()), time, deadline.Token);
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

    private T Run<T>(WorkKey key, Func<T> work, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        using TurnMeter meter = new(share, cancellation);
        try
        {
            return work();
        }
        finally
        {
            Charge(key, meter.Bytes);
        }
    }

    private sealed class Account(FairQueue threads)
    {
        public TokenBucket Bucket { get; } = new(new QuotaWindows(1, BurstMs));

        public SemaphoreSlim Gate { get; } = new(1);

        public SemaphoreSlim Started { get; } = new(MaxStarted);

        public ThreadSwitch Switch { get; } = threads.NewSwitch();

        public int Users { get; set; }
    }
}
