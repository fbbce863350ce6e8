using System.Collections.Concurrent;

namespace KRaftSharp.Chaos.Load;

/// <summary>Client-side statistics. Thread-safe.</summary>
internal sealed class LoadStats
{
    private readonly ConcurrentQueue<double> _latencies = new();
    private readonly ConcurrentQueue<string> _errors = new();
    private readonly ConcurrentQueue<string> _failedSends = new();
    private long _acknowledged;
    private long _read;

    public long Acknowledged => Interlocked.Read(ref _acknowledged);

    public long Read => Interlocked.Read(ref _read);

    /// <summary>The send, poll and commit errors that reached the application.</summary>
    public IReadOnlyCollection<string> Errors => _errors;

    /// <summary>Those of the <see cref="Errors"/> that no fault excuses: a producer gave up before its timeout.
    /// </summary>
    public IReadOnlyCollection<string> FailedSends => _failedSends;

    /// <summary>Called with the partition of each acknowledged record.</summary>
    public Action<int>? Written { get; set; }

    public void OnAcknowledged(int partition, double latencyMs)
    {
        Written?.Invoke(partition);
        Interlocked.Increment(ref _acknowledged);
        _latencies.Enqueue(latencyMs);
    }

    public void OnRead() => Interlocked.Increment(ref _read);

    public void OnError(string what) => _errors.Enqueue(what);

    public void OnSendError(string what, bool isTimeout)
    {
        OnError(what);
        if (!isTimeout)
        {
            _failedSends.Enqueue(what);
        }
    }

    /// <summary>The latencies since the last call.</summary>
    public List<double> TakeLatencies()
    {
        List<double> taken = [];
        while (_latencies.TryDequeue(out double latency))
        {
            taken.Add(latency);
        }

        return taken;
    }
}
