using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Handlers;

/// <summary>A reassignment that keeps a replica whose broker is away.</summary>
public sealed class ReassignmentEndTests
{
    [Theory]
    [InlineData(2, new[] { 1, 2, 3 }, 0)]
    [InlineData(2, new[] { 3, 2 }, 0)]
    [InlineData(3, new[] { 1, 2 }, 1)]
    public void Reassignment_KeepsAFencedReplica_EndsUnlessTheIsrWouldShrink(int replicas, int[] target, int pending)
    {
        ManualCluster cluster = new ManualCluster().WithOrders(replicas: replicas);
        cluster.Fence(2);

        cluster.Call<AlterPartitionReassignmentsResponse>(new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = Orders.Name, Partitions = [new() { Replicas = [.. target] }] }],
        });
        cluster.Advance(5000);

        var listed = cluster.Call<ListPartitionReassignmentsResponse>(new ListPartitionReassignmentsRequest());
        Assert.Equal(pending, listed.Topics.Count);
        Assert.Contains(3, cluster.Nodes[0].Image.Topics.Partition(Orders.Name, 0)!.Isr);
    }
}
