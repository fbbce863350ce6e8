namespace KRaftSharp.Server.Admin.Budget;

/// <summary>The bytes of one buffer, counted against its caller's share of the <see cref="HttpBudget"/>. It allocates
/// nothing. The owner resizes the lease before it lets the buffer grow, and disposes it with the buffer. Not
/// thread-safe.</summary>
internal sealed class MemoryLease(HttpBudget budget, WorkKey key) : IDisposable
{
    /// <summary>The size up to which a lease is never denied, so that health probes pass under any load.</summary>
    public const int FreeBytes = 8 * 1024;

    /// <summary>The size up to which a lease may use the reserve.</summary>
    public const int SmallBytes = 1024 * 1024;

    private long _shared;
    private long _reserved;

    public long Bytes { get; private set; }

    /// <summary>True if the memory is counted, but never denied.</summary>
    public bool IsExempt { get; init; }

    public bool TryResize(long bytes)
    {
        long growth = (bytes > FreeBytes ? bytes : 0) - _shared - _reserved;
        if (growth < 0)
        {
            long fromReserve = Math.Min(-growth, _reserved);
            budget.Reserve.Add(key, -fromReserve);
            budget.Memory.Add(key.Owner, growth + fromReserve);
            (_reserved, _shared) = (_reserved - fromReserve, _shared + growth + fromReserve);
        }
        else if (growth > 0 && !TryGrow(growth, bytes))
        {
            return false;
        }

        Bytes = bytes;
        return true;
    }

    /// <exception cref="BudgetException">The memory is not available.</exception>
    public void Resize(long bytes)
    {
        if (!TryResize(bytes))
        {
            throw bytes > budget.MaxLeaseBytes
                ? new BudgetException(BudgetLimit.Request,
                    $"The request exceeds the limit of {budget.MaxLeaseBytes} bytes of memory for one HTTP request. "
                    + "Send or ask for less at a time, or give the node more memory")
                : new BudgetException(BudgetLimit.Memory, budget.Memory.ExplainTo(key.Owner));
        }
    }

    /// <inheritdoc cref="Resize"/>
    public void Add(long bytes) => Resize(Bytes + bytes);

    public void Dispose() => TryResize(0);

    private bool TryGrow(long growth, long total)
    {
        if (IsExempt)
        {
            budget.Memory.Add(key.Owner, growth);
        }

        if (IsExempt || (total <= budget.MaxLeaseBytes && budget.Memory.TryAdd(key.Owner, growth)))
        {
            _shared += growth;
            return true;
        }

        bool isReserved = total <= SmallBytes && budget.Reserve.TryAdd(key, growth);
        _reserved += isReserved ? growth : 0;
        return isReserved;
    }
}
