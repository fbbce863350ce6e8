using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Raft.Driver.Files;

namespace KRaftSharp.Quorum.Raft.Driver;

/// <summary>The append queue of one leader epoch. It assigns offsets before the driver writes the batches.</summary>
/// <remarks>The controller and the driver both append. The lock is held during encoding and keeps the queue in offset
/// order. Batches that are still queued when the epoch ends are dropped; they were never written.</remarks>
internal sealed class LeaderTerm(int epoch, long firstOffset, RaftOptions options)
{
    /// <summary>The target batch size of non-atomic appends.</summary>
    private const int TargetBatchBytes = 1024 * 1024;

    private readonly ConcurrentQueue<PendingBatch> _queue = new();
    private readonly Lock _lock = new();
    private long _nextOffset = firstOffset;

    public int Epoch => epoch;

    /// <summary>Encodes and queues the records; returns the last one's offset.</summary>
    public long Append(IReadOnlyList<VersionedRecord> records, bool atomic, long timestampMs)
    {
        lock (_lock)
        {
            return AppendLocked(records, atomic, timestampMs);
        }
    }

    /// <summary>Queues a voter change after all earlier appends.</summary>
    public void AppendVoters(VoterSet voters, short? kraftVersion, long timestampMs)
    {
        lock (_lock)
        {
            LogPoint at = new(epoch, _nextOffset);
            byte[] bytes = MetadataBatches.Voters(at, timestampMs, voters, kraftVersion);
            _nextOffset += kraftVersion is null ? 1 : 2;
            _queue.Enqueue(new PendingBatch(bytes, new CommittedBatch(
                at.EndOffset, _nextOffset - 1, epoch, timestampMs, [], bytes.Length)));
        }
    }

    public bool TryTake([NotNullWhen(true)] out PendingBatch? batch) => _queue.TryDequeue(out batch);

    private long AppendLocked(IReadOnlyList<VersionedRecord> records, bool atomic, long timestampMs)
    {
        int first = 0;
        List<PendingBatch> batches = [];
        long offset = _nextOffset;
        while (first < records.Count)
        {
            int limit = atomic ? options.MaxBatchBytes : Math.Min(TargetBatchBytes, options.MaxBatchBytes);
            int count = MetadataBatches.CountThatFit(records, first, limit);
            if (count == 0 && !atomic)
            {
                count = MetadataBatches.CountThatFit(records, first, options.MaxBatchBytes) > 0 ? 1 : 0;
            }

            if (count == 0 || (atomic && count < records.Count))
            {
                throw new RecordBatchTooLargeException(
                    $"{records.Count} records do not fit into a batch of {options.MaxBatchBytes} bytes");
            }

            batches.Add(MakeBatch(records, first, count, offset, timestampMs));
            first += count;
            offset += count;
        }

        _nextOffset = offset;
        foreach (PendingBatch batch in batches)
        {
            _queue.Enqueue(batch);
        }

        return offset - 1;
    }

    private PendingBatch MakeBatch(
        IReadOnlyList<VersionedRecord> records, int first, int count, long offset, long timestampMs)
    {
        byte[] bytes = MetadataBatches.Encode(new LogPoint(epoch, offset), timestampMs, records, first, count);
        var decoded = new IMetadataRecord[count];
        for (int i = 0; i < count; i++)
        {
            decoded[i] = records[first + i].Record;
        }

        return new PendingBatch(
            bytes, new CommittedBatch(offset, offset + count - 1, epoch, timestampMs, decoded, bytes.Length));
    }
}
