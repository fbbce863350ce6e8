using System.Buffers;
using System.Numerics;

namespace KRaftSharp.Protocol.Primitives;

/// <summary>A pool for arrays whose size a peer decides. Thread-safe.</summary>
/// <remarks>
/// The shared pool keeps one array of every size for each thread and dozens for each core, so a few large requests
/// would fill the heap with unused arrays. Large arrays are therefore kept by weak references: they are reused until
/// the garbage collector needs their memory. The largest ones are not rounded up, and serve only similar sizes.
/// </remarks>
public static class BytePool
{
    /// <summary>The size up to which a rented array is rounded up to a power of two.</summary>
    public const int MaxRoundedBytes = 1 << MaxRoundedLog2;

    private const int MaxSharedLog2 = 20;
    private const int MaxRoundedLog2 = 24;

    private static readonly Stack<WeakReference<byte[]>>[] Large =
        [.. new int[MaxRoundedLog2 - MaxSharedLog2].Select(static _ => new Stack<WeakReference<byte[]>>())];

    private static readonly List<WeakReference<byte[]>> Huge = [];

    /// <summary>The limit of the heap: 75 % of the container's memory, the machine's memory, or GCHeapHardLimit.
    /// </summary>
    public static long HeapLimitBytes { get; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    public static byte[] Rent(int minBytes) =>
        minBytes <= 1 << MaxSharedLog2 ? ArrayPool<byte>.Shared.Rent(minBytes) : RentLarge(minBytes);

    public static void Return(byte[] array)
    {
        if (array.Length <= 1 << MaxSharedLog2)
        {
            ArrayPool<byte>.Shared.Return(array);
        }
        else if (array.Length <= MaxRoundedBytes)
        {
            lock (Large)
            {
                StackOf(array.Length).Push(new WeakReference<byte[]>(array));
            }
        }
        else
        {
            lock (Huge)
            {
                Huge.RemoveAll(static kept => !kept.TryGetTarget(out _));
                Huge.Add(new WeakReference<byte[]>(array));
            }
        }
    }

    private static byte[] RentLarge(int bytes)
    {
        if (bytes <= MaxRoundedBytes)
        {
            bytes = (int)BitOperations.RoundUpToPowerOf2((uint)bytes);
            lock (Large)
            {
                while (StackOf(bytes).TryPop(out WeakReference<byte[]>? kept))
                {
                    if (kept.TryGetTarget(out byte[]? array))
                    {
                        return array;
                    }
                }
            }
        }
        else if (TakeHuge(bytes) is { } huge)
        {
            return huge;
        }

        return GC.AllocateUninitializedArray<byte>(bytes);
    }

    // Reuses an array above MaxRoundedBytes that is at most an eighth larger than needed. Without reuse, a few such
    // arrays as garbage would fill a small heap, and the garbage collection would pause all threads.
    private static byte[]? TakeHuge(int bytes)
    {
        lock (Huge)
        {
            for (int i = Huge.Count - 1; i >= 0; i--)
            {
                if (Huge[i].TryGetTarget(out byte[]? kept) && kept.Length >= bytes && kept.Length - bytes <= bytes / 8)
                {
                    Huge.RemoveAt(i);
                    return kept;
                }
            }

            return null;
        }
    }

    private static Stack<WeakReference<byte[]>> StackOf(int bytes) =>
        Large[BitOperations.Log2((uint)bytes) - MaxSharedLog2 - 1];
}
