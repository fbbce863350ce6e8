using System.Buffers.Binary;
using FsCheck;
using FsCheck.Xunit;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tiering.Catalog;

namespace KRaftSharp.Tests.Property.Log.Remote;

/// <summary>The catalog's snapshot and records, intact and damaged.</summary>
public sealed class CatalogBytesTests
{
    [Property(MaxTest = 20)]
    public void Snapshot_EncodedAndDecoded_IsTheSame(DoNotSize<ulong> seed)
    {
        CatalogSnapshot snapshot = SnapshotOf(new Prng(seed.Item), maxSegments: 400);

        CatalogSnapshot read = Decode(BytesOf(snapshot))!;

        Assert.Equal(snapshot.TopicId, read.TopicId);
        Assert.Equal(snapshot.Positions, read.Positions);
        Assert.Equal(snapshot.Lists.Select(Describe), read.Lists.Select(Describe));
    }

    [Property(MaxTest = 300)]
    public void Snapshot_Damaged_IsIgnored(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);

        Assert.Null(Decode(Damage(BytesOf(SnapshotOf(random, maxSegments: 3)), random)));
    }

    [Property(MaxTest = 1000)]
    public void Snapshot_DamagedUnderAValidChecksum_IsIgnoredOrUsable(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        byte[] bytes = [.. Damage(BytesOf(SnapshotOf(random, maxSegments: 3))[..^4], random), 0, 0, 0, 0];
        BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(^4), Crc32C.Compute(bytes.AsSpan(..^4)));

        Assert.All(Decode(bytes)?.Lists ?? [], AssertUsable);
    }

    [Property(MaxTest = 1000)]
    public void Records_Damaged_AreSkippedOrUsable(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        RemoteSegment segment = SegmentOf(random, RemoteSegments.Flights, 1);
        using RecordBatchBuilder builder = new();
        foreach (RemoteSegmentState state in Enum.GetValues<RemoteSegmentState>()[..2])
        {
            byte[] value = SegmentRecords.Encode(segment.In(state));
            builder.Append(0, null, random.Below(2) == 0 ? value : Damage(value, random));
        }

        CatalogState catalog = new(1);
        CatalogCursor cursor = new(random.NextUuid(), 0, CatalogPosition.Start);
        catalog.TryReplace(null, cursor);
        catalog.Apply(cursor, builder.Build().Span);

        Assert.Equal(2, cursor.Position.Offset);
        Assert.All(catalog.Lists, AssertUsable);
    }

    [Property(MaxTest = 10)]
    public void List_AnyChanges_HasTheSegmentsOfAPlainList(DoNotSize<ulong> seed)
    {
        Prng random = new(seed.Item);
        (RemoteSegmentList list, List<RemoteSegment> plain) = (RemoteSegmentList.Empty, []);
        for (int step = 0; step < 400 || plain.Count > 0; step++)
        {
            if (plain.Count == 0 || (step < 400 && random.Below(4) > 0))
            {
                plain.Add(SegmentOf(random, RemoteSegments.Flights, 0) with { Id = random.NextUuid() });
                list = list.With(plain[^1].In(RemoteSegmentState.CopyStarted)).With(plain[^1]);
            }
            else
            {
                RemoteSegment old = plain[random.Below(plain.Count)];
                Assert.Equal(Describe([old]), Describe([list.Find(old.Id)!]));
                list = list.With(old.In(RemoteSegmentState.DeleteStarted));
                list = list.With(old.In(RemoteSegmentState.DeleteFinished));
                Assert.True(plain.Remove(old) && list.Find(old.Id) is null);
            }

            if (step % 100 == 0)
            {
                string expected = Describe(plain.OrderBy(one => (one.StartOffset, one.Id)));
                Assert.Equal(expected, Describe(list));
                Assert.Equal(expected, Describe(Enumerable.Range(0, list.All.Count).Select(at => list.All[at])));
            }
        }

        Assert.Empty(list.All);
    }

    private static CatalogSnapshot? Decode(byte[] bytes) =>
        CatalogSnapshot.Decode(bytes.Length, (piece, at) => bytes.AsMemory((int)at, piece.Length).CopyTo(piece));

    private static void AssertUsable(RemoteSegmentList list) => Assert.All(
        list.In([new EpochEntry(0, 0), new EpochEntry(1, 50)], 1000).From(0),
        range => Assert.InRange(range.StartOffset, 0, Math.Min(range.EndOffset, 999)));

    private static byte[] Damage(byte[] bytes, Prng random)
    {
        int at = random.Below(bytes.Length);
        return random.Below(3) switch
        {
            0 => bytes[..at],
            1 => [.. bytes[..at], (byte)(bytes[at] ^ random.Between(1, 255)), .. bytes[(at + 1)..]],
            _ => [.. bytes[..at], 0xFF, 0xFF, 0x7F, .. bytes[at..]],
        };
    }

    private static string Describe(RemoteSegmentList list) => Describe(list.All);

    private static string Describe(IEnumerable<RemoteSegment> segments) => string.Join('\n', segments.Select(one => (
        one.Partition.TopicId, one, one.MaxTimestampMs, one.SizeBytes, one.State, one.IsTxnIndexEmpty, one.BrokerId,
        one.EventTimestampMs, string.Join(' ', one.Epochs), one.CustomMetadata?.Length)));

    private static byte[] BytesOf(CatalogSnapshot snapshot)
    {
        using MemoryStream bytes = new();
        snapshot.Encode(piece => bytes.Write(piece.Span));
        return bytes.ToArray();
    }

    private static CatalogSnapshot SnapshotOf(Prng random, int maxSegments) => new(
        random.NextUuid(),
        [.. Enumerable.Range(0, 3).Select(at => new CatalogPosition(random.Below(1000), at, random.Below(2) == 0))],
        [
            .. from index in Enumerable.Range(0, random.Below(4))
               let partition = RemoteSegments.Flights with { Index = index }
               let count = random.Between(1, maxSegments)
               select RemoteSegmentList.Of(
                   [.. Enumerable.Range(0, count).Select(id => SegmentOf(random, partition, id))]),
        ]);

    private static RemoteSegment SegmentOf(Prng random, RemotePartition partition, int id) =>
        RemoteSegments.Of(id, random.Below(50), random.Between(50, 100), new(0, 0), new(1, 50)) with
        {
            Partition = partition,
            State = (RemoteSegmentState)random.Below(3),
            IsTxnIndexEmpty = random.Below(2) == 0,
            CustomMetadata = random.Below(2) == 0 ? null : new byte[random.Below(5)],
            BrokerId = random.Below(5),
            EventTimestampMs = random.Below(1000),
        };
}
