using System.Diagnostics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Quorum.Raft.Messages;

namespace KRaftSharp.Quorum.Raft.Driver.Wire;

/// <summary>Converts Raft requests to Kafka messages.</summary>
internal sealed class OutgoingRequests(RaftOptions options)
{
    /// <summary>The first ApiVersions version that lists features with minimum level 0 (KIP-1022).</summary>
    private const short VersionsWithFeatures = 4;

    private readonly VoterRequests _voters = new(options);

    public IApiMessage ToMessage(int to, RaftRequest request) => request switch
    {
        RaftRequest.Vote vote => Vote(to, vote),
        RaftRequest.BeginEpoch begin => BeginEpoch(to, begin),
        RaftRequest.EndEpoch end => EndEpoch(end),
        RaftRequest.Fetch fetch => Fetch(fetch),
        RaftRequest.FetchSnapshot fetch => FetchSnapshot(fetch),
        RaftRequest.AddVoter add => _voters.ToMessage(add),
        RaftRequest.RemoveVoter remove => _voters.ToMessage(remove),
        RaftRequest.UpdateVoter update => _voters.ToMessage(update),
        RaftRequest.QueryVersions => new ApiVersionsRequest
        {
            ClientSoftwareName = "kraftsharp",
            ClientSoftwareVersion = "1",
        },
        _ => throw new UnreachableException(),
    };

    /// <summary>Returns the highest supported API version of a request.</summary>
    public static short MaxVersion(RaftRequest request) => request switch
    {
        RaftRequest.Vote => 2,
        RaftRequest.BeginEpoch or RaftRequest.EndEpoch or RaftRequest.FetchSnapshot => 1,
        RaftRequest.Fetch => 18,
        RaftRequest.AddVoter => 1,
        RaftRequest.RemoveVoter or RaftRequest.UpdateVoter => 0,
        RaftRequest.QueryVersions => VersionsWithFeatures,
        _ => throw new UnreachableException(),
    };

    private VoteRequest Vote(int to, RaftRequest.Vote vote) => new()
    {
        ClusterId = options.ClusterId,
        VoterId = to,
        Topics =
        [
            new VoteRequest.TopicData
            {
                TopicName = MetadataLog.TopicName,
                Partitions =
                [
                    new VoteRequest.PartitionData
                    {
                        ReplicaEpoch = vote.Epoch,
                        ReplicaId = vote.Candidate.Id,
                        ReplicaDirectoryId = vote.Candidate.DirectoryId,
                        VoterDirectoryId = vote.Target?.DirectoryId ?? default,
                        LastOffsetEpoch = vote.LogEnd.Epoch,
                        LastOffset = vote.LogEnd.EndOffset,
                        PreVote = vote.IsPreVote,
                    },
                ],
            },
        ],
    };

    private BeginQuorumEpochRequest BeginEpoch(int to, RaftRequest.BeginEpoch begin)
    {
        BeginQuorumEpochRequest message = new()
        {
            ClusterId = options.ClusterId,
            VoterId = to,
            Topics =
            [
                new BeginQuorumEpochRequest.TopicData
                {
                    TopicName = MetadataLog.TopicName,
                    Partitions =
                    [
                        new BeginQuorumEpochRequest.PartitionData
                        {
                            VoterDirectoryId = begin.Target?.DirectoryId ?? default,
                            LeaderId = begin.LeaderId,
                            LeaderEpoch = begin.Epoch,
                        },
                    ],
                },
            ],
        };
        message.LeaderEndpoints.AddRange(OwnListeners().Select(own => new BeginQuorumEpochRequest.LeaderEndpoint
        {
            Name = own.Name,
            Host = own.Host,
            Port = (ushort)own.Port,
        }));
        return message;
    }

    private EndQuorumEpochRequest EndEpoch(RaftRequest.EndEpoch end)
    {
        EndQuorumEpochRequest message = new()
        {
            ClusterId = options.ClusterId,
            Topics =
            [
                new EndQuorumEpochRequest.TopicData
                {
                    TopicName = MetadataLog.TopicName,
                    Partitions =
                    [
                        new EndQuorumEpochRequest.PartitionData
                        {
                            LeaderId = end.LeaderId,
                            LeaderEpoch = end.Epoch,
                            PreferredSuccessors = [.. end.Successors.Select(key => key.Id)],
                            PreferredCandidates = [.. end.Successors.Select(key =>
                                new EndQuorumEpochRequest.ReplicaInfo
                                {
                                    CandidateId = key.Id,
                                    CandidateDirectoryId = key.DirectoryId,
                                })],
                        },
                    ],
                },
            ],
        };
        message.LeaderEndpoints.AddRange(OwnListeners().Select(own => new EndQuorumEpochRequest.LeaderEndpoint
        {
            Name = own.Name,
            Host = own.Host,
            Port = (ushort)own.Port,
        }));
        return message;
    }

    private IReadOnlyList<VoterListener> OwnListeners()
    {
        if (options.OwnListeners.Count > 0)
        {
            return options.OwnListeners;
        }

        return options.Voters.TryGet(options.NodeId, out Voter? self)
            ? [new VoterListener(options.ControllerListenerName, self.Value.Endpoint.Host, self.Value.Endpoint.Port)]
            : [];
    }

    private FetchRequest Fetch(RaftRequest.Fetch fetch) => new()
    {
        ClusterId = options.ClusterId,
        ReplicaState = new FetchRequest.ReplicaStateValue { ReplicaId = fetch.Replica.Id },
        MaxWaitMs = fetch.MaxWaitMs,
        MaxBytes = options.FetchMaxBytes,
        SessionEpoch = -1,
        Topics =
        [
            new FetchRequest.FetchTopic
            {
                Topic = MetadataLog.TopicName,
                TopicId = Uuid.MetadataTopicId,
                Partitions =
                [
                    new FetchRequest.FetchPartition
                    {
                        CurrentLeaderEpoch = fetch.CurrentEpoch,
                        FetchOffset = fetch.FetchOffset,
                        LastFetchedEpoch = fetch.LastFetchedEpoch,
                        PartitionMaxBytes = options.FetchMaxBytes,
                        ReplicaDirectoryId = fetch.Replica.DirectoryId,
                        HighWatermark = fetch.HighWatermark,
                    },
                ],
            },
        ],
    };

    private FetchSnapshotRequest FetchSnapshot(RaftRequest.FetchSnapshot fetch) => new()
    {
        ClusterId = options.ClusterId,
        ReplicaId = fetch.Replica.Id,
        MaxBytes = options.FetchSnapshotMaxBytes,
        Topics =
        [
            new FetchSnapshotRequest.TopicSnapshot
            {
                Name = MetadataLog.TopicName,
                Partitions =
                [
                    new FetchSnapshotRequest.PartitionSnapshot
                    {
                        CurrentLeaderEpoch = fetch.CurrentEpoch,
                        SnapshotId = new FetchSnapshotRequest.SnapshotId
                        {
                            EndOffset = fetch.SnapshotId.EndOffset,
                            Epoch = fetch.SnapshotId.Epoch,
                        },
                        Position = fetch.Position,
                        ReplicaDirectoryId = fetch.Replica.DirectoryId,
                    },
                ],
            },
        ],
    };
}
