using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using KRaftSharp.Broker.Node;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Health;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Json;
using KRaftSharp.Server.Admin.Kafka;

namespace KRaftSharp.Server.Admin.Peers;

/// <summary>Calls the admin endpoints of other nodes, so that any node can show their local state.</summary>
internal sealed class PeerCalls(
    KafkaNode node, ConfigCalls brokerConfigs, TimeProvider time, PeerClient client, ReachabilityCheck watch)
    : IDisposable
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMilliseconds(800);
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(10);

    private readonly Dictionary<int, (long Epoch, string? Address)> _addresses = [];

    private int Self => node.Config.NodeId;

    /// <summary>Collects a value from every broker, this node first.</summary>
    /// <param name="path">The path to request from the other nodes.</param>
    /// <param name="failed">Creates the entry of an unfenced broker that gives no value, from the reason.</param>
    public async Task<IReadOnlyList<T>> CollectAsync<T>(
        string path, Func<T> own, JsonTypeInfo<T> type, Func<int, string, T> failed)
        where T : class
    {
        // A broker fenced by an operator still responds, but its address must already be cached.
        IEnumerable<Task<T?>> pending = node.Image.Cluster.Brokers.Values
            .Where(broker => broker.Id != Self && (!broker.IsFenced || IsKnown(broker.Id)))
            .Select(async broker => await TryGetAsync(broker.Id, path, type) ?? (broker.IsFenced
                ? null
                : failed(broker.Id, $"The admin endpoint of broker {broker.Id} does not respond to node {Self}")));
        List<T?> others = [.. await Task.WhenAll(pending)];
        return [own(), .. others.OfType<T>()];
    }

    /// <summary>Gets a value from another node, or null if it does not respond in time.</summary>
    public async Task<T?> TryGetAsync<T>(
        int broker, string path, JsonTypeInfo<T> type, TimeSpan? limit = null, CancellationToken cancellation = default)
        where T : class
    {
        try
        {
            if (await watch.FindLossOfAsync(broker).WaitAsync(cancellation) is not null
                || await AddressOfAsync(broker).WaitAsync(cancellation) is not { } address)
            {
                return null;
            }

            using CancellationTokenSource timeout = new(limit ?? RequestTimeout, time);
            using CancellationTokenRegistration link = cancellation.Register(timeout.Cancel);
            using HttpResponseMessage response = await SendAsync(HttpMethod.Get, broker, address + path, timeout.Token);
            return JsonSerializer.Deserialize(
                await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(timeout.Token), type);
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException or JsonException
            or UriFormatException)
        {
            return null;
        }
    }

    /// <summary>Forwards an operation that only the target node can perform.</summary>
    /// <exception cref="AdminHttpException">The node is unreachable or rejects the request.</exception>
    public async Task<T> PostAsync<T>(int broker, string path, JsonTypeInfo<T> type)
    {
        string address = await AddressOfAsync(broker)
            ?? throw AdminHttpException.Of(ErrorCode.BrokerNotAvailable, $"Broker {broker} has no admin endpoint");
        try
        {
            using CancellationTokenSource timeout = new(ChangeTimeout, time);
            using HttpResponseMessage response =
                await SendAsync(HttpMethod.Post, broker, address + path, timeout.Token);
            byte[] body = await response.Content.ReadAsByteArrayAsync(timeout.Token);
            if (response.IsSuccessStatusCode)
            {
                return JsonSerializer.Deserialize(body, type)!;
            }

            ErrorBody rejection = JsonSerializer.Deserialize(body, AdminJson.Default.ErrorBody)!;
            throw (int)response.StatusCode is 401 or 403
                ? new AdminHttpException(502, 50201, $"Broker {broker} rejects this node's credentials. Call {address} "
                    + $"directly, or set the same {OwnConfigs.AdminTokens} on all nodes and synchronize their clocks")
                : new AdminHttpException((int)response.StatusCode, rejection.ErrorCode, rejection.Message);
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException or JsonException
            or UriFormatException)
        {
            throw AdminHttpException.Of(
                ErrorCode.NetworkException, $"Broker {broker}'s admin endpoint does not respond");
        }
    }

    /// <summary>Returns the URL of a broker's admin endpoint, or null if it is unknown.</summary>
    public async Task<string?> AddressOfAsync(int broker)
    {
        long epoch = node.Image.Cluster.Broker(broker)?.Epoch ?? -1;
        lock (_addresses)
        {
            if (_addresses.TryGetValue(broker, out (long Epoch, string? Address) known)
                && (known.Epoch == epoch || !node.Image.Cluster.IsActive(broker)))
            {
                return known.Address;
            }
        }

        string[] keys = [OwnConfigs.AdminAdvertised, OwnConfigs.AdminListeners];
        IReadOnlyList<DescribedConfig> configs;
        try
        {
            using IDisposable scope = AdminCaller.AsNode();
            configs = await brokerConfigs.DescribeAsync(ConfigResourceType.Broker, $"{broker}", keys);
        }
        catch (AdminHttpException)
        {
            return null;
        }

        string? address = keys
            .Select(key => configs.FirstOrDefault(config => config.Name == key)?.Value)
            .FirstOrDefault(value => value is { Length: > 0 })?.Split(',')[0].Trim().TrimEnd('/');
        if (address is not null && HostOf(broker) is { } host)
        {
            address = ReplaceWildcard(address, host);
        }

        lock (_addresses)
        {
            _addresses[broker] = (epoch, address);
        }

        return address;
    }

    /// <summary>Puts a broker's host in place of "all interfaces", which cannot be connected to.</summary>
    internal static string ReplaceWildcard(string address, string host)
    {
        string reachable = $"://{HostText.Bracket(host)}:";
        return address.Replace("://0.0.0.0:", reachable, StringComparison.Ordinal)
            .Replace("://[::]:", reachable, StringComparison.Ordinal)
            .Replace("://:", reachable, StringComparison.Ordinal);
    }

    private bool IsKnown(int broker)
    {
        lock (_addresses)
        {
            return _addresses.ContainsKey(broker);
        }
    }

    public void Dispose() => client.Dispose();

    private string? HostOf(int broker) =>
        node.Image.Cluster.Broker(broker)?.Listeners.GetValueOrDefault(node.Config.InterBrokerListener)?.Host;

    private Task<HttpResponseMessage> SendAsync(HttpMethod method, int broker, string url, CancellationToken timeout) =>
        client.SendAsync(method, broker, new Uri(url), isSameHost: HostOf(broker) == HostOf(Self), timeout);
}
