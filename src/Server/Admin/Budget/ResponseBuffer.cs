using System.Buffers;
using System.Numerics;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Server.Admin.Budget;

/// <summary>The body of a response, in pooled chunks that are leased before they are taken. Not thread-safe.</summary>
/// <remarks>A write throws <see cref="BudgetException"/> if the memory is not available.</remarks>
internal sealed class ResponseBuffer(MemoryLease memory) : IBufferWriter<byte>, IDisposable
{
    private const int FirstChunkBytes = 4096;

    // Arrays of this size are outside the young generations, so garbage collections do not copy them.
    private const int MaxChunkBytes = 128 * 1024;

    private readonly List<(byte[] Array, int Used)> _chunks = [];

    public long Length { get; private set; }

    public IEnumerable<ReadOnlyMemory<byte>> Chunks =>
        _chunks.Select(chunk => new ReadOnlyMemory<byte>(chunk.Array, 0, chunk.Used));

    public void Advance(int count)
    {
        if (count > 0)
        {
            _chunks[^1] = (_chunks[^1].Array, _chunks[^1].Used + count);
            Length += count;
        }
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_chunks.Count == 0 || _chunks[^1].Array.Length - _chunks[^1].Used < Math.Max(1, sizeHint))
        {
            int size = Math.Max(sizeHint, (int)Math.Clamp(Length, FirstChunkBytes, MaxChunkBytes));
            TurnMeter.Spend(size);
            memory.Add(size <= BytePool.MaxRoundedBytes ? BitOperations.RoundUpToPowerOf2((uint)size) : size);
            _chunks.Add((BytePool.Rent(size), 0));
        }

        return _chunks[^1].Array.AsMemory(_chunks[^1].Used);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>Keeps only the given number of bytes at the start, and frees the chunks after them.</summary>
    public void Truncate(long length)
    {
        while (_chunks.Count > 0 && Length - _chunks[^1].Used >= length)
        {
            (byte[] array, int used) = _chunks[^1];
            _chunks.RemoveAt(_chunks.Count - 1);
            Length -= used;
            memory.TryResize(Math.Max(0, memory.Bytes - array.Length));
            BytePool.Return(array);
        }

        if (Length > length)
        {
            _chunks[^1] = (_chunks[^1].Array, _chunks[^1].Used - (int)(Length - length));
            Length = length;
        }
    }

    public void Dispose()
    {
        Truncate(0);
        memory.Dispose();
    }
}
