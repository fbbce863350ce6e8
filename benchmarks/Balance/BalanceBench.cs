using KRaftSharp.Benchmarks.Tiered;

namespace KRaftSharp.Benchmarks.Balance;

/// <summary>Runs the benchmarks of the balancer; scripts/bench/balance.sh describes them.</summary>
internal static class BalanceBench
{
    /// <param name="args">The command of the tool, the names of parts, and options with values.</param>
    public static async Task<int> RunAsync(string[] args)
    {
        string[] parts = [.. args.Skip(1).TakeWhile(static word => !word.StartsWith('-'))];
        string[][] pairs = [.. args.Skip(1 + parts.Length).Chunk(2)];
        if (args.Length == 0 || pairs is [.., [_]] || parts.Except(["plan", "latency"]).Any())
        {
            await Console.Error.WriteLineAsync("usage: balance 'COMMAND OF THE TOOL' [PART...] [OPTION VALUE...]");
            return 2;
        }

        TieredOptions options = new(args[0].Split(' '), pairs.ToLookup(static pair => pair[0], static pair => pair[1]));
        bool hasPassed = parts is ["latency"] || PlanTimes.Run(options.Number("--partitions", 100_000), options.Rounds);
        hasPassed &= parts is ["plan"] || await MoveLatency.RunAsync(options);
        return hasPassed ? 0 : 1;
    }
}
