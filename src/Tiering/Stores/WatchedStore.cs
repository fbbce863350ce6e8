using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Stores;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Tiering.Stores;

/// <summary>Judges a store by the calls that pass through. A failure lasts until a call of its kind succeeds.</summary>
internal sealed class WatchedStore(IObjectStore inner, TimeProvider time) : StoreWrapper(inner)
{
    private const long SlowMs = 3000;
    private const long BytesPerMs = 1000;
    private const long MsPerKey = 20;

    // The time for which only a write of the same size or more clears the error that the store is full. A nearly full
    // store still takes small objects.
    private const long LargeWriteMemoryMs = 120_000;

    private readonly Lock _gate = new();
    private readonly HashSet<Call> _inFlight = [];
    private readonly Failure?[] _failures = new Failure?[(int)StoreCall.Abort + 1];
    private string? _lastSlow;
    private long _lastEndMs = time.MonotonicMs();

    /// <summary>The time since the end of the last call.</summary>
    public long IdleMs => time.MonotonicMs() - Interlocked.Read(ref _lastEndMs);

    /// <summary>Returns the worst present fault with its error.</summary>
    public (StoreFault Fault, string? Cause) Judge()
    {
        long nowMs = time.MonotonicMs();
        lock (_gate)
        {
            if (_failures.OfType<Failure>().MaxBy(failure => failure.Fault) is { } worst)
            {
                return (worst.Fault, worst.Message);
            }

            string? slow = _inFlight.Where(call => nowMs > call.DueMs).MinBy(call => call.StartMs) is { } late
                ? Describe(late, "is in flight for", nowMs)
                : _lastSlow;
            return (slow is null ? StoreFault.None : StoreFault.Slow, slow);
        }
    }

    protected override async Task<T> CallAsync<T>(StoreCall call, string key, long size, Func<Task<T>> run)
    {
        long startMs = time.MonotonicMs();
        long workMs = call is StoreCall.Delete or StoreCall.List ? size * MsPerKey : size / BytesPerMs;
        Call pending = new(call == StoreCall.Create ? StoreCall.Write : call, key, size, startMs)
        {
            DueMs = startMs + SlowMs + workMs,
        };
        lock (_gate)
        {
            _inFlight.Add(pending);
        }

        try
        {
            T result = await run();
            End(pending, null);
            return result;
        }
        catch (ObjectStoreException error)
        {
            End(pending, error.IsUnreadableObject ? null : error);
            throw;
        }
        finally
        {
            lock (_gate)
            {
                _inFlight.Remove(pending);
            }
        }
    }

    private static StoreFault FaultOf(ObjectStoreError error) => error switch
    {
        ObjectStoreError.Denied or ObjectStoreError.Locked or ObjectStoreError.Rejected => StoreFault.Denied,
        ObjectStoreError.Full => StoreFault.Full,
        _ => StoreFault.Down,
    };

    private void End(Call call, ObjectStoreException? error)
    {
        long nowMs = time.MonotonicMs();
        lock (_gate)
        {
            Interlocked.Exchange(ref _lastEndMs, nowMs);
            _lastSlow = error is null && nowMs > call.DueMs ? Describe(call, "took", nowMs) : null;
            ref Failure? failure = ref _failures[(int)call.Kind];
            if (error is not null)
            {
                failure = new Failure(FaultOf(error.Error), error.Message, call.Size, nowMs);
            }
            else if (failure is not { Fault: StoreFault.Full } full || call.Size >= full.Size
                || nowMs - full.AtMs > LargeWriteMemoryMs)
            {
                failure = null;
            }
        }
    }

    private string Describe(Call call, string verb, long nowMs) =>
        $"A call to {Name} {verb} {(nowMs - call.StartMs) / 1000} s ({$"{call.Kind}".ToLowerInvariant()} {call.Key})";

    private sealed record Failure(StoreFault Fault, string Message, long Size, long AtMs);

    // A call in flight. It is a class and not a C# record, because two calls with equal values must be two entries of
    // the set.
    private sealed class Call(StoreCall kind, string key, long size, long startMs)
    {
        public StoreCall Kind => kind;

        public string Key => key;

        public long Size => size;

        public long StartMs => startMs;

        /// <summary>The time from which the call is slow.</summary>
        public long DueMs { get; init; }
    }
}
