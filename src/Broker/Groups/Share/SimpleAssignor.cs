using System.Collections.Immutable;
using KRaftSharp.Broker.Groups.Consumer;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Groups.Share;

/// <summary>Kafka's share group assignor. A partition may have several members. Members get nearly equal numbers of
/// partitions and keep their current ones if the balance allows.</summary>
internal static class SimpleAssignor
{
    public const string Name = "simple";

    /// <param name="members">The members in assignment order.</param>
    /// <param name="assignable">The partitions of each topic that may be assigned.</param>
    public static Dictionary<string, ImmutableSortedSet<TopicIdPartition>> Assign(
        IReadOnlyList<AssignmentInput.Member> members, IReadOnlyDictionary<Uuid, IReadOnlyList<int>> assignable)
    {
        Dictionary<string, SortedSet<TopicIdPartition>> assignment = members.ToDictionary(
            member => member.Id, _ => new SortedSet<TopicIdPartition>(), StringComparer.Ordinal);
        bool isHomogeneous = members.All(member => member.Topics.Count == members[0].Topics.Count
            && !member.Topics.Except(members[0].Topics).Any());
        Uuid[] topics = [.. members.SelectMany(member => member.Topics).Distinct()];
        if (isHomogeneous)
        {
            List<TopicIdPartition> partitions = PartitionsOf(topics, assignable);
            if (topics.Length > 1 && partitions.Count >= members.Count)
            {
                // With at least as many partitions as members, each partition gets only one member. Spread each topic
                // evenly, or all partitions of a busy topic could go to few members.
                return TopicSpread.Assign(members, partitions, Quotas(partitions.Count, members.Count));
            }

            Spread(members, partitions, new HashSet<Uuid>(topics), assignment);
        }
        else
        {
            foreach (Uuid topic in topics)
            {
                Spread(
                    [.. members.Where(member => member.Topics.Contains(topic))], PartitionsOf([topic], assignable),
                    new HashSet<Uuid> { topic }, assignment);
            }
        }

        return assignment.ToDictionary(
            member => member.Key, member => member.Value.ToImmutableSortedSet(), StringComparer.Ordinal);
    }

    private static List<TopicIdPartition> PartitionsOf(
        IEnumerable<Uuid> topics, IReadOnlyDictionary<Uuid, IReadOnlyList<int>> assignable) =>
        [.. topics.SelectMany(topic => (assignable.GetValueOrDefault(topic) ?? [])
            .Select(index => new TopicIdPartition(topic, index)))];

    /// <summary>Distributes partitions among members that subscribe to all of them.</summary>
    private static void Spread(
        IReadOnlyList<AssignmentInput.Member> members, List<TopicIdPartition> partitions, HashSet<Uuid> topics,
        Dictionary<string, SortedSet<TopicIdPartition>> assignment)
    {
        if (members.Count == 0)
        {
            return;
        }

        // First compute how many members share each partition, and from that how many partitions each member gets. Six
        // members and four partitions give two members for each partition, and eight places to divide.
        int sharing = partitions.Count == 0 ? 0 : (members.Count + partitions.Count - 1) / partitions.Count;
        int[] quotas = Quotas(sharing * partitions.Count, members.Count);
        Dictionary<TopicIdPartition, List<int>> holders = [];
        int[] counts = new int[members.Count];
        for (int i = 0; i < members.Count; i++)
        {
            TopicIdPartition[] had = [.. members[i].Target.Where(partition => topics.Contains(partition.TopicId))];
            counts[i] = Math.Min(had.Length, quotas[i]);
            foreach (TopicIdPartition partition in had[^counts[i]..])
            {
                Holders(holders, partition).Add(i);
            }
        }

        foreach (List<int> held in holders.Values)
        {
            while (held.Count > sharing)
            {
                counts[held[0]]--;
                held.RemoveAt(0);
            }
        }

        Fill(partitions, sharing, quotas, counts, holders);
        foreach ((TopicIdPartition partition, List<int> held) in holders)
        {
            foreach (int member in held)
            {
                assignment[members[member].Id].Add(partition);
            }
        }
    }

    private static void Fill(
        List<TopicIdPartition> partitions, int sharing, int[] quotas, int[] counts,
        Dictionary<TopicIdPartition, List<int>> holders)
    {
        LinkedList<int> unfilled = new(Enumerable.Range(0, quotas.Length).Where(i => counts[i] < quotas[i]));
        LinkedListNode<int>? next = unfilled.First;
        bool hasGiven = false;
        foreach (TopicIdPartition partition in partitions)
        {
            List<int> held = Holders(holders, partition);
            while (held.Count < sharing && (next is not null || hasGiven) && unfilled.Count > 0)
            {
                if (next is null)
                {
                    next = unfilled.First!;
                    hasGiven = false;
                }

                LinkedListNode<int> taken = next;
                next = next.Next;
                if (held.Contains(taken.Value))
                {
                    continue;
                }

                held.Add(taken.Value);
                hasGiven = true;
                if (++counts[taken.Value] == quotas[taken.Value])
                {
                    unfilled.Remove(taken);
                }
            }
        }
    }

    private static List<int> Holders(Dictionary<TopicIdPartition, List<int>> holders, TopicIdPartition partition)
    {
        if (!holders.TryGetValue(partition, out List<int>? held))
        {
            holders[partition] = held = [];
        }

        return held;
    }

    /// <summary>Equal parts of a total, rounded so that they add up to it.</summary>
    private static int[] Quotas(int total, int count)
    {
        int[] quotas = new int[count];
        for (int i = 0; i < count; i++)
        {
            quotas[i] = Ceiling(total, i + 1, count) - Ceiling(total, i, count);
        }

        return quotas;
    }

    private static int Ceiling(int total, int part, int count) => (int)((((long)total * part) + count - 1) / count);
}
