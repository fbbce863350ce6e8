namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The encrypted form of a segment's log, which is made as the store reads it.</summary>
internal sealed class EncryptedContent(IObjectContent plain, ChunkMap chunks, ChunkCipher cipher) : IObjectContent
{
    private readonly Lock _gate = new();

    // A store reads in order, in pieces that can be smaller than a chunk. So the last chunk is kept.
    private byte[]? _kept;
    private int _keptChunk = -1;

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
        _kept ??= new byte[chunks.StoredSizeOf(0)];
        if (chunk != _keptChunk)
        {
            _keptChunk = -1; // A read that fails leaves plain text behind.
            Span<byte> stored = _kept.AsSpan(0, chunks.StoredSizeOf(chunk));
            plain.Read((long)chunk * chunks.ChunkBytes, ChunkCipher.TextOf(stored));
            cipher.Seal(chunk, stored);
            _keptChunk = chunk;
        }

        return _kept;
    }
}
