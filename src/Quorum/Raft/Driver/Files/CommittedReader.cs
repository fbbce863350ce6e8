using KRaftSharp.Log;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Quorum.Raft.Driver.Files;

/// <summary>Reads committed batches for the listeners, from the leader's cache of appends or from the log.</summary>
internal sealed class CommittedReader(MetadataLog log)
{
    private const int ChunkBytes = 1024 * 1024;
    private const long MaxRecentBytes = 16 * 1024 * 1024;

    private readonly Queue<CommittedBatch> _recent = new();
    private long _recentBytes;
    private IReadOnlyList<CommittedBatch> _lastChunk = [];

    /// <summary>Caches a batch that the leader appended.</summary>
    public void Remember(CommittedBatch batch)
    {
        _recent.Enqueue(batch);
        _recentBytes += batch.SizeBytes;
        while (_recentBytes > MaxRecentBytes)
        {
            _recentBytes -= _recent.Dequeue().SizeBytes;
        }
    }

    /// <summary>Clears the cache, because its batches may be truncated after a leader change.</summary>
    public void Forget()
    {
        _recent.Clear();
        (_recentBytes, _lastChunk) = (0, []);
    }

    /// <summary>Evicts the batches that all listeners have received.</summary>
    public void Trim(long belowOffset)
    {
        while (_recent.TryPeek(out CommittedBatch? batch) && batch.LastOffset < belowOffset)
        {
            _recentBytes -= _recent.Dequeue().SizeBytes;
        }
    }

    /// <summary>Returns committed batches from an offset, or none if the first is damaged. Reads about 1 MiB from
    /// disk at most.</summary>
    public IReadOnlyList<CommittedBatch> Read(long offset, long highWatermark)
    {
        if (_recent.TryPeek(out CommittedBatch? oldest) && oldest.BaseOffset <= offset)
        {
            List<CommittedBatch> kept = [.. _recent
                .Where(batch => batch.BaseOffset >= offset && batch.LastOffset < highWatermark)];
            if (kept.Count > 0)
            {
                return kept;
            }
        }

        if (_lastChunk is [var first, ..] && first.BaseOffset == offset && _lastChunk[^1].LastOffset < highWatermark)
        {
            return _lastChunk;
        }

        return _lastChunk = Decode(offset, highWatermark);
    }

    private List<CommittedBatch> Decode(long offset, long highWatermark)
    {
        using LogReadResult read = log.Read(offset, ChunkBytes, highWatermark);
        List<CommittedBatch> batches = [];
        RecordBatchEnumerator walk = new(read.Records.Span);
        while (walk.MoveNext())
        {
            if (walk.Current.LastOffset >= highWatermark)
            {
                break;
            }

            if (walk.Current.LastOffset >= offset)
            {
                batches.Add(MetadataBatches.Decode(walk.Current));
            }
        }

        Invariant.Require(
            batches.Count > 0 || read.Records.IsEmpty,
            "the metadata log contains the committed records", offset, highWatermark);
        return batches;
    }
}
