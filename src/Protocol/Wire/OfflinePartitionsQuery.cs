using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Protocol;

/// <summary>Asks the active controller about the partitions without a leader. The carrier is
/// ListPartitionReassignments, which brokers forward. It needs Describe on the cluster and changes nothing.</summary>
public static class OfflinePartitionsQuery
{
    public static ListPartitionReassignmentsRequest NewRequest(int timeoutMs) => new()
    {
        TimeoutMs = timeoutMs,
        Topics = [],
        UnknownTags = TaggedMessages.ToFields(new OfflinePartitionsData()),
    };

    public static bool IsIn(ListPartitionReassignmentsRequest request) =>
        TaggedMessages.Read<OfflinePartitionsData>(request.UnknownTags) is not null;

    public static ListPartitionReassignmentsResponse NewResponse(OfflinePartitionsData data) =>
        new() { ErrorMessage = null, UnknownTags = TaggedMessages.ToFields(data) };

    /// <summary>Returns null for the response of Apache Kafka or an older release.</summary>
    public static OfflinePartitionsData? Read(ListPartitionReassignmentsResponse response) =>
        TaggedMessages.Read<OfflinePartitionsData>(response.UnknownTags);
}
