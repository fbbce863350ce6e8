using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Quorum;

/// <summary>Lets one replica act like a voter of Kafka 3: it cannot be asked for a pre-vote, starts each election
/// without one, and neither sends nor reads the mark of amnesia.</summary>
internal static class OldVoter
{
    public static OlderPeers TransportOf(SimProcess process, int self, int? oldVoter) =>
        new(process.Transport, process.Time)
        {
            IsOld = peer => self == oldVoter || peer == oldVoter,
            Intercept = (request, _) => self == oldVoter ? GrantPreVote(request) : null,
        };

    private static VoteResponse? GrantPreVote(IApiMessage request)
    {
        if (request is not VoteRequest { Topics: [{ Partitions: [{ PreVote: true } vote] }] })
        {
            return null;
        }

        VoteResponse.PartitionData granted =
            new() { LeaderId = -1, LeaderEpoch = vote.ReplicaEpoch, VoteGranted = true };
        return new VoteResponse { Topics = [new() { Partitions = [granted] }] };
    }
}
