using System.Collections.Immutable;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Groups.Consumer;

/// <summary>Brings members with equal subscriptions to their quotas with the fewest moves, and chooses those moves so
/// that each topic is spread about evenly. A member that has its quota keeps its partitions.</summary>
/// <remarks>A quota is the number of partitions that a member should have. Members above theirs are givers, and those
/// below are takers. Say one member has all four partitions of a busy topic and all four of a quiet one, and a second
/// member joins. Any four partitions would satisfy the quotas, also the whole busy topic. This class moves two of
/// each.</remarks>
internal static class TopicSpread
{
    /// <param name="quotas">The number of partitions for each member. They add up to all partitions.</param>
    public static Dictionary<string, ImmutableSortedSet<TopicIdPartition>> Assign(
        IReadOnlyList<AssignmentInput.Member> members, IEnumerable<TopicIdPartition> partitions, int[] quotas)
    {
        HashSet<TopicIdPartition> unowned = [.. partitions];
        Holder[] holders =
            [.. members.Select((member, i) => new Holder([.. member.Target.Where(unowned.Remove)], quotas[i]))];
        Holder[] givers = [.. holders.Where(static holder => holder.Room < 0)];
        Holder[] takers = [.. holders.Where(static holder => holder.Room > 0)];
        ChooseReleases(givers, takers, unowned);

        TopicIdPartition[] open = [.. unowned.Order(), .. givers.SelectMany(static giver => giver.Release())];
        foreach (IGrouping<Uuid, TopicIdPartition> topic in open.GroupBy(static partition => partition.TopicId)
            .OrderByDescending(static topic => topic.Count()))
        {
            Deal(topic.Key, [.. topic], [.. takers.Where(static taker => taker.Room > 0)]);
        }

        return members.Zip(holders).ToDictionary(
            static pair => pair.First.Id, static pair => pair.Second.Partitions.ToImmutableSortedSet(),
            StringComparer.Ordinal);
    }

    /// <summary>Decides how many partitions of each topic each giver releases. It takes one at a time, from the giver
    /// and topic whose count is furthest above that of the average taker.</summary>
    private static void ChooseReleases(Holder[] givers, Holder[] takers, HashSet<TopicIdPartition> unowned)
    {
        Dictionary<Uuid, int> ofTakers = CountByTopic(unowned.Concat(takers.SelectMany(taker => taker.Partitions)));
        PriorityQueue<(Holder Giver, Uuid Topic), int> queue = new(givers.SelectMany(
            static giver => giver.Counts.Keys, (giver, topic) => ((giver, topic), Rank(giver, topic))));
        while (queue.TryDequeue(out (Holder Giver, Uuid Topic) next, out int rank))
        {
            (Holder giver, Uuid topic) = next;
            if (giver.Room == 0 || giver.Counts[topic] == 0)
            {
                continue;
            }

            // A move can make the ranks of other entries outdated. A rank only grows, so such an entry never comes
            // first too late. When it does come first, it is queued again with its current rank.
            if (rank == Rank(giver, topic))
            {
                giver.Change(topic, -1);
                ofTakers[topic] = ofTakers.GetValueOrDefault(topic) + 1;
            }

            queue.Enqueue(next, Rank(giver, topic));
        }

        int Rank(Holder giver, Uuid topic) => (ofTakers.GetValueOrDefault(topic) / takers.Length) - giver.Counts[topic];
    }

    /// <summary>Gives the partitions of a topic that have no owner to the takers that have the fewest partitions of
    /// that topic.</summary>
    private static void Deal(Uuid topic, ReadOnlySpan<TopicIdPartition> open, Holder[] takers)
    {
        int[] shares = new int[takers.Length];
        PriorityQueue<int, (int, int, int)> queue = new(takers.Select((_, i) => (i, Rank(i))));
        for (int left = open.Length; left > 0; left--)
        {
            int next = queue.Dequeue();
            shares[next]++;
            takers[next].Change(topic, 1);
            if (takers[next].Room > 0)
            {
                queue.Enqueue(next, Rank(next));
            }
        }

        // Each taker gets a consecutive range of the partitions. For a single topic, that gives the same assignment as
        // Kafka's.
        for (int i = 0; i < takers.Length; i++)
        {
            takers[i].Partitions.AddRange(open[..shares[i]]);
            open = open[shares[i]..];
        }

        (int, int, int) Rank(int i) => (takers[i].Counts.GetValueOrDefault(topic), -takers[i].Room, i);
    }

    private static Dictionary<Uuid, int> CountByTopic(IEnumerable<TopicIdPartition> partitions) =>
        partitions.CountBy(static partition => partition.TopicId).ToDictionary();

    private sealed class Holder(List<TopicIdPartition> held, int quota)
    {
        public List<TopicIdPartition> Partitions { get; private set; } = held;

        /// <summary>The number of partitions of each topic that the member will have after the planned moves.</summary>
        public Dictionary<Uuid, int> Counts { get; } = CountByTopic(held);

        /// <summary>The number of partitions that the member lacks of its quota. Negative if it has too many.</summary>
        public int Room { get; private set; } = quota - held.Count;

        public void Change(Uuid topic, int by)
        {
            Counts[topic] = Counts.GetValueOrDefault(topic) + by;
            Room -= by;
        }

        /// <summary>Removes and returns the partitions that exceed the planned <c>Counts</c> of their topics.</summary>
        public IEnumerable<TopicIdPartition> Release()
        {
            ILookup<Uuid, TopicIdPartition> topics = Partitions.ToLookup(static partition => partition.TopicId);
            Partitions = [.. topics.SelectMany(topic => topic.Take(Counts[topic.Key]))];
            return topics.SelectMany(topic => topic.Skip(Counts[topic.Key]));
        }
    }
}
