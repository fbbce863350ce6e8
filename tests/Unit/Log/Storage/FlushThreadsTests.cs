using KRaftSharp.Log.Storage;

namespace KRaftSharp.Tests.Unit.Log.Storage;

public sealed class FlushThreadsTests
{
    [Fact]
    public async Task Flushes_BlockUntilAllHaveBegun_RunSideBySide()
    {
        using Barrier all = new(40);

        bool[] met = await Task.WhenAll(
            Enumerable.Range(0, 40).Select(_ => FlushThreads.Run(() => all.SignalAndWait(TimeSpan.FromMinutes(1)))));

        Assert.DoesNotContain(false, met);
    }

    [Fact]
    public async Task Flush_Throws_FailsItsTask() => await Assert.ThrowsAsync<StorageException>(
        () => FlushThreads.Run(static () => throw new StorageException(StorageErrorKind.Io, "/a")));
}
