using System.Diagnostics;
using System.Globalization;
using KRaftSharp.Tests.Property.Simulation.Access;
using KRaftSharp.Tests.Property.Simulation.Balancing;
using KRaftSharp.Tests.Property.Simulation.Chains;
using KRaftSharp.Tests.Property.Simulation.Cleanings;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Consumers;
using KRaftSharp.Tests.Property.Simulation.Coordinators;
using KRaftSharp.Tests.Property.Simulation.Damage;
using KRaftSharp.Tests.Property.Simulation.Mirrors;
using KRaftSharp.Tests.Property.Simulation.Operations;
using KRaftSharp.Tests.Property.Simulation.Operators;
using KRaftSharp.Tests.Property.Simulation.OwnClients;
using KRaftSharp.Tests.Property.Simulation.Quorum;
using KRaftSharp.Tests.Property.Simulation.Recovery;
using KRaftSharp.Tests.Property.Simulation.Registries;
using KRaftSharp.Tests.Property.Simulation.Routine;
using KRaftSharp.Tests.Property.Simulation.Setups;
using KRaftSharp.Tests.Property.Simulation.Shares;
using KRaftSharp.Tests.Property.Simulation.Silence;
using KRaftSharp.Tests.Property.Simulation.Space;
using KRaftSharp.Tests.Property.Simulation.Stalls;
using KRaftSharp.Tests.Property.Simulation.Tiering;
using KRaftSharp.Tests.Property.Simulation.Trims;

namespace KRaftSharp.Tests.Property.Simulation.Runs;

/// <summary>Implements scripts/check.sh simulate: runs consecutive seeds for a given time.</summary>
internal sealed class SimulateCommand(TextWriter output)
{
    private double _seconds = double.PositiveInfinity;
    private long _runs = long.MaxValue;
    private ulong? _seed;
    private string? _only;
    private bool _hashes;
    private bool _first;
    private bool _story;
    private string _property = "";
    private int _shrinkingRuns = FailureReport.ShrinkingRuns;
    private int _lines = FailureReport.TimelineLines;
    private int _threads = Environment.ProcessorCount;

    private ISimulation[] All =>
    [
        new QuorumSimulation(),
        new VoterDiskSimulation(),
        new OperatorSimulation(),
        new DurableSimulation(),
        new ClusterSimulation { IsDurable = false },
        new RecoverySimulation(),
        new DamageSimulation(),
        new CalmSimulation(),
        new CleaningSimulation(),
        new ClusterSimulation(),
        new ClusterSimulation { Reassigns = true },
        new OperationSimulation(),
        new TrimSimulation(),
        new RoutineSimulation(),
        new SetupSimulation(),
        new AccessSimulation(),
        new CoordinatorSimulation(),
        new CoordinatorSimulation { Reassigns = true },
        new ConsumerSimulation(),
        new ShareSimulation(),
        new OwnClientSimulation(),
        new RegistrySimulation(),
        new ValidationSimulation(),
        new SilenceSimulation(),
        new YoungNodeSimulation(),
        new OutageSimulation(),
        new StallSimulation(),
        new SpaceSimulation(),
        new TieringSimulation(),
        new MirrorSimulation(),
        new ChainSimulation(),
        new BackupSimulation(),
        new BalanceSimulation(),
    ];

    /// <summary>Returns 0 on success, 1 after a violation, and 2 for invalid arguments.</summary>
    public int Run(string[] arguments)
    {
        if (!TryParse(arguments) || (double.IsPositiveInfinity(_seconds) && _runs == long.MaxValue))
        {
            output.WriteLine("usage: check.sh simulate --seconds N [--seed S] [--runs N] "
                + $"[--only {string.Join('|', All.Select(simulation => simulation.Name))}] [--hashes] [--first] "
                + "[--story] [--threads N] [--shrink TRIES] [--lines OF THE TIMELINE] [--property TEXT, with --first]");
            return 2;
        }

        ISimulation[] simulations = [.. All.Where(simulation => _only is null || simulation.Name == _only)];
        RunTotals[] totals = [.. simulations.Select(simulation => new RunTotals(simulation.Name))];
        ulong seed = _seed ?? (ulong)Stopwatch.GetTimestamp();
        output.WriteLine($"first seed {seed}");
        (Stopwatch clock, TimeSpan processor) = (Stopwatch.StartNew(), Environment.CpuUsage.TotalTime);
        long left = _runs;
        ParallelRuns runs = new(simulations, _threads);
        foreach ((int i, RunResult result, TimeSpan took) in runs.From(
            seed, () => left-- > 0 && clock.Elapsed.TotalSeconds < _seconds))
        {
            totals[i].Add(result, took);
            PrintResult(simulations[i], result);
            if (_first && result.Violations.FirstOrDefault(IsWanted) is { } violation)
            {
                output.WriteLine(
                    $"violated: {simulations[i].Name} {result.Scenario.Seed} {totals[i].Seeds}: {violation}");
                break;
            }
        }

        Array.ForEach(totals, total => output.WriteLine(total.Text()));
        output.WriteLine(RunTotals.Together(
            totals, _threads, clock.Elapsed, Environment.CpuUsage.TotalTime - processor));
        return Array.Exists(totals, total => total.Violations > 0) ? 1 : 0;
    }

    private bool IsWanted(string violation) => violation.Contains(_property, StringComparison.Ordinal);

    private void PrintResult(ISimulation simulation, RunResult result)
    {
        ulong seed = result.Scenario.Seed;
        if (_hashes)
        {
            output.WriteLine($"{simulation.Name} {seed} {result.TraceHash:x16}");
        }

        if (_story && !result.HasFailed)
        {
            output.WriteLine($"{simulation.Name} seed {seed} passes");
            output.WriteLine(result.StoryText());
        }

        if (result.HasFailed && !_first)
        {
            output.WriteLine($"{simulation.Name} seed {seed} fails");
            output.WriteLine(FailureReport.Of(simulation, result, _shrinkingRuns, _lines));
        }
    }

    private bool TryParse(string[] arguments)
    {
        for (int i = 0; i < arguments.Length; i++)
        {
            string value = i + 1 < arguments.Length ? arguments[i + 1] : "";
            switch (arguments[i])
            {
                case "--seconds" when double.TryParse(value, CultureInfo.InvariantCulture, out _seconds):
                case "--runs" when long.TryParse(value, CultureInfo.InvariantCulture, out _runs):
                    i++;
                    break;
                case "--seed" when ulong.TryParse(value, CultureInfo.InvariantCulture, out ulong seed):
                    _seed = seed;
                    i++;
                    break;
                case "--only" when Array.Exists(All, simulation => simulation.Name == value):
                    _only = value;
                    i++;
                    break;
                case "--threads" when int.TryParse(value, CultureInfo.InvariantCulture, out _threads) && _threads > 0:
                case "--shrink" when int.TryParse(value, CultureInfo.InvariantCulture, out _shrinkingRuns):
                case "--lines" when int.TryParse(value, CultureInfo.InvariantCulture, out _lines):
                    i++;
                    break;
                case "--property" when value.Length > 0:
                    _property = value;
                    i++;
                    break;
                case "--hashes":
                    _hashes = true;
                    break;
                case "--story":
                    _story = true;
                    break;
                case "--first":
                    _first = true;
                    break;
                default:
                    return false;
            }
        }

        return true;
    }
}
