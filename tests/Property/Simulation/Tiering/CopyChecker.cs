using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Topics;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.World;
using KRaftSharp.Tiering;
using KRaftSharp.Tiering.Catalog;

namespace KRaftSharp.Tests.Property.Simulation.Tiering;

/// <summary>Compares, after each event, what replicas delete with what the logs of the metadata topic record and the
/// store holds. It uses no node's catalog.</summary>
internal sealed class CopyChecker(
    SimWorld world, MemoryStore store, LostObjects lost, IReadOnlyList<TieredTopic> topics)
{
    private readonly Dictionary<Uuid, RemoteSegment> _segments = [];
    private readonly HashSet<(Uuid TopicId, int Epoch, long Offset)> _copied = [];
    private readonly HashSet<(Uuid TopicId, int Epoch, long Offset)> _present = [];
    private readonly Dictionary<int, long> _recordedTo = [];
    private readonly Dictionary<(int Node, TieredTopic Topic), Seen> _seen = [];

    /// <summary>The segments whose deletion has not finished.</summary>
    public IEnumerable<RemoteSegment> Segments => _segments.Values;

    /// <summary>The number of copies that were recorded as finished.</summary>
    public int FinishedCount { get; private set; }

    /// <summary>The keys of the objects of all segments, with or without a record.</summary>
    public IEnumerable<(string Key, ObjectName Name)> Objects =>
        from entry in store.Entries
        let name = ObjectNames.TryParse(entry.Key, "", out ObjectName parsed) ? parsed : default(ObjectName?)
        where name is not null
        select (entry.Key, name.Value);

    /// <summary>Acts as the operator, who puts back the objects whose records their leader no longer has.</summary>
    public void PutBackLost()
    {
        foreach (RemoteSegment segment in Segments.Where(one => IsFinished(one.Id) && lost.Has(one)))
        {
            if (topics.FirstOrDefault(one => one.Id == segment.Partition.TopicId)?.Leader?.Replica.Log is { } log
                && Math.Max(segment.StartOffset, log.LogStartOffset) < log.LocalStartOffset)
            {
                lost.PutBack(segment);
                CheckCopy(segment);
            }
        }
    }

    public void Inspect(ClusterMachine machine)
    {
        if (machine.Node?.TierStats()?.Blocked is { } cause
            && cause.Contains("another cluster", StringComparison.Ordinal))
        {
            world.Violations.Add(TierProperties.OwnerStays, $"node {machine.Id}: {cause}");
        }

        foreach (Partition replica in machine.Partitions)
        {
            if (replica.TopicPartition.Topic == TopicNames.RemoteLogMetadata)
            {
                ReadRecords(replica);
            }
        }

        foreach (TieredTopic topic in topics)
        {
            if (topic.ReplicaOn(machine) is { } replica)
            {
                Inspect(machine.Id, topic, replica);
            }
        }
    }

    public bool IsFinished(Uuid segmentId) =>
        _segments.GetValueOrDefault(segmentId)?.State == RemoteSegmentState.CopyFinished;

    private void Inspect(int node, TieredTopic topic, Partition replica)
    {
        PartitionLog log = replica.Log;
        if (replica.View.IsLeader)
        {
            topic.AddBranch(replica);
        }

        Seen? before = _seen.GetValueOrDefault((node, topic)) is { } known && known.Log == log ? known : null;
        Seen now = new(log, log.LocalStartOffset, log.LogEndOffset, log.Truncations);
        if (now == before)
        {
            return;
        }

        _seen[(node, topic)] = now;
        long from = before?.Truncations == now.Truncations ? Math.Max(before.End, now.LocalStart) : now.LocalStart;
        LogBatches.Visit(log, from, now.End, batch => topic.Add(WrittenBatch.Of(batch)));

        // After a crash, a log can start below records that were deleted on purpose.
        long start = topic.MayLoseItsStart && log.Epochs.Entries is [var first, ..] ? first.StartOffset : 0;
        long end = topic.MayLoseItsStart ? Math.Min(now.LocalStart, before?.End ?? 0) : now.LocalStart;
        start = Math.Max(start, Math.Max(log.LogStartOffset, before?.LocalStart ?? 0));

        // A replica that starts from the tier has deleted nothing.
        long deletedEnd = before?.Truncations == now.Truncations ? before.End : 0;
        for (long offset = start; offset < end; offset++)
        {
            (Uuid, int, long) record = (replica.TopicId, log.Epochs.EpochOf(offset), offset);
            if (!(offset < deletedEnd ? _present : _copied).Contains(record))
            {
                world.Violations.Add(
                    _copied.Contains(record) ? TierProperties.CopyPresent : TierProperties.CopyFirst,
                    $"node {node} has {topic} from {now.LocalStart}, but offset {offset} of epoch "
                        + $"{log.Epochs.EpochOf(offset)} has no copy");
                return;
            }
        }
    }

    private void ReadRecords(Partition replica)
    {
        int index = replica.TopicPartition.Partition;
        LogBatches.Visit(replica.Log, _recordedTo.GetValueOrDefault(index), replica.Log.HighWatermark, batch =>
        {
            _recordedTo[index] = batch.NextOffset;
            using RecordReader reader = new(batch);
            while (reader.MoveNext())
            {
                Apply(SegmentRecords.Decode(reader.Current.Value.ToArray()));
            }
        });
    }

    private void Apply(IMetadataRecord? record)
    {
        if (record is RemoteLogSegmentMetadataRecord added && SegmentRecords.SegmentOf(added, null) is { } segment)
        {
            _segments.TryAdd(segment.Id, segment);
            world.Say("catalog", $"{segment.State} {segment}, epochs {string.Join(' ', segment.Epochs)}");
        }
        else if (record is RemoteLogSegmentMetadataUpdateRecord update
            && _segments.GetValueOrDefault(update.RemoteLogSegmentId.Id) is { } known
            && SegmentRecords.Updated(known, update) is { } next && next.State > known.State)
        {
            _segments[next.Id] = next;
            world.Say("catalog", $"{next.State} {next} by node {next.BrokerId}");
            if (next.State == RemoteSegmentState.CopyFinished)
            {
                FinishedCount++;
                CheckCopy(next);
            }
            else if (next.State == RemoteSegmentState.DeleteFinished)
            {
                _segments.Remove(next.Id);
            }
        }
    }

    private void CheckCopy(RemoteSegment segment)
    {
        TieredTopic? topic = topics.FirstOrDefault(one => one.Id == segment.Partition.TopicId && !one.IsDeleted);
        long next = segment.StartOffset;
        foreach (WrittenBatch batch in WrittenBatch.AllOf(lost.Written(segment, ObjectNames.Log)))
        {
            for (; next <= batch.LastOffset && batch.IsSameAs(topic?.Written(batch.Epoch, next) ?? batch); next++)
            {
                _copied.Add((segment.Partition.TopicId, batch.Epoch, next));
                if (!lost.Has(segment))
                {
                    _present.Add((segment.Partition.TopicId, batch.Epoch, next));
                }
            }
        }

        bool hasAllObjects = lost.Written(segment, ObjectNames.Indexes) is not null
            && lost.Written(segment, ObjectNames.Manifest) is not null;
        world.Violations.Require(
            topic is null || (hasAllObjects && next == segment.EndOffset + 1), TierProperties.WholeCopy,
            () => $"{segment} holds the offsets below {next}; it has all objects: {hasAllObjects}");
    }

    private sealed record Seen(PartitionLog Log, long LocalStart, long End, int Truncations);
}
