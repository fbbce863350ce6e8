using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Driver.Wire;

/// <summary>Converts Kafka responses to Raft responses. Byte fields are not copied.</summary>
internal static class IncomingResponses
{
    private static readonly LeaderAndEpoch Unknown = new(null, -1);

    /// <summary>Converts a response. Returns null for an unexpected message type.</summary>
    public static RaftResponse? FromMessage(IApiMessage message) => message switch
    {
        VoteResponse vote => FromVote(vote),
        BeginQuorumEpochResponse begin => begin.Topics is [{ Partitions: [var partition] }]
            && begin.ErrorCode == ErrorCode.None
            ? new RaftResponse.Epoch(partition.ErrorCode, Leader(partition.LeaderId, partition.LeaderEpoch))
            {
                LeaderEndpoint = EndpointIn(
                    begin.NodeEndpoints.Select(node => (node.NodeId, node.Host, (int)node.Port)), partition.LeaderId),
            }
            : new RaftResponse.Epoch(OrInvalid(begin.ErrorCode), Unknown),
        EndQuorumEpochResponse end => end.Topics is [{ Partitions: [var partition] }]
            && end.ErrorCode == ErrorCode.None
            ? new RaftResponse.Epoch(partition.ErrorCode, Leader(partition.LeaderId, partition.LeaderEpoch))
            {
                LeaderEndpoint = EndpointIn(
                    end.NodeEndpoints.Select(node => (node.NodeId, node.Host, (int)node.Port)), partition.LeaderId),
            }
            : new RaftResponse.Epoch(OrInvalid(end.ErrorCode), Unknown),
        FetchResponse fetch => FromFetch(fetch),
        FetchSnapshotResponse snapshot => FromSnapshot(snapshot),
        ApiVersionsResponse versions => FromVersions(versions),
        AddRaftVoterResponse add => new RaftResponse.VoterChange(add.ErrorCode, Unknown, add.ErrorMessage),
        RemoveRaftVoterResponse remove => new RaftResponse.VoterChange(remove.ErrorCode, Unknown, remove.ErrorMessage),
        UpdateRaftVoterResponse update => FromUpdate(update),
        _ => null,
    };

    private static RaftResponse.Vote FromVote(VoteResponse vote) => vote.Topics is [{ Partitions: [var partition] }]
        && vote.ErrorCode == ErrorCode.None
        ? new RaftResponse.Vote(
            partition.ErrorCode, Leader(partition.LeaderId, partition.LeaderEpoch), partition.VoteGranted)
        {
            AgreesWithAmnesia = OwnMessages.Amnesia.Read(vote.UnknownTags),
            LeaderEndpoint = EndpointIn(
                vote.NodeEndpoints.Select(node => (node.NodeId, node.Host, (int)node.Port)), partition.LeaderId),
        }
        : new RaftResponse.Vote(OrInvalid(vote.ErrorCode), Unknown, false);

    private static RaftResponse.Fetch FromFetch(FetchResponse fetch)
    {
        if (fetch.ErrorCode != ErrorCode.None || fetch.Responses is not [{ Partitions: [var partition] }])
        {
            return new RaftResponse.Fetch(OrInvalid(fetch.ErrorCode), Unknown);
        }

        LeaderAndEpoch leader = Leader(partition.CurrentLeader.LeaderId, partition.CurrentLeader.LeaderEpoch);
        return new RaftResponse.Fetch(partition.ErrorCode, leader)
        {
            LeaderEndpoint = EndpointIn(
                fetch.NodeEndpoints.Select(node => (node.NodeId, node.Host, node.Port)), leader.LeaderId ?? -1),
            HighWatermark = partition.HighWatermark,
            LogStartOffset = partition.LogStartOffset,
            Diverging = partition.DivergingEpoch is { Epoch: >= 0, EndOffset: >= 0 } diverging
                ? new LogPoint(diverging.Epoch, diverging.EndOffset)
                : null,
            SnapshotId = partition.SnapshotId is { Epoch: >= 0, EndOffset: >= 0 } snapshot
                ? new LogPoint(snapshot.Epoch, snapshot.EndOffset)
                : null,
            Records = partition.Records ?? default,
        };
    }

    private static RaftResponse.Snapshot FromSnapshot(FetchSnapshotResponse fetch)
    {
        if (fetch.ErrorCode != ErrorCode.None || fetch.Topics is not [{ Partitions: [var partition] }])
        {
            return new RaftResponse.Snapshot(OrInvalid(fetch.ErrorCode), Unknown);
        }

        return new RaftResponse.Snapshot(
            partition.ErrorCode, Leader(partition.CurrentLeader.LeaderId, partition.CurrentLeader.LeaderEpoch))
        {
            LeaderEndpoint = EndpointIn(
                fetch.NodeEndpoints.Select(node => (node.NodeId, node.Host, (int)node.Port)),
                partition.CurrentLeader.LeaderId),
            SnapshotId = new LogPoint(partition.SnapshotId.Epoch, partition.SnapshotId.EndOffset),
            SizeBytes = partition.Size,
            Position = partition.Position,
            Bytes = partition.UnalignedRecords,
        };
    }

    private static RaftResponse.Versions FromVersions(ApiVersionsResponse versions)
    {
        ApiVersionsResponse.SupportedFeatureKey? feature =
            versions.SupportedFeatures.Find(static known => known.Name == "kraft.version");
        return new RaftResponse.Versions(
            versions.ErrorCode, feature is null ? null : (feature.MinVersion, feature.MaxVersion));
    }

    private static RaftResponse.VoterChange FromUpdate(UpdateRaftVoterResponse update)
    {
        UpdateRaftVoterResponse.CurrentLeaderValue leader = update.CurrentLeader;
        return new RaftResponse.VoterChange(update.ErrorCode, Leader(leader.LeaderId, leader.LeaderEpoch), null)
        {
            LeaderEndpoint = EndpointIn([(leader.LeaderId, leader.Host, leader.Port)], leader.LeaderId),
        };
    }

    private static PeerEndpoint? EndpointIn(IEnumerable<(int Id, string Host, int Port)> nodes, int leaderId)
    {
        foreach ((int id, string host, int port) in nodes)
        {
            if (id == leaderId && id >= 0 && host.Length > 0 && port > 0)
            {
                return new PeerEndpoint(id, host, port);
            }
        }

        return null;
    }

    private static ErrorCode OrInvalid(ErrorCode error) =>
        error == ErrorCode.None ? ErrorCode.InvalidRequest : error;

    private static LeaderAndEpoch Leader(int id, int epoch) => new(id >= 0 ? id : null, epoch);
}
