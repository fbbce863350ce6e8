using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Checkers;
using KRaftSharp.Tests.Property.Simulation.Clock;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.Network;
using KRaftSharp.Tests.Property.Simulation.Stories;

namespace KRaftSharp.Tests.Property.Simulation.World;

/// <summary>The shared state of a run: event loop, network, timeline, random source and violations.</summary>
internal sealed class SimWorld
{
    private readonly SortedDictionary<FaultKind, int> _struck = [];

    public SimWorld(Scenario scenario, bool isVerbose)
    {
        Scenario = scenario;
        IsVerbose = isVerbose;
        Flushes = scenario.Seed / 2 % 4 != 3;
        Trace = new SimTrace();
        Scheduler = new SimScheduler(Trace);
        Rng = new Prng(scenario.Seed);
        Network = new SimNetwork(Scheduler, Rng.Fork());
        Violations = new Violations(scenario.OnlyChecks);
    }

    public Scenario Scenario { get; }

    /// <summary>True if all log output of the nodes goes into the timeline.</summary>
    public bool IsVerbose { get; }

    /// <summary>True in half of the runs. The workloads that can use spare cores give them to their nodes then.
    /// </summary>
    public bool DrawsSpareCores => Scenario.Seed % 2 == 0;

    /// <summary>True when the administrator moves replicas, too.</summary>
    public bool Reassigns { get; init; }

    /// <summary>True if any machines may lose power at any time. That needs the default of flush.messages.</summary>
    public bool IsDurable { get; init; }

    /// <summary>False if the nodes have turned flushing off. By default, that is so in a quarter of the runs.
    /// A durable run always flushes.</summary>
    public bool Flushes { get => field || IsDurable; init; }

    /// <inheritdoc cref="Disk.SimDisk.MinSharedFlushFiles"/>
    /// <remarks>Simulated clusters have few partitions, so their disks share a flush among far fewer files than real
    /// ones.</remarks>
    public int MinSharedFlushFiles => (Scenario.Seed % 3) switch { 0 => int.MaxValue, var files => (int)files };

    /// <summary>A planted fault of the disks: see <see cref="Disk.SimDisk.NeverSynced"/>.</summary>
    public string? NeverSynced { get; init; }

    public SimTrace Trace { get; }

    public SimScheduler Scheduler { get; }

    public SimNetwork Network { get; }

    public Prng Rng { get; }

    public Violations Violations { get; }

    public RunStory Story { get; } = new();

    /// <summary>Faults that wait for a step of a commit.</summary>
    public StepTriggers Steps { get; } = new();

    /// <summary>Returns true while a machine recovers from a power loss. No other fault is allowed then.</summary>
    public Func<bool> IsRecovering { get; set; } = static () => false;

    /// <summary>Tells the logged errors that a fault outside the nodes explains.</summary>
    public Func<string, bool> IsExplained { get; set; } = static _ => false;

    /// <summary>Receives the lines that nodes log, from INFO on.</summary>
    public Action<Microsoft.Extensions.Logging.LogLevel, string>? Logged { get; set; }

    /// <summary>The number of injected faults per kind.</summary>
    public IReadOnlyDictionary<FaultKind, int> Struck => _struck;

    /// <summary>The timeline of a verbose run; otherwise empty.</summary>
    public string Timeline => IsVerbose ? Trace.Tail(int.MaxValue) : "";

    /// <summary>Adds a line to the timeline of a verbose run.</summary>
    public void Say(string who, string what)
    {
        if (IsVerbose)
        {
            Trace.Line(Scheduler.NowTicks, who, what);
        }
    }

    /// <summary>Adds an event to the story.</summary>
    public void Tell(StoryEventKind kind, string subject, string what) =>
        Story.Add(new StoryEvent(Scheduler.NowMs, kind, subject, what));

    public void CountFault(FaultKind kind) => _struck[kind] = _struck.GetValueOrDefault(kind) + 1;

    public void After(int delayMs, Action action) =>
        Scheduler.Schedule(Scheduler.World, TimeSpan.FromMilliseconds(delayMs), action);

    /// <summary>Runs until that virtual time, a violation, or <paramref name="stop"/>.</summary>
    public void RunUntil(long untilMs, Func<bool>? stop = null) => Scheduler.RunUntil(
        untilMs * TimeSpan.TicksPerMillisecond,
        () => Violations.Found.Count > 0 || stop?.Invoke() == true);
}
