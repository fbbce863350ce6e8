using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Controller.Partitions;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Brokers;

/// <summary>Handles AssignReplicasToDirs, in which brokers report the log directory of each replica
/// (KIP-858).</summary>
/// <remarks>The controller needs this when a disk fails. The broker's heartbeat then names only the failed directory,
/// and the controller finds the replicas in it and gives their partitions other leaders.</remarks>
internal sealed class DirectoryControl(ControllerState state, PartitionControl partitions)
{
    public ControllerDecision Assign(AssignReplicasToDirsRequest request)
    {
        AssignReplicasToDirsResponse response = new();
        ErrorCode error = state.MetadataVersion.IsDirectoryAssignmentSupported
            ? state.CheckEpoch(request.BrokerId, request.BrokerEpoch)
            : ErrorCode.UnsupportedVersion;
        if (error != ErrorCode.None)
        {
            response.ErrorCode = error;
            return ControllerDecision.ResponseOnly(response);
        }

        List<VersionedRecord> records = [];
        HashSet<(Uuid, int)> assigned = [];
        List<(TopicImage Topic, int Partition)> lost = [];
        BrokerRegistration broker = state.Image.Cluster.Broker(request.BrokerId)!;
        foreach (AssignReplicasToDirsRequest.DirectoryData directory in request.Directories)
        {
            AssignReplicasToDirsResponse.DirectoryData directoryResult = new() { Id = directory.Id };
            response.Directories.Add(directoryResult);
            foreach (AssignReplicasToDirsRequest.TopicData topic in directory.Topics)
            {
                AssignReplicasToDirsResponse.TopicData topicResult = new() { TopicId = topic.TopicId };
                directoryResult.Topics.Add(topicResult);
                foreach (int partition in topic.Partitions.Select(data => data.PartitionIndex))
                {
                    bool isFirst = assigned.Add((topic.TopicId, partition));
                    error = isFirst
                        ? Assign(broker, directory.Id, topic.TopicId, partition, records)
                        : ErrorCode.InvalidRequest;
                    topicResult.Partitions.Add(new() { PartitionIndex = partition, ErrorCode = error });
                    if (error == ErrorCode.None && !broker.IsOnline(directory.Id))
                    {
                        state.Image.Topics.TryGet(topic.TopicId, out TopicImage? known);
                        lost.Add((known!, partition));
                    }
                }
            }
        }

        // These replicas are in a directory that failed before their assignment arrived.
        partitions.RemoveReplicas(request.BrokerId, lost, records);
        return new ControllerDecision(records, response);
    }

    private ErrorCode Assign(
        BrokerRegistration broker, Uuid directory, Uuid topicId, int partitionId, List<VersionedRecord> records)
    {
        if (!state.Image.Topics.TryGet(topicId, out TopicImage? topic))
        {
            return ErrorCode.UnknownTopicId;
        }

        if (!topic.Partitions.TryGetValue(partitionId, out PartitionRegistration? partition))
        {
            return ErrorCode.UnknownTopicOrPartition;
        }

        int index = Array.IndexOf(partition.Replicas, broker.Id);
        if (index < 0)
        {
            return ErrorCode.NotLeaderOrFollower;
        }

        if (partition.Directories[index] == directory)
        {
            return ErrorCode.None;
        }

        List<Uuid> directories = [.. partition.Directories];
        directories[index] = directory;
        PartitionChangeRecord change = new()
        {
            TopicId = topicId,
            PartitionId = partitionId,
            Directories = directories,
        };
        records.Add(new VersionedRecord(change, state.MetadataVersion.PartitionChangeRecordVersion));
        if (!broker.IsOnline(partition.Directories[index]) && broker.IsOnline(directory))
        {
            partitions.Replace(broker.Id, topic, partitionId, partition.Merge(change), records);
        }

        return ErrorCode.None;
    }
}
