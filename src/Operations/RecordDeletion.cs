using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Operations;

/// <summary>The reasons for which brokers refuse to delete records. DeleteRecords cannot only validate, and its
/// response has no message, so the CLI and the HTTP route apply them before the request.</summary>
internal static class RecordDeletion
{
    /// <summary>Returns null if the topic allows it.</summary>
    /// <param name="deletes">True if its cleanup.policy has delete.</param>
    public static RefusalException? Refusal(string topic, bool deletes, bool compacts) => topic switch
    {
        _ when TopicNames.IsInternal(topic) || (!deletes && InternalTopics.Contains(topic)) => new(
            ErrorCode.InvalidTopic, $"topic {topic} is internal, and cannot be emptied", "name another topic"),
        _ when !deletes => new(
            ErrorCode.None,
            $"topic {topic} {(compacts ? "is compacted (cleanup.policy=compact)" : "has an empty cleanup.policy")}, so "
            + "brokers refuse to delete its records",
            $"set cleanup.policy={(compacts ? "compact,delete" : "delete")}, delete the records, and set the policy "
            + "back. Meanwhile, retention.ms and retention.bytes delete old records too"),
        _ => null,
    };
}
