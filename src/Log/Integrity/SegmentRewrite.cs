using System.Buffers;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log.Integrity;

/// <summary>Writes a segment again under a temporary name, from its intact batches and those of other replicas.
/// </summary>
/// <param name="end">The base offset of the next segment.</param>
internal sealed class SegmentRewrite(PartitionLog log, LogSegment old, long end, OtherReplicas others)
{
    private const int SliceBytes = 1024 * 1024;
    private const int OwnReplica = -1;

    private readonly int _version = old.Version;
    private readonly int _oldSize = old.SizeBytes;
    private long _writtenEnd = old.BaseOffset;
    private long _damagedUntil;

    public LogSegment Old => old;

    public long End => end;

    public string Path { get; } =
        SegmentFiles.Path(log.Directory, old.BaseOffset, SegmentFiles.Log) + SegmentFiles.Temporary;

    /// <summary>True to take a batch from this replica only where no other replica has one.</summary>
    public bool PrefersOthers { get; init; }

    /// <summary>The damage that is to become a gap where no replica has the records.</summary>
    public IReadOnlyList<DamagedRange> Accepted { get; init; } = [];

    /// <summary>The next offset to copy.</summary>
    public long Offset { get; private set; } = Math.Max(old.BaseOffset, log.LogStartOffset);

    /// <summary>True if another replica has supplied a batch.</summary>
    public bool HasCopied { get; private set; }

    /// <summary>True if such a batch has an epoch that the log does not know at its offset.</summary>
    public bool HasNewEpoch { get; private set; }

    /// <summary>The offsets that were given up.</summary>
    public List<(long First, long End)> Lost { get; } = [];

    /// <summary>True unless the old segment has grown, or was truncated, compacted or deleted meanwhile.</summary>
    public bool IsCurrent => old.Version == _version && old.SizeBytes == _oldSize && log.Segments.Contains(old);

    /// <summary>Returns false if the batch at <see cref="Offset"/> is not available.</summary>
    /// <exception cref="StorageException">The disk failed or is full.</exception>
    public async Task<bool> WriteAsync(SlicePacer pacer)
    {
        using IStorageFile file = log.State.OpenOptions.Storage.Open(Path, StorageOpenMode.CreateOrTruncate);
        bool isWhole = await CopyAsync(file, pacer);
        await (isWhole ? file.FlushAsync() : default);
        return isWhole;
    }

    /// <summary>Like <see cref="WriteAsync"/>, but only finds the offsets that would be <see cref="Lost"/>.</summary>
    public Task<bool> RehearseAsync(SlicePacer pacer) => CopyAsync(file: null, pacer);

    private async Task<bool> CopyAsync(IStorageFile? file, SlicePacer pacer)
    {
        (ArrayBufferWriter<byte> read, ArrayBufferWriter<byte> slice) = (new(), new());
        ReplicaCursor own = new(new(OwnReplica, false, offset => Task.FromResult(ReadOwn(offset, read))), 0);
        for (long size = 0; Offset < end;)
        {
            if (!await CopyNextAsync(own, slice) || pacer.IsStopped || size + slice.WrittenCount > int.MaxValue)
            {
                return false;
            }

            if (slice.WrittenCount >= SliceBytes || Offset >= end)
            {
                file?.Write(slice.WrittenSpan, size);
                size += slice.WrittenCount;
                await pacer.NextSliceAsync(slice.WrittenCount);
                slice.ResetWrittenCount();
            }
        }

        return true;
    }

    private (ErrorCode, ReadOnlyMemory<byte>) ReadOwn(long offset, ArrayBufferWriter<byte> buffer)
    {
        using LogReadResult read = log.ReadChecked(offset, SliceBytes, end, minOneBatch: true);
        buffer.ResetWrittenCount();
        buffer.Write(read.Records.Span);
        return (read.Error, buffer.WrittenMemory);
    }

    private async ValueTask<bool> CopyNextAsync(ReplicaCursor own, ArrayBufferWriter<byte> slice)
    {
        bool asksOthers = PrefersOthers || Offset < _damagedUntil;
        if (asksOthers && await others.FindAsync(Offset, _writtenEnd) is { } other)
        {
            HasCopied = true;
            HasNewEpoch |= other.Batch.LeaderEpoch > log.Epochs.EpochOf(other.Batch.LastOffset);

            // If the other log has a gap here, skip at most to the end of the damage. This replica's intact batches
            // after it must still be copied.
            return Take(other, PrefersOthers ? end : Math.Min(end, _damagedUntil), slice);
        }

        if (PrefersOthers && others.Silent is not null)
        {
            return false;
        }

        switch (await own.SeekAsync(Offset))
        {
            case ReplicaContent.Batch:
                return Take(own, end, slice);
            case ReplicaContent.End:
                Offset = end;
                return true;
            case ReplicaContent.Damage when asksOthers:
                return await TryGiveUpAsync(own, slice);
            case ReplicaContent.Damage when !log.Options.IsCompacted || Accepted.Count > 0:
                _damagedUntil = log.Damage.FirstOrDefault(range => range.EndOffset > Offset)?.EndOffset ?? end;
                return true;
            default:
                return false;
        }
    }

