using System.Diagnostics;
using System.Globalization;
using KRaftSharp.Tests.Property.Simulation.Quorum;
using KRaftSharp.Tests.Property.Simulation.Runs;

namespace KRaftSharp.Tests.Property.Simulation.Tests;

/// <summary>The same seed gives the same trace hash, on every machine.</summary>
[Trait("Category", "Slow")]
public sealed class TraceHashTests
{
    private const ulong Seed = 7;

    /// <summary>The output of <c>check.sh simulate --only quorum --seed 7 --runs 1 --hashes</c>. Update it only when
    /// the behaviour of the replica or the simulator changes.</summary>
    private const string QuorumHash = "e558112609a0dba2";

    [Fact]
    public void Quorum_OfAFixedSeed_HasTheHashThatItHasEverywhere()
    {
        QuorumSimulation simulation = new();
        RunResult result = simulation.Run(simulation.Draw(Seed), isVerbose: false);

        Assert.Equal(QuorumHash, result.TraceHash.ToString("x16", CultureInfo.InvariantCulture));
    }

    /// <summary>Compares this process with one that has one CPU, no SIMD, another culture and time zone, no tiered
    /// compilation, and another garbage collector.</summary>
    [Theory]
    [InlineData("cluster")]
    [InlineData("coordinators")]
    [InlineData("consumers")]
    public void Simulation_OnAMachineOfAnotherKind_HasTheSameHash(string name)
    {
        string[] arguments = ["--only", name, "--seed", $"{Seed}", "--runs", "1", "--hashes"];
        using StringWriter here = new();
        new SimulateCommand(here).Run(arguments);

        Assert.Equal(HashIn(here.ToString(), name), HashIn(OutputOfAnotherMachine(arguments), name));
    }

    private static string OutputOfAnotherMachine(string[] arguments)
    {
        ProcessStartInfo start = new("dotnet", [typeof(TraceHashTests).Assembly.Location, .. arguments])
        {
            RedirectStandardOutput = true,
            Environment =
            {
                ["DOTNET_PROCESSOR_COUNT"] = "1",
                ["DOTNET_EnableHWIntrinsic"] = "0",
                ["DOTNET_TieredCompilation"] = "0",
                ["DOTNET_gcServer"] = "0",
                ["DOTNET_gcConcurrent"] = "0",
                ["LC_ALL"] = "tr_TR.UTF-8",
                ["TZ"] = "Asia/Kathmandu",
            },
        };
        using Process process = Process.Start(start)!;
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return output;
    }

    private static string HashIn(string output, string name) => Assert.Single(
        output.Split('\n'), line => line.StartsWith($"{name} {Seed} ", StringComparison.Ordinal)).TrimEnd();
}
