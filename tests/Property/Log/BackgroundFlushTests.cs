using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tests.Property.Simulation.Disk;

namespace KRaftSharp.Tests.Property.Log;

/// <summary>Retention and the cleaner's swaps, whose flushes run beside the other work of the strand.</summary>
public sealed class BackgroundFlushTests
{
    private const int Segments = 8;

    [Property(MaxTest = 300)]
    public void RetentionSwapsAndTruncation_PowerLossAtAnyWrite_LoseNothingAndRaiseNoAlarm(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        List<string> alarms = [];
        LogWorld world = Fill(random, alarms);
        (PartitionLog log, Strand strand) = (world.Log, new Strand());
        log.DeferRetention(strand.Post);
        using SlicePacer pacer = new(world.Clock);
        Task cleaning = Task.CompletedTask;
        Action[] steps =
        [
            () => cleaning = !cleaning.IsCompletedSuccessfully ? cleaning : new LogCleaning(
                new(log, strand.Post), new KeyOffsetMap(), pacer, world.Clock, new(10_000, 0.9, 1000)).RunAsync(),
            () => strand.Post(() => log.ApplyRetention(world.NowMs)),
            () => strand.Post(() => log.AdvanceLogStartOffset(random.Below(Segments))),
            () => strand.PostFlushing(() => log.TruncateTo(Math.Max(Segments, log.LogEndOffset - 2))),
        ];

        world.LosePowerAfter(random.Between(1, 150));
        for (int i = 0; i < 20 && !world.HasLostPower; i++)
        {
            world.Do(steps[random.Below(steps.Length)]);
            world.Wait(random.Below(6));
        }

        Assert.True(world.HasLostPower || !cleaning.IsFaulted, $"{cleaning.Exception}");
        world.KillMachine((CrashLoss)random.Below(5));
        world.Open(isClean: false, recoveryPoint: Segments);

        Assert.Empty(alarms);
        for (long offset = log.LogStartOffset | 1; offset < Segments; offset += 2)
        {
            using LogReadResult read = world.Log.Read(offset, 1, long.MaxValue, minOneBatch: true);
            Assert.True(RecordBatchView.TryParse(read.Records.Span, out RecordBatchView batch));
            Assert.Equal((offset, 1), (batch.BaseOffset, batch.RecordCount));
        }
    }

    [Fact]
    public void Retention_OnAStrand_DeletesAfterTheFlushWithoutAnotherCheck()
    {
        LogWorld world = Fill(new Prng(1), []);
        Strand strand = new();
        world.Log.DeferRetention(strand.Post);
        world.Log.AdvanceLogStartOffset(4);

        world.Do(() => strand.Post(() => Assert.Equal(0, world.Log.ApplyRetention(world.NowMs))));
        world.Wait(10);

        Assert.Equal(4, world.Log.Segments[0].BaseOffset);
    }

    [Fact]
    public void Retention_AfterAStart_ReadsNoSegmentOnTheStrand()
    {
        LogWorld world = Fill(new Prng(1), []);
        world.KillMachine(default);
        world.Open(isClean: false, recoveryPoint: Segments);
        (PartitionLog log, Strand strand) = (world.Log, new Strand());
        log.UpdateOptions(log.Options with { IsDeleted = true, RetentionMs = 1 });
        log.SetHighWatermark(log.LogEndOffset);
        log.DeferRetention(strand.Post);

        world.Do(() => strand.Post(() => log.ApplyRetention(world.NowMs)));
        Assert.True(log.Segments[0].IsDeferred);

        log.ReadAges(world.NowMs);
        world.Do(() => strand.Post(() => log.ApplyRetention(world.NowMs)));
        world.Wait(50);
        Assert.Equal(log.LogEndOffset, log.LogStartOffset);
    }

    /// <summary>Writes two records with one key into each segment, so the odd offsets stay.</summary>
    private static LogWorld Fill(Prng random, List<string> alarms)
    {
        LogOptions options = new() { IsCompacted = true, SegmentBytes = 400, FileDeleteDelayMs = 0 };
        LogWorld world = new(random.Fork(), options) { Damaged = alarms.Add };
        world.Open(isClean: true);
        for (byte key = 0; key < Segments; key++)
        {
            using RecordBatchBuilder builder = new();
            builder.Append(world.NowMs, new[] { key }, new byte[1]);
            byte[] batch = builder.Build().ToArray();
            world.Do(() =>
            {
                world.Log.AppendAsLeader(batch, 0);
                world.Log.AppendAsLeader(batch, 0);
                world.Log.Roll();
            });
        }

        world.Wait(300);
        world.Log.SetHighWatermark(world.Log.LogEndOffset);
        world.Storage.DefersAllFlushes = true;
        return world;
    }
}
