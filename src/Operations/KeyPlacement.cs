namespace KRaftSharp.Operations;

/// <summary>The one rule that finds the hash by which a topic's producers place their keys. <c>produce</c> and the
/// console use it.</summary>
/// <remarks>Of six partitions, Java puts <c>alice</c> into 3 and librdkafka into 5. A record that a tool places by the
/// wrong hash is out of order with the key's other records, and compaction never replaces their values.</remarks>
/// <param name="Hash">The hash to use. Null if the topic is compacted, and no known hash fits its keys.</param>
/// <param name="Doubt">A clause with the evidence against the default hash. Null if there is none.</param>
internal sealed record KeyPlacement(KeyHash? Hash, string? Doubt)
{
    // A key that was sent to a chosen partition fits some hash by chance. Where only the order is at stake, a hash
    // counts as found if the odds against such a chance are at least this high.
    private const int MinOdds = 30;

    private static readonly KeyPlacement Usual = new(KeyHash.Default, null);

    public static KeyPlacement Of(string topic, int partitions, bool isCompacted, NewestRecords newest)
    {
        KeyHash? found = Find(newest, partitions);
        int keys = newest.KeyHashes.Count;
        bool isCertain = found is not null && Math.Pow(partitions, keys) >= MinOdds;
        if (found == KeyHash.Default || !(isCertain || isCompacted))
        {
            return Usual;
        }

        string subject =
            keys == 1 ? $"the newest key of topic '{topic}' is" : $"the newest keys of topic '{topic}' are";
        return new(found, found is null
            ? $"{subject} in a partition that no known hash chooses"
            : $"{subject} placed by {found.Name} ({found.Clients}), not by {KeyHash.Default.Name}");
    }

    // If partitions were added after the newest records, their keys fit a smaller number of partitions.
    private static KeyHash? Find(NewestRecords newest, int partitions)
    {
        return FindFor(partitions, partitions) ?? FindFor(newest.Partition + 1, partitions - 1);

        KeyHash? FindFor(int fewest, int most) => KeyHash.All.Where((_, hash) =>
            Enumerable.Range(fewest, Math.Max(most - fewest + 1, 0)).Any(count => newest.KeyHashes.All(
                key => key[hash] % count == newest.Partition || key[hash] % partitions == newest.Partition)))
            .FirstOrDefault();
    }
}
