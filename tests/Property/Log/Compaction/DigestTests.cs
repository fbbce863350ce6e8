using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Log.Integrity.Comparing;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Property.Log.Compaction;

/// <summary>Replicas compact at different times, so no compaction may change the digest of a compacted log.</summary>
public sealed class DigestTests
{
    private const int FewSlots = 4;
    private const int ManySlots = 1024;

    [Property(MaxTest = 60)]
    public void Digest_BeforeAndAfterAnyCleaning_IsTheSameInAnyNumberOfPasses(DoNotSize<ulong> seed)
    {
        CompactionWorld world = new(new Prng(seed.Item));
        for (int round = 0; round < 4; round++)
        {
            for (int steps = world.Rng.Below(80); steps > 0; steps--)
            {
                world.Step();
            }

            world.FinishCleaning();
            world.Commit();
            using LogSnapshot before = new(world.Log, isByKey: true, holdsFiles: true);
            world.StartCleaning();
            world.FinishCleaning();
            using LogSnapshot after = new(world.Log, isByKey: true, holdsFiles: true);
            (long from, long to) = LogBounds.Common([before.Bounds, after.Bounds])!.Value;
            DigestRange range = new(Math.Min(to, from + world.Rng.Below(20)), to, world.Rng.Between(1, 9));

            Assert.Equal(SumsOf(before, range, ManySlots), SumsOf(after, range, FewSlots));
        }
    }

    [Property(MaxTest = 100)]
    public void Table_HasMoreKeysThanSlots_GivesEachLastValueOnce(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        ulong[] keys = [.. Enumerable.Range(0, random.Between(1, 300)).Select(_ => random.NextBits() | 1UL << 32)];
        (ulong Key, long Value)[] puts =
            [.. Enumerable.Range(1, 999).Select(n => (keys[random.Below(keys.Length)], random.Below(4) > 0 ? n : 0L))];
        KeyTable table = new(maxSlots: 32);
        List<long> found = [];
        do
        {
            Array.ForEach(puts, put => table.Put(put.Key, put.Value));
            Assert.InRange(table.Values.Count(), 1, 32);
            found.AddRange(table.Values.Where(value => value != 0));
        }
        while (table.MoveNext());

        Assert.Equal(
            puts.GroupBy(put => put.Key, (_, all) => all.Last().Value).Where(value => value != 0).Order(),
            found.Order());
    }

    [Property(MaxTest = 50)]
    public void Tables_AreFullAtDifferentTimes_ShareTheSumsOfASlice(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        (KeyTable small, KeyTable large) = (new(maxSlots: 128), new(ManySlots));
        for (int value = 1; value < 500; value++)
        {
            ulong key = random.NextBits() | 1UL << 32;
            small.Put(key, value);
            large.Put(key, value);
        }

        long[] shared = small.SliceSums();
        Assert.Equal(large.SliceSums()[..shared.Length], shared);
        Assert.InRange(shared[^1], 1, large.SliceSums()[KeyTable.Slices - 1] / 2);
    }

    private static IReadOnlyList<long>? SumsOf(LogSnapshot snapshot, DigestRange range, int slots)
    {
        LogDigest digest = new(snapshot, range, salt: 7, slots);
        while (!digest.IsDone)
        {
            Assert.True(digest.StepAsync().IsCompletedSuccessfully);
        }

        Assert.Null(digest.Failure);
        return digest.Sums;
    }
}
