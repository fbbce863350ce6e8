using KRaftSharp.Broker.Replication.Remote;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Tiering.Reading;

/// <summary>The remote reads of fetches, from their start until a fetch takes the result. Thread-safe.</summary>
/// <remarks>A read outlives the fetch that started it, so a store that is slower than remote.fetch.max.wait.ms still
/// serves its consumers. The reads take turns for the memory of their results.</remarks>
/// <param name="read">Takes the key, the end offset and the size. It does not throw.</param>
internal sealed class PendingReads(
    long limitBytes, TimeProvider time, Func<RemoteFetchKey, long, int, Task<RemoteFetch>> read) : IDisposable
{
    /// <summary>The time for which a result or a queued read waits for a fetch.</summary>
    public const long MaxUnclaimedMs = 30_000;

    /// <summary>The shorter wait for an error, whose cause may be over by now, and for a result while other reads wait
    /// for its memory.</summary>
    public const long BriefUnclaimedMs = 2_000;

    // The limit for the reads that run or hold a result. The memory alone is no sufficient limit, because a first batch
    // can be far larger than the size that its fetch asks for.
    private const int MaxReads = 256;

    private readonly Lock _gate = new();
    private readonly Strand _admissions = new();
    private readonly Dictionary<RemoteFetchKey, Read> _reads = [];
    private readonly LinkedList<Read> _queue = new();
    private ITimer? _sweeps;
    private long _bytes;

    public int QueuedCount => _queue.Count;

    /// <summary>The share of the memory that is taken, from 0 to 1.</summary>
    public double Load => Math.Min(1, (double)Volatile.Read(ref _bytes) / limitBytes);

    /// <inheritdoc cref="IRemoteReads.Fetch"/>
    public RemoteFetch Fetch(RemoteFetchKey key, long endOffset, int maxBytes)
    {
        Read? pending;
        bool isNew;
        bool starts = false;
        lock (_gate)
        {
            isNew = !_reads.TryGetValue(key, out pending);
            pending ??= _reads[key] = new Read(key, endOffset, maxBytes);
            pending.WantedAtMs = time.MonotonicMs();
            if (isNew && !(starts = _queue.Count == 0 && TryAdmit(pending)))
            {
                pending.Queued = _queue.AddLast(pending);
            }

            TimeSpan period = TimeSpan.FromMilliseconds(BriefUnclaimedMs / 2);
            _sweeps ??= time.CreateTimer(_ => Sweep(), null, period, period);
        }

        if (starts)
        {
            _ = RunAsync(pending);
        }

        return TryTake(pending) ?? new RemoteFetch(null, Gate: pending.Gate, IsNew: isNew);
    }

    public void Dispose() => DropAll(static _ => true);

    private RemoteFetch? TryTake(Read pending)
    {
        RemoteFetch? result;
        lock (_gate)
        {
            if ((result = pending.Result) is null)
            {
                return null;
            }

            Remove(pending);
        }

        AdmitQueued();
        return result;
    }

    private async Task RunAsync(Read pending)
    {
        RemoteFetch result = await read(pending.Key, pending.EndOffset, pending.MaxBytes);
        lock (_gate)
        {
            (pending.Result, pending.WantedAtMs) = (result, time.MonotonicMs());
            Charge(pending, Math.Max(pending.Bytes, result.Records?.Records.Length ?? 0));
        }

        using WakeScope wakes = WakeList.Open();
        pending.Gate.Signal(wakes);
    }

    private void AdmitQueued()
    {
        // On a strand, because a read that ends at once would otherwise admit the next from within itself.
        if (QueuedCount > 0)
        {
            _admissions.Post(() =>
            {
                while (TakeAdmitted() is { } next)
                {
                    _ = RunAsync(next);
                }
            });
        }
    }

    private Read? TakeAdmitted()
    {
        lock (_gate)
        {
            if (_queue.First?.Value is not { } next || !TryAdmit(next))
            {
                return null;
            }

            _queue.RemoveFirst();
            next.Queued = null;
            return next;
        }
    }

    private bool TryAdmit(Read pending)
    {
        long bytes = Math.Max(limitBytes / MaxReads, pending.MaxBytes);
        bool fits = _bytes == 0 || _bytes + bytes <= limitBytes;
        Charge(pending, fits ? bytes : 0);
        return fits;
    }

    private void Charge(Read pending, long bytes) => (_bytes, pending.Bytes) = (_bytes + bytes - pending.Bytes, bytes);

    private void Remove(Read pending)
    {
        _reads.Remove(pending.Key);
        pending.Queued?.List!.Remove(pending.Queued);
        (pending.Result, pending.Queued) = (null, null);
        Charge(pending, 0);
    }

    private void Sweep()
    {
        long nowMs = time.MonotonicMs();
        DropAll(pending => nowMs - pending.WantedAtMs
            >= (pending.Result is { } result && (result.Records is null || QueuedCount > 0)
                ? BriefUnclaimedMs
                : MaxUnclaimedMs));
        AdmitQueued();
    }

    /// <summary>Drops results and queued reads. A running read keeps its memory.</summary>
    private void DropAll(Func<Read, bool> isDropped)
    {
        using WakeScope wakes = WakeList.Open();
        lock (_gate)
        {
            foreach (Read pending in _reads.Values.Where(one => !one.IsRunning && isDropped(one)).ToList())
            {
                pending.Result?.Records?.Dispose();
                Remove(pending);
                pending.Gate.Signal(wakes);
            }

            if (_reads.Count == 0)
            {
                _sweeps?.Dispose();
                _sweeps = null;
            }
        }
    }

    private sealed class Read(RemoteFetchKey key, long endOffset, int maxBytes)
    {
        public RemoteFetchKey Key => key;

        public long EndOffset => endOffset;

        public int MaxBytes => maxBytes;

        public WaitGate Gate { get; } = new();

        public LinkedListNode<Read>? Queued { get; set; }

        /// <summary>Null before the read has ended, and after the result is taken.</summary>
        public RemoteFetch? Result { get; set; }

        public long Bytes { get; set; }

        /// <summary>The time of the latest fetch for it, or of its end.</summary>
        public long WantedAtMs { get; set; }

        public bool IsRunning => Queued is null && Result is null;
    }
}
