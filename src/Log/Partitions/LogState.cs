using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log;

/// <summary>The offsets, tables and failure state that the parts of a <see cref="PartitionLog"/> share.</summary>
/// <remarks>
/// <para>Written on the owner's strand. Any thread reads the offsets and reports a failure.</para>
/// <para>Between two operations, StartOffset &lt;= LocalStartOffset &lt;= HighWatermark &lt;= EndOffset, and the last
/// stable offset is at most the high watermark. The recovery point is at most the end, but has no order with the high
/// watermark: a record can be flushed before it is replicated, and with the flush turned off also the other way round.
/// Only a truncation lowers the end. A reader on another thread can see a mix of old and new values.</para>
/// </remarks>
internal sealed class LogState
{
    private readonly PartitionLog _owner;
    private long _firstUnstableOffset;
    private StorageException? _failure;

    public LogState(PartitionLog owner, LogOpenOptions openOptions, LoadedLog loaded)
    {
        _owner = owner;
        (OpenOptions, Options, CleanedTo) = (openOptions, openOptions.Options, openOptions.CleanedTo);
        (Epochs, Producers, Snapshots) = (loaded.Epochs, loaded.Producers, loaded.Snapshots);
        RemovedTo = loaded.RemovedTo;
        Segments = new SegmentList(
            openOptions.Storage, openOptions.Time, openOptions.Conditions, openOptions.Directory, [.. loaded.Segments])
        {
            Manifest = !openOptions.IsReplica
                ? null
                : new SegmentManifest(openOptions.Storage, openOptions.Directory, () => CleanedTo, () => RemovedTo),
        };
        if (Segments.Manifest is { Exists: true })
        {
            Segments.WriteManifest(); // recovery may have cut segments
        }

        Recovery = new RecoveryState(loaded.RecoveryPoint);
        (StartOffset, EndOffset) = (loaded.LogStartOffset, Segments.Active.NextOffset);
        FirstLocalOffset = loaded.Segments[0].BaseOffset;
        NoteBeginning(FirstLocalOffset);
        SetHighWatermark(openOptions.HighWatermark);
        UnconfirmedEnd = Math.Min(openOptions.UnconfirmedEnd, EndOffset);
        Compaction = CleanedTo >= 0 ? (Math.Min(CleanedTo, EndOffset), EndOffset) : default;
        Damage = loaded.Damage;
        Damage.Log = this;
    }

    public LogOpenOptions OpenOptions { get; }

    public SegmentList Segments { get; }

    public LeaderEpochCache Epochs { get; }

    public ProducerTable Producers { get; }

    public ProducerSnapshots Snapshots { get; }

    public RecoveryState Recovery { get; }

    public LogDamage Damage { get; }

    /// <summary>The cleaner's swap that is under way, or null. On the owner's strand.</summary>
    public RunningSwap? Swap { get; set; }

    /// <summary>True until a flush has covered partition.metadata and the directory's own name.</summary>
    public bool IsIdentityDirty { get; set; } = true;

