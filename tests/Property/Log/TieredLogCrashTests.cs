using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Log;
using KRaftSharp.Log.Segments;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tests.Property.Simulation.Disk;

namespace KRaftSharp.Tests.Property.Log;

/// <summary>Whenever a power loss leaves a log without its first records, it still has their epochs and producers.
/// </summary>
public sealed class TieredLogCrashTests
{
    private const long Producer = 7;

    private static readonly LogOptions Tiered = new()
    {
        RetentionMs = -1,
        FileDeleteDelayMs = 0,
        Tiering = new() { LocalRetentionBytes = 0 },
    };

    [Property(MaxTest = 150)]
    public void LocalRetention_PowerLossAtAnyWrite_KeepsTheStateOfDroppedSegments(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        LogWorld world = Fill(random, segments: 3);
        world.LosePowerAfter(random.Between(1, 30));
        for (int round = 0; round < 3; round++)
        {
            world.Do(() =>
            {
                world.Log.SetTiered(world.Log.LogEndOffset - 1, world.Log.LogEndOffset);
                world.Log.ApplyRetention(world.NowMs);
            });
            world.Wait(random.Below(12));
        }

        CrashAndCheck(world, random);
    }

    [Property(MaxTest = 150)]
    public void StartAfterPrefix_PowerLossAtAnyWrite_LeavesTheOldLogOrTheWholeState(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        PartitionLog leaders = Fill(random, segments: 4).Log;
        using SealedSegment segment = leaders.TakeSealed(leaders.Segments[2].BaseOffset)!;
        LogPrefix prefix = LogPrefix.TryParse(0, segment.EndOffset + 1, segment.EpochFile, segment.ProducerSnapshot)!;
        LogWorld world = Fill(random, segments: 0);
        world.Flush();
        world.Wait(300);

        world.LosePowerAfter(random.Between(1, 20));
        world.Do(() => Assert.True(world.Log.TryStartAfter(prefix)));
        bool isDone = !world.HasLostPower;

        CrashAndCheck(world, random);
        Assert.Contains(world.Log.LogEndOffset, isDone ? [prefix.EndOffset] : new[] { 0, prefix.EndOffset });
    }

    /// <summary>Writes one batch into each segment. Only the first has a producer and the epoch 0.</summary>
    private static LogWorld Fill(Prng random, int segments)
    {
        LogWorld world = new(random.Fork(), Tiered);
        world.Open(isClean: true);
        for (int epoch = 0; epoch < segments; epoch++)
        {
            byte[] batch = epoch == 0
                ? LogModel.MakeBatch(random, world.NowMs, Producer, 0, 0)
                : LogModel.MakeBatch(random, world.NowMs, -1, -1, -1);
            world.Do(() =>
            {
                world.Log.Roll();
                Assert.True(world.Log.AppendAsLeader(batch, epoch).IsSuccess);
                world.Log.SetHighWatermark(world.Log.LogEndOffset);
            });
        }

        return world;
    }

    private static void CrashAndCheck(LogWorld world, Prng random)
    {
        world.KillMachine((CrashLoss)random.Below(5));
        world.Open(isClean: false);
        Assert.Equal(0, world.Log.LogStartOffset);
        if (world.Log.LocalStartOffset > 0)
        {
            Assert.Equal(0, world.Log.Epochs.EpochOf(0));
            Assert.Equal(Producer, Assert.Single(world.Log.Producers.Active).ProducerId);
        }
    }
}
