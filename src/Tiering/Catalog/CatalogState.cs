using System.Collections.Concurrent;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tiering.Catalog;

/// <summary>The segment lists that the records of the catalog's topic add up to, with the cursors that have read them.
/// </summary>
/// <remarks>Thread-safe. Readers take no lock. A record that is applied twice changes nothing in the end.</remarks>
internal sealed class CatalogState(int partitionCount)
{
    private const int MaxDecompressedBytes = 64 * 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<(Uuid TopicId, int Index), RemoteSegmentList> _lists = new();
    private readonly CatalogCursor?[] _cursors = new CatalogCursor?[partitionCount];
    private long _recordCount;
    private long _segmentCount;

    public int PartitionCount => partitionCount;

    /// <summary>The number of records that were applied since the node's start.</summary>
    public long RecordCount => Interlocked.Read(ref _recordCount);

    public long SegmentCount => Interlocked.Read(ref _segmentCount);

    /// <summary>The lists that have segments, by topic id and partition.</summary>
    public IEnumerable<RemoteSegmentList> Lists => Sorted(_lists.Values);

    /// <summary>Returns the home of a user's partition: the partition of the catalog's topic that has the records about
    /// its segments.</summary>
    public int HomeOf(Uuid topicId, int partition) =>
        CoordinatorPartition.OfRemoteLog(topicId, partition, partitionCount);

    public int HomeOf(RemotePartition partition) => HomeOf(partition.TopicId, partition.Index);

    /// <summary>Returns null until the topic is known.</summary>
    public CatalogCursor? CursorOf(int home) => Volatile.Read(ref _cursors[home]);

    public bool IsCurrent(CatalogCursor cursor) => CursorOf(cursor.Partition) == cursor;

    public RemoteSegmentList ListOf(Uuid topicId, int partition) =>
        _lists.TryGetValue((topicId, partition), out RemoteSegmentList? list) ? list : RemoteSegmentList.Empty;

    /// <summary>Returns the <see cref="Lists"/> whose records are in one partition of the catalog's topic.</summary>
    public IEnumerable<RemoteSegmentList> ListsAt(int home) =>
        Sorted(_lists.Values.Where(list => HomeOf(list.Partition) == home));

    /// <summary>Takes the lists of a snapshot. Call it before the first cursor exists.</summary>
    public void Restore(IEnumerable<RemoteSegmentList> lists)
    {
        foreach (RemoteSegmentList list in lists)
        {
            Replace(list.Partition, list);
        }
    }

    /// <summary>Replaces a partition's cursor if it is still the current one. The lists stay.</summary>
    public bool TryReplace(CatalogCursor? before, CatalogCursor next)
    {
        lock (_lock)
        {
            return Interlocked.CompareExchange(ref _cursors[next.Partition], next, before) == before;
        }
    }

    /// <summary>Returns the lists with their positions. Call it only after a record was applied.</summary>
    public CatalogSnapshot Capture()
    {
        lock (_lock)
        {
            Uuid topicId = _cursors[0]!.TopicId;
            return new CatalogSnapshot(
                topicId, [.. _cursors.Select(one => one?.TopicId == topicId ? one.Position : CatalogPosition.Start)],
                [.. Lists]);
        }
    }

    /// <summary>Applies the batches that a cursor has fetched, and moves it. Returns the changed partitions.</summary>
    /// <returns>Null if the first batch is damaged.</returns>
    public List<RemotePartition>? Apply(CatalogCursor cursor, ReadOnlySpan<byte> bytes)
    {
        lock (_lock)
        {
            List<RemotePartition> changed = [];
            CatalogPosition position = cursor.Position;
            RecordBatchEnumerator batches = new(IsCurrent(cursor) ? bytes : default);
            bool isIntact = true;
            while (batches.MoveNext() && (isIntact = batches.Current.IsCrcValid()))
            {
                position = ApplyBatch(batches.Current, position, changed);
            }

            bool isStuck = ReferenceEquals(position, cursor.Position)
                && (!isIntact || batches.Error != RecordErrorKind.None);
            cursor.Position = position;
            return isStuck ? null : [.. changed.Distinct()];
        }
    }

    private static List<RemoteSegmentList> Sorted(IEnumerable<RemoteSegmentList> lists)
    {
        List<RemoteSegmentList> sorted = [.. lists];
        sorted.Sort(static (left, right) => KeyOf(left.Partition).CompareTo(KeyOf(right.Partition)));
        return sorted;
    }

    private static TopicIdPartition KeyOf(RemotePartition partition) => new(partition.TopicId, partition.Index);

    private CatalogPosition ApplyBatch(RecordBatchView batch, CatalogPosition from, List<RemotePartition> changed)
    {
        if (batch.NextOffset <= from.Offset)
        {
            return from;
        }

        bool isReadable = true;
        using RecordReader reader = new(batch, MaxDecompressedBytes);
        while (!batch.IsControl && reader.MoveNext())
        {
            isReadable &= ApplyRecord(SegmentRecords.Decode(reader.Current.Value.ToArray()), changed);
        }

        Interlocked.Add(ref _recordCount, reader.RecordsRead);
        bool hasGap = from.HasGap || !isReadable || reader.Error != RecordErrorKind.None;
        return new CatalogPosition(batch.NextOffset, batch.PartitionLeaderEpoch, hasGap);
    }

    /// <summary>Returns false for a record that may describe a segment, but cannot be understood.</summary>
    private bool ApplyRecord(IMetadataRecord? record, List<RemotePartition> changed)
    {
        RemoteSegmentList list;
        RemoteSegment? segment;
        switch (record)
        {
            case RemoteLogSegmentMetadataRecord { RemoteLogSegmentId.TopicIdPartition: var partition } added:
                list = ListOf(partition.Id, partition.Partition);
                segment = SegmentRecords.SegmentOf(added, list.All.Count > 0 ? list.Partition : null);
                break;
            case RemoteLogSegmentMetadataUpdateRecord { RemoteLogSegmentId: var id } update:
                list = ListOf(id.TopicIdPartition.Id, id.TopicIdPartition.Partition);
                if (list.Find(id.Id) is not { } known)
                {
                    return true;
                }

                segment = SegmentRecords.Updated(known, update);
                break;
            default:
                // Kafka's brokers write no other kind of record, and ignore any other kind. So a readable one is
                // skipped.
                return record is not null;
        }

        if (segment is not null && list.With(segment) is var after && after != list)
        {
            Replace(segment.Partition, after);
            changed.Add(segment.Partition);
        }

        return segment is not null;
    }

    private void Replace(RemotePartition partition, RemoteSegmentList list)
    {
        Interlocked.Add(ref _segmentCount, list.All.Count - ListOf(partition.TopicId, partition.Index).All.Count);
        (Uuid, int) key = (partition.TopicId, partition.Index);
        if (list.All.Count == 0)
        {
            _lists.TryRemove(key, out _);
        }
        else
        {
            _lists[key] = list;
        }
    }
}
