using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Unit.Protocol;

public sealed class BytePoolTests
{
    // Other tests share the pool. None needs an array of about this size.
    private const int Bytes = 100_000_000;

    [Fact]
    public void Rent_AfterAHugeArrayWasReturned_ReusesItOnceForASimilarSize()
    {
        byte[] first = BytePool.Rent(Bytes);
        BytePool.Return(first);

        Assert.NotSame(first, BytePool.Rent(20_000_000));
        Assert.Same(first, BytePool.Rent(Bytes - 1000));
        Assert.NotSame(first, BytePool.Rent(Bytes));
    }
}
