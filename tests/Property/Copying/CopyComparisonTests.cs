using KRaftSharp.Log.Integrity.Comparing;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Property.Copying;

/// <summary>The comparisons of a copy with its source, against a plain comparison of their records.</summary>
public sealed class CopyComparisonTests
{
    private const int End = 120;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(GeneratedValues.First(0), 4)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Offsets_AnyBatchesAndResponses_NameExactlyTheRecordsThatDiffer(int seed)
    {
        Prng random = new((ulong)seed);
        for (int round = 0; round < 200; round++)
        {
            Entry[] source = Draw(random, End + 10), copy = Spoil(source, random);
            long start = random.Below(10);
            OffsetComparison comparison = new(End) { Start = start };
            ulong batching = random.NextBits();
            Queue<byte[]> theirs = new(Batches(source, new(batching), 1));
            Queue<byte[]> ours = new(Batches(copy, random.Below(2) == 0 ? new(batching) : random, 2));
            while (comparison.Position < End)
            {
                Fill(comparison.Source, theirs, random);
                Fill(comparison.Copy, ours, random);
                comparison.Run();
            }

            long[] expected =
            [
                .. source.Except(copy).Concat(copy.Except(source)).Select(one => one.Offset)
                    .Where(offset => offset >= start && offset < End).Distinct().Order(),
            ];
            IEnumerable<long> named = source.Concat(copy).Select(one => one.Offset).Distinct().Order()
                .Where(offset => comparison.Differences.Any(range => offset >= range.First && offset < range.End));
            Assert.Equal(expected, named);
        }
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Keys_CompactedIndependently_DifferExactlyWhereALastRecordDoes(int seed)
    {
        Prng random = new((ulong)seed);
        for (int round = 0; round < 200; round++)
        {
            Entry[] written = Draw(random, End + random.Below(8));
            Entry[] source = Compact(written, random);
            Entry[] copy = Compact(Spoil([.. written.Where(one => one.Offset < End)], random), random);
            (IReadOnlyList<CopyDifference> found, _) = CompareKeys(source, copy, random.Between(8, 50), random);

            HashSet<byte> later = [.. source.Where(one => one.Offset >= End).Select(one => one.Key)];
            Entry[] theirs = Live(source, later), ours = Live(copy, later);
            HashSet<byte> differing = [.. theirs.Except(ours).Concat(ours.Except(theirs)).Select(one => one.Key)];
            Assert.Equal(
                differing.Select(key => source.Concat(copy).Where(one => one.Key == key).Max(one => one.Offset))
                    .Distinct().Order(),
                found.SelectMany(
                    range => Enumerable.Range((int)range.First, (int)(range.End - range.First)), (_, at) => (long)at));
        }
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 80)]
    [InlineData(80, 0)]
    public void Keys_EqualAndTenTimesTheMemory_ReadTheSourceOnce(int cleanedInSource, int cleanedInCopy)
    {
        // 40 tombstones that can expire, and then two records for each of 40 other keys.
        Entry[] written =
        [
            .. Enumerable.Range(0, End).Select(at => at < 40
                ? new Entry(at, at, (byte)(100 + at), null)
                : new Entry(at, at, (byte)(at % 40), 1)),
        ];

        var (found, passes) = CompareKeys(written[cleanedInSource..], written[cleanedInCopy..], maxKeys: 4, new(1));

        Assert.Equal((0, 1), (found.Count, passes));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Lacks_AnyNumber_FitTheirValueAndStillCoverEachOffset(int seed)
    {
        Prng random = new((ulong)seed);
        foreach (int count in (int[])[3, 100, 3000])
        {
            Lack[] lacks =
            [
                .. from _ in Enumerable.Range(0, count)
                   let first = random.Below(100_000)
                   select new Lack(
                       LackKind.Differs, random.Below(count / 3), first, first + 1 + random.Below(9),
                       Mirror: new string('m', 249)),
            ];

            byte[] value = LackList.Encode(lacks);

            List<Lack> stored = LackList.Decode(value);
            Assert.InRange(value.Length, 1, MirrorKeys.MaxValueBytes);
            Assert.Equal(stored, LackList.Join([.. stored, .. stored]));
            Assert.All(lacks, lack => Assert.Contains(stored, one =>
                (one.Partition == lack.Partition || one.Partition < 0)
                && one.First <= lack.First && one.End >= lack.End));
            Assert.Empty(LackList.Decode(value.AsMemory(0, random.Below(value.Length))));
        }
    }

    private static (IReadOnlyList<CopyDifference> Found, int Passes) CompareKeys(
        Entry[] source, Entry[] copy, int maxKeys, Prng random)
    {
        KeyComparison keys = new(new(0, End, DigestRange.MaxParts), (long)random.NextBits(), maxKeys);
        List<byte[]> theirs = Batches(source, random, 1), ours = Batches(copy, random, 2);
        int passes = 0;
        do
        {
            (OffsetComparison pass, Queue<byte[]> there, Queue<byte[]> here) = (new(End, keys), new(theirs), new(ours));
            while (pass.Position < End)
            {
                Fill(pass.Source, there, random);
                Fill(pass.Copy, here, random);
                pass.Run();
                if (keys.IsFull || pass.Position == End)
                {
                    ours.ForEach(bytes => keys.Review(View(bytes)));
                    keys.EndReview();
                }
            }

            theirs.ForEach(bytes => keys.Close(View(bytes), End));
            passes++;
        }
        while (keys.EndPass(start: 0));
        return (keys.Differences, passes);

        static RecordBatchView View(byte[] bytes) =>
            RecordBatchView.TryParse(bytes, out RecordBatchView batch) ? batch : throw new InvalidDataException();
    }

    private static Entry[] Draw(Prng random, int end) =>
    [
        .. from offset in Enumerable.Range(0, end)
           where random.Below(6) > 0
           select new Entry(offset, offset, (byte)random.Below(40), random.Below(5) == 0 ? null : (byte)offset),
    ];

    private static Entry[] Spoil(Entry[] entries, Prng random)
    {
        List<Entry> spoiled = [.. entries];
        for (int faults = random.Below(4); faults > 0; faults--)
        {
            int at = random.Below(spoiled.Count - 5);
            Entry old = spoiled[at];
            switch (random.Below(4))
            {
                case 0:
                    spoiled.RemoveRange(at, random.Between(1, 4));
                    break;
                case 1 when spoiled[at + 1].Offset > old.Offset + 1:
                    spoiled.Insert(at + 1, old with { Offset = old.Offset + 1 });
                    break;
                case 2:
                    spoiled[at] = old with { Timestamp = 999 };
                    break;
                default:
                    spoiled[at] = old with { Value = old.Value is null ? (byte)0 : null };
                    break;
            }
        }

        return [.. spoiled];
    }

    private static Entry[] Compact(Entry[] entries, Prng random)
    {
        // A tombstone expires together with the earlier records of its key.
        Entry[] expired = Array.FindAll(entries, one => one.Value is null && random.Below(3) == 0);
        return Array.FindAll(entries, one => !expired.Any(last => last.Key == one.Key && last.Offset >= one.Offset)
            && (random.Below(2) == 0 || Array.FindLast(entries, other => other.Key == one.Key) == one));
    }

    private static Entry[] Live(Entry[] entries, HashSet<byte> later) =>
    [
        .. entries.GroupBy(one => one.Key, (_, same) => same.Last())
            .Where(one => one.Value is not null && !later.Contains(one.Key)),
    ];

    private static List<byte[]> Batches(Entry[] entries, Prng random, long producerId)
    {
        List<byte[]> batches = [];
        for (int at = 0; at < entries.Length;)
        {
            using RecordBatchBuilder batch = new(new RecordBatchOptions
            {
                BaseOffset = entries[at].Offset,
                ProducerId = producerId,
                ProducerEpoch = 0,
                BaseSequence = 0,
            });
            int last = Math.Min(entries.Length, at + random.Between(1, 5));
            do
            {
                Entry one = entries[at++];
                ReadOnlyMemory<byte>? value = one.Value is { } some ? new[] { some } : default(ReadOnlyMemory<byte>?);
                batch.Append(one.Timestamp, new[] { one.Key }, value);
            }
            while (at < last && entries[at].Offset == entries[at - 1].Offset + 1);
            batches.Add(batch.Build().ToArray());
        }

        return batches;
    }

    private static void Fill(OffsetComparison.Side side, Queue<byte[]> log, Prng random)
    {
        for (int left = side.IsEmpty ? random.Between(1, 4) : 0; left > 0 && log.TryDequeue(out byte[]? bytes); left--)
        {
            Assert.True(RecordBatchView.TryParse(bytes, out RecordBatchView batch));
            side.Batches.Enqueue(bytes);
            side.ReadTo = batch.NextOffset;
        }

        side.ReadTo = log.Count == 0 ? long.MaxValue : side.ReadTo;
    }

    private sealed record Entry(long Offset, long Timestamp, byte Key, byte? Value);
}
