using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Admin.Calls;

/// <summary>Routes each item to the broker that it names.</summary>
internal sealed class BrokerRoute<TKey>(ClusterClient cluster, Func<TKey, int> brokerOf) : IRoute<TKey>
{
    private bool _isStale;

    public int NodeOf(TKey key) => brokerOf(key);

    public async Task<RouteMap<TKey>> FindAsync(IReadOnlyList<TKey> keys)
    {
        if (_isStale || keys.Any(key => !cluster.View.Brokers.ContainsKey(brokerOf(key))))
        {
            await cluster.RefreshAsync().NoContext();
            _isStale = false;
        }

        RouteMap<TKey> map = new();
        foreach (TKey key in keys)
        {
            if (cluster.View.Brokers.TryGetValue(brokerOf(key), out BrokerNode? node))
            {
                map.Add(node.Address, key);
            }
            else
            {
                map.Unroutable.Add(
                    (key, ErrorCode.BrokerNotAvailable, $"there is no broker {brokerOf(key)}, or it is down"));
            }
        }

        return map;
    }

    public void Invalidate(TKey key) => _isStale = true;
}
