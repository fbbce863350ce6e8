using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Testing;

/// <summary>Finds and moves the leader of a partition.</summary>
internal sealed class Leadership(KafkaTestCluster cluster, TopicPartition partition)
{
    /// <summary>Waits for a leader that runs.</summary>
    public async Task<TestNode> FindAsync(CancellationToken limit)
    {
        TestNode? leader = null;
        await Wait.PollAsync(
            () => Task.FromResult((leader = cluster.Nodes.FirstOrDefault(
                node => node.IsRunning && Newest()?.Leader == node.Id)) is not null),
            limit);
        return leader!;
    }

    /// <summary>Makes another replica the preferred one, and elects it, as an operator does.</summary>
    /// <exception cref="InvalidOperationException">No other replica runs and is in sync.</exception>
    public async Task<TestNode> MoveAsync(CancellationToken limit)
    {
        TestNode old = await FindAsync(limit);
        PartitionRegistration state = Newest()!;
        TestNode next =
            cluster.Nodes.FirstOrDefault(node => node != old && node.IsRunning && state.Isr.Contains(node.Id))
            ?? throw new InvalidOperationException(
                $"the leader of {partition} cannot move: no other replica runs and is in sync. Start three nodes");
        PartitionAdmin admin = cluster.Own.Admin.Partitions;
        Dictionary<TopicPartition, IReadOnlyList<int>?> order =
            new() { [partition] = [.. state.Replicas.Prepend(next.Id).Distinct()] };
        (await admin.ReassignAsync(order, limit)).ThrowIfAnyFailed();
        (await admin.ElectLeadersAsync(ElectionType.Preferred, [partition], limit)).ThrowIfAnyFailed();
        await Wait.PollAsync(
            () => Task.FromResult(
                StateAt(old.Node?.Image)?.Leader != old.Id && StateAt(next.Node?.Image)?.Leader == next.Id),
            limit);
        return next;
    }

    // A node that is paused or cut off has old metadata.
    private PartitionRegistration? Newest() => StateAt(
        cluster.Nodes.Select(node => node.Node?.Image).MaxBy(image => image?.Provenance.EndOffset));

    private PartitionRegistration? StateAt(MetadataImage? image) =>
        image is not null && image.Topics.TryGet(partition.Topic, out TopicImage? topic)
            ? topic.Partitions.GetValueOrDefault(partition.Partition)
            : null;
}
