using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Operations;

/// <summary>The topics in which the cluster keeps its own state, with the warnings for a user who is about to delete,
/// empty or grow one.</summary>
/// <remarks>The schema registry's topic counts as internal here. For clients it is an ordinary topic, as in Kafka, so
/// that it can be copied.</remarks>
public static class InternalTopics
{
    public static bool Contains(string topic) => LossOf(topic) is not null;

    /// <summary>Returns the effect of deleting or emptying a topic; null for a user's topic.</summary>
    public static string? LossOf(string topic) => topic switch
    {
        SchemasTopic.Name => "All schemas are lost: records that were written with them can no longer be decoded, "
            + "and their ids are given to new schemas.",
        TopicNames.ConsumerOffsets => "All groups lose their committed offsets.",
        TopicNames.TransactionState =>
            "The state of all transactions is lost: open ones never end, and they block read_committed consumers.",
        TopicNames.ShareGroupState => "All share groups lose their progress.",
        TopicNames.RemoteLogMetadata => "The list of remote segments is lost, and with it all tiered records.",
        _ => null,
    };

    /// <summary>Returns the effect of more partitions; null for a user's topic.</summary>
    internal static string? LossByGrowthOf(string topic) => topic switch
    {
        SchemasTopic.Name => "The registry needs it to have one partition, which keeps the schemas in order.",
        _ when LossOf(topic) is { } loss => $"The number of its partitions decides where its state is found. {loss}",
        _ => null,
    };

    /// <summary>True for an internal topic whose state survives compaction.</summary>
    internal static bool IsCompacted(string topic) =>
        topic is SchemasTopic.Name or TopicNames.ConsumerOffsets or TopicNames.TransactionState;
}
