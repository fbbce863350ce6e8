using System.Buffers;

namespace KRaftSharp.Quorum.Raft.Driver.Context;

/// <summary>A pooled buffer. <see cref="Dispose"/> returns it to the pool.</summary>
internal sealed class PooledChunk(int size) : IDisposable
{
    private byte[]? _buffer = ArrayPool<byte>.Shared.Rent(size);

    public Memory<byte> Memory => _buffer.AsMemory(0, size);

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _buffer, null) is { } buffer)
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
