namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The encrypted form of a segment's log, which is made as the store reads it.</summary>
internal sealed class EncryptedContent(IObjectContent plain, ChunkMap chunks, ChunkCipher cipher) : IObjectContent
{
    // A store reads in pieces that are smaller than a chunk, at several places side by side.
    private const int MaxKeptChunks = 8;
    private const int MaxKeptBytes = 32 * 1024 * 1024;

    private readonly int _maxKept = Math.Clamp(MaxKeptBytes / chunks.ChunkBytes, 1, MaxKeptChunks);
    private readonly List<(int Chunk, byte[] Bytes)> _kept = [];
    private readonly Lock _gate = new();

    public long Length => chunks.StoredBytes;

    public void Read(long position, Span<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            int chunk = (int)(position / chunks.StoredChunkBytes);
            int skipped = (int)(position - chunks.PositionOf(chunk));
            int count = Math.Min(buffer.Length, chunks.StoredSizeOf(chunk) - skipped);
            lock (_gate)
            {
                Encrypted(chunk).AsSpan(skipped, count).CopyTo(buffer);
            }

            position += count;
            buffer = buffer[count..];
        }
    }

    private byte[] Encrypted(int chunk)
    {
        int at = _kept.FindIndex(kept => kept.Chunk == chunk);
        bool isKept = at >= 0;
        byte[] bytes;
        if (isKept || _kept.Count == _maxKept)
        {
            bytes = _kept[Math.Max(at, 0)].Bytes;
            _kept.RemoveAt(Math.Max(at, 0));
        }
        else
        {
            bytes = new byte[chunks.StoredSizeOf(0)];
        }

        if (!isKept)
        {
            Span<byte> stored = bytes.AsSpan(0, chunks.StoredSizeOf(chunk));
            plain.Read((long)chunk * chunks.ChunkBytes, ChunkCipher.TextOf(stored));
            cipher.Seal(chunk, stored);
        }

        _kept.Add((chunk, bytes));
        return bytes;
    }
}
