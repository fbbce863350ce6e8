using System.Globalization;
using KRaftSharp.Chaos.Faults;

namespace KRaftSharp.Chaos;

/// <summary>The command line of scripts/check.sh chaos and scripts/soak.sh endurance.</summary>
internal sealed record ChaosOptions
{
    public double Minutes { get; private init; } = 2;

    public ulong Seed { get; private init; } = (ulong)DateTime.UtcNow.Ticks;

    /// <summary>Records per second for each producer.</summary>
    public int Rate { get; private init; } = 300;

    /// <summary>Below the ephemeral range, so that no outgoing connection takes the port of a killed node.</summary>
    public int PortBase { get; private init; } = 11_000;

    /// <summary>True for rolling restarts only, without other faults.</summary>
    public bool IsRolling { get; private init; }

    /// <summary>True to add a broker and lose another, without other faults.</summary>
    public bool IsBalancing { get; private init; }

    /// <summary>True to stop single threads and kill nodes, without other faults.</summary>
    public bool StopsThreads { get; private init; }

    /// <summary>True for the endurance run, whose nodes have default settings and TLS.</summary>
    public bool IsEnduring { get; private init; }

    /// <summary>The jars of Apache Kafka, for the Java client of the endurance run.</summary>
    public string? JavaClassPath { get; private init; }

    /// <summary>The faults to inject; null for all.</summary>
    public IReadOnlyList<FaultKind>? Faults { get; private init; }

    /// <summary>True to run the nodes on Btrfs, which fails reads of changed blocks and has quotas.</summary>
    public bool UsesBtrfs { get; private init; }

    public bool IsLoopback { get; private init; }

    /// <summary>True to lose acknowledged records on purpose. The run must report the loss.</summary>
    public bool PlantsLoss { get; private init; }

    /// <summary>True to make a node grow on purpose. The endurance run must report the drift.</summary>
    public bool PlantsLeak { get; private init; }

    /// <summary>The data directory of the nodes. It is kept only after a violation.</summary>
    public string Data { get; private init; } = Path.Combine(Path.GetTempPath(), "kraftsharp-chaos");

    public string Report { get; private init; } = "chaos-report";

    /// <summary>The directory of the CA and the nodes' certificate.</summary>
    public string Certificates => Path.Combine(Report, "tls");

    /// <summary>The program and its first arguments.</summary>
    public string[] Tool { get; private init; } = ["kraftsharp"];

    /// <summary>An earlier release. Nodes begin with it, and change the release at each restart.</summary>
    public string[]? OldTool { get; private init; }

    public bool DamagesFiles => !IsRolling && !IsBalancing && !StopsThreads && OldTool is null
        && Faults?.Contains(FaultKind.FileDamage) != false;

    public Random NewRandom() => new((int)(Seed ^ (Seed >> 32)));

    public static ChaosOptions? Parse(string[] arguments, TextWriter errors)
    {
        ChaosOptions options = new();
        for (int i = 0; i < arguments.Length; i++)
        {
            string name = arguments[i];
            string value = i + 1 < arguments.Length ? arguments[i + 1] : "";
            ChaosOptions? switched = name switch
            {
                "--rolling" => options with { IsRolling = true },
                "--balance" => options with { IsBalancing = true, IsLoopback = true },
                "--threads" => options with { StopsThreads = true, IsLoopback = true },
                "--endurance" => options with { IsEnduring = true, IsLoopback = true },
                "--plant-leak" => options with { PlantsLeak = true },
                "--loopback" => options with { IsLoopback = true },
                "--btrfs" => options with { UsesBtrfs = true },
                "--plant-loss" => options with { PlantsLoss = true },
                _ => null,
            };
            if ((switched ?? options.With(name, value)) is not { } next)
            {
                errors.WriteLine($"chaos: '{name} {value}' is not an option");
                return null;
            }

            i += switched is null ? 1 : 0;
            options = next;
        }

        return options;
    }

    /// <param name="tool">The path of an assembly or a program, which may contain blanks, or a command line.</param>
    private static string[] CommandOf(string tool)
    {
        if (!File.Exists(tool))
        {
            return tool.Split(' ');
        }

        return Path.GetExtension(tool) == ".dll" ? ["dotnet", tool] : [tool];
    }

    private static FaultKind[]? ParseFaults(string list)
    {
        string[] names = list.Split(',');
        return names.All(name => Enum.GetNames<FaultKind>().Contains(name, StringComparer.OrdinalIgnoreCase))
            ? Array.ConvertAll(names, name => Enum.Parse<FaultKind>(name, ignoreCase: true))
            : null;
    }

    private ChaosOptions? With(string name, string value) => name switch
    {
        "--minutes" when double.TryParse(value, CultureInfo.InvariantCulture, out double minutes) && minutes > 0 =>
            this with { Minutes = minutes },
        "--seed" when ulong.TryParse(value, CultureInfo.InvariantCulture, out ulong seed) => this with { Seed = seed },
        "--rate" when int.TryParse(value, CultureInfo.InvariantCulture, out int rate) && rate > 0 =>
            this with { Rate = rate },
        "--port-base" when int.TryParse(value, CultureInfo.InvariantCulture, out int port)
            && port is > 0 and < 65_000 => this with { PortBase = port },
        "--faults" when ParseFaults(value) is { } faults => this with { Faults = faults },
        "--data" when value.Length > 0 => this with { Data = Path.GetFullPath(value) },
        "--report" when value.Length > 0 => this with { Report = Path.GetFullPath(value) },
        "--tool" when value.Length > 0 => this with { Tool = CommandOf(value) },
        "--java" when value.Length > 0 => this with { JavaClassPath = value },
        "--old-tool" when value.Length > 0 => this with { OldTool = CommandOf(value) },
        _ => null,
    };
}
