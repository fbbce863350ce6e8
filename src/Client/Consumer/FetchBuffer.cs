namespace KRaftSharp.Client.Consumer;

/// <summary>The memory of a fetch response, with a count of its users, so that it returns to its pool after the last
/// one.</summary>
/// <remarks>The users are the partitions that have records in it, and the poll results that the application has not
/// disposed yet. Only the partitions count against the <see cref="FetchBudget"/>. So a result that is never disposed
/// does not stop the consumer: its memory only goes to the garbage collector instead of the pool.</remarks>
/// <param name="pooled">Returns the memory to its pool; null if it has none.</param>
internal sealed class FetchBuffer(IDisposable? pooled, long bytes, FetchBudget budget)
{
    private int _keepers;
    private int _users;

    public long Bytes => bytes;

    public bool IsPooled => pooled is not null;

    /// <summary>Adds the reference of a partition. Only the polling caller does so.</summary>
    public FetchBuffer Keep()
    {
        if (_keepers++ == 0)
        {
            budget.HeldBytes += bytes;
        }

        return Share();
    }

    /// <summary>Ends a <see cref="Keep"/>.</summary>
    public void Drop()
    {
        if (--_keepers == 0)
        {
            budget.HeldBytes -= bytes;
        }

        Release();
    }

    /// <summary>Adds the reference of a poll result.</summary>
    public FetchBuffer Share()
    {
        Interlocked.Increment(ref _users);
        return this;
    }

    /// <summary>Ends a <see cref="Share"/>, on any thread.</summary>
    public void Release()
    {
        if (Interlocked.Decrement(ref _users) == 0)
        {
            pooled?.Dispose();
        }
    }
}
