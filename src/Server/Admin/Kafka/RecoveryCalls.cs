using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Requests about partitions without a leader.</summary>
internal static class RecoveryCalls
{
    private const int TimeoutMs = 2000;

    /// <summary>Describes the first partitions without a leader, or returns null if the active controller gives no
    /// description.</summary>
    public static async Task<OfflinePartitionsData?> TryDescribeAsync(KafkaGateway kafka, int maxPartitions)
    {
        try
        {
            return await kafka.CallAnyAsync(
                OwnRequests.OfflinePartitions(TimeoutMs, maxPartitions),
                (ListPartitionReassignmentsResponse response) =>
                    OwnMessages.OfflinePartitions.Read(response.UnknownTags));
        }
        catch (AdminHttpException)
        {
            return null;
        }
    }
}
