using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Log;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Property.Log;

/// <summary>A read of a damaged log gives the right batches or an error, and an intact log gives no error.</summary>
public sealed class DamagedReadTests
{
    private const int SegmentBytes = 12_000; // small enough for each read to compare all checksums

    [Property(MaxTest = 300)]
    public void Read_SegmentIsDamaged_GivesTheRightBatchesOrAKnownError(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        bool hasGaps = random.Below(3) == 0;
        LogWorld world = Write(random, hasGaps, out List<ModelBatch> batches);
        RestartSometimes(world, random);
        int chosen = random.Below(world.Log.SegmentCount - 1);
        (long from, long to) = (world.Log.Segments[chosen].BaseOffset, world.Log.Segments[chosen + 1].BaseOffset);
        using (IStorageFile file = world.Files.Open(world.Log.Segments[chosen].File.Path, StorageOpenMode.Existing))
        {
            Spoil(file, batches.FindAll(batch => batch.BaseOffset >= from && batch.BaseOffset < to), hasGaps, random);
        }

        RestartSometimes(world, random);

        List<long> failed = ReadEachOffset(world.Log, batches, random);

        Assert.NotEmpty(failed);
        Assert.All(failed, offset => Assert.InRange(offset, from, to - 1));
        Assert.Contains(world.Log.Damage, range => range.Segment == from);
        Assert.False(world.Log.IsOffline);
    }

    [Property(MaxTest = 200)]
    public void Scan_SegmentIsDamaged_NamesOnlyThatSegment(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        bool hasGaps = random.Below(3) == 0;
        LogWorld world = Write(random, hasGaps, out List<ModelBatch> batches);
        RestartSometimes(world, random);
        Assert.Empty(world.Log.Scan());
        int chosen = random.Below(world.Log.SegmentCount);
        (long from, long to) = (world.Log.Segments[chosen].BaseOffset, world.Log.Segments[chosen].NextOffset);
        using (IStorageFile file = world.Files.Open(world.Log.Segments[chosen].File.Path, StorageOpenMode.Existing))
        {
            Spoil(file, batches.FindAll(batch => batch.BaseOffset >= from && batch.BaseOffset < to), hasGaps, random);
        }

        Assert.Equal([FindingKind.Damaged], world.Log.Scan().Select(one => one.Kind).Distinct());
        Assert.All(world.Log.Damage, range => Assert.True(range.FirstOffset >= from && range.EndOffset <= to));
    }

    [Property(MaxTest = 100)]
    public void Read_GapsAndDamagedIndexes_AreNoDamage(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        LogWorld world = Write(random, hasGaps: true, out List<ModelBatch> batches);
        world.Close();
        foreach (string name in world.Files.ListFiles(LogWorld.Directory))
        {
            using IStorageFile file = world.Files.Open($"{LogWorld.Directory}/{name}", StorageOpenMode.Existing);
            if (name.EndsWith("index", StringComparison.Ordinal) && file.Length > 0)
            {
                Flip(file, random.Below((int)file.Length), random);
            }
        }

        world.Open(isClean: true, recoveryPoint: batches[^1].LastOffset + 1);

        Assert.Empty(ReadEachOffset(world.Log, batches, random));
        Assert.All(world.Log.Scan(), one => Assert.Equal(FindingKind.Rebuilt, one.Kind));
        Assert.Empty(world.Log.Scan());
        Assert.Empty(ReadEachOffset(world.Log, batches, random));
        Assert.Empty(world.Log.Damage);
    }

    private static LogWorld Write(Prng random, bool hasGaps, out List<ModelBatch> batches)
    {
        LogWorld world = new(
            random.Fork(), new LogOptions { SegmentBytes = SegmentBytes, IndexIntervalBytes = random.Below(2000) });
        world.Open(isClean: true);
        batches = [];
        while (world.Log.SegmentCount < 3)
        {
            byte[] batch = LogModel.MakeBatch(random, world.NowMs, -1, -1, -1);
            RecordBatchMutator.SetBaseOffset(batch, world.Log.LogEndOffset + (hasGaps ? random.Below(3) : 0));
            RecordBatchMutator.SetPartitionLeaderEpoch(batch, 0);
            world.Do(() => Assert.True(world.Log.AppendAsFollower(batch).IsSuccess));
            batches.Add(new ModelBatch(batch));
            world.Wait(101); // so that timestamps grow
        }

        return world;
    }

    private static void RestartSometimes(LogWorld world, Prng random)
    {
        if (random.Below(2) == 0)
        {
            long end = world.Log.LogEndOffset;
            world.Close();
            world.Open(isClean: true, recoveryPoint: end);
        }
    }

    /// <summary>Spares what nothing can verify: the leader epoch, and a base offset beside a gap.</summary>
    private static void Spoil(IStorageFile file, List<ModelBatch> batches, bool hasGaps, Prng random)
    {
        int index = random.Below(batches.Count);
        (int start, int size) = (batches.Take(index).Sum(batch => batch.Bytes.Length), batches[index].Bytes.Length);
        switch (random.Below(5))
        {
            case 0:
                file.Truncate(start + (random.Below(2) * random.Below(size)));
                break;
            case 1:
                int at = start + random.Below(RecordBatchLayout.HeaderSize);
                file.Write(new byte[Math.Min(4096, file.Length - at)], at);
                break;
            case 2:
                Flip(file, start + random.Between(hasGaps ? RecordBatchLayout.LengthAt : 5, 11), random);
                break;
            default:
                int end = random.Below(2) == 0 ? RecordBatchLayout.BaseTimestampAt : size;
                Flip(file, start + random.Between(RecordBatchLayout.MagicAt, end - 1), random);
                break;
        }
    }

    private static void Flip(IStorageFile file, int position, Prng random)
    {
        Span<byte> one = [0];
        file.Read(one, position);
        one[0] ^= (byte)(1 << random.Below(8));
        file.Write(one, position);
    }

    /// <summary>Checks each read against the batches that were written. Returns the offsets that fail.</summary>
    private static List<long> ReadEachOffset(PartitionLog log, List<ModelBatch> batches, Prng random)
    {
        List<long> failed = [];
        for (long offset = 0; offset <= batches[^1].LastOffset; offset++)
        {
            int next = batches.FindIndex(batch => batch.LastOffset >= offset);
            long upper = batches[random.Between(next, batches.Count - 1)].LastOffset + 1;
            using LogReadResult read = log.Read(offset, random.Below(SegmentBytes), upper, minOneBatch: true);
            if (read.Error == ErrorCode.CorruptMessage)
            {
                failed.Add(offset);
                continue;
            }

            RecordBatchEnumerator found = new(read.Records.Span);
            while (found.MoveNext())
            {
                Assert.True(found.Current.Bytes.SequenceEqual(batches[next++].Bytes), $"wrong batch from {offset}");
                Assert.True(found.Current.LastOffset < upper, $"the read from {offset} passes {upper}");
            }

            Assert.True(found.BytesUsed > 0, $"no batch and no error at {offset}");
        }

        return failed;
    }
}
