using KRaftSharp.Testing.Faults;
using KRaftSharp.Testing.Waiting;

namespace KRaftSharp.Testing;

/// <summary>An injected fault. Dispose it to heal it. Thread-safe.</summary>
/// <remarks>A fault that never hit a request has tested nothing, so disposing it throws. If the test does not dispose
/// it, disposing the cluster throws.</remarks>
public sealed class TestFault : IDisposable
{
    private readonly MemoryFault _fault;
    private readonly string _name;
    private readonly FaultList _list;
    private readonly SeenClients _seen;
    private readonly Deadline _deadline;
    private int _isJudged;

    internal TestFault(MemoryFault fault, string name, FaultList list, SeenClients seen, Deadline deadline) =>
        (_fault, _name, _list, _seen, _deadline) = (fault, name, list, seen, deadline);

    /// <summary>The number of requests that it has hit.</summary>
    public int Hits => (int)Math.Min(_fault.Hits, int.MaxValue);

    internal bool IsHealed => _fault.IsHealed;

    /// <summary>Waits until it has hit this many requests.</summary>
    /// <exception cref="TimeoutException">That has not happened in time.</exception>
    public async Task HitAsync(int count = 1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, _fault.Rule.Times);
        try
        {
            await _deadline.RunAsync(
                () => $"hit {count} of {_name}, which has had {Hits}: {_seen}",
                limit => Wait.PollAsync(() => Task.FromResult(Hits >= count), limit));
        }
        catch (TimeoutException)
        {
            Volatile.Write(ref _isJudged, 1); // a second exception from the disposal would hide this one
            throw;
        }
    }

    /// <summary>Heals the fault. Requests that it holds go on.</summary>
    /// <exception cref="InvalidOperationException">It has never hit.</exception>
    public void Dispose()
    {
        if (End() is { } failure)
        {
            throw failure;
        }
    }

    public override string ToString() => $"{_name} has had {Hits} {(Hits == 1 ? "hit" : "hits")}";

    /// <summary>Heals the fault. Returns the failure of one that never hit, but only once.</summary>
    internal Exception? End()
    {
        _list.Heal(_fault);
        return Interlocked.Exchange(ref _isJudged, 1) == 0 && Hits == 0
            ? new InvalidOperationException($"the fault {_name} never hit, so it has tested nothing: {_seen}")
            : null;
    }
}
