using System.Buffers.Binary;
using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Log.Order;

/// <summary>The last batch of a log has no neighbor after it. The end of a clean shutdown takes its place, or else the
/// leader's log.</summary>
public sealed class CleanEndTests
{
    [Property(MaxTest = 200)]
    public void Start_OffsetOfTheLastBatchIsChanged_RestoresIt(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        (LogWorld world, ModelBatch last) = WriteAndClose(random);
        long distance = random.Below(2) == 0 ? random.Between(1, 9) : 1L << random.Below(62);
        Shift(world, last, random.Below(2) == 0 ? distance : -distance);

        world.Open(isClean: true, recoveryPoint: last.LastOffset + 1);

        Assert.Equal(last.LastOffset + 1, world.Log.LogEndOffset);
        using LogReadResult read = world.Log.Read(last.BaseOffset, 1, last.LastOffset + 1, minOneBatch: true);
        Assert.Equal(last.Bytes, read.Records.ToArray());
    }

    [Property(MaxTest = 100)]
    public void Start_CheckpointIsOld_KeepsAllBatches(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        (LogWorld world, ModelBatch last) = WriteAndClose(random);

        world.Open(isClean: true, recoveryPoint: random.Below((int)last.LastOffset + 1));

        Assert.Equal(last.LastOffset + 1, world.Log.LogEndOffset);
    }

    [Property(MaxTest = 100)]
    public void Truncate_OffsetOfTheLastBatchHasGrownBeforeAnUncleanStart_LeavesNoGap(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        (LogWorld world, ModelBatch last) = WriteAndClose(random);
        Shift(world, last, 1L << random.Below(20));
        world.Open(isClean: false, unconfirmedEnd: long.MaxValue);

        world.Do(() => world.Log.TruncateTo(last.LastOffset + 1));

        Assert.Equal(last.BaseOffset, world.Log.LogEndOffset);
    }

    private static void Shift(LogWorld world, ModelBatch last, long distance)
    {
        byte[] offset = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(offset, last.BaseOffset + distance);
        using IStorageFile file = world.Files.Open(
            SegmentFiles.Path(LogWorld.Directory, 0, SegmentFiles.Log), StorageOpenMode.Existing);
        file.Write(offset, file.Length - last.Bytes.Length);
    }

    private static (LogWorld World, ModelBatch Last) WriteAndClose(Prng random)
    {
        LogWorld world = ShiftedLog.NewWorld(random);
        byte[] batch = [];
        for (int left = random.Between(1, 12); left > 0; left--)
        {
            batch = LogModel.MakeBatch(random, world.NowMs, -1, -1, -1);
            world.Do(() => Assert.True(world.Log.AppendAsLeader(batch, 0).IsSuccess));
        }

        world.Close();
        return (world, new ModelBatch(batch));
    }
}
