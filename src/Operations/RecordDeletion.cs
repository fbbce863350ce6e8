using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Operations;

/// <summary>The reasons for which brokers refuse to delete records. DeleteRecords cannot only validate, so a dry run
/// applies them itself.</summary>
internal static class RecordDeletion
{
    /// <summary>Returns null if the topic allows it.</summary>
    /// <param name="deletes">True if its cleanup.policy has delete.</param>
    public static RefusalException? Refusal(string topic, bool deletes, bool compacts) => topic switch
    {
        _ when TopicNames.IsInternal(topic) => new(
            ErrorCode.InvalidTopic, $"topic {topic} is internal, and cannot be emptied", "name another topic"),
        _ when !deletes => new(
            ErrorCode.None, $"topic {topic} {(compacts ? "is compacted" : "has no cleanup")}",
            "add delete to its cleanup.policy first"),
        _ => null,
    };
}
