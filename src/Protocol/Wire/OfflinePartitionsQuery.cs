using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Protocol;

/// <summary>Asks the active controller about the partitions without a leader. The carrier is
/// ListPartitionReassignments, which brokers forward. It needs Describe on the cluster and changes nothing.</summary>
public static class OfflinePartitionsQuery
{
    public static ListPartitionReassignmentsRequest NewRequest(int timeoutMs, int maxPartitions) => new()
    {
        TimeoutMs = timeoutMs,
        Topics = [],
        UnknownTags = TaggedMessages.ToFields(new OfflinePartitionsData { MaxPartitions = maxPartitions }),
    };

    /// <summary>Returns the number of partitions to describe, or null for an ordinary request.</summary>
    public static int? LimitOf(ListPartitionReassignmentsRequest request) =>
        TaggedMessages.Read<OfflinePartitionsData>(request.UnknownTags)?.MaxPartitions;

    public static ListPartitionReassignmentsResponse NewResponse(OfflinePartitionsData data) =>
        new() { ErrorMessage = null, UnknownTags = TaggedMessages.ToFields(data) };

    /// <summary>Returns null for the response of Apache Kafka or an older release.</summary>
    public static OfflinePartitionsData? Read(ListPartitionReassignmentsResponse response) =>
        TaggedMessages.Read<OfflinePartitionsData>(response.UnknownTags);
}
