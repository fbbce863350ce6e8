using KRaftSharp.Protocol.Primitives;
using Xunit.Sdk;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>Generated histories of a cluster and its backup, in which any command can be killed at any call.</summary>
public sealed class BackupHistoryTests
{
    private const int Seeds = 150;

    [Fact]
    [Trait("Category", "Slow")]
    public void Restore_AtAnyTimeOfAnyHistory_EqualsTheModel()
    {
        foreach (int seed in Enumerable.Range(GeneratedValues.First(0), Seeds))
        {
            string? violation = Violation((ulong)seed, SourceFault.None);

            Assert.True(violation is null, $"seed {seed}: {violation}");
        }
    }

    [Theory]
    [InlineData(nameof(SourceFault.HidesTails), RestoreOracle.Atomic, 0)]
    [InlineData(nameof(SourceFault.HidesTruncations), RestoreOracle.SameRecords, 18)]
    [InlineData(nameof(SourceFault.HidesTombstoneRetention), RestoreOracle.NoDeletedKey, 309)]
    [InlineData(nameof(SourceFault.HidesGrowth), RestoreOracle.NoDeletedKey, 0)]
    public void Property_PlantedFault_IsViolated(string fault, string property, int firstSeed) =>
        PlantedFaultAssert.CaughtBy(
            property, 10 * Seeds, seed => Violation(seed, Enum.Parse<SourceFault>(fault)), firstSeed);

    private static string? Violation(ulong seed, SourceFault fault)
    {
        try
        {
            Run(new BackupWorld(seed, fault), new Prng(~seed));
            return null;
        }
        catch (XunitException failed)
        {
            return failed.ToString();
        }
    }

    private static void Run(BackupWorld world, Prng random)
    {
        // Some clusters get their topic ids in an upgrade.
        int upgrade = random.Between(-16, 10);
        world.Source.HasIds = upgrade < 0;
        world.Source.Load.Run(30);
        world.Create();
        for (int round = 0; round < 8; round++)
        {
            world.Source.HasIds = upgrade <= round;
            world.Source.Overtakes = random.Between(-3, 3);
            world.Source.Load.Run(random.Below(4) == 0 ? 0 : random.Below(120));
            world.Create(KillPoint(random, 60));
            if (random.Below(3) == 0)
            {
                world.Prune(TimeIn(world, random), KillPoint(random, 60));
            }

            Assert.Empty(world.Verify().Damage);
            CheckRestore(world, random, random.Below(3) == 0 ? null : TimeIn(world, random));
        }

        // Only the newest point and its data are left: no file can be removed unnoticed.
        world.Create();
        world.Create(acceptsLoss: true);
        world.Prune(long.MaxValue);
        Assert.Equal(world.Store.Entries.Count, world.Verify().Files);
        CheckRestore(world, random, null);
    }

    private static void CheckRestore(BackupWorld world, Prng random, long? until)
    {
        SeenPoint point = world.Points.Last(one => !(one.Point.Time > until));
        SeenPoint? next = world.Points.Find(one => one.Point.Time > until);
        if (point.Point.Topics.Length == 0)
        {
            return;
        }

        TargetCluster[] targets = [new(keepsOffsets: true), new(keepsOffsets: false)];
        foreach (TargetCluster target in targets)
        {
            Assert.True(world.Restore(target, until, KillPoint(random, 150)) || world.Restore(target, until));
        }

        RestoreOracle oracle = new(world.Source.Load, point, next, until ?? 0, targets[0]);
        oracle.Check();
        oracle.CheckRenumbered(targets[1]);
    }

    private static int KillPoint(Prng random, int maxCalls) =>
        random.Below(3) == 0 ? random.Below(maxCalls) : int.MaxValue;

    private static long TimeIn(BackupWorld world, Prng random) =>
        random.Between((int)world.Points[0].Point.Time, (int)world.Time.NowMs + 10);
}
