using KRaftSharp.Broker.Replication.Sessions;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>Authorizes the active partitions of a consumer's fetch, including those that only its session names. The
/// decision for an idle partition stands until the <see cref="FetchTerms"/> change.</summary>
internal static class FetchFilter
{
    /// <summary>Detaches the entries of denied topics from their replicas. The next fetch resolves them again.
    /// </summary>
    public static void Apply(List<FetchEntry> entries, TopicFilter mayRead, TopicsImage topics)
    {
        // Adjacent entries of one topic share a decision.
        for (int start = 0, end; start < entries.Count; start = end)
        {
            string? topic = TopicOf(entries[start], topics);
            end = start + 1;
            while (end < entries.Count && TopicOf(entries[end], topics) == topic)
            {
                end++;
            }

            if (topic is not null && !mayRead(topic, end - start))
            {
                for (int i = start; i < end; i++)
                {
                    entries[i].Partition = null;
                    entries[i].LookupError = ErrorCode.TopicAuthorizationFailed;
                }
            }
        }
    }

    /// <summary>Returns null for an unknown topic id. Such an entry has no replica.</summary>
    private static string? TopicOf(FetchEntry entry, TopicsImage topics) =>
        entry.Partition?.TopicPartition.Topic ?? entry.Key.Name
        ?? (topics.TryGet(entry.Key.TopicId, out TopicImage? topic) ? topic.Name : null);
}
