using System.Collections.Concurrent;
using KRaftSharp.Server.Admin.Health;

namespace KRaftSharp.Server.Admin.Live;

/// <summary>The nodes that delay their stop until the quorum and all partitions stay available without them.
/// Thread-safe.</summary>
/// <remarks>If one of three pods is down and the StatefulSet is scaled to 0, the other two would wait for a pod that
/// nothing will start. Neither can see that alone, so each tells all brokers about once a second that it is stopping.
/// When all running nodes say so, the whole cluster is being stopped, and they need not wait.</remarks>
internal sealed class StoppingNodes(TimeProvider time)
{
    /// <summary>The time after which a node's notice that it is stopping expires, because that node may have started
    /// again.</summary>
    public static readonly TimeSpan NoticeLifetime = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<int, long> _noticedAt = new();

    /// <summary>Records that a node is stopping. Returns true if all running nodes are.</summary>
    /// <param name="reach">The nodes that respond to this broker, which count as running.</param>
    public bool Announce(int id, Reachability reach)
    {
        if (reach.Reached.Contains(id))
        {
            _noticedAt[id] = time.GetTimestamp();
        }

        // A broker without a controller may only be cut off, and then does not know which nodes run.
        return reach.Outage is null && reach.Reached.All(IsStopping);
    }

    private bool IsStopping(int id) =>
        _noticedAt.TryGetValue(id, out long at) && time.GetElapsedTime(at) < NoticeLifetime;
}
