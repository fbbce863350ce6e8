using System.Net.Http.Headers;
using System.Text;
using KRaftSharp.Broker.Security;
using KRaftSharp.Broker.Security.Tls;
using KRaftSharp.Protocol.Connections;
using KRaftSharp.Server.Admin.Http;

namespace KRaftSharp.Server.Admin.Peers;

/// <summary>Sends HTTP requests to other nodes with this node's credentials: an admin token, or the password or
/// certificate of the inter-broker listener. The route must have authorized its caller.</summary>
internal sealed class PeerClient(AdminOptions options, NodeSecurity security, PeerSignatures signatures) : IDisposable
{
    private readonly Lock _lock = new();
    private HttpClient? _http;
    private (TlsStores? Own, TlsStores? Broker) _stores;

    /// <param name="isSameHost">True if the peer runs on this machine. Only then does a loopback URL lead to that peer,
    /// so that a secret may be sent to it over plain HTTP.</param>
    public async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, int nodeId, Uri url, bool isSameHost, CancellationToken cancellation)
    {
        using HttpRequestMessage request = new(method, url);
        request.Headers.Add(AdminDispatcher.NodeHeader, $"{nodeId}");
        bool isPrivate = url.Scheme == "https" || (url.IsLoopback && isSameHost);
        (string? token, AdminRole role) = options.Tokens.OrderByDescending(entry => entry.Value).FirstOrDefault();
        request.Headers.Authorization = token switch
        {
            _ when role != AdminRole.Admin && isPrivate && security.BrokerLogin is var (user, password) =>
                new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"))),
            null => null,
            _ when isPrivate => new AuthenticationHeaderValue("Bearer", token),
            _ => signatures.Sign(token, nodeId, method, url),
        };
        return await Current().SendAsync(request, cancellation);
    }

    public void Dispose() => _http?.Dispose();

    private HttpClient Current()
    {
        lock (_lock)
        {
            (TlsStores? Own, TlsStores? Broker) stores = (security.HttpsStores(), security.BrokerStores);
            // After a certificate was renewed, make a new client. The old one is not disposed: it finishes its
            // requests, and its idle connections time out.
            if (_http is null || _stores != stores)
            {
                SocketsHttpHandler handler = new()
                {
                    ConnectCallback = Dialer.DialHttpAsync,
                    // A proxy from the environment would see the credentials, and often cannot reach the nodes.
                    UseProxy = false,
                    AllowAutoRedirect = false,
                    PooledConnectionLifetime = TimeSpan.FromMinutes(10),
                    SslOptions = AdminTls.CreateClientOptions(stores.Own, stores.Broker),
                };
                (_http, _stores) = (new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan }, stores);
            }

            return _http;
        }
    }
}