    private bool Take(ReplicaCursor cursor, long limit, ArrayBufferWriter<byte> slice)
    {
        BatchInfo batch = cursor.Batch;
        if (batch.BaseOffset >= limit)
        {
            Offset = limit;
            return true;
        }

        if (batch.BaseOffset < _writtenEnd || batch.LastOffset >= end)
        {
            return false;
        }

        Span<byte> copy = slice.GetSpan(batch.SizeBytes);
        cursor.Bytes.Span.CopyTo(copy);

        // No checksum covers the epoch of a batch, but one covers the log's list of epochs.
        if (cursor.Source.Broker == OwnReplica && log.Epochs.EpochOf(batch.LastOffset) is >= 0 and int epoch
            && epoch != batch.LeaderEpoch && !LegacyMessage.MayStart(copy)
            && log.State.Damage.Find(DamageKind.Unreadable, batch.BaseOffset, batch.LastOffset + 1) is not null)
        {
            RecordBatchMutator.SetPartitionLeaderEpoch(copy, epoch);
        }

        slice.Advance(batch.SizeBytes);
        Offset = _writtenEnd = batch.LastOffset + 1;
        return true;
    }

    /// <summary>Writes a batch without records up to the next offset that any replica has. Unlike a gap, it also
    /// moves followers and consumers to the end of a log.</summary>
    private async Task<bool> TryGiveUpAsync(ReplicaCursor own, ArrayBufferWriter<byte> slice)
    {
        if (Accepted.FirstOrDefault(range => range.EndOffset > Offset) is not { } accepted
            || log.Damage.FirstOrDefault(range => range.EndOffset > Offset) != accepted)
        {
            return false;
        }

        long next = log.Epochs.Entries.Select(static entry => entry.StartOffset).Where(start => start > Offset)
            .Append(Math.Min(end, accepted.EndOffset)).Min();
        for (long lost = Offset, tried = Math.Min(next, end - 1); tried > lost; tried = lost + ((next - lost) / 2))
        {
            ReplicaCursor? holder = await own.SeekAsync(tried) == ReplicaContent.Batch && own.Batch.BaseOffset > Offset
                ? own
                : await others.FindAsync(tried, Offset + 1);
            (lost, next) = holder is null
                ? (tried < next ? tried : lost, next)
                : (lost, Math.Min(tried, holder.Batch.BaseOffset));
        }

        if (others.Silent is not null)
        {
            return false;
        }

        foreach (AbortedTransaction aborted in old.Aborted.Entries)
        {
            if (aborted.LastOffset == Offset)
            {
                WriteMarker(aborted, slice);
                return true;
            }

            next = aborted.LastOffset > Offset ? Math.Min(next, aborted.LastOffset) : next;
        }

        using RecordBatchBuilder empty = new(new RecordBatchOptions
        {
            BaseOffset = Offset,
            LastOffset = next - 1,
            PartitionLeaderEpoch = log.Epochs.EpochOf(Offset),
        });
        slice.Write(empty.Build().Span);
        Lost.Add((Offset, next));
        Offset = _writtenEnd = next;
        return true;
    }

    /// <summary>Writes a lost abort marker again, from the index. Without it, a copy of the log would take the
    /// producer's next marker for the end of this transaction, and could commit its records.</summary>
    private void WriteMarker(AbortedTransaction aborted, ArrayBufferWriter<byte> slice)
    {
        using LogReadResult read = log.ReadChecked(aborted.FirstOffset, 1, long.MaxValue, minOneBatch: true);
        bool isKnown = RecordBatchView.TryParse(read.Records.Span, out RecordBatchView first)
            && first.ProducerId == aborted.ProducerId;
        using RecordBatchBuilder marker = new(new RecordBatchOptions
        {
            BaseOffset = Offset,
            PartitionLeaderEpoch = log.Epochs.EpochOf(Offset),
            ProducerId = aborted.ProducerId,
            ProducerEpoch = isKnown ? first.ProducerEpoch : (short)0,
            IsTransactional = true,
            IsControl = true,
        });
        ControlRecords.AppendEndTxnMarker(
            marker, isKnown ? first.MaxTimestamp : 0, isCommit: false, coordinatorEpoch: 0);
        slice.Write(marker.Build().Span);
        Offset = _writtenEnd = Offset + 1;
    }
}
