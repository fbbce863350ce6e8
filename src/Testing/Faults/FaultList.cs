using KRaftSharp.Server.Faults;

namespace KRaftSharp.Testing.Faults;

/// <summary>The faults of a test cluster. Thread-safe.</summary>
internal sealed class FaultList
{
    private readonly Lock _gate = new();
    private volatile MemoryFault[] _faults = [];
    private long _hitsOfHealed;

    /// <summary>The faults in force, oldest first. It is the same list until they change.</summary>
    public IReadOnlyList<MemoryFault> Faults => _faults;

    public long Hits
    {
        get
        {
            lock (_gate)
            {
                return _hitsOfHealed + _faults.Sum(static fault => fault.Hits);
            }
        }
    }

    public MemoryFault Add(FaultRule rule)
    {
        MemoryFault fault = new(rule);
        lock (_gate)
        {
            _faults = [.. _faults, fault];
        }

        return fault;
    }

    public void Heal(MemoryFault fault)
    {
        lock (_gate)
        {
            fault.Heal();
            _hitsOfHealed += _faults.Contains(fault) ? fault.Hits : 0;
            _faults = [.. _faults.Except([fault])];
        }
    }
}
