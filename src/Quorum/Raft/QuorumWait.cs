namespace KRaftSharp.Quorum.Raft;

/// <summary>Explains why the quorum waits: the votes of voters with <see cref="Amnesia"/> do not count towards a
/// majority.</summary>
/// <param name="Forgetful">The voters that have a new disk, or have lost metadata files. At least one.</param>
/// <param name="Awaited">The voters that do not respond.</param>
public sealed record QuorumWait(IReadOnlyList<int> Forgetful, IReadOnlyList<int> Awaited)
{
    private const string Guide = "\"The quorum waits for a voter\" in docs/troubleshoot/emergencies.md";

    /// <summary>The cause and the remedy, for the log output and the health. It has no final period.</summary>
    public override string ToString()
    {
        string cause = $"The vote of {Name(Forgetful)} does not count, because of a new disk or lost metadata files";
        return Awaited.Count == 0
            ? $"{cause}. If this lasts, see {Guide}"
            : $"{cause}. The quorum waits for {Name(Awaited)}, which may hold the only copy of the latest metadata. "
                + $"Start {Name(Awaited)}, or see {Guide}";
    }

    private static string Name(IReadOnlyList<int> nodes) =>
        nodes is [var one] ? $"node {one}" : $"nodes {string.Join(", ", nodes.SkipLast(1))} and {nodes[^1]}";
}
