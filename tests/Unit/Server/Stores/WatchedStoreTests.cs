using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Tiering.Stores;

namespace KRaftSharp.Tests.Unit.Server.Stores;

public sealed class WatchedStoreTests
{
    private readonly ManualTime _time = new();
    private readonly StoreFaults _faults = new();
    private readonly WatchedStore _store;

    public WatchedStoreTests() =>
        _store = new(new FaultyStore(new MemoryStore(_time), _time, new Prng(1)) { Faults = _faults }, _time);

    [Theory]
    [InlineData(ObjectStoreError.Unavailable, "Down")]
    [InlineData(ObjectStoreError.NoStore, "Down")]
    [InlineData(ObjectStoreError.Denied, "Denied")]
    [InlineData(ObjectStoreError.Full, "Full")]
    public async Task Judge_FailedWrite_LastsUntilAWriteSucceeds(ObjectStoreError error, string fault)
    {
        _faults.Outage = error;
        Exception failure = await Assert.ThrowsAsync<ObjectStoreException>(() => WriteAsync(10));
        _faults.Heal();
        await Assert.ThrowsAsync<ObjectStoreException>(() => _store.ReadAsync("missing", 0, new byte[1], default));

        Assert.Equal((Enum.Parse<StoreFault>(fault), failure.Message), _store.Judge());
        await WriteAsync(10);
        Assert.Equal((StoreFault.None, null), _store.Judge());
    }

    [Fact]
    public async Task Judge_FullStoreTakesASmallObject_StaysFullForAWhile()
    {
        _faults.Outage = ObjectStoreError.Full;
        await Assert.ThrowsAsync<ObjectStoreException>(() => WriteAsync(1000));
        _faults.Heal();

        await WriteAsync(10);
        Assert.Equal(StoreFault.Full, _store.Judge().Fault);
        _time.Advance(121_000);
        await WriteAsync(10);
        Assert.Equal(StoreFault.None, _store.Judge().Fault);
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(4_000_000, false)]
    public async Task Judge_CallOfFiveSeconds_IsSlowUnlessItIsLarge(int bytes, bool isSlow)
    {
        TaskCompletionSource released = new();
        _faults.Before = (_, _) => released.Task;
        Task write = WriteAsync(bytes);
        _time.Advance(5000);

        Assert.Equal(isSlow, _store.Judge().Fault == StoreFault.Slow);
        released.SetResult();
        await write;
        Assert.Equal(isSlow, _store.Judge().Fault == StoreFault.Slow);
        await WriteAsync(bytes);
        Assert.Equal(StoreFault.None, _store.Judge().Fault);
    }

    private Task WriteAsync(int bytes) => _store.WriteAsync("a", new BytesContent(new byte[bytes]), default);
}
