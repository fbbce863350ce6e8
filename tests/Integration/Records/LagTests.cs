using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary>The lag of a group in the .NET client.</summary>
[Collection(nameof(RecordsGroup))]
public sealed class LagTests(RecordsNode node) : IDisposable
{
    private readonly KafkaAdmin _admin = KafkaAdmin.Create(new() { BootstrapServers = node.Bootstrap });

    public void Dispose() => _admin.Dispose();

    [Fact]
    public async Task DescribeLag_PartitionWithoutACommit_CountsItsRecords()
    {
        await node.DoAsync("topics create lagging -p 3");
        await node.DoAsync("produce lagging -p 0", "a\nb\nc\nd\ne");
        await node.DoAsync("produce lagging -p 1", "a\nb\nc");
        await node.DoAsync("topics delete-records lagging:1 --before-offset 1");
        await node.DoAsync("groups reset-offsets laggard lagging:0 --to-offset 1 --execute");

        LagDescription lag = await _admin.Groups.DescribeLagAsync("laggard");

        Assert.Equal(6, lag.Total);
        Assert.Equal(
            [(0, 1, 5, 4), (1, null, 3, 2), (2, null, 0, 0)],
            lag.Partitions.Select(one => (one.Partition.Partition, one.Committed, one.LogEndOffset, one.Lag)));
    }

    [Fact]
    public async Task DescribeLag_UnknownGroup_Throws() => Assert.Equal(
        ErrorCode.GroupIdNotFound,
        (await Assert.ThrowsAsync<KafkaException>(() => _admin.Groups.DescribeLagAsync("nobody"))).Code);
}
