namespace KRaftSharp.Server.Admin.Budget;

/// <summary>A limit, such as an amount of memory, that several callers (owners) share. Thread-safe.</summary>
/// <remarks>An owner may hold at most as much as is still free. Of 100 MB, the first greedy owner gets 50, the next 25,
/// and so on. So room always remains for a newcomer, although the number of owners is not known in advance.</remarks>
/// <param name="unit">The counted things, in the plural.</param>
internal sealed class FairLimit(long capacity, string unit)
{
    private readonly Dictionary<object, long> _held = [];
    private long _total;

    public long Capacity => capacity;

    public long Used => Volatile.Read(ref _total);

    /// <summary>Returns a lease, or null if the owner's share is used up.</summary>
    public IDisposable? TryTake(object owner) => TryAdd(owner, 1) ? new Lease(this, owner, 1) : null;

    /// <summary>Returns false if the owner's share is used up.</summary>
    public bool TryAdd(object owner, long amount)
    {
        lock (_held)
        {
            bool fits = _held.GetValueOrDefault(owner) + amount <= capacity - _total;
            Add(owner, fits ? amount : 0);
            return fits;
        }
    }

    /// <summary>Changes an owner's amount without a check.</summary>
    public void Add(object owner, long amount)
    {
        lock (_held)
        {
            (_held[owner], _total) = (_held.GetValueOrDefault(owner) + amount, _total + amount);
            if (_held[owner] == 0)
            {
                _held.Remove(owner);
            }
        }
    }

    /// <summary>Returns the message for an owner whose share is used up.</summary>
    public string ExplainTo(object owner) => $"{owner} has reached its share of the limit of {capacity} {unit}";

    private sealed class Lease(FairLimit limit, object owner, long amount) : IDisposable
    {
        public void Dispose() => limit.Add(owner, -Interlocked.Exchange(ref amount, 0));
    }
}
