using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.Topics;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Server.Admin.Kafka;

/// <summary>Requests about the metadata quorum.</summary>
internal static class QuorumCalls
{
    /// <summary>Describes the quorum, or returns null if no leader responds.</summary>
    public static async Task<QuorumData?> TryDescribeAsync(KafkaGateway kafka)
    {
        try
        {
            return await DescribeAsync(kafka);
        }
        catch (AdminHttpException)
        {
            return null;
        }
    }

    /// <exception cref="AdminHttpException">There is no active controller. The message has the cause.</exception>
    public static async Task<QuorumData> DescribeAsync(KafkaGateway kafka)
    {
        await kafka.RequireControllerAsync();
        DescribeQuorumRequest request = new()
        {
            Topics =
            [
                new DescribeQuorumRequest.TopicData
                {
                    TopicName = TopicNameRules.ClusterMetadata,
                    Partitions = [new DescribeQuorumRequest.PartitionData { PartitionIndex = 0 }],
                },
            ],
        };
        return await kafka.CallAnyAsync(request, (DescribeQuorumResponse response) =>
        {
            AdminHttpException.ThrowIf(response.ErrorCode, response.ErrorMessage);
            DescribeQuorumResponse.PartitionData state = response.Topics[0].Partitions[0];
            AdminHttpException.ThrowIf(state.ErrorCode, state.ErrorMessage);
            long end = state.CurrentVoters.Concat(state.Observers)
                .FirstOrDefault(replica => replica.ReplicaId == state.LeaderId)?.LogEndOffset ?? state.HighWatermark;
            return new QuorumData(
                state.LeaderId, state.LeaderEpoch, state.HighWatermark,
                state.CurrentVoters.ConvertAll(replica => View(replica, end)),
                state.Observers.ConvertAll(replica => View(replica, end)));
        });
    }

    private static QuorumReplicaData View(DescribeQuorumResponse.ReplicaState replica, long end) => new(
        replica.ReplicaId, replica.ReplicaDirectoryId.ToString(), replica.LogEndOffset,
        Math.Max(0, end - replica.LogEndOffset),
        replica.LastFetchTimestamp < 0 ? null : replica.LastFetchTimestamp,
        replica.LastCaughtUpTimestamp < 0 ? null : replica.LastCaughtUpTimestamp);
}
