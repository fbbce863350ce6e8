using FsCheck;
using FsCheck.Xunit;

namespace KRaftSharp.Tests.Property.Groups;

/// <summary>
/// The group invariants over histories that mix both protocols: a partition has one owner per epoch, epochs only grow,
/// stale and fenced members cannot commit, the log matches memory, and an undisturbed group converges.
/// </summary>
public sealed class GroupHistoryTests
{
    [Property(MaxTest = 40)]
    [Trait("Category", "Slow")]
    public void Group_OverAnyHistory_HasOneOwnerAndConverges(DoNotSize<ulong> seed)
    {
        GroupHistory history = RunCase(seed.Item, keepsRevoked: false);

        Assert.True(history.Broken is null, $"seed {seed.Item}: {history.Broken}");
    }

    /// <summary>Progress: after each burst of faults, every subscribed partition gets a reader. The bursts are short,
    /// because any later rebalance would hide a missing one.</summary>
    [Property(MaxTest = 40)]
    [Trait("Category", "Slow")]
    public void Group_AfterAnyDeployment_ReadsEverySubscribedPartition(DoNotSize<ulong> seed)
    {
        GroupHistory history = new(seed.Item, isDeployed: true);
        for (int burst = 0; burst < 12; burst++)
        {
            for (int i = 0; i <= burst; i++)
            {
                history.Step();
            }

            history.Settle(stepMs: 2_000);
            Assert.True(history.Broken is null, $"seed {seed.Item}: {history.Broken}");
        }
    }

    /// <summary>Regression: a downgraded group forgot a member's partitions, and gave them to a consumer-protocol
    /// member that joined before the rebalance.</summary>
    [Fact]
    public void DowngradeAndUpgradeAtOnce_LeaveEveryPartitionItsOwner() =>
        Assert.Null(RunCase(14164407671356422286UL, keepsRevoked: false).Broken);

    [Fact]
    public void Histories_ChangeTheProtocolWithMembers()
    {
        int changes = 0;
        for (ulong seed = 0; seed < 20; seed++)
        {
            GroupHistory history = RunCase(seed, keepsRevoked: false);
            Assert.True(history.Broken is null, $"seed {seed}: {history.Broken}");
            changes += history.ChangeCount;
        }

        Assert.True(changes > 10, $"only {changes} changes");
    }

    [Fact]
    public void PlantedFault_KeepsWhatItGaveUp_IsFound() =>
        PlantedFaultAssert.CaughtBy("own a partition", 20, seed => RunCase(seed, keepsRevoked: true).Broken);

    private static GroupHistory RunCase(ulong seed, bool keepsRevoked)
    {
        GroupHistory history = new(seed, keepsRevoked);
        for (int i = 0; i < 300; i++)
        {
            history.Step();
        }

        history.Settle();
        return history;
    }
}
