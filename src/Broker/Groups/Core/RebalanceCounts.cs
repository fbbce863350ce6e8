using System.Collections.Concurrent;

namespace KRaftSharp.Broker.Groups.Core;

/// <summary>The rebalances on a node since its start, by the type of their group. Thread-safe.</summary>
internal sealed class RebalanceCounts
{
    private readonly ConcurrentDictionary<string, long> _counts = new(StringComparer.Ordinal);

    public long Of(string type) => _counts.GetValueOrDefault(type);

    public void Add(string type) => _counts.AddOrUpdate(type, 1, static (_, count) => count + 1);
}
