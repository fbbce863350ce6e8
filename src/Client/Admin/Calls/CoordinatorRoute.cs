using KRaftSharp.Client.Coordination;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Admin.Calls;

/// <summary>Routes each group or transactional id to its coordinator.</summary>
internal sealed class CoordinatorRoute(ClusterClient cluster, CoordinatorKind kind) : IRoute<string>
{
    private readonly Dictionary<string, BrokerAddress> _known = new(StringComparer.Ordinal);

    /// <summary>Takes the given broker as the coordinator of a key, which saves the lookup. If that broker rejects the
    /// key with a retriable error, the retry looks it up.</summary>
    public void Assume(string key, int brokerId)
    {
        if (cluster.View.Brokers.TryGetValue(brokerId, out BrokerNode? broker))
        {
            _known[key] = broker.Address;
        }
    }

    public async Task<RouteMap<string>> FindAsync(IReadOnlyList<string> keys)
    {
        RouteMap<string> map = new();
        string[] unknown = [.. keys.Where(key => !_known.ContainsKey(key))];
        if (unknown.Length > 0)
        {
            var places = await CoordinatorLookup.FindAsync(cluster, kind, unknown).NoContext();
            foreach (CoordinatorLookupResult place in places)
            {
                if (place.Address is { } address)
                {
                    _known[place.Key] = address;
                }
                else
                {
                    map.Unroutable.Add((place.Key, place.Error, place.Message ?? ErrorCodes.Message(place.Error)));
                }
            }
        }

        foreach (string key in keys)
        {
            if (_known.TryGetValue(key, out BrokerAddress address))
            {
                map.Add(address, key);
            }
        }

        return map;
    }

    public void Invalidate(string key) => _known.Remove(key);
}
