namespace KRaftSharp.Server.Copying;

/// <summary>The internal topics from which Kafka Streams deletes the records that it has processed (KIP-220). A copy
/// that misses those records has lost nothing.</summary>
internal static class StreamsTopics
{
    // The second is for foreign-key joins.
    private static readonly string[] Endings = ["-repartition", "-topic"];

    /// <summary>Returns the ids of the groups that can own a topic, by its name GROUP-OPERATOR-ENDING.</summary>
    public static IEnumerable<string> OwnersOf(string topic) =>
        from ending in Endings
        where topic.EndsWith(ending, StringComparison.Ordinal)
        from length in Enumerable.Range(0, topic.Length - ending.Length)
        where length > 0 && topic[length] == '-'
        select topic[..length];
}
