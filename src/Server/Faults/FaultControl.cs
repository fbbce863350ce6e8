namespace KRaftSharp.Server.Faults;

/// <summary>Checks, awaits and heals the faults of a cluster, for <c>dev</c> and the HTTP routes.</summary>
internal static class FaultControl
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <param name="nodes">The ids of the cluster's nodes.</param>
    /// <exception cref="ArgumentException">The fault could not do what it says.</exception>
    public static void Check(FaultSpec spec, IReadOnlyCollection<int> nodes)
    {
        spec.ToRule();
        if (new[] { spec.Node, spec.Peer }.OfType<int>().Except(nodes).ToArray() is [var node, ..])
        {
            throw new ArgumentException($"there is no node {node}, only {string.Join(", ", nodes.Order())}");
        }
    }

    /// <exception cref="KeyNotFoundException">There is no such fault.</exception>
    public static FaultFile.SharedFault Find(FaultFile file, int id) =>
        file.Faults.FirstOrDefault(fault => fault.Id == id) ?? throw Missing(id);

    /// <summary>Ends faults, and returns them with their last counts.</summary>
    public static IReadOnlyList<FaultData> Heal(IEnumerable<FaultFile.SharedFault> faults) =>
        [.. faults.Select(static fault => fault.Heal()).OfType<FaultData>()];

    /// <summary>Names the faults that have tested nothing. Returns null if each has hit.</summary>
    public static string? FindUnhit(IEnumerable<FaultData> healed) =>
        healed.Where(static one => one.Hits == 0).Select(one => $"fault {one.Id}, {one.Fault},").ToArray()
            is [_, ..] unhit
            ? $"{string.Join(" and ", unhit)} is healed, but never hit: check its names, and the order of the test"
            : null;

    /// <exception cref="KeyNotFoundException">The fault was healed before it had these hits.</exception>
    public static async Task WaitAsync(
        FaultFile.SharedFault fault, long hits, TimeProvider time, CancellationToken cancellation)
    {
        while (fault.Hits < hits)
        {
            await Task.Delay(fault.IsHealed ? throw Missing(fault.Id) : PollInterval, time, cancellation);
        }
    }

    private static KeyNotFoundException Missing(int id) => new($"there is no fault {id}, or it is healed");
}
