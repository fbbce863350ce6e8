using System.Numerics;
using KRaftSharp.Log.Indexes;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>A remote segment as the cache holds it: the sources of its parts, and the places at which its latest reads
/// ended. Thread-safe.</summary>
internal sealed class OpenSegment(StoredSegment stored)
{
    private const int ManifestBytes = 1024;
    private const int MaxMarks = 16;

    private readonly List<(long Offset, int Position)> _marks = [];
    private readonly Lock _gate = new();

    public RemoteSegment Segment => stored.Segment;

    public static PartSource SourceOf(SegmentStore store, RemoteSegment segment) => new(
        new PartKey(segment.Id, PartKind.Manifest), ManifestBytes, async cancellation =>
        {
            StoredSegment opened = await store.OpenAsync(segment, cancellation);
            return (new OpenSegment(opened), ManifestBytes + opened.MemoryBytes);
        });

    /// <summary>Returns the key of the block that holds a position. A block consists of whole chunks.</summary>
    public PartKey BlockAt(int position, int blockBytes)
    {
        int size = Math.Max(1, blockBytes / stored.Alignment) * stored.Alignment;
        int start = position / size * size;
        return new PartKey(Segment.Id, PartKind.Block, start, Math.Min(size, Segment.SizeBytes - start));
    }

    public PartSource SourceOf(PartKey block)
    {
        // The stored chunks need a second array until they are restored.
        long bytes = BitOperations.RoundUpToPowerOf2((uint)block.Length);
        return new PartSource(block, stored.IsPlain ? bytes : 3 * bytes, async cancellation =>
        {
            byte[] array = BytePool.Rent(block.Length);
            try
            {
                await stored.ReadAsync(block.Position, array.AsMemory(0, block.Length), cancellation);
                return (array, bytes);
            }
            catch
            {
                BytePool.Return(array);
                throw;
            }
        });
    }

    /// <summary>Returns the source of an index: its bytes, or the entries of the transaction index.</summary>
    public PartSource SourceOf(IndexKind kind) => new(
        new PartKey(Segment.Id, PartKind.Index, (int)kind), stored.SizeOf(kind), async cancellation =>
        {
            byte[] bytes = await stored.ReadIndexAsync(kind, cancellation);
            return (kind == IndexKind.Transaction ? AbortsIn(bytes) : (object)bytes, bytes.Length);
        });

    /// <summary>Returns the position of the batches from an offset on, if a recent read ended there.</summary>
    public int? MarkOf(long offset)
    {
        lock (_gate)
        {
            return _marks.FindIndex(mark => mark.Offset == offset) is >= 0 and int at ? _marks[at].Position : null;
        }
    }

    public void Mark(long offset, int position)
    {
        lock (_gate)
        {
            _marks.RemoveRange(0, _marks.Count - Math.Min(_marks.Count, MaxMarks - 1));
            _marks.Add((offset, position));
        }
    }

    /// <inheritdoc cref="StoredSegment.Damaged"/>
    public ObjectStoreException Damaged(string ending, string detail) => stored.Damaged(ending, detail);

    private AbortedTransaction[] AbortsIn(byte[] index) =>
        AbortedIndex.TryParse(index, Segment.StartOffset, Segment.EndOffset + 1)
        ?? throw Damaged(ObjectNames.Indexes, "its transaction index does not fit the segment");
}
