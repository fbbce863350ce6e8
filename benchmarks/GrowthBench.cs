using KRaftSharp.Tests.Growth;

namespace KRaftSharp.Benchmarks;

/// <summary>The steps of the growth test in CPU time, which also shows a walk that reads and allocates nothing.
/// </summary>
internal static class GrowthBench
{
    private const int Rounds = 3;

    public static void Run()
    {
        Console.WriteLine("| many of | step | µs | with ten times as many | ratio |\n|---|---|--:|--:|--:|");
        foreach (Growing kind in Enum.GetValues<Growing>())
        {
            var rounds = Enumerable.Range(0, Rounds).Select(_ => (Few: Run(kind, 5), Many: Run(kind, 50))).ToList();
            foreach (string step in rounds[0].Few.Keys)
            {
                double few = rounds.Min(round => round.Few[step].CpuTime.TotalMicroseconds);
                double many = rounds.Min(round => round.Many[step].CpuTime.TotalMicroseconds);
                Console.WriteLine($"| {kind} | {step} | {few:N0} | {many:N0} | {many / few:F1} |");
            }
        }
    }

    private static OrderedDictionary<string, StepCost> Run(Growing kind, int times)
    {
        using GrownLogs logs = new(kind, times);
        return logs.Measure();
    }
}
