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
    private volatile Action<LogSegment>? _load;
    private bool _isLoading;
    private long? _firstTimestampMs;
    private long _createdMs;
    private (long Offset, int Epoch) _lastBatch = (-1, -1);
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
        _createdMs = createdMs;
        _nextOffset = baseOffset;
        _offsets = new OffsetIndex(storage, directory, baseOffset);
        _times = new TimeIndex(storage, directory, baseOffset);
    }

    public long BaseOffset { get; }

    public IStorageFile File { get; }

    /// <summary>The time at which this process opened the segment. If its records have no timestamps, it is that of
    /// the file, and gives their age.</summary>
    public long CreatedMs => Loaded._createdMs;

    /// <summary>The max timestamp of the first batch; null when it is empty.</summary>
    public long? FirstTimestampMs => Loaded._firstTimestampMs;

    /// <summary>The time of the first append, if this process has made it. Otherwise 0. Any thread.</summary>
    public long FirstAppendMs { private get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The time since which the segment has had records. A producer can write old timestamps, so these count
    /// only for a segment from before the start.</summary>
    public long FilledSinceMs => FirstAppendMs > 0
        ? FirstAppendMs
        : Math.Min(FirstTimestampMs is > 0 and long firstMs ? firstMs : long.MaxValue, CreatedMs);

    /// <summary>The last offset and the leader epoch of the last batch. The epoch is -1 without one.</summary>
    public (long Offset, int Epoch) LastBatch => Loaded._lastBatch;

    /// <summary>The result of the last scan that has found it intact, or null. Any thread.</summary>
    public ScannedPrefix? Scanned { get; set; }

    /// <summary>True if a comparison of replicas has scrubbed the segment, so that this broker's next background scan
    /// can skip it. Any thread.</summary>
    public bool IsScannedAhead { get; set; }

    public int SizeBytes => Volatile.Read(ref _sizeBytes);

    public long NextOffset => Volatile.Read(ref _nextOffset);

    public long MaxTimestampMs => Volatile.Read(ref Loaded._maxTimestampMs);

    /// <summary>The time from which the segment's age counts.</summary>
    public long NewestMs => MaxTimestampMs is >= 0 and var timestampMs ? timestampMs : CreatedMs;

    public OffsetIndex Offsets => Loaded._offsets;

    public TimeIndex Times => Loaded._times;

    /// <summary>The highest offset in either index, or -1.</summary>
    public long IndexedOffset => Math.Max(Offsets.Last?.Offset ?? -1, Times.Last?.Offset ?? -1);

    /// <summary>The aborted transactions whose markers are here.</summary>
    public AbortedIndex Aborted { get; } = new();

    public RecentBatches Recent { get; } = new();

    public FreshBytes Fresh { get; } = new();

    /// <summary>The sum of the last offsets of all batches, or null if it is unknown. No checksum covers the offset of
    /// a batch. If corruption moves a batch inside a gap that compaction has left, the order is still right, and only
    /// this sum shows the change.</summary>
    public long? OffsetSum
    {
        get => Volatile.Read(ref _offsetSum) is not long.MinValue and var sum ? sum : null;
        set => Volatile.Write(ref _offsetSum, value ?? long.MinValue);
    }

    /// <summary>Grows before and after each truncation, and so is odd during one. A reader that meets invalid bytes
    /// compares it with the value from before its read, to tell a truncation from damage.</summary>
    public int Version => Volatile.Read(ref _version);

    public bool IsSealed { get; private set; }

    /// <summary>True from when retention or the cleaner is about to remove the files. Each later manifest says so.
    /// </summary>
    public bool IsLeaving { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>True if the segment has unflushed writes.</summary>
    public bool IsDirty { get; set; }

    public bool HasDirtyIndex => _offsets.File.IsDirty || _times.File.IsDirty;

    /// <summary>The size of the batches before the last resume point, which a recovery need not read.</summary>
    public int SavedBytes { get; set; }

    /// <summary>True until the first use of a segment that a start has left unread.</summary>
    public bool IsDeferred => _load is not null;

    private LogSegment Loaded => _load is null ? this : Load();

    public static LogSegment Create(
        IStorage storage, string directory, long baseOffset, int preallocatedBytes, long nowMs)
    {
        IStorageFile file = storage.Open(
            SegmentFiles.Path(directory, baseOffset, SegmentFiles.Log), StorageOpenMode.CreateOrTruncate);
        if (preallocatedBytes > 0)
        {
            file.Truncate(preallocatedBytes);
        }

        return new LogSegment(storage, directory, baseOffset, file, nowMs) { IsDirty = true };
    }

    /// <summary>Takes the size of an existing file, which is opened at its first use.</summary>
    public static LogSegment Open(IStorage storage, string directory, long baseOffset, long nowMs)
    {
        string path = SegmentFiles.Path(directory, baseOffset, SegmentFiles.Log);
        long size = storage.InfoOf(path).Size;
        IStorageFile file = storage.Open(path, StorageOpenMode.AtFirstUse);
        LogSegment segment = new(storage, directory, baseOffset, file, nowMs);
        segment.SetLoadedSize((int)Math.Min(size, int.MaxValue));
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
        _firstTimestampMs ??= batch.MaxTimestampMs;
        _lastBatch = (batch.LastOffset, batch.LeaderEpoch);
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
        Recent.Release();
        IsSealed = true;
    }

    public void WriteIndexes()
    {
        _offsets.File.Write();
        _times.File.Write();
    }

    /// <summary>Adds the paths of the indexes that need a flush, which the caller takes on.</summary>
    public void TakeDirtyIndexes(List<string> paths)
    {
        foreach (IndexFile index in (ReadOnlySpan<IndexFile>)[_offsets.File, _times.File])
        {
            if (index.IsDirty)
            {
                index.IsDirty = false;
                paths.Add(index.Path);
            }
        }
    }

    /// <inheritdoc cref="IndexFile.Detach"/>
    /// <param name="like">A segment with about as many entries.</param>
    public void DetachIndexes(LogSegment? like = null)
    {
        _offsets.File.Detach(like?.Offsets.Count ?? 0);
        _times.File.Detach(like?.Times.Count ?? 0);
    }

    /// <inheritdoc cref="IndexFile.Pin"/>
    public void PinIndexes()
    {
        _offsets.File.Pin();
        _times.File.Pin();
    }

    /// <summary>Truncates the segment at a batch boundary and recomputes the largest timestamp.</summary>
    public void TruncateTo(int position, long nextOffset)
    {
        Load();
        Interlocked.Increment(ref _version);

        // Publish the new end before removing the bytes.
        Volatile.Write(ref _nextOffset, nextOffset);
        Volatile.Write(ref _sizeBytes, position);
        Recent.Clear();
        _offsets.TruncateToOffset(nextOffset);
        _times.TruncateToOffset(nextOffset);
        Aborted.TruncateTo(nextOffset);
        IsSealed = false;
        IsDirty = true;
        File.Truncate(position);
        Restore(SegmentEnd.Read(this));
        OffsetSum = position == 0 ? 0 : null;
        SavedBytes = SavedBytes <= position ? SavedBytes : 0;
        Interlocked.Increment(ref _version);
    }

    /// <summary>Resets indexes, timestamps and size, so that the file can be scanned from its start.</summary>
    public void Reset()
    {
        _offsets.Clear();
        _times.Clear();
        Recent.Clear();
        _firstTimestampMs = null;
        OffsetSum = 0;
        _bytesSinceIndexEntry = 0;
        ResetMaxTimestamp(RecordBatchLayout.NoTimestamp, -1);
        Publish(0, BaseOffset);
    }

    /// <summary>Takes the timestamps and the epoch from the two ends of the file.</summary>
    public void Restore(SegmentEnd end)
    {
        ResetMaxTimestamp(end.Newest.TimestampMs, end.Newest.Offset);
        _lastBatch = (end.NextOffset - 1, end.LastEpoch);
        _bytesSinceIndexEntry = _sizeBytes - (_offsets.Last?.Position ?? 0);
        using var first = new BatchScanner(File, 0, _sizeBytes, chunkBytes: RecordBatchLayout.HeaderSize);
        _firstTimestampMs = first.MoveNext() ? first.MaxTimestampMs : null;
    }

    /// <summary>Gives a segment without timestamps the age of its file, as Kafka does. Otherwise each start would make
    /// messages of format 0 young again.</summary>
    public void DateByFile(IStorage storage)
    {
        if (_sizeBytes > 0 && _maxTimestampMs < 0 && storage.FileExists(File.Path)
            && storage.InfoOf(File.Path).WrittenAt.ToUnixTimeMilliseconds() is > 0 and long writtenMs)
        {
            _createdMs = Math.Min(writtenMs, _createdMs);
        }
    }

    /// <summary>Leaves the indexes and timestamps of a closed segment to the first thread that needs them.</summary>
    public void Defer(Action<LogSegment> load) => (_load, OffsetSum) = (load, null);

    /// <summary>Sets the size of a loaded segment, before its tail is scanned.</summary>
    public void SetLoadedSize(int sizeBytes) => Volatile.Write(ref _sizeBytes, sizeBytes);

    public void MarkSealed(long nextOffset)
    {
        IsSealed = true;
        Volatile.Write(ref _nextOffset, Math.Max(nextOffset, _nextOffset));
    }

    public void AddFinalTimeEntry() => _times.AppendIfGreater(_maxTimestampMs, _offsetOfMaxTimestamp);

    /// <summary>Frees preallocated space.</summary>
    public void Trim()
    {
        if (File.Length > _sizeBytes)
        {
            File.Truncate(_sizeBytes);
        }
    }

    private LogSegment Load()
    {
        lock (_offsets)
        {
            // The loading thread comes here again, through the properties that it fills.
            if (_load is { } load && !_isLoading && TryAcquire())
            {
                using LogSegment held = this;
                _isLoading = true;
                try
                {
                    load(held);
                    _load = null;
                }
                finally
                {
                    _isLoading = false;
                }
            }
        }

        return this;
    }

    private void ResetMaxTimestamp(long timestampMs, long offset)
    {
        Volatile.Write(ref _offsetOfMaxTimestamp, offset);
        Volatile.Write(ref _maxTimestampMs, timestampMs);
    }
}
