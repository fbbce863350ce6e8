using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Security;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>A secure node with an HTTPS endpoint, and a topic that only super users may see.</summary>
public sealed class SecureFixture : IAsyncLifetime
{
    private KafkaTestCluster? _cluster;

    public KafkaTestCluster Cluster
    {
        get
        {
            Require.Keys();
            return _cluster!;
        }
    }

    public async ValueTask InitializeAsync()
    {
        if (Require.MissingKeys is not null)
        {
            return;
        }

        _cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Secure = true,
            Properties = new Dictionary<string, string>
            {
                ["kraftsharp.admin.listeners"] = "https://127.0.0.1:0,http://127.0.0.1:0",
                ["kraftsharp.admin.tokens"] = "reader:look",
            },
        });
        await Cluster.CreateTopicAsync("classified");
        await Cluster.ProduceAsync("classified", null, "classified");
    }

    public async ValueTask DisposeAsync()
    {
        if (_cluster is not null)
        {
            await _cluster.Nodes[0].StopAsync();
            await _cluster.DisposeAsync();
        }
    }

    public HttpClient Connect(SaslOptions? user = null, (string Certificate, string Key)? identity = null)
    {
        SocketsHttpHandler handler = new() { UseProxy = false, MaxResponseDrainSize = 0 };
        handler.SslOptions.CertificateChainPolicy =
            CertificateTrust.PolicyOf([X509Certificate2.CreateFromPem(Cluster.Security.CaCertificatePem)]);
        handler.SslOptions.ClientCertificateContext = identity is var (certificate, key)
            ? SslStreamCertificateContext.Create(X509Certificate2.CreateFromPem(certificate, key), null, offline: true)
            : null;
        HttpClient http = new(handler) { BaseAddress = new Uri(Cluster.Nodes[0].Server!.AdminAddresses[0]) };
        http.DefaultRequestHeaders.Authorization = user is null
            ? null
            : new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user.UserName}:{user.Password}")));
        return http;
    }

    public Task AllowAsync(string user, AclOperation operation, string? topic = null) =>
        Cluster.Security.CreateAclsAsync(new AclBinding(
            topic is null ? AclResourceType.Cluster : AclResourceType.Topic, topic ?? AclBinding.ClusterName,
            $"User:{user}", operation));

    /// <param name="line">The method, the path with ~ for the cluster's root, and a body with ' for quotes.</param>
    public async Task<(int Status, string Text)> SendAsync(HttpClient http, string line)
    {
        string[] parts = line.Replace("~", $"/v3/clusters/{Cluster.ClusterId}").Replace('\'', '"').Split(' ', 3);
        using HttpRequestMessage request = new(new HttpMethod(parts[0]), parts[1]);
        request.Content = parts.Length > 2 ? new StringContent(parts[2]) : null;
        using HttpResponseMessage response = await http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public async Task<string> ExpectAsync(int expected, HttpClient http, string line)
    {
        (int status, string text) = await SendAsync(http, line);
        Assert.True(status == expected, $"{line}: {status}, not {expected}: {text}");
        return text;
    }
}
