using System.Numerics;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log.Remote.Reading;

/// <summary>The blocks, indexes and manifests of remote segments in memory, under one limit. Thread-safe.</summary>
/// <remarks>A part that a reader needs waits in one queue for its memory, and overrides all read-ahead. A reader pins
/// at most one part at a time, so the queue always moves. A load belongs to the cache: it ends also if its readers
/// have left.</remarks>
internal sealed class RemoteCache : IDisposable
{
    /// <summary>The time for which a part that was found damaged is not downloaded again, so that a consumer's retries
    /// cost nothing.</summary>
    public const long DamageMs = 5_000;

    public const long MaxUnusedMs = 20_000;

    private const int JustInTimeMs = 15;
    private const int MinBlocks = 24;
    private const int MinBlockBytes = 4 * 1024;
    private const int MaxBlockBytes = 8 * 1024 * 1024;

    // A block that nobody has used for this long may be evicted, even if its reader has not finished it.
    private const long ClaimMs = 5_000;

    private readonly Lock _gate = new();
    private readonly Strand _admissions = new();
    private readonly Dictionary<PartKey, CachedPart> _parts = [];
    private readonly Queue<CachedPart> _queue = new();
    private readonly LinkedList<CachedPart> _idle = new();
    private readonly LinkedList<CachedPart> _passed = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationToken _stopped;
    private readonly AheadShares _ahead;
    private readonly TimeProvider _time;
    private readonly long _limitBytes;
    private ITimer? _sweeps;
    private long _bytes;
    private long _crowdedUntilMs = long.MinValue;

    public RemoteCache(long limitBytes, TimeProvider time)
    {
        (_limitBytes, _time, _stopped, _ahead) = (limitBytes, time, _stop.Token, new AheadShares(limitBytes / 2));
        BlockBytes = 1 << BitOperations.Log2((ulong)Math.Clamp(limitBytes / MinBlocks, MinBlockBytes, MaxBlockBytes));
    }

    public int BlockBytes { get; }

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>True while there are too many readers for a block each.</summary>
    public bool IsCrowded => _time.MonotonicMs() < Volatile.Read(ref _crowdedUntilMs);

    /// <summary>Returns true if a reader has to wait for a block, or has only just escaped that.</summary>
    public bool IsLate(CachedPart block) => !block.IsDone || _time.MonotonicMs() - block.LoadedAtMs < JustInTimeMs;

    /// <summary>Returns null for an unknown part, and false for one that is not loaded yet.</summary>
    public bool? IsLoaded(PartKey key)
    {
        lock (_gate)
        {
            return _parts.TryGetValue(key, out CachedPart? part) ? part.Value is not null : null;
        }
    }

    /// <summary>Returns a part that stays until it is released, and starts to load it if needed.</summary>
    public CachedPart Pin(in PartSource source, out bool isFirstUse)
    {
        CachedPart? part;
        bool starts = false;
        lock (_gate)
        {
            bool isNew = (part = Find(source.Key)) is null;
            part ??= Add(new CachedPart(source));
            (isFirstUse, part.IsUsed) = (!part.IsUsed, true);
            part.Pins++;
            Unlink(part);
            if (isNew && !(starts = _queue.Count == 0 && TryAdmit(part)))
            {
                _queue.Enqueue(part);
            }
        }

        if (starts)
        {
            _ = LoadAsync(part);
        }

        return part;
    }

    /// <summary>Waits for a pinned part, and throws the error of its load.</summary>
    public async ValueTask<object> ValueOfAsync(CachedPart part, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        TaskCompletionSource? loaded = null;
        lock (_gate)
        {
            if (!part.IsDone)
            {
                part.Waiters.Add(loaded = new TaskCompletionSource());
            }
        }

        await (loaded?.Task.WaitAsync(cancellation) ?? Task.CompletedTask);
        return part.Value ?? throw part.Error!;
    }

    /// <summary>Returns a part that needs no pin, because it is not a block.</summary>
    public async ValueTask<T> GetAsync<T>(PartSource source, CancellationToken cancellation)
    {
        CachedPart part = Pin(source, out _);
        try
        {
            return (T)await ValueOfAsync(part, cancellation);
        }
        finally
        {
            Release(part);
        }
    }

    public void Release(CachedPart part)
    {
        bool hasQueue;
        lock (_gate)
        {
            Unpin(part);
            hasQueue = _queue.Count > 0;
        }

        if (hasQueue)
        {
            _admissions.Post(AdmitQueued);
        }
    }

    /// <summary>Starts to load a block that a run will need. Returns false if there is no memory to spare.</summary>
    public bool TryLoadAhead(in PartSource source, ReadRun run)
    {
        CachedPart block;
        lock (_gate)
        {
            if (Find(source.Key) is not null)
            {
                return true;
            }

            if (_queue.Count > 0 || !TryMakeRoomAhead(source.Bytes, run))
            {
                return false;
            }

            _ahead.Add(block = Add(new CachedPart(source) { Run = run }));
            Charge(block);
        }

        _ = LoadAsync(block);
        return true;
    }

    /// <summary>Notes that a reader no longer needs a block, so that it is among the first to give way.</summary>
    public void Pass(PartKey key)
    {
        lock (_gate)
        {
            if (_parts.TryGetValue(key, out CachedPart? block) && block.Node.List == _idle)
            {
                _idle.Remove(block.Node);
                _passed.AddLast(block.Node);
            }
        }
    }

