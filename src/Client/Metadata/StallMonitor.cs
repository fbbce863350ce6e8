using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Metadata;

/// <summary>Lets a client leave an unresponsive broker before the request timeout.</summary>
/// <remarks>
/// <para>A broker that loses power closes no connection, so a request to it would wait for 30 seconds, although the
/// cluster has long elected new leaders. While a response is overdue, this class asks for the list of brokers on
/// another connection. If the cluster has fenced the broker, its requests fail, and are retried at the new leaders. It
/// never aborts a request for slowness alone.</para>
/// <para>Thread-safe. The timer runs only while the client sends requests. See docs/internals/client.md.</para>
/// </remarks>
internal sealed class StallMonitor(ClusterClient cluster) : IDisposable
{
    private const int OverdueMs = 500;
    private const int EagerTicks = 15;
    private const int LazyIntervalTicks = 5;
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();

    // The addresses that have ever been advertised as brokers. Only these are watched: the address of a bootstrap
    // server or a controller may never be in the list of brokers, and would look like a fenced broker.
    private readonly HashSet<BrokerAddress> _brokers = [];
    private ITimer? _timer;
    private volatile bool _isUsed;
    private bool _isArmed;
    private bool _isDisposed;
    private int _stalledTicks;

    public static bool IsStalled(IAbortableChannel channel) => channel.OverdueMs >= OverdueMs;

    public void OnBrokers(IEnumerable<BrokerNode> brokers)
    {
        lock (_gate)
        {
            _brokers.UnionWith(brokers.Select(static broker => broker.Address));
        }
    }

    /// <summary>Starts watching, because a request is about to be sent.</summary>
    public void Watch()
    {
        if (_isUsed)
        {
            return;
        }

        lock (_gate)
        {
            _isUsed = _brokers.Count > 1;
            if (_isUsed && !_isArmed)
            {
                Arm();
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _timer?.Dispose();
        }
    }

    private void Arm()
    {
        if (!_isDisposed)
        {
            _isArmed = true;
            _timer ??= cluster.Runtime.Time.CreateTimer(
                _ => OnTick(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _timer.Change(Tick, Timeout.InfiniteTimeSpan);
        }
    }

    private void OnTick()
    {
        List<IAbortableChannel> busy = cluster.BusyChannels();
        List<BrokerAddress> stalled = [.. busy.Where(IsStalled).Select(one => one.Address)];
        bool probes;
        lock (_gate)
        {
            stalled.RemoveAll(address => !_brokers.Contains(address));
            _stalledTicks = stalled.Count > 0 ? _stalledTicks + 1 : 0;
            probes = stalled.Count > 0 && (_stalledTicks <= EagerTicks || _stalledTicks % LazyIntervalTicks == 0);
            bool continues = _isUsed || busy.Count > 0;
            _isUsed = _isArmed = false;
            if (continues)
            {
                Arm();
            }
        }

        if (probes)
        {
            _ = ProbeAsync(stalled);
        }
    }

    // Asks a broker whether the stalled brokers are still in the cluster. A stalled broker is also asked if there is no
    // better one: with acks=all, healthy leaders stall too while they wait for an unresponsive follower.
    private async Task ProbeAsync(List<BrokerAddress> stalled)
    {
        try
        {
            IBrokerChannel? witness = cluster.View.Brokers.Values.OrderBy(broker => broker.Id)
                .Select(broker => cluster.ChannelTo(broker.Address, ChannelLane.Probe))
                .Where(channel => channel.InFlight == 0)
                .MinBy(one => (one is BrokerSocketChannel { IsDegraded: true }, stalled.Contains(one.Address)));
            if (witness is null)
            {
                return;
            }

            using BrokerResponse response = await witness.SendAsync(
                new MetadataRequest { Topics = [] }, new VersionRange(4, short.MaxValue), ProbeTimeout).NoContext();
            if (response.Message is MetadataResponse { ErrorCode: ErrorCode.None, Brokers: [_, ..] brokers }
                && stalled.Except(brokers.Select(broker => new BrokerAddress(broker.Host, broker.Port))).Any())
            {
                // Refresh the metadata before aborting the requests, so that their retries find the new leaders.
                await cluster.RefreshOnceAsync(witness).NoContext();
                cluster.Leave([.. stalled.Except(cluster.View.Brokers.Values.Select(broker => broker.Address))]);
            }
        }
        catch (Exception error) when (error is KafkaException or ObjectDisposedException)
        {
            // The next tick tries again, unless the client is closed.
        }
    }
}
