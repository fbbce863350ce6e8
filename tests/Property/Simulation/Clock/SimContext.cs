using KRaftSharp.Client;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Tests.Property.Simulation.Clock;

/// <summary>The synchronization context of one process lifetime, or of the world. To simulate a crash, call
/// <see cref="End"/> between two events; no continuation runs afterwards.</summary>
internal sealed class SimContext(SimScheduler scheduler, string name, int nodeId)
    : SynchronizationContext, ISimulatedContext
{
    public string Name => name;

    /// <summary>-1 for the world.</summary>
    public int NodeId => nodeId;

    public bool IsAlive { get; private set; } = true;

    /// <summary>True after a power loss during an event. The event runs to its end, but its I/O and exceptions are
    /// discarded.</summary>
    public bool IsFrozen { get; private set; }

    /// <summary>The end of a process pause (SIGSTOP, a long GC). Events queue up until then.</summary>
    public long PausedUntilTicks { get; set; }

    /// <summary>The processing time of each event on a slow machine.</summary>
    public long BusyTicks { get; set; }

    /// <summary>The events that were queued during a pause.</summary>
    public Queue<SimEvent> Held { get; } = new();

    /// <summary>The time of the next check of <see cref="Held"/>.</summary>
    public long ReleaseAtTicks { get; set; } = long.MaxValue;

    /// <summary>The handler of unhandled exceptions. If null, an exception ends the run.</summary>
    public Action<Exception>? Faulted { get; set; }

    public void End() => IsAlive = false;

    public void Freeze() => IsFrozen = true;

    public override void Post(SendOrPostCallback d, object? state) => scheduler.Schedule(this, 0, d, state);

    public override void Send(SendOrPostCallback d, object? state) => d(state);

    public override SynchronizationContext CreateCopy() => this;

    public void Run(SimEvent scheduled)
    {
        SynchronizationContext? outer = Current;
        SetSynchronizationContext(this);

        // While a disk hangs, events run inside the blocked call. Each stands for another thread.
        bool wasShared = Strand.IsThreadShared;
        Strand.IsThreadShared = false;
        try
        {
            scheduled.Invoke();
        }
        catch (Exception) when (IsFrozen || !IsAlive)
        {
            // Ignore it: the machine has lost power, so its disk rejects writes.
        }
        catch (Exception error) when (Faulted is { } faulted)
        {
            faulted(error);
        }
        finally
        {
            Strand.IsThreadShared = wasShared;
            SetSynchronizationContext(outer);
        }
    }
}
