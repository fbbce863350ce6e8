using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Admin.Calls;

/// <summary>Asks the cluster whether it has an active controller, before the admin client of the CLI makes a call.
/// Thread-safe.</summary>
/// <remarks>If two of three controllers are down, a request to create a topic waits for its whole timeout, and then
/// says only that it timed out. And the metadata still lists the dead brokers, because nobody can fence them. A
/// KRaftSharp broker can report such an <see cref="Outage"/> with its cause. So the call can fail at once with that
/// cause, and reads go to a broker that has responded. A result is reused for two seconds.</remarks>
internal sealed class OutageCheck(ClusterClient cluster, OutageOptions options)
{
    private const int ValidMs = 2000;

    /// <summary>The wait for one broker before the other bootstrap servers are asked too.</summary>
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private Task? _last;
    private long _endedMs;
    private volatile Outage? _current;

    /// <summary>The result of the last check.</summary>
    public Outage? Current => _current;

    /// <summary>Checks again, unless the last result is recent.</summary>
    /// <exception cref="KafkaException">No broker responds.</exception>
    public Task RefreshAsync()
    {
        lock (_lock)
        {
            bool isUsable = _last is { IsCompleted: false } || (_last is { IsCompletedSuccessfully: true }
                && cluster.Runtime.NowMs - Volatile.Read(ref _endedMs) < ValidMs);
            return isUsable ? _last! : _last = CheckAsync();
        }
    }

    /// <summary>Forgets the outage, because a controller has just served a request, for example after an election that
    /// the request has waited through.</summary>
    public void OnControllerResponse() => options.Observe(_current = null);

    private async Task CheckAsync()
    {
        Task<Finding> first = AskAsync(null);
        await Task.WhenAny(first, Task.Delay(HeadStart, cluster.Runtime.Time)).NoContext();
        Finding finding = first.IsCompleted && await first.NoContext() is { Outage: null } quick
            ? quick
            : await AskAllAsync(first).NoContext();
        finding.Failure?.ThrowIfFailed();
        _current = finding.Outage;
        Volatile.Write(ref _endedMs, cluster.Runtime.NowMs);
        options.Observe(finding.Outage);
    }

    /// <summary>Asks several brokers at once. The first response without an outage wins, because a broker that reports
    /// an outage may only be cut off from the others. An outage is returned only if no such response follows
    /// soon.</summary>
    private async Task<Finding> AskAllAsync(Task<Finding> first)
    {
        IReadOnlyList<BrokerAddress> servers = cluster.Options.ParseBootstrap();
        List<Task<Finding>> open =
            [first, .. servers.Take(servers.Count > 1 ? options.ParallelServers : 0).Select(one => AskAsync(one))];
        Task limit = Task.Delay(HeadStart, cluster.Runtime.Time);
        Finding? best = null;
        while (open.Count > 0 && (best is null || (best.Outage is not null && !limit.IsCompleted)))
        {
            Task any = Task.WhenAny(open);
            await Task.WhenAny(any, best is null ? any : limit).NoContext();
            foreach (Task<Finding> ended in open.FindAll(one => one.IsCompleted))
            {
                open.Remove(ended);
                if (await ended.NoContext() is { Failure: null } finding && (best is null || finding.Outage is null))
                {
                    best = finding;
                }
            }
        }

        if (best?.From is { } broker)
        {
            cluster.Bootstrap.Complete();
            cluster.Favourite = broker;
        }

        return best ?? await first.NoContext();
    }

    /// <param name="address">Null to try all brokers in turn.</param>
    private async Task<Finding> AskAsync(BrokerAddress? address)
    {
        DescribeClusterRequest request = new() { UnknownTags = OwnMessages.Outage.ToFields([]) };
        TimeSpan timeout = cluster.Options.RequestTimeout;
        using BrokerResponse response = address is { } known
            ? await cluster.ChannelTo(known).SendAsync(request, VersionRange.All, timeout).NoContext()
            : await cluster.SendToAnyAsync(request, VersionRange.All, timeout).NoContext();
        return new Finding(
            address ?? response.From, response.Message is DescribeClusterResponse result ? Outage.Of(result) : null,
            response.Status is ResponseStatus.Ok or ResponseStatus.UnsupportedVersion
                ? null
                : new Outcome(response.TransportError, response.Reason));
    }

    private sealed record Finding(BrokerAddress? From, Outage? Outage, Outcome? Failure);
}
