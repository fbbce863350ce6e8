using System.Diagnostics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Quorum.Raft.Messages;
using KRaftSharp.Quorum.Transport;

namespace KRaftSharp.Quorum.Raft.Driver.Wire;

/// <summary>Converts Raft responses to Kafka messages.</summary>
internal sealed class OutgoingResponses(Func<PeerEndpoint?> leaderEndpoint)
{
    /// <summary>Builds the response in the version of the request.</summary>
    /// <param name="bytes">The records or snapshot bytes to include.</param>
    public IApiMessage ToMessage(
        IApiMessage request, short version, RaftResponse response, ReadOnlyMemory<byte> bytes) =>
        (request, response) switch
        {
            (VoteRequest, RaftResponse.Vote vote) => Vote(version, vote),
            (BeginQuorumEpochRequest, RaftResponse.Epoch epoch) => BeginEpoch(version, epoch),
            (EndQuorumEpochRequest, RaftResponse.Epoch epoch) => EndEpoch(version, epoch),
            (FetchRequest, RaftResponse.Fetch fetch) => Fetch(version, fetch, bytes),
            (FetchSnapshotRequest, RaftResponse.Snapshot snapshot) => Snapshot(version, snapshot, bytes),
            (_, RaftResponse.VoterChange change) =>
                VoterResponses.ToMessage(request, change, EndpointOf(change.Leader)),
            _ => throw new UnreachableException(),
        };

    private VoteResponse Vote(short version, RaftResponse.Vote response)
    {
        VoteResponse.PartitionData partition = new()
        {
            ErrorCode = response.Error,
            LeaderId = response.Leader.LeaderId ?? -1,
            LeaderEpoch = response.Leader.Epoch,
            VoteGranted = response.Granted,
        };
        VoteResponse message = new()
        {
            // A voter that may have lost its stored votes or records has "amnesia", and its consent is no ordinary
            // vote. It says whether it agrees in a tagged field of our own, which Apache Kafka ignores. See
            // docs/internals/amnesia.md.
            UnknownTags = response.AgreesWithAmnesia is { } agrees ? OwnMessages.Amnesia.ToFields(agrees) : null,
        };
        message.Topics.Add(new() { TopicName = MetadataLog.TopicName, Partitions = [partition] });
        if (version >= 1 && EndpointOf(response.Leader) is { } node)
        {
            message.NodeEndpoints.Add(new() { NodeId = node.NodeId, Host = node.Host, Port = (ushort)node.Port });
        }

        return message;
    }

    private BeginQuorumEpochResponse BeginEpoch(short version, RaftResponse.Epoch response)
    {
        BeginQuorumEpochResponse.PartitionData partition = new()
        {
            ErrorCode = response.Error,
            LeaderId = response.Leader.LeaderId ?? -1,
            LeaderEpoch = response.Leader.Epoch,
        };
        BeginQuorumEpochResponse message = new();
        message.Topics.Add(new() { TopicName = MetadataLog.TopicName, Partitions = [partition] });
        if (version >= 1 && EndpointOf(response.Leader) is { } node)
        {
            message.NodeEndpoints.Add(new() { NodeId = node.NodeId, Host = node.Host, Port = (ushort)node.Port });
        }

        return message;
    }

    private EndQuorumEpochResponse EndEpoch(short version, RaftResponse.Epoch response)
    {
        EndQuorumEpochResponse.PartitionData partition = new()
        {
            ErrorCode = response.Error,
            LeaderId = response.Leader.LeaderId ?? -1,
            LeaderEpoch = response.Leader.Epoch,
        };
        EndQuorumEpochResponse message = new();
        message.Topics.Add(new() { TopicName = MetadataLog.TopicName, Partitions = [partition] });
        if (version >= 1 && EndpointOf(response.Leader) is { } node)
        {
            message.NodeEndpoints.Add(new() { NodeId = node.NodeId, Host = node.Host, Port = (ushort)node.Port });
        }

        return message;
    }

    private FetchResponse Fetch(short version, RaftResponse.Fetch response, ReadOnlyMemory<byte> records)
    {
        FetchResponse.PartitionData partition = new()
        {
            ErrorCode = response.Error,
            HighWatermark = response.HighWatermark,
            LogStartOffset = response.LogStartOffset,
            Records = records,
        };
        if (version >= 12)
        {
            partition.CurrentLeader = new FetchResponse.LeaderIdAndEpoch
            {
                LeaderId = response.Leader.LeaderId ?? -1,
                LeaderEpoch = response.Leader.Epoch,
            };
            if (response.Diverging is { } diverging)
            {
                partition.DivergingEpoch = new() { Epoch = diverging.Epoch, EndOffset = diverging.EndOffset };
            }

            if (response.SnapshotId is { } snapshot)
            {
                partition.SnapshotId = new() { Epoch = snapshot.Epoch, EndOffset = snapshot.EndOffset };
            }
        }

        FetchResponse message = new()
        {
            Responses =
            [
                new() { Topic = MetadataLog.TopicName, TopicId = Uuid.MetadataTopicId, Partitions = [partition] },
            ],
        };
        if (version >= 16 && EndpointOf(response.Leader) is { } node)
        {
            message.NodeEndpoints.Add(new() { NodeId = node.NodeId, Host = node.Host, Port = node.Port });
        }

        return message;
    }

    private FetchSnapshotResponse Snapshot(short version, RaftResponse.Snapshot response, ReadOnlyMemory<byte> bytes)
    {
        FetchSnapshotResponse.PartitionSnapshot partition = new()
        {
            ErrorCode = response.Error,
            SnapshotId = new() { Epoch = response.SnapshotId.Epoch, EndOffset = response.SnapshotId.EndOffset },
            CurrentLeader = new() { LeaderId = response.Leader.LeaderId ?? -1, LeaderEpoch = response.Leader.Epoch },
            Size = response.SizeBytes,
            Position = response.Position,
            UnalignedRecords = bytes,
        };
        FetchSnapshotResponse message = new();
        message.Topics.Add(new() { Name = MetadataLog.TopicName, Partitions = [partition] });
        if (version >= 1 && EndpointOf(response.Leader) is { } node)
        {
            message.NodeEndpoints.Add(new() { NodeId = node.NodeId, Host = node.Host, Port = (ushort)node.Port });
        }

        return message;
    }

    // The current leader's endpoint belongs to the leader that the response names. The replica makes the response and
    // converts it within one callback, and its callbacks run one at a time, so the leader cannot change in between.
    private PeerEndpoint? EndpointOf(LeaderAndEpoch leader) =>
        leader.LeaderId is { } id && leaderEndpoint() is { } node ? node with { NodeId = id } : null;
}
