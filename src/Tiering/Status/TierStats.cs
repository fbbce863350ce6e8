using System.Collections.Concurrent;
using KRaftSharp.Broker.Network.Requests;

namespace KRaftSharp.Tiering.Status;

/// <summary>The numbers of a node's tiered storage, for metrics, health and the console. Thread-safe.</summary>
internal sealed class TierStats
{
    private const int CounterCount = (int)TierCounter.BuildStateErrors + 1;

    private readonly ConcurrentDictionary<string, long[]> _topics = new(StringComparer.Ordinal);
    private readonly long[] _totals = new long[CounterCount];
    private long _expiredFetches;
    private long _expiredLookups;

    /// <summary>Returns the tiered partitions that this node leads.</summary>
    public Func<IEnumerable<PartitionTier>> Partitions { get; set; } = static () => [];

    /// <summary>Returns the topics for which this node has found orphaned objects in the store.</summary>
    public Func<IEnumerable<RemoteStray>> Strays { get; set; } = static () => [];

    /// <summary>Returns the share of the allowed copy and expiry tasks that run now, from 0 to 1.</summary>
    public Func<double> TaskLoad { get; set; } = static () => 0;

    /// <summary>Returns the share of the memory for the results of remote reads that is in use, from 0 to 1.</summary>
    public Func<double> ReaderLoad { get; set; } = static () => 0;

    /// <summary>Returns the number of remote reads that wait for their turn.</summary>
    public Func<int> QueuedReads { get; set; } = static () => 0;

    /// <summary>The cause for which segments cannot leave this node, such as another cluster's prefix; or null.
    /// </summary>
    public string? Blocked { get; set; }

    /// <summary>The text of the last read that met a missing or damaged object, with its monotonic time.</summary>
    public BadObject? LastBadObject { get; set; }

    /// <summary>The durations of remote reads.</summary>
    public LatencyHistogram Reads { get; } = new();

    /// <summary>The waits that the quotas of KIP-956 caused.</summary>
    public LatencyHistogram CopyThrottles { get; } = new();

    /// <inheritdoc cref="CopyThrottles"/>
    public LatencyHistogram FetchThrottles { get; } = new();

    /// <summary>The fetches whose wait for a remote read ran out.</summary>
    public long ExpiredFetches => Interlocked.Read(ref _expiredFetches);

    /// <summary>The remote lookups of ListOffsets that timed out.</summary>
    public long ExpiredLookups => Interlocked.Read(ref _expiredLookups);

    public ICollection<string> Topics => _topics.Keys;

    public void Add(string topic, TierCounter counter, long amount = 1)
    {
        Interlocked.Add(ref _topics.GetOrAdd(topic, static _ => new long[CounterCount])[(int)counter], amount);
        Interlocked.Add(ref _totals[(int)counter], amount);
    }

    public long Of(string topic, TierCounter counter) =>
        _topics.TryGetValue(topic, out long[]? counts) ? Interlocked.Read(ref counts[(int)counter]) : 0;

    public long TotalOf(TierCounter counter) => Interlocked.Read(ref _totals[(int)counter]);

    /// <summary>Drops the counters of a deleted topic.</summary>
    public void Forget(string topic) => _topics.TryRemove(topic, out _);

    public void CountExpiredFetch() => Interlocked.Increment(ref _expiredFetches);

    public void CountExpiredLookup() => Interlocked.Increment(ref _expiredLookups);
}

/// <summary>A missing or damaged object that a read met.</summary>
/// <param name="Message">The error, which names the object.</param>
/// <param name="AtMs">The monotonic time of the read.</param>
internal sealed record BadObject(string Message, long AtMs);
