using KRaftSharp.Log.Storage;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing.Storage;

namespace KRaftSharp.Tests.Unit.Server.Hosting;

public sealed class DiskTestTests
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(2);

    private readonly MemoryStorage _disk = new();
    private readonly ManualTime _time = new();

    public DiskTestTests()
    {
        _disk.CreateDirectory("/a");
        _disk.WriteAtomically("/a/meta.properties", [1]);
    }

    [Theory]
    [InlineData(4, 250, false)]
    [InlineData(100, 10, true)]
    public async Task Run_OnADiskThatFlushesInTurn_ReportsItsTimes(int flushMs, int flushes, bool isSlow)
    {
        _disk.WriteAtomically("/a/.disk-test-of-a-killed-run", [1]);
        OnFlush(() => _time.Advance(flushMs));

        DiskTimes times = await RunAsync();

        Assert.Equal(flushes, times.One.Count);
        Assert.Equal(flushMs, times.One.QuantileMs(0.5));
        Assert.Equal(isSlow, times.IsSlow);
        Assert.Equal(64 * flushMs, times.Many.QuantileMs(0.5));
        AssertNothingIsLeft();
    }

    [Fact]
    public async Task Run_OnADiskThatSharesFlushes_FlushesNoFileOfManyByItself()
    {
        OnFlush(() => _time.Advance(10));

        DiskTimes times = await new DiskTest(new SharingDisk(_disk, _time), "/a", _time).RunAsync(Duration, default);

        Assert.Equal((10.0, 25.0), (times.One.QuantileMs(0.5), times.Many.QuantileMs(0.5)));
    }

    [Fact]
    public async Task Run_OnAnInfinitelyFastDisk_LimitsWhatItWrites()
    {
        DiskTimes times = await RunAsync();

        Assert.Equal((16_384L, 256L), (times.One.Count, times.Many.Count));
    }

    [Fact]
    public async Task Run_CanceledDuringAFlush_LeavesNothing()
    {
        using CancellationTokenSource stop = new();
        _disk.OnFlush = _ =>
        {
            stop.Cancel();
            return new TaskCompletionSource().Task;
        };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => RunAsync(stop.Token));

        AssertNothingIsLeft();
    }

    [Fact]
    public async Task Run_FlushFails_ThrowsAndLeavesNothing()
    {
        OnFlush(() => throw new StorageException("broken"));

        await Assert.ThrowsAsync<StorageException>(() => RunAsync());

        AssertNothingIsLeft();
    }

    [Fact]
    public async Task Run_FlushHangs_Ends()
    {
        TaskCompletionSource hangs = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _disk.OnFlush = _ =>
        {
            hangs.SetResult();
            return new TaskCompletionSource().Task;
        };
        Task run = RunAsync();
        await hangs.Task;

        _time.Advance(32_000);

        Assert.Contains("hangs", (await Assert.ThrowsAsync<IOException>(() => run)).Message);
    }

    [Theory]
    [InlineData("/a", "has less than 256")]
    [InlineData("/typo", "is not a directory")]
    public async Task Run_InAnUnfitDirectory_WritesNothing(string directory, string cause)
    {
        _disk.OnSpace = (_, _) => (1L << 30, 1 << 20);

        IOException error = await Assert.ThrowsAsync<IOException>(
            () => new DiskTest(_disk, directory, _time).RunAsync(Duration, default));

        Assert.Contains(cause, error.Message);
    }

    private Task<DiskTimes> RunAsync(CancellationToken cancellation = default) =>
        new DiskTest(_disk, "/a", _time).RunAsync(Duration, cancellation);

    private void OnFlush(Action action) => _disk.OnFlush = _ =>
    {
        action();
        return Task.CompletedTask;
    };

    private void AssertNothingIsLeft() => Assert.Equal(["meta.properties"], _disk.ListFiles("/a"));

    private sealed class SharingDisk(MemoryStorage memory, ManualTime time) : StorageWrapper(memory), IStorage
    {
        int IStorage.MinSharedFlushFiles => 8;

        ValueTask<bool> IStorage.TryFlushTogetherAsync(IReadOnlyList<IStorageFile> files)
        {
            time.Advance(25);
            return new(true);
        }
    }
}
