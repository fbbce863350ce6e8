namespace KRaftSharp.Server.Admin.Budget;

/// <summary>The account to which the work of an HTTP request is charged: one for each caller and kind of request.
/// </summary>
/// <param name="Owner">The user, or else the address.</param>
/// <param name="Kind">Usually a route. It must not be a text of the caller's choice.</param>
internal sealed record WorkKey(object Owner, string Kind);

/// <summary>One request's access to the <see cref="HttpBudget"/>.</summary>
internal sealed class RequestBudget(HttpBudget budget, WorkKey key, CancellationToken aborted) : IDisposable
{
    private static readonly TimeSpan Backoff = TimeSpan.FromMilliseconds(50);

    public HttpBudget Node => budget;

    public WorkKey Key => key;

    /// <summary>All routes of a caller share one account for long turns, so that another caller waits for one turn
    /// at most.</summary>
    public WorkKey LongKey => key with { Kind = "" };

    public CancellationToken Aborted => aborted;

    /// <summary>The memory that is held until the request ends.</summary>
    public MemoryLease Memory { get; } = new(budget, key);

    public MemoryLease NewLease(bool isExempt = false) => new(budget, key) { IsExempt = isExempt };

    /// <inheritdoc cref="TurnQueue.RunAsync"/>
    public Task<T> RunAsync<T>(Func<T> work) => budget.ShortTurns.RunAsync(key, work, aborted);

    /// <summary>Runs work that can take seconds. The caller's share is checked again, because its earlier requests may
    /// have used it up while this one waited for its turn.</summary>
    public Task<T> RunLongAsync<T>(Func<T> work) => budget.LongTurns.RunAsync(LongKey, () =>
    {
        budget.LongTurns.Admit(LongKey);
        return work();
    }, aborted);

    /// <summary>Repeats a step until the budget has room for it. It is for a response that has started, and so can no
    /// longer be rejected with a status.</summary>
    /// <exception cref="BudgetException">There is no room for too long.</exception>
    public async Task<T> RetryAsync<T>(Func<Task<T>> step)
    {
        long start = budget.Time.GetTimestamp();
        while (true)
        {
            try
            {
                return await step();
            }
            catch (BudgetException error)
                when (error.IsTemporary && budget.Time.GetElapsedTime(start) < TurnQueue.MaxWait)
            {
                await Task.Delay(Backoff, budget.Time, aborted);
            }
        }
    }

    public void Dispose() => Memory.Dispose();
}
