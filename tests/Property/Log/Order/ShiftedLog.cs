using System.Buffers.Binary;
using KRaftSharp.Log;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Property.Log.Order;

/// <summary>A log of a few segments, in which the base offset of one batch can be changed on the disk.</summary>
internal sealed class ShiftedLog
{
    private readonly List<ModelBatch> _batches = [];
    private readonly List<byte[]> _stored = [];

    public ShiftedLog(Prng random, bool hasGaps)
    {
        World = NewWorld(random);
        for (int count = random.Between(3, 12); _batches.Count < count;)
        {
            byte[] batch = LogModel.MakeBatch(random, World.NowMs, -1, -1, -1);
            RecordBatchMutator.SetBaseOffset(batch, End + (hasGaps ? random.Below(3) * random.Below(4) : 0));
            RecordBatchMutator.SetPartitionLeaderEpoch(batch, 0);
            World.Do(() => Assert.True(World.Log.AppendAsFollower(batch).IsSuccess));
            _batches.Add(new ModelBatch(batch));
            _stored.Add([.. batch]);
            World.Wait(101); // so that timestamps grow
            if (random.Below(3) == 0 || _batches.Count == count)
            {
                World.Do(World.Log.Roll);
            }
        }

        long[] starts = [.. World.Log.Segments.Select(static segment => segment.BaseOffset)];
        Segments = [.. starts.Zip(starts.Skip(1), (start, end) => new Segment(
            start, end, _batches.FindIndex(one => one.BaseOffset >= start),
            _batches.FindLastIndex(one => one.BaseOffset < end) + 1))];
    }

    public LogWorld World { get; }

    /// <summary>The batches as they were written.</summary>
    public IReadOnlyList<ModelBatch> Batches => _batches;

    /// <summary>The segments with batches. An empty one follows them.</summary>
    public Segment[] Segments { get; }

    public long End => _batches.Count == 0 ? 0 : _batches[^1].LastOffset + 1;

    /// <summary>The index of the changed batch, or -1.</summary>
    public int Victim { get; private set; } = -1;

    public long Shift { get; private set; }

    public static LogWorld NewWorld(Prng random)
    {
        LogWorld world = new(random.Fork(), new LogOptions { IndexIntervalBytes = random.Below(2) * 4096 });
        world.Open(isClean: true);
        return world;
    }

    /// <summary>Moves one batch so far that it overlaps a neighbor, or passes an end of the log.</summary>
    public void Damage(Prng random)
    {
        Victim = random.Below(_batches.Count);
        ModelBatch batch = _batches[Victim];
        long roomBefore = batch.BaseOffset - (Victim == 0 ? 0 : _batches[Victim - 1].LastOffset + 1);
        long roomAfter = (_batches.ElementAtOrDefault(Victim + 1)?.BaseOffset ?? End) - batch.LastOffset - 1;
        long excess = random.Below(4) == 0 ? 1L << random.Below(62) : random.Between(1, 9);
        Shift = random.Below(2) == 0 ? roomAfter + excess : -roomBefore - excess;
        BinaryPrimitives.WriteInt64BigEndian(_stored[Victim], batch.BaseOffset + Shift);

        Segment segment = SegmentOf(Victim);
        using IStorageFile file = World.Files.Open(
            SegmentFiles.Path(LogWorld.Directory, segment.Start, SegmentFiles.Log), StorageOpenMode.Existing);
        file.Write(_stored[Victim], Bytes(segment.From, Victim).Length);
    }

    public Segment SegmentOf(int index) => Array.Find(Segments, one => index < one.To)!;

    /// <summary>Returns the batches between two indexes as the disk has them.</summary>
    public byte[] Bytes(int from, int to) => [.. _stored[from..to].SelectMany(static batch => batch)];

    /// <summary>Returns some batches from an index on, and the start of the next one.</summary>
    public byte[] Response(int from, int limit, Prng random)
    {
        int to = Math.Min(limit, from + random.Between(1, 3));
        return [.. Bytes(from, to), .. to < limit ? _stored[to][..RecordBatchLayout.SizeUpToMagic] : []];
    }

    public long StoredFirst(int index) => _batches[index].BaseOffset + (index == Victim ? Shift : 0);

    public long StoredLast(int index) => _batches[index].LastOffset + (index == Victim ? Shift : 0);

    /// <param name="From">The index of its first batch.</param>
    /// <param name="To">The index after its last batch.</param>
    internal sealed record Segment(long Start, long End, int From, int To);
}
