namespace KRaftSharp.Benchmarks.Cores;

/// <summary>Prints the estimate for each load, and then its busiest serial resources.</summary>
/// <param name="top">The number of resources to list for each load.</param>
internal sealed class EstimateTables(int cores, int top)
{
    private readonly List<string> _resources = [];

    public int Cores => cores;

    public void PrintHead() => Console.WriteLine(
        $"\n| estimated | usable of {cores} cores | busiest serial resource | its share, % | collector, % "
        + "| collections | operations | for each serial second | CPU µs each | bytes each |"
        + "\n|---|--:|---|--:|--:|--:|--:|--:|--:|--:|");

    /// <summary>Returns the node that reaches its limit first as the load grows.</summary>
    public ProbeReading Limiting(ProbeReading[] nodes) => nodes.MaxBy(node => node.Total / node.UsableOf(cores))!;

    public void Add(string load, long operations, ProbeReading[] nodes)
    {
        if (operations == 0)
        {
            throw new IOException($"the load '{load}' completed no operation; raise --seconds");
        }

        ProbeReading node = Limiting(nodes);
        string collector = node.Collections == 0 ? "unknown" : $"{100 * node.Collector / node.Total:F1}";

        // Work outside the serial resources, such as hand-overs, raises the usable cores although nothing gets faster.
        // It cannot raise this rate, which is the most that any number of cores could reach.
        double serialSeconds = nodes.Max(one => one.Busiest.Time + one.Collector);
        Console.WriteLine(
            $"| {load} | {node.UsableOf(cores):F1} | {node.Busiest.Name} | {100 * node.Busiest.Time / node.Total:F1} "
            + $"| {collector} | {node.Collections} | {operations:N0} | {operations / serialSeconds:N0} "
            + $"| {1e6 * nodes.Sum(one => one.Total) / operations:N0} "
            + $"| {nodes.Sum(one => one.AllocatedBytes) / operations:N0} |");
        _resources.AddRange(node.Resources.OrderByDescending(one => one.Time).DistinctBy(one => one.Name)
            .Where((one, rank) => rank < top || (load == "commits" && one.Name == "strand of CoordinatorShard"))
            .Select(one =>
                $"| {load} | {one.Name} | {100 * one.Time / node.Total:F1} | {1e6 * one.Time / operations:F2} |"));
    }

    public void PrintResources()
    {
        Console.WriteLine("\n| load | busiest of its name | share, % | serial µs for each operation |");
        Console.WriteLine("|---|---|--:|--:|");
        _resources.ForEach(Console.WriteLine);
    }
}
