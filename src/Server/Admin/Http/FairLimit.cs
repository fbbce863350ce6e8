namespace KRaftSharp.Server.Admin.Http;

/// <summary>A limit that owners share. An owner may hold as much as is still free, so one gets half, the next a
/// quarter, and room remains for a newcomer. Thread-safe.</summary>
/// <param name="unit">The counted things, in the plural.</param>
internal sealed class FairLimit(long capacity, string unit)
{
    private readonly Dictionary<object, long> _held = [];
    private long _total;

    /// <summary>Returns a lease, or null if the owner's share is used up.</summary>
    public IDisposable? TryTake(object owner, long amount = 1) =>
        Add(owner, amount) ? new Lease(this, owner, amount) : null;

    public override string ToString() => $"{capacity} {unit}";

    private bool Add(object owner, long amount)
    {
        lock (_held)
        {
            long held = _held.GetValueOrDefault(owner) + amount;
            if (amount > 0 && held > capacity - _total)
            {
                return false;
            }

            (_held[owner], _total) = (held, _total + amount);
            return held > 0 || _held.Remove(owner);
        }
    }

    private sealed class Lease(FairLimit limit, object owner, long amount) : IDisposable
    {
        public void Dispose() => limit.Add(owner, -Interlocked.Exchange(ref amount, 0));
    }
}
