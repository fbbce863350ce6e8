using KRaftSharp.Server.Admin.Usage;

namespace KRaftSharp.Tests.Unit.Server.Admin.Usage;

public sealed class ClusterUsageTests
{
    [Theory]
    [InlineData(10, 10)]
    [InlineData(1000, 2)]
    public async Task OneGroup_ReadTenTimes_RenewsOnlyItsCoordinatorAndALargeOneSeldom(int groups, int renewals)
    {
        ManualTime time = new();
        int[] taken = [0, 0];
        CachedSample<NodeUsage>[] samples = [new(() => TakeAsync(0), time), new(() => TakeAsync(1), time)];
        await Task.WhenAll(samples.Select(one => one.GetAsync()));

        for (int read = 0; read < 10; read++)
        {
            time.Advance(2001);
            Assert.Equal(1, (await ClusterUsage.FindAsync(samples, "1-7"))?.Node);
        }

        Assert.Null(await ClusterUsage.FindAsync(samples, "new"));
        Assert.Equal([1, 1 + renewals], taken);

        Task<NodeUsage?> TakeAsync(int node)
        {
            taken[node]++;
            return Task.FromResult<NodeUsage?>(new(node, null,
                [.. Enumerable.Range(0, groups)
                    .Select(i => new GroupUsage($"{node}-{i}", "", "Empty", node, [], []))]));
        }
    }
}
