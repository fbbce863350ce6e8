using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Broker.Integrity;
using KRaftSharp.Broker.Integrity.Comparing;
using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Replication;

/// <summary>The decisions of a replica that may differ from the others.</summary>
public sealed class RepairRulesTests
{
    [Property(MaxTest = 500)]
    public void Difference_WithAnyDigests_IsDecidedOnlyByAMajority(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        int[] replicas = [.. Enumerable.Range(0, random.Between(2, 5))];
        ComparisonResult compared = new() { Range = new(0, 10, 1) };
        foreach (int id in replicas.Where(id => id < 2 || random.Below(4) > 0))
        {
            compared.Sums[id] = [random.Below(2)];
        }

        ReplicaView view = new(PartitionRole.Follower, LeaderId: 1, 0, 0, 0, replicas, replicas);
        RepairStep step = RepairRules.Next(
            new(0, RepairState.None, [new(DamageKind.Differs, 0, 0, 1)], view, false) { Compared = compared });

        Assert.Equal(HasMajority(0), step is RepairStep.Clear);
        Assert.Equal(!HasMajority(0) && HasMajority(1), step is RepairStep.CopyAgain);

        bool HasMajority(int id) =>
            2 * compared.Sums.Values.Count(sums => sums[0] == compared.Sums[id][0]) > replicas.Length;
    }
}
