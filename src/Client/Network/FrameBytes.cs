using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Client.Network;

/// <summary>A received frame, or a batch of it, in a pooled array. Its single owner disposes it.</summary>
internal sealed class FrameBytes(byte[] array, int length) : IDisposable
{
    private byte[]? _array = array;

    public ReadOnlyMemory<byte> Memory => _array.AsMemory(0, length);

    public int Capacity { get; } = array.Length;

    /// <summary>Exchanges a full pooled array for one of twice the size, or of the limit.</summary>
    public static byte[] Grow(byte[] full, long maxBytes)
    {
        byte[] larger = BytePool.Rent((int)Math.Min(2L * full.Length, maxBytes));
        full.CopyTo(larger, 0);
        BytePool.Return(full);
        return larger;
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _array, null) is { } rented)
        {
            BytePool.Return(rented);
        }
    }
}
