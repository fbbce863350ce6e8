using KRaftSharp.Client.Metadata;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Admin.Calls;

/// <summary>Routes all items to the coordinator of one group.</summary>
internal sealed class GroupRoute<TKey>(ClusterClient cluster, string group) : IRoute<TKey>
{
    private readonly CoordinatorRoute _route = new(cluster, CoordinatorKind.Group);

    public async Task<RouteMap<TKey>> FindAsync(IReadOnlyList<TKey> keys)
    {
        RouteMap<string> found = await _route.FindAsync([group]).NoContext();
        RouteMap<TKey> map = new();
        foreach (TKey key in keys)
        {
            if (found.Destinations is [(var address, _)])
            {
                map.Add(address, key);
            }
            else
            {
                (_, ErrorCode error, string message) = found.Unroutable[0];
                map.Unroutable.Add((key, error, message));
            }
        }

        return map;
    }

    public void Invalidate(TKey key) => _route.Invalidate(group);
}
