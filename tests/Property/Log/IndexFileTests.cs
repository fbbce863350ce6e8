using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Log;
using KRaftSharp.Log.Indexes;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Log;

/// <summary>An index of many pages, against a list.</summary>
public sealed class IndexFileTests
{
    [Property(MaxTest = 40)]
    public void Lookup_AfterAppendsTruncationsAndLoads_FindsTheFloor(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        IStorage disk = new LogWorld(random.Fork(), LogOptions.Default).Files;
        TimeIndex index = new(disk, "/data", baseOffset: 0);
        List<(long Time, long Offset)> model = [];
        for (int step = 0; step < 12; step++)
        {
            Append(index, model, random);
            if (random.Below(3) == 0)
            {
                index.File.Write();
                byte[] padded = [.. disk.ReadAllBytes(index.File.Path), .. new byte[random.Below(9000)]];
                disk.WriteAtomically(index.File.Path, padded);
                index = new(disk, "/data", baseOffset: 0);
                Assert.True(index.File.TryLoad(mayBeTorn: true));
            }

            long end = model[^1].Offset + 1 - (random.Below(3) == 0 ? random.Below((int)model[^1].Offset) : 0);
            index.TruncateToOffset(end);
            model.RemoveAll(entry => entry.Offset >= end);
            Assert.Equal(model.Count, index.Count);
            for (int i = 0; i < 30 && model.Count > 0; i++)
            {
                long time = model[random.Below(model.Count)].Time + random.Between(-1, 1);
                Assert.Equal(model.FindLast(entry => entry.Time <= time), index.Lookup(time) ?? default);
            }
        }
    }

    [Property(MaxTest = 60)]
    public void Find_InAnyBytes_EndsWithEntriesOnTheRightSides(DoNotSize<ulong> seed)
    {
        Random random = new((int)seed.Item);
        IStorage disk = new LogWorld(new Prng(seed.Item), LogOptions.Default).Files;
        using IndexFile index = new(disk, "/data", 0, SegmentFiles.OffsetIndex, random.Next(2) == 0 ? 8 : 12);
        byte[] bytes = new byte[random.Next(50_000)];
        random.NextBytes(bytes);
        disk.WriteAtomically(index.Path, bytes);
        Assert.True(index.TryLoad(mayBeTorn: true));
        disk.WriteAtomically(index.Path, bytes.AsSpan(0, random.Next(bytes.Length)));

        for (int shift = 0; shift < 64; shift++)
        {
            long target = random.NextInt64(long.MinValue, long.MaxValue) >> shift;
            IndexSearch found = index.Find(target);
            Assert.False(found.Floor?.Key > target || found.Above?.Key <= target);
        }
    }

    private static void Append(TimeIndex index, List<(long Time, long Offset)> model, Prng random)
    {
        int spread = 1 << random.Below(20);
        for (int count = random.Between(1, 900); count > 0; count--)
        {
            (long time, long offset) = model.LastOrDefault();
            model.Add((time + 1 + random.Below(spread), offset + 1 + random.Below(5)));
            index.AppendIfGreater(model[^1].Time, model[^1].Offset);
        }
    }
}
