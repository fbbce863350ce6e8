using KRaftSharp.Log.Indexes;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Segments;

/// <summary>One segment: its file, indexes and end position.</summary>
/// <remarks>Written by the log's owner. Any thread may read between <see cref="TryAcquire"/> and <see cref="Dispose"/>.
/// The files close when the log and all readers have released the segment.</remarks>
internal sealed class LogSegment : IDisposable
{
    private readonly OffsetIndex _offsets;
    private readonly TimeIndex _times;
    private int _holders = 1;
    private int _version;
    private int _sizeBytes;
    private long _nextOffset;
    private long _maxTimestampMs = RecordBatchLayout.NoTimestamp;
    private long _offsetOfMaxTimestamp = -1;
    private long _offsetSum;
    private int _bytesSinceIndexEntry;

    public LogSegment(IStorage storage, string directory, long baseOffset, IStorageFile file, long createdMs)
    {
        BaseOffset = baseOffset;
        File = file;
        CreatedMs = createdMs;
        _nextOffset = baseOffset;
        _offsets = new OffsetIndex(storage, directory, baseOffset);
        _times = new TimeIndex(storage, directory, baseOffset);
    }

    public long BaseOffset { get; }

    public IStorageFile File { get; }

    /// <summary>The time at which this process opened the segment. If its records have no timestamps, it is that of
    /// the file, and gives their age.</summary>
    public long CreatedMs { get; set; }

    /// <summary>The max timestamp of the first batch; null when it is empty.</summary>
    public long? FirstTimestampMs { get; set; }

    /// <summary>The leader epoch of the last batch, or -1.</summary>
    public int LastEpoch { get; private set; } = -1;

    /// <summary>The result of the last scan that has found it intact, or null. Any thread.</summary>
    public ScannedPrefix? Scanned { get; set; }

    /// <summary>The random amount subtracted from segment.ms.</summary>
    public long JitterMs { get; init; }

    public int SizeBytes => Volatile.Read(ref _sizeBytes);

    public long NextOffset => Volatile.Read(ref _nextOffset);

    public long MaxTimestampMs => Volatile.Read(ref _maxTimestampMs);

    /// <summary>The time from which the segment's age counts.</summary>
    public long NewestMs => MaxTimestampMs is >= 0 and var timestampMs ? timestampMs : CreatedMs;

    public OffsetIndex Offsets => _offsets;

    public TimeIndex Times => _times;

    /// <summary>The aborted transactions whose markers are here.</summary>
    public AbortedIndex Aborted { get; } = new();

    public RecentBatches Recent { get; } = new();

    public FreshBytes Fresh { get; } = new();

    /// <summary>The sum of the last offsets of all batches, or null if it is unknown. No checksum covers an offset, and
    /// one that moves inside a gap contradicts no neighbor.</summary>
    public long? OffsetSum
    {
        get => Volatile.Read(ref _offsetSum) is not long.MinValue and var sum ? sum : null;
        set => Volatile.Write(ref _offsetSum, value ?? long.MinValue);
    }

    /// <summary>Grows before and after each truncation, and so is odd during one.</summary>
    public int Version => Volatile.Read(ref _version);

    public bool IsSealed { get; private set; }

    /// <summary>True if the segment has unflushed writes.</summary>
    public bool IsDirty { get; set; }

    public static LogSegment Create(
        IStorage storage, string directory, long baseOffset, int preallocatedBytes, long nowMs, long jitterMs)
    {
        IStorageFile file = storage.Open(
            SegmentFiles.Path(directory, baseOffset, SegmentFiles.Log), StorageOpenMode.CreateOrTruncate);
        if (preallocatedBytes > 0)
        {
            file.Truncate(preallocatedBytes);
        }

        return new LogSegment(storage, directory, baseOffset, file, nowMs) { JitterMs = jitterMs, IsDirty = true };
    }

