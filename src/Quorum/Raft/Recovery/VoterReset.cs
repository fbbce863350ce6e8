namespace KRaftSharp.Quorum.Raft.Recovery;

/// <summary>The voter changes that leave one node as the only voter.</summary>
internal static class VoterReset
{
    /// <summary>Returns each set on the way. Replicas accept only logs in which one voter changes at a time
    /// (KIP-853), and no set is empty.</summary>
    public static List<VoterSet> Steps(VoterSet voters, Voter survivor)
    {
        List<VoterSet> steps = [];
        if (voters.Contains(survivor.Id) && !voters.IsVoter(survivor.Key))
        {
            // The survivor's id is in the set with the directory of a lost disk, so that voter must be removed first.
            // If it is the only voter, a placeholder with another id is added before, so that the set is never empty.
            if (voters.Count == 1)
            {
                steps.Add(voters = voters.With(survivor with { Key = survivor.Key with { Id = survivor.Id ^ 1 } }));
            }

            steps.Add(voters = voters.Without(survivor.Id));
        }

        steps.Add(voters = voters.With(survivor));
        foreach (Voter lost in voters.All.Where(voter => voter.Id != survivor.Id))
        {
            steps.Add(voters = voters.Without(lost.Id));
        }

        return steps;
    }
}
