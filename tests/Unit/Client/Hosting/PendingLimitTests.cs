using KRaftSharp.Client.Hosting;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

public sealed class PendingLimitTests
{
    /// <summary>All partitions but the first wait forever, and take records in a random order.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Limit_PartitionsThatNeverFinish_HoldAtMostTheLimitAndLeaveRoom(int seed)
    {
        Random random = new(seed);
        for (int round = 0; round < 100; round++)
        {
            PendingLimit limit = new(random.Next(100_000, 1_000_000), random.Next(2, 20));
            bool areSmall = random.Next(2) == 0;
            long maxRecord = areSmall ? limit.MaxBytes / (2 * limit.Partitions * limit.Partitions) : limit.MaxBytes;
            long[] held = new long[limit.Partitions];
            for (int i = 0; i < 2000; i++)
            {
                int partition = random.Next(1, held.Length);
                long total = held.Sum();
                bool accepts = limit.Accepts(total, held[partition]);
                Assert.True(accepts || held[partition] >= limit.PauseAt(total), "it would be fetched in vain");
                held[partition] += accepts ? random.NextInt64(1, maxRecord) : 0;
            }

            Assert.InRange(held.Sum(), 1, limit.MaxBytes + maxRecord);
            Assert.True(!areSmall || (limit.Accepts(held.Sum(), 0) && limit.PauseAt(held.Sum()) > 0));
        }
    }
}