    /// <summary>Opens an existing file. Its batches are not read yet.</summary>
    public static LogSegment Open(IStorage storage, string directory, long baseOffset, long nowMs, long jitterMs)
    {
        IStorageFile file = storage.Open(
            SegmentFiles.Path(directory, baseOffset, SegmentFiles.Log), StorageOpenMode.Existing);
        LogSegment segment = new(storage, directory, baseOffset, file, nowMs) { JitterMs = jitterMs };
        segment.SetLoadedSize((int)Math.Min(file.Length, int.MaxValue));
        return segment;
    }

    /// <summary>Adds a reference for a reader. Returns false if the segment is closed.</summary>
    public bool TryAcquire()
    {
        int holders = Volatile.Read(ref _holders);
        while (holders > 0)
        {
            int seen = Interlocked.CompareExchange(ref _holders, holders + 1, holders);
            if (seen == holders)
            {
                return true;
            }

            holders = seen;
        }

        return false;
    }

    /// <summary>Releases a reference. The last release closes the files.</summary>
    public void Dispose()
    {
        if (Interlocked.Decrement(ref _holders) == 0)
        {
            File.Dispose();
            _offsets.Dispose();
            _times.Dispose();
        }
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        IsDirty = true;
        File.Write(bytes, _sizeBytes);
    }

    public void Write(IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        IsDirty = true;
        File.Write(buffers, _sizeBytes);
    }

    /// <summary>Indexes a batch written at <paramref name="position"/>. Readers do not see it yet.</summary>
    public void IndexBatch(in BatchInfo batch, int position, int indexIntervalBytes)
    {
        FirstTimestampMs ??= batch.MaxTimestampMs;
        LastEpoch = batch.LeaderEpoch;
        if (batch.MaxTimestampMs > _maxTimestampMs)
        {
            Volatile.Write(ref _offsetOfMaxTimestamp, batch.LastOffset);
            Volatile.Write(ref _maxTimestampMs, batch.MaxTimestampMs);
        }

        if (_bytesSinceIndexEntry > indexIntervalBytes)
        {
            _offsets.Append(batch.LastOffset, position);
            _times.AppendIfGreater(_maxTimestampMs, _offsetOfMaxTimestamp);
            _bytesSinceIndexEntry = 0;
        }

        OffsetSum += batch.LastOffset;
        _bytesSinceIndexEntry += batch.SizeBytes;
        Recent.Add(batch.BaseOffset, position);
    }

    /// <summary>Makes indexed batches visible. The offset is written before the size, and readers read the size first.
    /// A new size with the old offset would let a read pass its upper bound.</summary>
    public void Publish(int sizeBytes, long nextOffset)
    {
        Volatile.Write(ref _nextOffset, nextOffset);
        Volatile.Write(ref _sizeBytes, sizeBytes);
    }

    /// <summary>Adds a transaction to the transaction index if it was aborted.</summary>
    public void IndexIfAborted(in EndedTransaction? ended)
    {
        if (ended is { IsAborted: true } aborted)
        {
            Aborted.AppendIfNew(new AbortedTransaction(
                aborted.ProducerId, aborted.FirstOffset, aborted.LastOffset, aborted.LastStableOffset));
        }
    }

    /// <summary>Ends appending: writes the indexes and trims preallocated space.</summary>
    public void Seal()
    {
        Trim();
        _offsets.File.Seal();
        _times.File.Seal();
        IsSealed = true;
    }

    /// <summary>Writes the indexes of a segment that stays active in the next process.</summary>
    public void PersistIndexes()
    {
        Trim();
        _offsets.File.Persist();
        _times.File.Persist();
    }

