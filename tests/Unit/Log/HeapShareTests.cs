using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Remote.Layout;

namespace KRaftSharp.Tests.Unit.Log;

public sealed class HeapShareTests
{
    [Theory]
    [InlineData(256L, 1, 32)]
    [InlineData(256L, 4, 8)]
    [InlineData(8192L, 1, 128)]
    [InlineData(null, 1, 128)]
    public void KeyMaps_OfAllThreads_TakeAtMostAnEighth(long? heapMb, int threads, long mapMb) => Assert.Equal(
        mapMb << 20, CleanerBuffers.Of(new() { HeapLimitBytes = heapMb << 20, Threads = threads }).MapBytes);

    [Fact]
    public void KeyMap_LimitJustAboveADoubling_NeverHoldsTwoLargeTables()
    {
        const int MaxBytes = 17_000 * KeyOffsetMap.EntrySize;
        byte[] key = new byte[sizeof(int)];
        KeyOffsetMap map = new();
        map.Reset(MaxBytes, 0.9);

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; !map.IsFull && BitConverter.TryWriteBytes(key, i); i++)
        {
            map.Put(key, i);
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, MaxBytes, 2 * MaxBytes);
    }

    [Theory]
    [InlineData(64, 1, 2)]
    [InlineData(384, 4, 3)]
    [InlineData(1536, 16, 8)]
    public void Uploads_ByTheHeapLimit_AreFewer(long heapMb, int segments, int parts) => Assert.Equal(
        (segments, parts),
        (UploadMemory.MaxSegments(heapMb << 20, new()), UploadMemory.MaxParts(heapMb << 20, 8 << 20)));
}
