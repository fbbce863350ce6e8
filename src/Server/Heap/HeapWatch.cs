using KRaftSharp.Log.Conditions;
using KRaftSharp.Operations;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Server.Heap;

/// <summary>Warns when live data nearly fills the heap, and names its largest user.</summary>
/// <remarks>Only a full collection tells live data from garbage, and the runtime may not run one before the heap is
/// full. So the watch asks for one while the heap looks full.</remarks>
internal sealed class HeapWatch(IHeap heap, Func<HeapUser[]> users, ConditionBoard board, TimeProvider time)
    : IDisposable
{
    public const int IntervalMs = 4000;

    private const string Subject = "the heap";
    private const int WarningPercent = 80;
    private const int ReliefPercent = 75;

    // The pause between two forced collections grows with the heap, as their cost does. It is ten times as long during
    // a warning, because it is not urgent to notice that the heap has room again.
    private const long HeapBytesPerPauseMs = 32 * 1024;
    private const int PausesWhileWarning = 10;

    private static readonly ConditionKind NearlyFull = new(
        "heap-nearly-full", "A node's heap is nearly full, so it may soon run out of memory",
        "Restart the node with more memory, or reduce what fills its heap.")
    {
        PatienceMs = 0,
    };

    private readonly Lock _lock = new();
    private ITimer? _timer;
    private long? _collectedMs;
    private bool _isWarning;

    public void Start()
    {
        TimeSpan interval = TimeSpan.FromMilliseconds(IntervalMs);
        _timer = time.CreateTimer(_ => Check(), null, interval, interval);
    }

    public void Dispose() => _timer?.Dispose();

    private void Check()
    {
        lock (_lock)
        {
            try
            {
                Judge();
            }
            catch (OutOfMemoryException)
            {
                // An exception in a timer would end a node that can still recover.
            }
        }
    }

    private void Judge()
    {
        long threshold = heap.LimitBytes / 100 * (_isWarning ? ReliefPercent : WarningPercent);
        bool looksFull = heap.UsedBytes >= threshold;
        _isWarning = looksFull && heap.SurvivedBytes >= threshold;
        if (_isWarning)
        {
            board.Raise(NearlyFull, Subject, Describe(heap.SurvivedBytes));
        }
        else
        {
            board.Clear(NearlyFull, Subject);
        }

        long pauseMs = heap.LimitBytes / HeapBytesPerPauseMs * (_isWarning ? PausesWhileWarning : 1);
        if (looksFull && (_collectedMs is not { } lastMs || time.MonotonicMs() - lastMs >= pauseMs))
        {
            _collectedMs = time.MonotonicMs();
            heap.Collect();
        }
    }

    private ConditionCause Describe(long liveBytes)
    {
        HeapUser largest = users().MaxBy(user => user.Bytes)!;
        string text = $"Live data takes {Amounts.Bytes(liveBytes)} of the heap limit of "
            + $"{Amounts.Bytes(heap.LimitBytes)}. The largest known user is {Amounts.Of(largest.Count, largest.Noun)}, "
            + $"with about {Amounts.Bytes(Math.Min(largest.Bytes, liveBytes))}.";

        // If the largest known user has less than a tenth of the live data, it is not the cause, so its remedy would
        // mislead.
        return new(text)
        {
            Remedy = largest.Bytes < liveBytes / 10 ? null : $"{largest.Remedy} Or restart the node with more memory.",
        };
    }
}
