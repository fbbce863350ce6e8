using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Segments;

/// <summary>A closed segment as tiered storage uploads it: with its indexes, and with the epochs and the producer state
/// of its log at its end. Any thread.</summary>
/// <remarks>It stays readable until it is disposed, even if retention drops the segment or the log is closed.</remarks>
public sealed class SealedSegment : IDisposable
{
    private readonly LogSegment _segment;
    private readonly Func<bool> _wasTruncated;
    private int _isDisposed;

    /// <param name="segment">An acquired segment, which this object releases.</param>
    internal SealedSegment(LogSegment segment, Func<bool> wasTruncated)
    {
        (_segment, _wasTruncated) = (segment, wasTruncated);
        (BaseOffset, SizeBytes, MaxTimestampMs) = (segment.BaseOffset, segment.SizeBytes, segment.NewestMs);
    }

    public long BaseOffset { get; }

    /// <summary>The base offset of the next segment, minus one.</summary>
    public required long EndOffset { get; init; }

    public int SizeBytes { get; }

    /// <summary>The highest time of a record. As in Kafka, that of the file if no record has one.</summary>
    public long MaxTimestampMs { get; }

    /// <summary>The leader epochs with their first offsets in this segment.</summary>
    public required IReadOnlyList<EpochEntry> Epochs { get; init; }

    /// <summary>The stored index, unless a check has made a new one.</summary>
    public byte[] OffsetIndex { get => field ??= _segment.Offsets.File.ToBytes(); set; }

    /// <inheritdoc cref="OffsetIndex"/>
    public byte[] TimeIndex { get => field ??= _segment.Times.File.ToBytes(); set; }

    /// <summary>Empty if no transaction is aborted in this segment.</summary>
    public required byte[] TransactionIndex { get; init; }

    /// <summary>The snapshot file at the base offset of the next segment.</summary>
    public required byte[] ProducerSnapshot { get; init; }

    /// <summary>The leader epoch file from the log start to the end of this segment.</summary>
    public required byte[] EpochFile { get; init; }

    /// <summary>True if it has known damage that its batches do not show.</summary>
    internal bool HasUnseenDamage { get; init; }

    /// <summary>Takes the batches for new indexes, because no checksum covers the stored ones.</summary>
    internal SegmentIndexer? Indexer { get; init; }

    /// <summary>Tells the log of a damaged batch.</summary>
    internal Action<BatchLocation>? Damaged { get; init; }

    /// <summary>Fills a buffer with bytes of the segment file.</summary>
    /// <exception cref="OperationCanceledException">The log was truncated, or this object is disposed.</exception>
    /// <exception cref="StorageException">The disk failed.</exception>
    public void Read(long position, Span<byte> buffer)
    {
        // A store can still read after its cancelled write has returned.
        if (!_segment.TryAcquire())
        {
            throw new OperationCanceledException("The segment was closed during its copy.");
        }

        using LogSegment segment = _segment;
        int count = segment.File.Read(buffer, position);
        ThrowIfTruncated();
        if (count < buffer.Length)
        {
            // The check before the next copy notes the damage.
            throw new OperationCanceledException("The file was shortened during its copy.");
        }
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            _segment.Dispose();
        }
    }

    /// <summary>Starts a walk through the batches that compares their checksums.</summary>
    internal BatchScanner Scan() => new(_segment.File, 0, SizeBytes, checksCrc: true);

    internal void ThrowIfTruncated()
    {
        if (_wasTruncated() || _segment.SizeBytes < SizeBytes)
        {
            throw new OperationCanceledException("The log was truncated during the copy of a segment.");
        }
    }
}
