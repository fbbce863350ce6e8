using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Log.Directories;

/// <summary>The subdirectories and checkpoints of a log directory, as a start finds them.</summary>
internal sealed class DirectoryScan(IStorage storage, LogDirectory directory)
{
    private readonly bool _hasCheckpoints =
        OffsetCheckpoint.IsValid(storage, directory.Path, OffsetCheckpoint.RecoveryPoints);

    private readonly Dictionary<TopicPartition, long> _recoveryPoints =
        OffsetCheckpoint.Read(storage, directory.Path, OffsetCheckpoint.RecoveryPoints);

    private readonly Dictionary<TopicPartition, long> _logStarts =
        OffsetCheckpoint.Read(storage, directory.Path, OffsetCheckpoint.LogStarts);

    private readonly Dictionary<TopicPartition, long> _highWatermarks =
        OffsetCheckpoint.Read(storage, directory.Path, OffsetCheckpoint.HighWatermarks);

    private readonly Dictionary<TopicPartition, long> _cleanedTo =
        OffsetCheckpoint.Read(storage, directory.Path, OffsetCheckpoint.CleanedTo);

    private readonly Dictionary<TopicPartition, long> _unconfirmedEnds =
        OffsetCheckpoint.Read(storage, directory.Path, OffsetCheckpoint.UnconfirmedEnds);

    private bool? _wasUsedByOthers;

    public LogDirectory Directory => directory;

    public IReadOnlyList<string> Names { get; } = storage.ListDirectories(directory.Path);

    /// <summary>The broker epoch in the clean-shutdown marker; null without a marker that holds.</summary>
    public long? CleanEpoch { get; } = CleanShutdownMarker.ReadBrokerEpoch(storage, directory.Path);

    /// <summary>True if Apache Kafka or an older release was the last to use the directory.</summary>
    public bool WasUsedByOtherSoftware => _wasUsedByOthers ??= _recoveryPoints.Count > 0
        && CheckpointSeal.IsMissing(storage.ReadAllBytes($"{directory.Path}/{OffsetCheckpoint.RecoveryPoints}"));

    /// <summary>Names the partitions without a log that had flushed records here at the last checkpoint.</summary>
    public IEnumerable<(TopicPartition Partition, long End)> MissingIn(LogManager manager)
    {
        // After a crash, the checkpoint may still have a log that was deleted.
        HashSet<TopicPartition> deleted =
        [
            .. from name in CleanEpoch is null ? Names : []
               select DirectoryNames.TryParse(name, DirectoryNames.Deleted, out var partition) ? partition : default,
        ];
        foreach ((TopicPartition partition, long recoveryPoint) in _recoveryPoints)
        {
            if (recoveryPoint > 0 && manager.Get(partition) is null && !deleted.Contains(partition))
            {
                yield return (partition, recoveryPoint);
            }
        }
    }

    /// <summary>Adds the topic id and the checkpointed offsets to a log's settings.</summary>
    public LogOpenOptions Complete(LogOpenOptions log, List<DirectoryScan> all)
    {
        TopicPartition partition = log.TopicPartition;
        if (!_recoveryPoints.TryGetValue(partition, out long recoveryPoint)
            && (!_hasCheckpoints || all.Exists(other => other._recoveryPoints.GetValueOrDefault(partition) > 0)))
        {
            // The checkpoint is lost, or an operator moved the log here. Recovery from offset 0 would take the first
            // gap that compaction left for a lost write, and delete all later segments.
            recoveryPoint = SegmentFiles.BaseOffsets(storage, log.Directory).LastOrDefault();
        }

        return log with
        {
            TopicId = PartitionMetadata.Read(storage, log.Directory),
            HadCleanShutdown = CleanEpoch is not null,
            RecoveryPoint = recoveryPoint,
            LogStartOffset = _logStarts.GetValueOrDefault(partition),
            IsStartKnown = _logStarts.ContainsKey(partition) && !WasUsedByOtherSoftware,
            MayBeTiered = true,
            HighWatermark = _highWatermarks.GetValueOrDefault(partition),
            UnconfirmedEnd = CleanEpoch is not null && _highWatermarks.ContainsKey(partition)
                ? _unconfirmedEnds.GetValueOrDefault(partition)
                : long.MaxValue,
            CleanedTo = _cleanedTo.GetValueOrDefault(partition, -1),
        };
    }
}
