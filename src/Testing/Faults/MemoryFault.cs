using KRaftSharp.Server.Faults;

namespace KRaftSharp.Testing.Faults;

/// <summary>A fault of a cluster whose nodes share one process.</summary>
internal sealed class MemoryFault(FaultRule rule) : Fault(rule)
{
    private readonly Lock _gate = new();
    private long _hits;
    private volatile bool _isHealed;

    public override long Hits => Interlocked.Read(ref _hits);

    public override bool IsHealed => _isHealed;

    public override bool TryHit()
    {
        lock (_gate)
        {
            return CanHit && Interlocked.Increment(ref _hits) > 0;
        }
    }

    public void Heal()
    {
        lock (_gate)
        {
            _isHealed = true;
        }
    }
}
