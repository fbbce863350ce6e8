namespace KRaftSharp.Operations.Copying;

/// <summary>Recognizes the internal topics of Kafka Streams from which an application deletes the records that it has
/// processed (KIP-220).</summary>
/// <remarks>A mirror or a backup normally reports a loss if the source deletes records before they are copied. In a
/// topic such as <c>shop-totals-repartition</c> that happens all the time, and nothing is lost if the group <c>shop</c>
/// has already read them.</remarks>
internal static class StreamsTopics
{
    // The internal topics of foreign-key joins end with "-topic". Many ordinary topics do too, so a name must also
    // contain one of these parts.
    private static readonly string[] JoinParts = ["-subscription-registration-", "-subscription-response-"];

    /// <summary>Returns the ids of the groups that can own a topic, by its name GROUP-OPERATOR-ENDING.</summary>
    public static IEnumerable<string> OwnersOf(string topic) =>
        from ending in EndingsFor(topic)
        where topic.EndsWith(ending, StringComparison.Ordinal)
        from length in Enumerable.Range(0, topic.Length - ending.Length)
        where length > 0 && topic[length] == '-'
        select topic[..length];

    private static string[] EndingsFor(string topic) =>
        JoinParts.Any(part => topic.Contains(part, StringComparison.OrdinalIgnoreCase))
            ? ["-repartition", "-topic"]
            : ["-repartition"];
}
