using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Log;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tests.Property.Simulation.Disk;

namespace KRaftSharp.Tests.Property.Log;

/// <summary>After a power loss, the log is a prefix of the written records and includes all flushed ones.</summary>
public sealed class LogCrashTests
{
    [Property(MaxTest = 60)]
    public void PowerLoss_KeepsWhatWasFlushed_AndAPrefixOfTheRest(DoNotSize<ulong> seed)
    {
        var random = new Prng(seed.Item);
        var world = new LogWorld(random.Fork(), new LogOptions
        {
            SegmentBytes = 12_000,
            IndexIntervalBytes = random.Below(300),
            FileDeleteDelayMs = random.Below(2) == 0 ? 0 : 60_000,
        });
        world.Open(isClean: true);
        var model = new LogModel();
        var epoch = 0;
        for (int life = 0; life < 4; life++)
        {
            (long flushedEnd, int steps) = Live(world, model, random, ref epoch);
            long recoveryPoint = random.Below(4) > 0 ? world.Log.RecoveryPoint : 0;
            flushedEnd = Math.Max(flushedEnd, recoveryPoint);
            long logStart = model.Start;
            world.KillMachine((CrashLoss)random.Below(5));
            world.Open(isClean: false, recoveryPoint, logStart);

            Assert.InRange(world.Log.LogEndOffset, flushedEnd, Math.Max(flushedEnd, model.End));
            int kept = model.Batches.Count(batch => batch.LastOffset < world.Log.LogEndOffset);
            model = steps == 0 ? model : model.Prefix(kept);
            model.End = world.Log.LogEndOffset;
            model.Check(world.Log, random);
        }
    }

    /// <summary>Runs the appends, flushes and truncations of one process lifetime. Returns the flushed end
    /// offset.</summary>
    private static (long FlushedEnd, int Steps) Live(LogWorld world, LogModel model, Prng random, ref int epoch)
    {
        Task settled = world.Flush();
        world.Wait(300);
        Assert.True(settled.IsCompletedSuccessfully);
        long flushedEnd = world.Log.LogEndOffset;
        int steps = random.Below(60);
        for (int i = 0; i < steps; i++)
        {
            switch (random.Below(14))
            {
                case 0:
                    Task flush = world.Flush();
                    long end = model.End;
                    world.Wait(random.Below(6));
                    flushedEnd = flush.IsCompletedSuccessfully ? Math.Max(flushedEnd, end) : flushedEnd;
                    break;
                case 1:
                    // As on a follower, batches after a truncation have a later epoch.
                    epoch++;
                    long to = model.End - random.Below((int)Math.Min(30, model.End - model.Start + 1));
                    world.Do(() => world.Log.TruncateTo(to));
                    model.TruncateTo(to);
                    Task after = world.Flush();
                    world.Wait(300);
                    Assert.True(after.IsCompletedSuccessfully);
                    flushedEnd = model.End;
                    break;
                case 2:
                    world.Do(() => world.Log.Roll());
                    break;
                case 3 or 4:
                    world.Do(() => world.Log.SaveResumePointAsync());
                    break;
                default:
                    Append(world, model, random, epoch);
                    break;
            }
        }

        return (flushedEnd, steps);
    }

    private static void Append(LogWorld world, LogModel model, Prng random, int epoch)
    {
        byte[] batch = LogModel.MakeBatch(random, world.NowMs, -1, -1, -1);
        LogAppendResult result = default;
        if (random.Below(2) == 0)
        {
            world.Do(() => result = world.Log.AppendAsLeader(batch, epoch));
        }
        else
        {
            RecordBatchMutator.SetBaseOffset(batch, model.End);
            RecordBatchMutator.SetPartitionLeaderEpoch(batch, epoch);
            world.Do(() => result = world.Log.AppendAsFollower(batch, holdsRolls: true));
        }

        Assert.Null(result.ErrorMessage);
        model.Add(batch);
        world.Wait(random.Below(2));
    }
}
