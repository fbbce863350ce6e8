using System.Diagnostics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Driver.Wire;

/// <summary>Builds responses to AddRaftVoter v0-1, RemoveRaftVoter v0 and UpdateRaftVoter v0 (KIP-853).</summary>
internal static class VoterResponses
{
    /// <param name="leader">The leader's endpoint.</param>
    public static IApiMessage ToMessage(IApiMessage request, RaftResponse.VoterChange response, PeerEndpoint? leader)
    {
        // Fall back to the default message of the error code, as Kafka does.
        string? message = response.Error == ErrorCode.None ? null
            : response.Message ?? ErrorCodes.KafkaMessage(response.Error);
        return request switch
        {
            AddRaftVoterRequest => new AddRaftVoterResponse { ErrorCode = response.Error, ErrorMessage = message },
            RemoveRaftVoterRequest =>
                new RemoveRaftVoterResponse { ErrorCode = response.Error, ErrorMessage = message },
            UpdateRaftVoterRequest => new UpdateRaftVoterResponse
            {
                ErrorCode = response.Error,
                CurrentLeader = new UpdateRaftVoterResponse.CurrentLeaderValue
                {
                    LeaderId = response.Leader.LeaderId ?? -1,
                    LeaderEpoch = response.Leader.Epoch,
                    Host = leader?.Host ?? "",
                    Port = leader?.Port ?? 0,
                },
            },
            _ => throw new UnreachableException(),
        };
    }
}
