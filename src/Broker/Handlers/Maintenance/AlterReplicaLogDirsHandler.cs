using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Log.Directories;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.Maintenance;

/// <summary>AlterReplicaLogDirs v1-2 (KIP-113): moves local replicas between log directories.</summary>
internal sealed class AlterReplicaLogDirsHandler(LogManager logs, ReplicaManager replicas) : IRequestHandler
{
    private const int MaxFileNameLength = 255;

    // The length of the suffix in the name of a future replica's directory, which has the form
    // topic-0.0123456789abcdef0123456789abcdef-future.
    private const int FutureSuffixLength = 40;

    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        // If a partition appears under several directories, the last one wins.
        Dictionary<TopicPartition, string> pathOf = [];
        foreach (AlterReplicaLogDirsRequest.AlterReplicaLogDir directory in ((AlterReplicaLogDirsRequest)request).Dirs)
        {
            foreach (AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic topic in directory.Topics)
            {
                foreach (int index in topic.Partitions)
                {
                    pathOf[new TopicPartition(topic.Name, index)] = directory.Path;
                }
            }
        }

        return ValueTask.FromResult<IApiMessage?>(new AlterReplicaLogDirsResponse
        {
            Results =
            [
                .. pathOf.GroupBy(static entry => entry.Key.Topic)
                    .OrderBy(static topic => topic.Key, StringComparer.Ordinal)
                    .Select(topic => new AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult
                    {
                        TopicName = topic.Key,
                        Partitions = [.. topic.Select(entry =>
                            new AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult
                            {
                                PartitionIndex = entry.Key.Partition,
                                ErrorCode = Alter(entry.Key, entry.Value),
                            })],
                    }),
            ],
        });
    }

    private ErrorCode Alter(TopicPartition name, string path)
    {
        if ($"{name.Topic}-{name.Partition}".Length + FutureSuffixLength > MaxFileNameLength)
        {
            return ErrorCode.InvalidTopic;
        }

        return logs.Directories.FirstOrDefault(directory => directory.Path == path.TrimEnd('/')) switch
        {
            null => ErrorCode.LogDirNotFound,
            { IsOnline: false } => ErrorCode.KafkaStorageError,
            var directory => replicas.Move(name, directory),
        };
    }
}
