namespace KRaftSharp.Protocol.Topics;

/// <summary>Merges the repeated topics and partitions of a request as Kafka does. A repeated partition keeps the
/// position of its first occurrence and the data of its last. A topic without partitions is dropped.</summary>
public static class RequestTopics
{
    /// <param name="topics">Their lists of partitions are changed in place.</param>
    /// <param name="repeated">Receives the partitions that occur more than once. Optional.</param>
    public static List<TTopic> Merge<TTopic, TKey, TPartition>(
        List<TTopic> topics,
        Func<TTopic, TKey> keyOf,
        Func<TTopic, List<TPartition>> partitionsOf,
        Func<TPartition, int> indexOf,
        HashSet<(TKey Topic, int Partition)>? repeated = null)
        where TKey : notnull
    {
        if (topics is [var only] && IsAscending(partitionsOf(only), indexOf))
        {
            return topics;
        }

        List<TTopic> merged = new(topics.Count);
        Dictionary<TKey, int> ordinalOf = [];

        // The key has the topic's ordinal instead of its name, so that the table holds no object references. Otherwise
        // each collection of the young generation would scan a large table, even one that is garbage.
        Dictionary<(int Topic, int Partition), int> placeOf = [];
        foreach (TTopic topic in topics)
        {
            List<TPartition> named = partitionsOf(topic);
            if (named.Count == 0)
            {
                continue;
            }

            TKey key = keyOf(topic);
            if (!ordinalOf.TryGetValue(key, out int ordinal))
            {
                ordinalOf.Add(key, ordinal = merged.Count);
                merged.Add(topic);
                named = [.. named];
                partitionsOf(topic).Clear();
            }

            List<TPartition> kept = partitionsOf(merged[ordinal]);
            foreach (TPartition partition in named)
            {
                int index = indexOf(partition);
                if (placeOf.TryGetValue((ordinal, index), out int place))
                {
                    kept[place] = partition;
                    repeated?.Add((key, index));
                }
                else
                {
                    placeOf.Add((ordinal, index), kept.Count);
                    kept.Add(partition);
                }
            }
        }

        return merged;
    }

    /// <summary>True for at least one partition, in ascending order and so without a repetition.</summary>
    private static bool IsAscending<TPartition>(List<TPartition> partitions, Func<TPartition, int> indexOf)
    {
        for (int i = 1; i < partitions.Count; i++)
        {
            if (indexOf(partitions[i - 1]) >= indexOf(partitions[i]))
            {
                return false;
            }
        }

        return partitions.Count > 0;
    }
}
