using KRaftSharp.Backup.Archive;
using KRaftSharp.Backup.Creating;
using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Restoring;
using KRaftSharp.Backup.Upkeep;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Backup;

/// <summary>A backup that runs for long with nobody looking: files vanish, topics drop out, and calls hang.</summary>
public sealed class UnattendedBackupTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Create_EarlierFilesAreRemovedOrCut_AddsAPointThatRestores()
    {
        int mended = 0;
        foreach (int seed in Enumerable.Range(GeneratedValues.First(0), 25))
        {
            (BackupWorld world, Prng random) = (new((ulong)seed), new(~(ulong)seed));
            for (int round = 0; round < 6; round++)
            {
                world.Source.Load.Run(40);
                world.Create();
                TargetCluster target = new(keepsOffsets: true);
                Assert.True(world.Restore(target, null));
                new RestoreOracle(world.Source.Load, world.Points[^1], null, 0, target).Check();

                string[] keys = [.. world.Store.Entries.Select(file => file.Key).Where(key => key[0] == 'd')];
                if (keys.Length > 0 && random.Below(3) > 0)
                {
                    string key = keys[random.Below(keys.Length)];
                    world.Store[key] = random.Below(2) == 0 ? null : world.Store[key]![..^1];
                }
            }

            mended += world.Warnings.Count(warning => warning.Contains("lifecycle"));
        }

        Assert.True(mended > 0);
    }

    [Theory]
    [InlineData("my-shop-customer-repartition", 100, true)]
    [InlineData("my-shop-join-subscription-response-topic", 101, true)]
    [InlineData("my-shop-customer-repartition", 99, false)]
    [InlineData("my-shops-customer-repartition", 100, false)]
    [InlineData("my-shop-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic", 100, true)]
    [InlineData("my-shop-orders-topic", 100, false)]
    [InlineData("my-shop-topic", 100, false)]
    [InlineData("my-shop-orders", 100, false)]
    public void MissedOffsets_AreNoLossOnlyIfTheirApplicationHasPurgedThem(string topic, long offset, bool isPurged) =>
        Assert.Equal(
            isPurged, new MissedRange(new(topic, 0), 100, 40).IsPurged([new("my-shop", [new(topic, 0, offset, "")])]));

    [Fact]
    public void Prune_LaterPointsAreEmpty_KeepsTheLastWithATopic()
    {
        BackupWorld world = History(points: 3);
        BackupPoint last = world.Points[^1].Point;
        BackupPoint empty = last with { Summary = last.Summary with { Topics = 0 }, Topics = [] };
        world.Store[BackupKeys.Point(3)] = SealedFile.Write(empty, BackupJson.Default.BackupPoint);
        world.Store[BackupKeys.Summary(3)] = SealedFile.Write(empty.Summary, BackupJson.Default.PointSummary);

        Pruning plan = world.Run(() => Pruning.PlanAsync(world.Archive, long.MaxValue, default));

        Assert.Equal((1, 2), (Assert.Single(plan.Removed).Number, plan.Spared?.Number));
    }

    [Fact]
    public void Commands_ManyPoints_NeedFewRoundTripsAndAppends()
    {
        const int Points = 60, TripMs = 10;
        BackupWorld world = History(Points);
        StoreFaults slow = new() { DelayMs = (TripMs, TripMs) };
        BackupArchive archive = new(
            new FaultyStore(world.Store, world.Time, new Prng(1)) { Faults = slow },
            world.Archive.Services with { FileBytes = 8 << 20 });
        int changes = 0;
        TargetCluster target = new(keepsOffsets: true) { OnChange = () => changes++ };

        Check(() => EarlierFiles.CheckAsync(archive, world.Points[^1].Point, Points + 1, default));
        Assert.Equal(1, slow.CountOf(StoreCall.Read));
        Check(() => Verification.RunAsync(archive, default));
        Check(() => Pruning.PlanAsync(archive, world.Points[Points / 2].Point.Time, default));
        Check(async () => await RestoreRun.RunAsync(
            await new RestorePlanner(archive, target, new(new TopicPattern(null))).PlanAsync(default), target,
            archive.Services, default));
        Assert.Equal(Points, target.Logs.Values.Single().Records.Count);
        Assert.InRange(changes, 1, Points / 3);

        void Check<T>(Func<Task<T>> command)
        {
            long startMs = world.Time.NowMs;
            world.Run(command);
            Assert.InRange((world.Time.NowMs - startMs) / TripMs, 1, Points / 3);
        }
    }

    [Fact]
    public void Watch_StoreIsSlowAndThenHangs_FailsOnlyThen()
    {
        BackupWorld world = History(points: 3);
        world.Faults.DelayMs = (60, 60);
        Assert.Empty(world.Run(VerifyAsync).Damage);

        world.Faults.Before = (_, _) => new TaskCompletionSource().Task;

        Assert.Contains("no progress", Assert.Throws<BackupException>(() => world.Run(VerifyAsync)).Message);

        Task<VerificationResult> VerifyAsync() => StallWatch.RunAsync(
            world.Archive, TimeSpan.FromMilliseconds(100), token => Verification.RunAsync(world.Archive, token),
            default);
    }

    /// <summary>Returns a backup of one partition, with one record in each point.</summary>
    private static BackupWorld History(int points)
    {
        BackupWorld world = new(seed: 1);
        SourceLog log = new(false);
        world.Source.Load.Topics["ledger"] = new(new(1, 1), [log]);
        for (int i = 0; i < points; i++)
        {
            log.Append(world.Time.NowMs, [("k", $"v{i}")], null);
            world.Create();
        }

        return world;
    }
}
