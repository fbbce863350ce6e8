using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Tests.Unit.Server.Hosting;

public sealed class GcPausesTests
{
    [Fact]
    public void NextMs_LargeOldHeapWithoutANewPause_ExpectsAFullCollection()
    {
        byte[][] old = [.. Enumerable.Range(0, 1024).Select(_ => new byte[64 * 1024])];
        GC.Collect();
        GC.Collect();
        GC.Collect();
        GcPauses pauses = new();
        pauses.NextMs();

        Assert.InRange(pauses.NextMs(), 16, long.MaxValue);
        GC.KeepAlive(old);
    }
}
