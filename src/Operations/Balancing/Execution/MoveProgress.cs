using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Operations.Balancing.Execution;

/// <summary>The bytes that the new replicas of a running move have, and those that they still lack.</summary>
internal readonly record struct MoveProgress(long CopiedBytes, long LagBytes)
{
    /// <summary>Asks the live brokers of some moves, and the <paramref name="others"/>, for their sizes and free space.
    /// A broker that does not respond is left out.</summary>
    public static async Task<Dictionary<int, BrokerDisks>> DisksAsync(
        IBalanceCluster cluster, ClusterState state, IReadOnlyCollection<PlannedMove> moves, IEnumerable<int> others)
    {
        TopicPartition[] partitions = [.. moves.Select(move => move.Partition)];
        Dictionary<int, Task<BrokerDisks>> calls = moves.SelectMany(move => MoveQueue.BrokersOf(move, state))
            .Union(others).Where(state.IsLive).ToDictionary(id => id, id => cluster.DescribeDirsAsync(id, partitions));
        Dictionary<int, BrokerDisks> disks = [];
        foreach ((int id, Task<BrokerDisks> call) in calls)
        {
            try
            {
                disks[id] = await call;
            }
            catch (Client.KafkaException)
            {
                // The broker is left out of this step. It will either be fenced soon, or respond in the next step.
            }
        }

        return disks;
    }

    public static MoveProgress Of(PlannedMove move, IReadOnlyDictionary<int, BrokerDisks> disks)
    {
        long size = move.Current.Max(SizeOn) ?? move.SizeBytes;
        return new(
            move.Adding.Sum(id => Math.Min(SizeOn(id) ?? 0, move.SizeBytes)),
            move.Adding.Sum(id => Math.Max(0, size - (SizeOn(id) ?? 0))));

        long? SizeOn(int id) =>
            disks.TryGetValue(id, out BrokerDisks? one) && one.Sizes.TryGetValue(move.Partition, out long bytes)
                ? bytes
                : null;
    }
}
