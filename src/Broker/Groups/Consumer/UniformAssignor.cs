using System.Collections.Immutable;
using KRaftSharp.Broker.Topics;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>Balances partitions as evenly as the subscriptions allow, with as few moves as possible.</summary>
internal static class UniformAssignor
{
    public static Dictionary<string, ImmutableSortedSet<TopicIdPartition>> Assign(AssignmentInput input) =>
        input switch
        {
            { Members.Count: 0 } => new(StringComparer.Ordinal),
            { IsHomogeneous: true } => AssignHomogeneous(input),
            _ => new HeterogeneousAssignment(input).Build(),
        };

    /// <summary>Assigns identical subscriptions with quotas that differ by at most one. The larger quotas go first to
    /// members that already fill them, then to the last of the other members.</summary>
    private static Dictionary<string, ImmutableSortedSet<TopicIdPartition>> AssignHomogeneous(AssignmentInput input)
    {
        HashSet<TopicIdPartition> partitions = [.. input.Members[0].Topics.SelectMany(
            topic => Enumerable.Range(0, input.PartitionCounts[topic]),
            static (topic, index) => new TopicIdPartition(topic, index))];
        (int quota, int larger) = Math.DivRem(partitions.Count, input.Members.Count);
        int[] quotas = [.. input.Members.Select(_ => quota)];
        ILookup<bool, int> exceeds = Enumerable.Range(0, quotas.Length)
            .ToLookup(member => input.Members[member].Target.Count(partitions.Contains) > quota);
        foreach (int member in exceeds[true].Concat(exceeds[false].Reverse()).Take(larger))
        {
            quotas[member]++;
        }

        return TopicSpread.Assign(input.Members, partitions, quotas);
    }
}