    public LogOptions Options { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public long StartOffset
    {
        get => Volatile.Read(ref field);
        set
        {
            Volatile.Write(ref field, value);
            OnRemoved?.Invoke();
        }
    }

    /// <inheritdoc cref="PartitionLog.WatchRemovals"/>
    public Action? OnRemoved { get; set; }

    /// <summary>The offset below which records are only in the store, unless they are below the log start.</summary>
    public long FirstLocalOffset { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public long LocalStartOffset => Math.Max(StartOffset, FirstLocalOffset);

    public bool HasRemoteRecords => StartOffset < FirstLocalOffset;

    /// <summary>Null until the segments in the store are known.</summary>
    public TieredRange? Tiered { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public long EndOffset { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public long HighWatermark { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The end of the records that an earlier process may have known as committed.</summary>
    public long UnconfirmedEnd { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public long CleanedTo { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The time of this process's last append, or 0. Any thread.</summary>
    public long LastAppendMs { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The offset below which a cleaner may have removed records, here or on a leader that sent them, and the
    /// high watermark up to which that cleaner knew the ends of transactions. On the owner's strand.</summary>
    public (long End, long HighWatermark) Compaction { get; set; }

    /// <inheritdoc cref="PartitionLog.RemovedTo"/>
    public long RemovedTo { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <inheritdoc cref="PartitionLog.SkippedAtMs"/>
    public long? SkippedAtMs { get; private set; }

    /// <summary>The expired tombstones and markers that the last cleaning has kept for other replicas, or null.
    /// </summary>
    public RemovalLimit? HeldRemovals { get; set; }

    /// <summary>The limit that lets the cleaner remove the next tombstone of the clean part. Null if that is unknown.
    /// </summary>
    public RemovalLimit? NextExpiry { get; set; }

    /// <summary>The copy of the last move between directories, or null.</summary>
    public PartitionLog? Future { private get; set; }

    /// <summary>True while the log is copied to another log directory. The cleaner must pause then, because the copy
    /// could keep a record and miss the tombstone that deletes it.</summary>
    public bool IsMoving => Future is { IsClosed: false };

    /// <summary>True from when a truncation begins to save its records as a stray log, until the log no longer has
    /// them.</summary>
    public bool IsCutting { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The time for which the files of dropped segments stay. A full disk cannot wait.</summary>
    public long DeleteDelayMs => OpenOptions.Space?.IsLow == true ? 0 : Options.FileDeleteDelayMs;

    public long LastStableOffset => Math.Min(HighWatermark, Volatile.Read(ref _firstUnstableOffset));

    /// <summary>The offset that the next start will know as both flushed and committed.</summary>
    public long SettledOffset => Math.Min(HighWatermark, Math.Min(Recovery.Point, _owner.CheckpointedRecoveryPoint));

    public Uuid TopicId => _owner.TopicId;

    public string Directory => Segments.Directory;

    public bool IsClosed => Segments.IsClosed;

    public StorageException? Failure => Volatile.Read(ref _failure);

    public bool IsOffline => Failure is not null;

    public LogSegment CreateSegment(long baseOffset)
    {
        RestoreFolder();
        return LogSegment.Create(OpenOptions.Storage, Directory, baseOffset, Options.PreallocatedBytes, NowMs());
    }

    /// <summary>Creates the folder again if someone has removed it from a log directory that is still there. All
    /// segments are then damaged, and their repair can read the files that are still open.</summary>
    /// <returns>True if the folder was gone.</returns>
    public bool RestoreFolder()
    {
        IStorage storage = OpenOptions.Storage;
        if (!OpenOptions.IsReplica || IsClosed || storage.DirectoryExists(Directory)
            || !storage.FileExists($"{Directory[..Directory.LastIndexOf('/')]}/{OffsetCheckpoint.HighWatermarks}"))
        {
            return false;
        }

        storage.CreateDirectory(Directory);
        PartitionMetadata.Write(storage, Directory, TopicId, isDurable: false);
        Epochs.Replace([.. Epochs.Entries]);
        Segments.IsDirectoryDirty = IsIdentityDirty = true;
        foreach (LogSegment segment in Segments.All)
        {
            Damage.NoteUnreadable(segment, segment.Version, new BatchLocation(segment.SizeBytes, segment.BaseOffset));
        }

        return true;
    }

    public void NoteBeginning(long offset) => SkippedAtMs = offset > 0 ? OpenOptions.Time.MonotonicMs() : null;

    public void NoteCompaction(long end, long highWatermark) =>
        Compaction = (Math.Max(Compaction.End, end), Math.Max(Compaction.HighWatermark, highWatermark));

    public void OnRecoveryPointLowered() => OpenOptions.RecoveryPointLowered?.Invoke(_owner);

    /// <summary>Sets the high watermark, clamped to the local log, and returns it.</summary>
    public long SetHighWatermark(long offset)
    {
        Invariant.Require(LocalStartOffset <= EndOffset, "a log starts at or before its end", StartOffset, EndOffset);
        long clamped = Math.Clamp(offset, LocalStartOffset, EndOffset);
        // The high watermark comes last: it tells other threads that a new leader's stable offset is current (KIP-207).
        Producers.Unstable.OnHighWatermark(clamped);
        PublishFirstUnstableOffset();
        HighWatermark = clamped;
        return clamped;
    }

    public long NowMs() => OpenOptions.Time.WallClockMs();

    public void PublishFirstUnstableOffset() => Volatile.Write(
        ref _firstUnstableOffset,
        Producers.Unstable.FirstOffset is { } first ? Math.Max(first, StartOffset) : long.MaxValue);

    public void Fail(StorageException error)
    {
        if (!IsClosed && Interlocked.CompareExchange(ref _failure, error, null) is null)
        {
            OpenOptions.Failed?.Invoke(_owner, error);
        }
    }

    public void ThrowIfOffline()
    {
        if (Failure is { } failure)
        {
            throw new StorageException(failure.Kind, failure.Path, failure);
        }
    }

    /// <summary>Runs an operation and takes the log offline if the disk fails.</summary>
    public T Guard<T>(Func<T> change)
    {
        ThrowIfOffline();
        try
        {
            return change();
        }
        catch (StorageException error)
            when (error.Kind is not (StorageErrorKind.Damaged or StorageErrorKind.Postponed))
        {
            Fail(error);
            throw;
        }
    }
}
