using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tests.Property.Simulation.Disk;

namespace KRaftSharp.Tests.Property.Log;

/// <summary>The state that a power loss leaves after the flush that precedes an acknowledgement.</summary>
public sealed class RecordFlushTests
{
    private readonly LogWorld _world = new(new Prng(1), new LogOptions { FlushMessages = 1 });

    public RecordFlushTests() => _world.Open(isClean: false);

    private PartitionLog Log => _world.Log;

    [Fact]
    public void NewLog_LosesPowerAfterItsFirstFlush_HasItsRecordsAndEpochs()
    {
        Append(epoch: 1);
        Append(epoch: 3);
        FlushRecords();
        Assert.False(_world.Files.FileExists($"{LogWorld.Directory}/{SegmentFiles.LeaderEpochCheckpoint}"));

        LosePower();

        Assert.Equal((2, 1, 3), (Log.LogEndOffset, Log.Epochs.EpochOf(0), Log.Epochs.EpochOf(1)));
    }

    [Fact]
    public void NewEpoch_AfterAResumePoint_IsRebuiltFromItsBatch()
    {
        Append(epoch: 1);
        _world.Do(() => Log.SaveResumePointAsync());
        Append(epoch: 2);
        FlushRecords();

        LosePower();

        Assert.Equal((2, 1, 2), (Log.LogEndOffset, Log.Epochs.EpochOf(0), Log.Epochs.EpochOf(1)));
    }

    [Fact]
    public void Flush_HasFailedBeforeARestart_ItsRecordsDoNotCountAsFlushed()
    {
        Append(epoch: 1);
        FlushRecords();
        Append(epoch: 1);
        _world.Disk.FailingFlushes = 1;
        FlushRecords();
        Assert.True(Log.IsOffline);
        _world.KillProcess();

        _world.Open(isClean: false, recoveryPoint: 1);
        Append(epoch: 2);
        FlushRecords();
        long acknowledged = Log.RecoveryPoint;
        LosePower();

        Assert.Equal((2, 2), (acknowledged, Log.LogEndOffset));
    }

    private void Append(int epoch) => _world.Do(() =>
    {
        using RecordBatchBuilder batch = new(new RecordBatchOptions());
        batch.Append(_world.NowMs, null, "value"u8.ToArray());
        Assert.True(Log.AppendAsLeader(batch.Build().ToArray(), epoch).IsSuccess);
    });

    private void FlushRecords()
    {
        _world.Do(() => Log.FlushRecordsAsync().AsTask());
        _world.Wait(100);
    }

    private void LosePower()
    {
        long point = Log.RecoveryPoint;
        _world.KillMachine(CrashLoss.Everything);
        _world.Open(isClean: false, recoveryPoint: point);
    }
}
