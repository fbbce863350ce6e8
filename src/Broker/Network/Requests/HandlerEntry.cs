using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>One served API.</summary>
/// <param name="Lowest">The lowest version that is served and advertised.</param>
/// <param name="Highest">The highest version that is served and advertised.</param>
/// <param name="MayOverlap">True if a request may start while earlier ones with this flag are pending on its
/// connection, so that they share a round of replication. Produce overlaps only with Produce.</param>
public sealed record HandlerEntry(
    ApiKey Key, short Lowest, short Highest, IRequestHandler Handler, bool MayOverlap = false)
{
    /// <summary>True when ApiVersions advertises the API. It is served either way.</summary>
    public bool IsAdvertised { get; init; } = true;

    private readonly RequestStats?[] _stats = new RequestStats?[Highest - Lowest + 1];

    /// <summary>The statistics of each version that clients have used. Thread-safe.</summary>
    public IEnumerable<RequestStats> Stats => _stats.OfType<RequestStats>();

    /// <summary>Returns the statistics of the nearest supported version.</summary>
    internal RequestStats StatsOf(short version)
    {
        ref RequestStats? stats = ref _stats[Math.Clamp(version, Lowest, Highest) - Lowest];
        return stats ?? Interlocked.CompareExchange(ref stats, new RequestStats(Key, version), null) ?? stats;
    }
}
