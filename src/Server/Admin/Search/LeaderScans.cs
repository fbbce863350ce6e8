using System.Collections.Concurrent;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Search.Scanning;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Search;

/// <summary>Runs one round of a record search (see <c>SearchRun</c>) for the partitions of one leader. If the leader is
/// this node, it scans the local logs. Otherwise it asks the leader's admin endpoint to scan, and if that fails, it
/// reads the records with Fetch and scans them here.</summary>
internal sealed class LeaderScans(AdminServices services)
{
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PeerBackoff = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FenceCheckInterval = TimeSpan.FromMilliseconds(250);

    // The brokers whose admin endpoint has failed, each with a background probe that removes the entry on success.
    // Searches use Fetch meanwhile, so they wait for a blocked port only once.
    private readonly ConcurrentDictionary<int, Task> _unreachable = new();

    private readonly ScanPool _pool = new(services.Budget.Share, services.Budget.ScanThreads);

    /// <summary>Checks whether a broker's admin endpoint has failed, so that Fetch is used.</summary>
    public bool IsFetched(int broker) => _unreachable.ContainsKey(broker);

    public async Task<ScanResult[]> RunAsync(
        int leader, SearchQuery query, ScanRange[] ranges, int roundMs, CancellationToken cancellation)
    {
        if (leader == services.Node.Config.NodeId)
        {
            Func<bool> hasTime = StartRound(roundMs);
            return await Task.WhenAll(ranges.Select(range => ScanAsync(query, range, hasTime, cancellation)));
        }

        // Stop waiting as soon as the leader is fenced. If it is frozen, that happens long before the requests to it
        // time out.
        using var abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<ScanResult[]> call = CallAsync(leader, query, ranges, roundMs, abandon.Token);
        while (await Task.WhenAny(call, Task.Delay(FenceCheckInterval, services.Time, CancellationToken.None)) != call)
        {
            if (!services.Kafka.AliveBrokers.Contains(leader))
            {
                await abandon.CancelAsync();
                return [.. ranges.Select(
                    one => new ScanResult(one.Partition) { Error = $"Broker {leader} is fenced" })];
            }
        }

        return await call;
    }

    private async Task<ScanResult[]> CallAsync(
        int leader, SearchQuery query, ScanRange[] ranges, int roundMs, CancellationToken cancellation)
    {
        string route = $"/v1/topics/{V3Scope.Escape(query.Topic.Name)}/search/round?broker={leader}";
        string path = $"{route}&{query.Forwarded}&round_ms={roundMs}&ranges={string.Join<ScanRange>(',', ranges)}";
        if (!_unreachable.TryGetValue(leader, out Task? probe) && await services.Peers.TryGetAsync(
            leader, path, SearchJson.Default.ScanResultArray, PeerTimeout, cancellation) is { } results)
        {
            return results;
        }

        cancellation.ThrowIfCancellationRequested();
        if (probe is null or { IsCompleted: true })
        {
            _unreachable[leader] = ProbeAsync(leader, route);
        }

        using IDisposable scope = AdminCaller.AsNode(); // the caller's right is checked before each round
        return await new FetchScan(services, _pool, query.Topic, query.Scan, leader, StartRound(roundMs))
            .RunAsync(ranges, cancellation);
    }

    private async Task<ScanResult> ScanAsync(
        SearchQuery query, ScanRange range, Func<bool> hasTime, CancellationToken cancellation)
    {
        string reason = "it is not the leader, or its high watermark has not caught up";
        try
        {
            if (services.Node.Replicas?.Get(query.Topic.Id, range.Partition) is Partition partition
                && partition.View is { IsLeader: true } view && !view.IsBehind(partition.HighWatermark))
            {
                long highWatermark = partition.Log.HighWatermark;
                PartitionReader records = PartitionReader.ForConsumer(partition, query.Scan.IsCommitted);
                var result = await LocalScan.RunAsync(records, query.Scan, range, _pool, hasTime, cancellation);
                if (partition.View.LeaderEpoch == view.LeaderEpoch)
                {
                    return result.NoteUnread(range, records.EndOffset, highWatermark);
                }
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException or RemoteReadException)
        {
            reason = error is RemoteReadException
                ? $"the object store fails or is slow. {error.Message}"
                : error.Message;
        }

        return new(range.Partition) { Error = $"Broker {services.Node.Config.NodeId} cannot read the log: {reason}" };
    }

    private async Task ProbeAsync(int broker, string route)
    {
        await Task.Delay(PeerBackoff, services.Time);
        if (await services.Peers.TryGetAsync(broker, route, SearchJson.Default.ScanResultArray, PeerTimeout) is [])
        {
            _unreachable.TryRemove(broker, out _);
        }
    }

    private Func<bool> StartRound(int roundMs)
    {
        long start = services.Time.GetTimestamp();
        return () => services.Time.GetElapsedTime(start).TotalMilliseconds < roundMs;
    }
}
