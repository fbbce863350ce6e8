using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Remote.Layout;

/// <summary>A remote segment whose manifest is known. It reads the original bytes from each of the four forms.
/// Thread-safe.</summary>
/// <remarks>Every failure of the store or of an object is an <see cref="ObjectStoreException"/>.</remarks>
public sealed class StoredSegment
{
    // Neither zstd nor the encryption makes a chunk larger than this.
    private const int MaxGrowthDivisor = 64;
    private const int MaxAddedBytes = 128;

    private readonly IObjectStore _store;
    private readonly string _stem;
    private readonly Manifest _manifest;
    private readonly ChunkCipher? _cipher;

    /// <exception cref="InvalidDataException">The manifest does not describe this segment.</exception>
    internal StoredSegment(
        IObjectStore store, RemoteSegment segment, string stem, Manifest manifest, ChunkCipher? cipher)
    {
        (_store, Segment, _stem, _manifest, _cipher) = (store, segment, stem, manifest, cipher);
        if ((manifest.SegmentId ?? segment.Id) != segment.Id || Chunks.SegmentBytes != segment.SizeBytes)
        {
            throw new InvalidDataException($"it does not describe {segment}, which has {segment.SizeBytes} bytes");
        }

        if (IsPlain ? Chunks.StoredBytes != segment.SizeBytes : Alignment > LayoutOptions.MaxChunkBytes)
        {
            throw new InvalidDataException("the size of its chunks is wrong, or above the limit");
        }
    }

    public RemoteSegment Segment { get; }

    /// <summary>A read starts at a multiple of this size, and ends at one or at the segment's end.</summary>
    public int Alignment => IsPlain ? 1 : Math.Max(1, Chunks.SizeOf(0));

    /// <summary>True if the <c>.log</c> object is the segment file.</summary>
    internal bool IsPlain => !_manifest.IsCompressed && _cipher is null;

    internal long MemoryBytes => Chunks.MemoryBytes;

    private ChunkMap Chunks => _manifest.Chunks;

    private long IndexesBytes => _manifest.Indexes.Max(static one => (long)one.Position + one.Size);

    /// <summary>Checks that the records and the indexes can be read and have their sizes, with a byte of each.
    /// </summary>
    public async Task CheckSizesAsync(CancellationToken cancellation)
    {
        foreach ((string ending, long bytes) in
            new[] { (ObjectNames.Log, Chunks.StoredBytes), (ObjectNames.Indexes, IndexesBytes) })
        {
            await ReadStoredAsync(ending, 0, new byte[Math.Min(1, bytes)], bytes, cancellation);
        }
    }

    /// <summary>Fills a buffer with bytes of the segment file, with one request.</summary>
    public async Task ReadAsync(long position, Memory<byte> buffer, CancellationToken cancellation)
    {
        if (IsPlain || buffer.IsEmpty)
        {
            await ReadStoredAsync(ObjectNames.Log, position, buffer, Chunks.StoredBytes, cancellation);
            return;
        }

        int first = (int)(position / Chunks.ChunkBytes);
        int end = (int)((position + buffer.Length - 1) / Chunks.ChunkBytes) + 1;
        long storedBytes = Chunks.PositionOf(end) - Chunks.PositionOf(first);
        long maxBytes = buffer.Length + (buffer.Length / MaxGrowthDivisor) + ((long)MaxAddedBytes * (end - first));
        if (storedBytes > Math.Min(maxBytes, Array.MaxLength))
        {
            throw Damaged(ObjectNames.Manifest, "the size of its chunks is wrong");
        }

        byte[] stored = BytePool.Rent((int)storedBytes);
        try
        {
            await ReadStoredAsync(
                ObjectNames.Log, Chunks.PositionOf(first), stored.AsMemory(0, (int)storedBytes), Chunks.StoredBytes,
                cancellation);
            Restore(first, end, stored, buffer.Span);
        }
        finally
        {
            BytePool.Return(stored);
        }
    }

