using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Cli.Topics;

/// <summary>Finds out whether a broker, as a leader, lets a replica that is being added raise the minimum of in-sync
/// replicas. Apache Kafka does.</summary>
internal static class OlderLeader
{
    /// <summary>Returns false also if the broker does not tell, so that the question fails no command.</summary>
    public static async Task<bool> CountsNewReplicasAsync(KafkaAdmin admin, int broker, CancellationToken cancellation)
    {
        try
        {
            return await admin.Calls.BrokerAsync(
                broker, OwnRequests.WritesDuringMoves(),
                (DescribeLogDirsResponse response) => Outcome.Of(response.ErrorCode == ErrorCode.None
                    && OwnMessages.WritesDuringMoves.Response.Read(response.UnknownTags) is null),
                cancellation);
        }
        catch (KafkaException)
        {
            return false;
        }
    }
}
