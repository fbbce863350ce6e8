using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;

namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The places of a segment's chunks in its <c>.log</c> object.</summary>
/// <remarks>The factories throw <see cref="InvalidDataException"/> for numbers that describe no object.</remarks>
internal sealed class ChunkMap
{
    private const int MaxListedChunks = 1 << 22;
    private const int ListOverhead = 13;

    private long[]? _positions;

    private ChunkMap(int chunkBytes, int segmentBytes)
    {
        Require(chunkBytes > 0 && segmentBytes >= 0);
        (ChunkBytes, SegmentBytes) = (chunkBytes, segmentBytes);
        Count = (int)((segmentBytes + (long)chunkBytes - 1) / chunkBytes);
    }

    /// <summary>The size of a chunk in the segment. The last can be smaller.</summary>
    public int ChunkBytes { get; }

    public int SegmentBytes { get; }

    public int Count { get; }

    /// <summary>The stored size of each chunk but the last; 0 if they differ.</summary>
    public int StoredChunkBytes { get; private init; }

    /// <summary>The size of the object.</summary>
    public long StoredBytes { get; private set; }

    public long MemoryBytes => sizeof(long) * (_positions?.LongLength ?? 0);

    /// <summary>Maps chunks that each grow by the same number of bytes.</summary>
    public static ChunkMap Growing(int chunkBytes, int segmentBytes, int addedBytes) => Fixed(
        chunkBytes, segmentBytes, chunkBytes + addedBytes,
        segmentBytes == 0 ? 0 : ((segmentBytes - 1) % chunkBytes) + 1 + addedBytes);

    public static ChunkMap Fixed(int chunkBytes, int segmentBytes, int storedChunkBytes, int lastStoredBytes)
    {
        Require(storedChunkBytes > 0 && lastStoredBytes >= 0);
        ChunkMap map = new(chunkBytes, segmentBytes) { StoredChunkBytes = storedChunkBytes };
        map.StoredBytes = map.Count == 0 ? 0 : ((map.Count - 1L) * storedChunkBytes) + lastStoredBytes;
        return map;
    }

    /// <param name="list">A zstd frame of: the count, a base, a width, all sizes but the last as their distance from
    /// the base, and the last size. With one chunk there is no base and no width.</param>
    public static ChunkMap Variable(int chunkBytes, int segmentBytes, ReadOnlySpan<byte> list)
    {
        ChunkMap map = new(chunkBytes, segmentBytes);
        using PooledBytes sizes = new();
        Require(map.Count <= MaxListedChunks && PayloadCodecs.TryDecompress(
            CompressionCodec.Zstd, list, sizes, ListOverhead + (sizeof(int) * map.Count))
            == DecompressionResult.Complete);
        if (map.Count > 0)
        {
            map._positions = PositionsIn(sizes.WrittenMemory, map.Count);
            map.StoredBytes = map._positions[^1];
        }

        return map;
    }

    /// <param name="chunk">Up to <see cref="Count"/>, which gives the end.</param>
    public long PositionOf(int chunk) =>
        chunk == Count ? StoredBytes : _positions?[chunk] ?? ((long)chunk * StoredChunkBytes);

    /// <summary>Returns the size of a chunk in the segment.</summary>
    public int SizeOf(int chunk) => Math.Min(ChunkBytes, SegmentBytes - (chunk * ChunkBytes));

    public int StoredSizeOf(int chunk) => (int)(PositionOf(chunk + 1) - PositionOf(chunk));

    private static long[] PositionsIn(ReadOnlyMemory<byte> list, int count)
    {
        WireReader reader = new(list);
        Require(reader.ReadInt32() == count);
        (int least, int width) = count > 1 ? (reader.ReadInt32(), reader.ReadInt8()) : (0, 1);
        Require(least >= 0 && width is >= 1 and <= sizeof(int) && (count - 1) * width <= list.Length);
        long[] positions = new long[count + 1];
        for (int chunk = 0; chunk < count - 1; chunk++)
        {
            long distance = 0;
            foreach (byte digit in reader.ReadRaw(width).Span)
            {
                distance = (distance << 8) | digit;
            }

            Require(least + distance <= int.MaxValue);
            positions[chunk + 1] = positions[chunk] + least + distance;
        }

        int last = reader.ReadInt32();
        Require(last >= 0 && !reader.HasError);
        positions[count] = positions[count - 1] + last;
        return positions;
    }

    private static void Require(bool holds)
    {
        if (!holds)
        {
            throw new InvalidDataException("its list of chunks is not valid");
        }
    }
}
