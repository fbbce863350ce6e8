using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Log;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Broker.Handlers.Maintenance;

/// <summary>DescribeLogDirs v1-5 (KIP-113): the replicas in this node's log directories.</summary>
/// <remarks>New in v3: top-level error; v4: total and usable bytes (KIP-827); v5: cordoned flag (KIP-1066).</remarks>
internal sealed class DescribeLogDirsHandler(
    LogManager logs, IStorage storage, Func<LogDirectory, bool> isCordoned,
    Func<LogDirectory, IEnumerable<TopicPartition>> movesInto) : IRequestHandler
{
    public ValueTask<IApiMessage?> HandleAsync(RequestContext context, IApiMessage request)
    {
        HashSet<TopicPartition>? wanted = ((DescribeLogDirsRequest)request).Topics is { } topics
            ? [.. topics.SelectMany(static topic => topic.Partitions.Select(
                index => new TopicPartition(topic.Topic, index)))]
            : null;
        bool wantsStrays = OwnMessages.StrayBytes.Read(request.UnknownTags) is not null;
        var response = new DescribeLogDirsResponse();
        if (OwnMessages.WritesDuringMoves.IsIn(request.UnknownTags))
        {
            response.UnknownTags = OwnMessages.WritesDuringMoves.Response.ToFields(true);
        }

        foreach (LogDirectory directory in logs.Directories)
        {
            response.Results.Add(Describe(directory, wanted, wantsStrays));
        }

        return ValueTask.FromResult<IApiMessage?>(response);
    }

    private DescribeLogDirsResponse.DescribeLogDirsResult Describe(
        LogDirectory directory, HashSet<TopicPartition>? wanted, bool wantsStrays)
    {
        var result = new DescribeLogDirsResponse.DescribeLogDirsResult
        {
            LogDir = directory.Path,
            IsCordoned = isCordoned(directory),
        };
        if (!directory.IsOnline)
        {
            result.ErrorCode = ErrorCode.KafkaStorageError;
            return result;
        }

        try
        {
            (result.TotalBytes, result.UsableBytes) = storage.SpaceOf(directory.Path);
        }
        catch (StorageException)
        {
            result.ErrorCode = ErrorCode.KafkaStorageError;
            return result;
        }

        result.UnknownTags = wantsStrays ? OwnMessages.StrayBytes.ToFields(StrayBytesOf(directory)) : null;

        // A move has no future log before its first turn, and none at the end of its swap. It is listed all the same,
        // or a tool would take it for a move that has failed.
        var here = logs.LogsOf(directory).Select(log => (Name: log.TopicPartition, Data: Describe(log)))
            .UnionBy(
                movesInto(directory).Select(name => (Name: name, Data: DescribeMove(name))), static entry => entry.Name)
            .Where(entry => wanted is null || wanted.Contains(entry.Name));
        foreach (var topic in here.GroupBy(static entry => entry.Name.Topic))
        {
            result.Topics.Add(new DescribeLogDirsResponse.DescribeLogDirsTopic
            {
                Name = topic.Key,
                Partitions = [.. topic.Select(static entry => entry.Data)],
            });
        }

        return result;
    }

    private long StrayBytesOf(LogDirectory directory)
    {
        try
        {
            return StrayLog.List(storage, directory.Path).Sum(static stray => stray.SizeBytes);
        }
        catch (StorageException)
        {
            return 0; // An operator may be deleting them.
        }
    }

    private static DescribeLogDirsResponse.DescribeLogDirsPartition Describe(PartitionLog log) => new()
    {
        PartitionIndex = log.TopicPartition.Partition,
        PartitionSize = log.SizeBytes,
        OffsetLag = Math.Max(0, log.HighWatermark - log.LogEndOffset),
    };

    private DescribeLogDirsResponse.DescribeLogDirsPartition DescribeMove(TopicPartition name)
    {
        PartitionLog? future = logs.Future(name);
        return new()
        {
            PartitionIndex = name.Partition,
            PartitionSize = future?.SizeBytes ?? 0,
            OffsetLag = Math.Max(0, (logs.Get(name)?.LogEndOffset ?? 0) - (future?.LogEndOffset ?? 0)),
            IsFutureKey = true,
        };
    }
}