    /// <summary>Fills a buffer from any position, by reading the whole chunks around it.</summary>
    public async Task ReadUnalignedAsync(long position, Memory<byte> buffer, CancellationToken cancellation)
    {
        long start = position / Alignment * Alignment;
        long end = Math.Min((position + buffer.Length + Alignment - 1) / Alignment * Alignment, Segment.SizeBytes);
        if (end - start == buffer.Length)
        {
            await ReadAsync(position, buffer, cancellation);
            return;
        }

        byte[] chunks = BytePool.Rent((int)(end - start));
        try
        {
            await ReadAsync(start, chunks.AsMemory(0, (int)(end - start)), cancellation);
            chunks.AsMemory((int)(position - start), buffer.Length).CopyTo(buffer);
        }
        finally
        {
            BytePool.Return(chunks);
        }
    }

    /// <summary>Returns the bytes of an index file, or none if the segment has no such file.</summary>
    public async Task<byte[]> ReadIndexAsync(IndexKind kind, CancellationToken cancellation)
    {
        IndexPlace place = _manifest.Indexes[(int)kind];
        byte[] bytes = new byte[place.Size];
        await ReadStoredAsync(ObjectNames.Indexes, place.Position, bytes, IndexesBytes, cancellation);
        try
        {
            bytes = _cipher is null || place.Size == 0 ? bytes : _cipher.Open(bytes).ToArray();
        }
        catch (InvalidDataException error)
        {
            throw Damaged(ObjectNames.Indexes, error.Message);
        }

        return kind == IndexKind.Transaction
            && CustomMetadata.Parse(Segment.CustomMetadata).TransactionCrc is { } crc && crc != Crc32C.Compute(bytes)
            ? throw Damaged(ObjectNames.Indexes, "the checksum of its transaction index is wrong")
            : bytes;
    }

    internal int SizeOf(IndexKind kind) => _manifest.Indexes[(int)kind].Size;

    /// <param name="ending">One of <see cref="ObjectNames"/>.</param>
    internal ObjectStoreException Damaged(string ending, string detail) =>
        StoreErrors.Of(ObjectStoreError.Damaged, _store, "read", _stem + ending, detail);

    private static void Decompress(ReadOnlySpan<byte> frame, Span<byte> target)
    {
        using PayloadDecoder decoder = PayloadCodecs.Find(CompressionCodec.Zstd)!.OpenDecoder();
        while (!target.IsEmpty && decoder.Read(frame, target) is > 0 and int count)
        {
            target = target[count..];
        }

        if (!target.IsEmpty || decoder.Read(frame, stackalloc byte[1]) > 0 || decoder.Failed)
        {
            throw new InvalidDataException("it does not decompress to its size");
        }
    }

    private async Task ReadStoredAsync(
        string ending, long position, Memory<byte> buffer, long objectBytes, CancellationToken cancellation)
    {
        if (buffer.IsEmpty)
        {
            return;
        }

        ObjectRead read = await _store.ReadAsync(_stem + ending, position, buffer, cancellation);
        if (read.Count != buffer.Length || read.Size != objectBytes)
        {
            string found = read.Count > 0 ? $"{read.Size}" : $"at most {position}";
            throw Damaged(ending, $"it has {found} bytes, and its manifest says {objectBytes}");
        }
    }

    private void Restore(int first, int end, Span<byte> stored, Span<byte> target)
    {
        for (int chunk = first; chunk < end; chunk++)
        {
            try
            {
                Restore(stored[..Chunks.StoredSizeOf(chunk)], target[..Chunks.SizeOf(chunk)]);
            }
            catch (InvalidDataException error)
            {
                throw Damaged(ObjectNames.Log, $"chunk {chunk}: {error.Message}");
            }

            stored = stored[Chunks.StoredSizeOf(chunk)..];
            target = target[Chunks.SizeOf(chunk)..];
        }
    }

    private void Restore(Span<byte> stored, Span<byte> target)
    {
        Span<byte> text = _cipher is null ? stored : _cipher.Open(stored);
        if (_manifest.IsCompressed)
        {
            Decompress(text, target);
        }
        else if (text.Length != target.Length || !text.TryCopyTo(target))
        {
            throw new InvalidDataException("it has the wrong size");
        }
    }
}
