using KRaftSharp.Log.Storage;

namespace KRaftSharp.Quorum.Raft.Driver.Repair;

/// <summary>Copies a file, or a range of it, and flushes the copy.</summary>
internal static class FileCopy
{
    private const int ChunkBytes = 64 * 1024;

    public static void Write(IStorage storage, string from, string to, long start = 0, long end = long.MaxValue)
    {
        using IStorageFile source = storage.Open(from, StorageOpenMode.Read);
        using IStorageFile target = storage.Open(to, StorageOpenMode.CreateOrTruncate);
        byte[] buffer = new byte[ChunkBytes];
        end = Math.Min(end, source.Length);
        for (long position = start; position < end; position += ChunkBytes)
        {
            Span<byte> chunk = buffer.AsSpan(0, (int)Math.Min(ChunkBytes, end - position));
            target.Write(chunk[..source.Read(chunk, position)], position - start);
        }

        target.Flush();
    }
}
