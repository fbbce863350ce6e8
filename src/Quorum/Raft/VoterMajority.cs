namespace KRaftSharp.Quorum.Raft;

/// <summary>The rule that a voter change must leave a running majority. A new voter set applies at once, so without
/// that majority nobody could commit the change or undo it.</summary>
public static class VoterMajority
{
    /// <summary>The time that the voters get to show that they run: three of their longest fetch waits.</summary>
    public const int WaitMs = 1500;

    /// <summary>Returns the reason to refuse a change, or null.</summary>
    /// <param name="voters">The number of voters after the change.</param>
    /// <param name="missing">Those of them that have not fetched since the change was requested.</param>
    public static string? Refusal(int voters, IReadOnlyCollection<int> missing)
    {
        int running = voters - missing.Count;
        if (running > voters / 2)
        {
            return null;
        }

        string ids = string.Join(", ", missing.Order());
        return (missing.Count == 1 ? $"Voter {ids} is" : $"Voters {ids} are")
            + $" not fetching, so this change would leave {running} of {voters} voters running, which is no majority. "
            + "Nothing was changed. Start the missing voters, or remove them first.";
    }
}
