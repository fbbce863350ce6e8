using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Raft.Core;
using KRaftSharp.Quorum.Raft.Driver.Files;
using KRaftSharp.Quorum.Raft.Roles;

namespace KRaftSharp.Quorum.Raft.Driver;

/// <summary>Handles DescribeQuorum. Version 1 adds timestamps; 2 adds directories, endpoints and error
/// messages.</summary>
internal sealed class QuorumDescriber(RaftOptions options, RaftReplica replica, IRaftLogView log, TimeProvider time)
{
    public DescribeQuorumResponse Describe(DescribeQuorumRequest request, short version)
    {
        DescribeQuorumResponse response = new();

        // If the request names any other partition, all of its partitions fail.
        bool asksForQuorum =
            request.Topics is [{ TopicName: MetadataLog.TopicName, Partitions: [{ PartitionIndex: 0 }] }];
        foreach (DescribeQuorumRequest.TopicData topic in request.Topics)
        {
            DescribeQuorumResponse.TopicData result = new() { TopicName = topic.TopicName };
            foreach (DescribeQuorumRequest.PartitionData partition in topic.Partitions)
            {
                result.Partitions.Add(asksForQuorum
                    ? Describe(version)
                    : Failed(partition.PartitionIndex, ErrorCode.UnknownTopicOrPartition));
            }

            response.Topics.Add(result);
        }

        bool isDescribed = response.Topics.Exists(static topic =>
            topic.Partitions.Exists(static partition => partition.ErrorCode == ErrorCode.None));
        if (version >= 2 && isDescribed)
        {
            response.Nodes.AddRange(replica.Voters.All.Select(voter => new DescribeQuorumResponse.Node
            {
                NodeId = voter.Id,
                Listeners = [.. ListenersOf(voter).Select(listener => new DescribeQuorumResponse.Listener
                {
                    Name = listener.Name,
                    Host = listener.Host,
                    Port = (ushort)listener.Port,
                })],
            }));
        }

        return response;
    }

    private IEnumerable<VoterListener> ListenersOf(Voter voter) => voter.Listeners.Count > 0
        ? voter.Listeners
        : [new VoterListener(options.ControllerListenerName, voter.Endpoint.Host, voter.Endpoint.Port)];

    private static DescribeQuorumResponse.PartitionData Failed(int partition, ErrorCode error) => new()
    {
        PartitionIndex = partition,
        ErrorCode = error,
        ErrorMessage = ErrorCodes.KafkaMessage(error),
    };

    private DescribeQuorumResponse.PartitionData Describe(short version)
    {
        if (replica.Progress is not { } leader)
        {
            return Failed(0, ErrorCode.NotLeaderOrFollower);
        }

        DescribeQuorumResponse.PartitionData response = new()
        {
            LeaderId = options.NodeId,
            LeaderEpoch = replica.Leader.Epoch,
            HighWatermark = replica.HighWatermark,
        };
        long nowMs = time.MonotonicMs();
        leader.ExpireObservers(nowMs);
        long wallMs = time.WallClockMs();
        foreach (Voter voter in replica.Voters.All)
        {
            response.CurrentVoters.Add(voter.IsFor(options.OwnKey)
                ? new DescribeQuorumResponse.ReplicaState
                {
                    ReplicaId = voter.Id,
                    ReplicaDirectoryId = version >= 2 ? voter.Key.DirectoryId : default,
                    LogEndOffset = log.EndOffset,
                    LastFetchTimestamp = wallMs,
                    LastCaughtUpTimestamp = wallMs,
                }
                : Replica(leader.OtherVoters[voter.Id], voter.Key.DirectoryId, version, wallMs - nowMs));
        }

        response.Observers.AddRange(leader.Observers.Values
            .Select(observer => Replica(observer, observer.Key.DirectoryId, version, wallMs - nowMs)));
        return response;
    }

    private static DescribeQuorumResponse.ReplicaState Replica(
        RaftReplicaProgress progress, Uuid directoryId, short version, long toWallClockMs) => new()
        {
            ReplicaId = progress.Key.Id,
            ReplicaDirectoryId = version >= 2 ? directoryId : default,
            LogEndOffset = progress.EndOffset,
            LastFetchTimestamp = progress.LastFetchMs < 0 ? -1 : progress.LastFetchMs + toWallClockMs,
            LastCaughtUpTimestamp = progress.LastCaughtUpMs < 0 ? -1 : progress.LastCaughtUpMs + toWallClockMs,
        };
}