    /// <summary>Drops the older parts of a segment that looks damaged. The store may have better ones now.</summary>
    public void Distrust(Uuid segmentId)
    {
        long beforeMs = _time.MonotonicMs() - DamageMs;
        DropAll(part => part.Source.Key.SegmentId == segmentId && part.IsDone && part.LoadedAtMs <= beforeMs);
    }

    public void Dispose()
    {
        if (!_stopped.IsCancellationRequested)
        {
            _stop.Cancel();
            _stop.Dispose();
        }

        DropAll(static _ => true);
    }

    private CachedPart? Find(PartKey key)
    {
        if (_parts.TryGetValue(key, out CachedPart? part) && part.Error is not null
            && _time.MonotonicMs() - part.LoadedAtMs >= DamageMs)
        {
            Drop(part);
            return null;
        }

        return part;
    }

    private CachedPart Add(CachedPart part)
    {
        TimeSpan period = TimeSpan.FromMilliseconds(MaxUnusedMs / 4);
        _sweeps ??= _time.CreateTimer(_ => Sweep(), null, period, period);
        return _parts[part.Source.Key] = part;
    }

    private void Sweep()
    {
        long beforeMs = _time.MonotonicMs() - MaxUnusedMs;
        DropAll(part => part.Pins == 0 && part.UsedAtMs <= beforeMs);
    }

    private void DropAll(Func<CachedPart, bool> isDropped)
    {
        lock (_gate)
        {
            _parts.Values.Where(isDropped).ToList().ForEach(Drop);
            if (_parts.Count == 0)
            {
                _sweeps?.Dispose();
                _sweeps = null;
            }
        }
    }

    // On a strand, because a load that ends at once would otherwise admit the next from within itself.
    private void AdmitQueued()
    {
        while (true)
        {
            CachedPart? next;
            lock (_gate)
            {
                while (_queue.TryPeek(out next) && next.Pins == 0)
                {
                    _queue.Dequeue();
                }

                if (next is null || !TryAdmit(next))
                {
                    return;
                }

                _queue.Dequeue();
            }

            _ = LoadAsync(next);
        }
    }

    /// <summary>A part that is larger than the limit is admitted alone.</summary>
    private bool TryAdmit(CachedPart part)
    {
        while (_bytes > 0 && _bytes + part.Source.Bytes > _limitBytes)
        {
            CachedPart? victim = Unclaimed() ?? _ahead.FarthestBlock(0);
            if (victim is null)
            {
                Volatile.Write(ref _crowdedUntilMs, _time.MonotonicMs() + ClaimMs);
                if ((victim = _idle.First?.Value) is null)
                {
                    return false;
                }
            }

            Drop(victim);
        }

        Charge(part);
        return true;
    }

    private bool TryMakeRoomAhead(long bytes, ReadRun run)
    {
        while (!_ahead.HasRoomFor(bytes) || _bytes + bytes > _limitBytes)
        {
            CachedPart? victim = _ahead.HasRoomFor(bytes) ? Unclaimed() : _ahead.FarthestBlock(run.Bytes + (2 * bytes));
            if (victim is null)
            {
                return false;
            }

            Drop(victim);
        }

        return true;
    }

    private CachedPart? Unclaimed() => _passed.First?.Value
        ?? (_idle.First?.Value is { } oldest && _time.MonotonicMs() - oldest.UsedAtMs >= ClaimMs ? oldest : null);

    private void Charge(CachedPart part)
    {
        part.Pins++;
        Resize(part, part.Source.Bytes);
    }

    private void Resize(CachedPart part, long bytes) => (_bytes, part.Bytes) = (_bytes + bytes - part.Bytes, bytes);

    private async Task LoadAsync(CachedPart part)
    {
        (object? value, long bytes, Exception? failure) = (null, 0, null);
        try
        {
            (value, bytes) = await part.Source.Load(_stopped);
        }
        catch (Exception error)
        {
            failure = error;
        }

        lock (_gate)
        {
            (part.Value, part.Error, part.LoadedAtMs) = (value, failure, _time.MonotonicMs());
            Resize(part, bytes);
            if (failure is not (null or ObjectStoreException { Error: ObjectStoreError.Damaged }))
            {
                Drop(part);
            }
        }

        Release(part);
        part.Waiters.ForEach(static waiter => waiter.SetResult());
        part.Waiters.Clear();
    }

    private void Unpin(CachedPart part)
    {
        part.UsedAtMs = _time.MonotonicMs();
        if (--part.Pins > 0)
        {
            return;
        }

        if (part.IsDropped || !part.IsDone)
        {
            Drop(part);
        }
        else if (part.IsUsed)
        {
            _idle.AddLast(part.Node);
        }
    }

    private void Unlink(CachedPart part)
    {
        _ahead.Remove(part);
        part.Node.List?.Remove(part.Node);
    }

    private void Drop(CachedPart part)
    {
        if (!part.IsDropped)
        {
            part.IsDropped = true;
            _parts.Remove(part.Source.Key);
            Unlink(part);
        }

        if (part.Pins == 0)
        {
            Resize(part, 0);
            if (part is { Source.Key.Kind: PartKind.Block, Value: byte[] pooled })
            {
                part.Value = null;
                BytePool.Return(pooled);
            }
        }
    }
}
