using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log;

/// <summary>The offsets, tables and failure state that the parts of a <see cref="PartitionLog"/> share.</summary>
/// <remarks>Written on the owner's strand. Any thread reads the offsets and reports a failure.</remarks>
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
        Segments = new SegmentList(
            openOptions.Storage, openOptions.Time, openOptions.Conditions, openOptions.Directory, [.. loaded.Segments])
        {
            Manifest = openOptions.Damaged is null
                ? null
                : new SegmentManifest(openOptions.Storage, openOptions.Directory, () => CleanedTo),
        };
        if (Segments.Manifest is { Exists: true })
        {
            Segments.WriteManifest(); // recovery may have cut segments
        }

        Recovery = new RecoveryState(loaded.RecoveryPoint);
        (StartOffset, EndOffset) = (loaded.LogStartOffset, Segments.Active.NextOffset);
        FirstLocalOffset = loaded.Segments[0].BaseOffset;
        SetHighWatermark(openOptions.HighWatermark);
        UnconfirmedEnd = Math.Min(openOptions.UnconfirmedEnd, EndOffset);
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

    public LogOptions Options { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public long StartOffset { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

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

    public long LastStableOffset => Math.Min(HighWatermark, Volatile.Read(ref _firstUnstableOffset));

    public Uuid TopicId => _owner.TopicId;

    public string Directory => Segments.Directory;

    public bool IsClosed => Segments.IsClosed;

    public StorageException? Failure => Volatile.Read(ref _failure);

    public bool IsOffline => Failure is not null;

    public LogSegment CreateSegment(long baseOffset) => LogSegment.Create(
        OpenOptions.Storage, Directory, baseOffset, Options.PreallocatedBytes, NowMs(),
        LogLoader.Jitter(Options, OpenOptions.Random));

    public void OnRecoveryPointLowered() => OpenOptions.RecoveryPointLowered?.Invoke(_owner);

    /// <summary>Sets the high watermark, clamped to the local log, and returns it.</summary>
    public long SetHighWatermark(long offset)
    {
        long clamped = Math.Clamp(offset, LocalStartOffset, EndOffset);
        // The high watermark comes last: it tells other threads that a new leader's stable offset is current (KIP-207).
        Producers.OnHighWatermark(clamped);
        PublishFirstUnstableOffset();
        HighWatermark = clamped;
        return clamped;
    }

    public long NowMs() => OpenOptions.Time.WallClockMs();

    public void PublishFirstUnstableOffset() => Volatile.Write(
        ref _firstUnstableOffset,
        Producers.FirstUnstableOffset is { } first ? Math.Max(first, StartOffset) : long.MaxValue);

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
        catch (StorageException error) when (error.Kind != StorageErrorKind.Damaged)
        {
            Fail(error);
            throw;
        }
    }
}
