using System.Buffers;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Segments;

/// <summary>The bytes of a segment file from the start of a batch on.</summary>
/// <param name="BaseOffset">The first offset of that batch.</param>
internal sealed record SegmentTail(IStorageFile File, long Position, long End, long BaseOffset)
{
    private const int ChunkBytes = 1024 * 1024;

    /// <summary>Copies the bytes to the start of another file, with zeros for bad blocks, and flushes it.</summary>
    public void CopyTo(IStorageFile copy)
    {
        using IMemoryOwner<byte> buffer = MemoryPool<byte>.Shared.Rent(ChunkBytes);
        for (long at = Position; at < Math.Min(End, File.Length);)
        {
            Span<byte> chunk = buffer.Memory.Span[..(int)Math.Min(ChunkBytes, End - at)];
            int count = File.Read(chunk, at);
            copy.Write(chunk[..count], at - Position);
            at += count > 0 ? count : WornFile.BlockBytes - (at % WornFile.BlockBytes);
        }

        copy.Flush();
    }
}