    /// <summary>Truncates the segment at a batch boundary and recomputes the largest timestamp.</summary>
    public void TruncateTo(int position, long nextOffset, int indexIntervalBytes)
    {
        Interlocked.Increment(ref _version);

        // Publish the new end before removing the bytes.
        Volatile.Write(ref _nextOffset, nextOffset);
        Volatile.Write(ref _sizeBytes, position);
        Recent.Clear();
        _offsets.TruncateToPosition(position);
        _times.TruncateToOffset(nextOffset);
        Aborted.TruncateTo(nextOffset);
        IsSealed = false;
        IsDirty = true;
        File.Truncate(position);
        RestoreTail(indexIntervalBytes);
        Volatile.Write(ref _nextOffset, nextOffset);
        Interlocked.Increment(ref _version);
    }

    /// <summary>Resets indexes, timestamps and size, so that the file can be scanned from its start.</summary>
    public void Reset()
    {
        _offsets.Clear();
        _times.Clear();
        Recent.Clear();
        FirstTimestampMs = null;
        OffsetSum = 0;
        _bytesSinceIndexEntry = 0;
        ResetMaxTimestamp(RecordBatchLayout.NoTimestamp, -1);
        Publish(0, BaseOffset);
    }

    /// <summary>Scans the batches after the last index entry to restore the largest timestamp and the next
    /// offset.</summary>
    /// <returns>False if the tail is not an ordered sequence of complete batches.</returns>
    public bool RestoreTail(int indexIntervalBytes)
    {
        (long timestamp, long offset) = _times.Last ?? (RecordBatchLayout.NoTimestamp, -1);
        ResetMaxTimestamp(timestamp, offset);
        int start = _offsets.Last?.Position ?? 0;
        int size = _sizeBytes;
        long nextOffset = BaseOffset;
        OffsetSum = size == 0 ? 0 : null;
        FirstTimestampMs = null;
        using var scanner = new BatchScanner(File, start, size, chunkBytes: 4096);
        bool isOrdered = true;
        while (scanner.MoveNext())
        {
            isOrdered &= BatchOrder.Judge(nextOffset, scanner.BaseOffset, scanner.LastOffset) != OrderVerdict.Damaged;
            (nextOffset, LastEpoch) = (scanner.LastOffset + 1, scanner.LeaderEpoch);
            if (scanner.MaxTimestampMs > _maxTimestampMs)
            {
                ResetMaxTimestamp(scanner.MaxTimestampMs, scanner.LastOffset);
            }

            // Reads trust this cache, and no earlier batch confirms the base offset of the first one.
            if (scanner.BatchPosition > start)
            {
                Recent.Add(scanner.BaseOffset, (int)scanner.BatchPosition);
            }
        }

        _bytesSinceIndexEntry = Math.Min(size - start, indexIntervalBytes + 1);
        Volatile.Write(ref _nextOffset, nextOffset);
        ReadFirstTimestamp();
        return isOrdered && !scanner.IsTorn;
    }

    /// <summary>Sets the size of a loaded segment, before its tail is scanned.</summary>
    public void SetLoadedSize(int sizeBytes) => Volatile.Write(ref _sizeBytes, sizeBytes);

    public void MarkSealed(long nextOffset)
    {
        IsSealed = true;
        Volatile.Write(ref _nextOffset, Math.Max(nextOffset, _nextOffset));
    }

    public void AddFinalTimeEntry() => _times.AppendIfGreater(_maxTimestampMs, _offsetOfMaxTimestamp);

    private void ReadFirstTimestamp()
    {
        using var scanner = new BatchScanner(File, 0, _sizeBytes, chunkBytes: RecordBatchLayout.HeaderSize);
        if (scanner.MoveNext())
        {
            FirstTimestampMs = scanner.MaxTimestampMs;
        }
    }

    private void ResetMaxTimestamp(long timestampMs, long offset)
    {
        Volatile.Write(ref _offsetOfMaxTimestamp, offset);
        Volatile.Write(ref _maxTimestampMs, timestampMs);
    }

    private void Trim()
    {
        if (File.Length > _sizeBytes)
        {
            File.Truncate(_sizeBytes);
        }
    }
}
