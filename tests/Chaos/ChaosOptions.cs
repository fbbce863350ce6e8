using System.Globalization;
using KRaftSharp.Chaos.Faults;

namespace KRaftSharp.Chaos;

/// <summary>The command line of scripts/check.sh chaos.</summary>
internal sealed record ChaosOptions
{
    public double Minutes { get; private init; } = 2;

    public ulong Seed { get; private init; } = (ulong)DateTime.UtcNow.Ticks;

    /// <summary>Records per second for each producer.</summary>
    public int Rate { get; private init; } = 300;

    public int PortBase { get; private init; } = 43_000;

    /// <summary>True for rolling restarts only, without other faults.</summary>
    public bool IsRolling { get; private init; }

    /// <summary>True to add a broker and lose another, without other faults.</summary>
    public bool IsBalancing { get; private init; }

    /// <summary>The faults to inject; null for all.</summary>
    public IReadOnlyList<FaultKind>? Faults { get; private init; }

    /// <summary>True to run the nodes on Btrfs, which fails reads of changed blocks and has quotas.</summary>
    public bool UsesBtrfs { get; private init; }

    public bool IsLoopback { get; private init; }

    /// <summary>True to truncate one partition on every node at the end. The checker must report the loss.</summary>
    public bool PlantsLoss { get; private init; }

    /// <summary>The data directory of the nodes. It is kept only after a violation.</summary>
    public string Data { get; private init; } = Path.Combine(Path.GetTempPath(), "kraftsharp-chaos");

    public string Report { get; private init; } = "chaos-report";

    /// <summary>The program and its first arguments.</summary>
    public string[] Tool { get; private init; } = ["kraftsharp"];

    /// <summary>An earlier release. Nodes begin with it, and change the release at each restart.</summary>
    public string[]? OldTool { get; private init; }

    public bool DamagesFiles =>
        !IsRolling && !IsBalancing && OldTool is null && Faults?.Contains(FaultKind.FileDamage) != false;

    public static ChaosOptions? Parse(string[] arguments, TextWriter errors)
    {
        ChaosOptions options = new();
        for (int i = 0; i < arguments.Length; i++)
        {
            string name = arguments[i];
            string value = i + 1 < arguments.Length ? arguments[i + 1] : "";
            ChaosOptions? next = name switch
            {
                "--rolling" => options with { IsRolling = true },
                "--balance" => options with { IsBalancing = true, IsLoopback = true },
                "--loopback" => options with { IsLoopback = true },
                "--btrfs" => options with { UsesBtrfs = true },
                "--plant-loss" => options with { PlantsLoss = true },
                _ => options.With(name, value),
            };
            if (next is null)
            {
                errors.WriteLine($"chaos: '{name} {value}' is not an option");
                return null;
            }

            i += name is "--rolling" or "--balance" or "--loopback" or "--btrfs" or "--plant-loss" ? 0 : 1;
            options = next;
        }

        return options;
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
        "--tool" when value.Length > 0 => this with { Tool = value.Split(' ') },
        "--old-tool" when value.Length > 0 => this with { OldTool = value.Split(' ') },
        _ => null,
    };
}
