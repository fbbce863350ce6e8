using KRaftSharp.Mirror.Commands;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Mirror.Comparing;

/// <summary>The progress and the findings of one comparison. Thread-safe.</summary>
/// <param name="patienceMs">The time for which a log may fail, or stand still before its end.</param>
internal sealed class ComparisonRun(TimeProvider time, int patienceMs)
{
    // The CLI asks for the progress every second. After this long without a request it must have been stopped, and the
    // comparison ends.
    private const int AbandonedMs = 20_000;

    private readonly Lock _lock = new();
    private readonly List<VerifyFinding> _findings = [];
    private long _askedAtMs = time.MonotonicMs();
    private long _bytes;
    private int _partitions;
    private double _done;

    public TimeProvider Time => time;

    public int PatienceMs => patienceMs;

    public bool IsAbandoned => time.MonotonicMs() - Volatile.Read(ref _askedAtMs) > AbandonedMs;

    /// <exception cref="OperationCanceledException">Nobody waits for the result.</exception>
    public void ThrowIfAbandoned()
    {
        if (IsAbandoned)
        {
            throw new OperationCanceledException();
        }
    }

    public void AddPartitions(int count) => Interlocked.Add(ref _partitions, count);

    public void AddBytes(long bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <param name="partitions">The part of a partition that is done since the last call.</param>
    public void AddProgress(double partitions)
    {
        lock (_lock)
        {
            _done += partitions;
        }
    }

    public void Add(IEnumerable<VerifyFinding> findings)
    {
        lock (_lock)
        {
            _findings.AddRange(findings);
        }
    }

    /// <summary>Describes the run, and keeps it going for a while.</summary>
    public VerifyReport Report(bool isDone)
    {
        Volatile.Write(ref _askedAtMs, time.MonotonicMs());
        lock (_lock)
        {
            IEnumerable<VerifyFinding> findings = _findings.OrderBy(one => one.Topic, StringComparer.Ordinal)
                .ThenBy(one => (one.Partition, one.First));
            return new(isDone, _partitions, _done / Math.Max(1, _partitions), _bytes, isDone ? [.. findings] : []);
        }
    }
}
