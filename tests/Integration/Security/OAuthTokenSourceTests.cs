using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Collections.Specialized;
using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using System.Web;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Security;

/// <summary>Token requests to an HTTPS endpoint with a private authority. Each token is the number of its
/// request.</summary>
public sealed class OAuthTokenSourceTests : IDisposable
{
    private const string Assertion = "sasl.oauthbearer.assertion.";

    private readonly X509Certificate2 _certificate;
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<NameValueCollection> _forms = [];
    private readonly ConcurrentQueue<int> _statuses = [];
    private readonly string _file = Path.GetTempFileName();
    private readonly Dictionary<string, string> _config = [];
    private readonly Dictionary<string, string> _options = new()
    {
        ["clientId"] = "node",
        ["clientSecret"] = "secret",
        ["ssl.truststore.location"] = $"{SecureNode.Stores}/trust.jks",
    };

    public OAuthTokenSourceTests()
    {
        Require.Keys();
        byte[] store = File.ReadAllBytes($"{SecureNode.Stores}/server.jks");
        _certificate = KeyStores.ReadKeys(store, "changeit", "keypw12")[0].Certificate;
        _listener.Start();
        _config[OAuthTokenSource.UrlKey] = $"https://{_listener.LocalEndpoint}/token";
        _ = ServeAsync();
    }

    public void Dispose()
    {
        _listener.Dispose();
        File.Delete(_file);
    }

    [Fact]
    public async Task Get_UntrustedEndpoint_SendsNoSecret()
    {
        _options.Remove("ssl.truststore.location");
        SaslException error = await Assert.ThrowsAsync<SaslException>(() => Source().GetAsync(default).AsTask());
        Assert.Contains("ssl.truststore.location", error.Message);
        Assert.Empty(_forms);
    }

    [Theory]
    [InlineData("window.factor", "0.5", 5000)]
    [InlineData("buffer.seconds", "4000", 6000)]
    [InlineData("min.period.seconds", "9000", 9000)]
    public async Task Get_RefreshKey_DecidesWhenTheTokenIsReplaced(string key, string value, int dueSeconds)
    {
        (_config["sasl.login.refresh." + key], _config["sasl.login.refresh.window.jitter"]) = (value, "0");
        using TestClock clock = new(DateTimeOffset.UtcNow);
        OAuthTokenSource source = Source(clock);
        await source.GetAsync(default);
        clock.ShiftWallClock(TimeSpan.FromSeconds(dueSeconds - 200));
        Assert.Equal("1", await source.GetAsync(default));
        clock.ShiftWallClock(TimeSpan.FromSeconds(201));
        _statuses.Enqueue(503);
        Assert.Equal("1", await source.GetAsync(default));
        await Wait.UntilAsync(async () => await source.GetAsync(default) == "3");
    }

    [Fact]
    public async Task Get_EndpointFails_RetriesOnlyServerErrors()
    {
        (_config["sasl.login.retry.backoff.ms"], _config["sasl.login.retry.backoff.max.ms"]) = ("1", "600000");
        Array.ForEach([503, 401, 500], _statuses.Enqueue);
        await Assert.ThrowsAsync<SaslException>(() => Source().GetAsync(default).AsTask());
        Assert.Equal("4", await Source().GetAsync(default));
    }

    [Fact]
    public async Task Get_TokenFileIsEmpty_IsFinalOnlyBeforeTheFirstToken()
    {
        _config[OAuthTokenSource.UrlKey] = $"file:{_file}";
        OAuthTokenSource source = Source();
        await Assert.ThrowsAsync<SaslException>(() => source.GetAsync(default).AsTask());
        File.WriteAllText(_file, "a.b.c");
        await source.GetAsync(default);
        File.WriteAllText(_file, "");
        await Assert.ThrowsAsync<TokenUnavailableException>(() => source.GetAsync(default).AsTask());
    }

    [Theory]
    [InlineData("DefaultJwtRetriever", "client_credentials", "client_assertion")]
    [InlineData("JwtBearerJwtRetriever", "urn:ietf:params:oauth:grant-type:jwt-bearer", "assertion")]
    public async Task Get_WithAssertion_SignsTheClaimsOrSendsTheFile(string retriever, string grant, string name)
    {
        File.WriteAllText(_file, """{"header":{"kid":"k"},"payload":{"tenant":7}}""");
        _config["sasl.oauthbearer.jwt.retriever.class"] = $"{SecureNode.Modules}oauthbearer.{retriever}";
        _config[Assertion + "private.key.file"] = $"{SecureNode.Stores}/server.pem";
        _config[Assertion + "private.key.passphrase"] = "keypw12";
        _config[Assertion + "template.file"] = _file;
        _config[Assertion + "claim.iss"] = "node";
        await Source().GetAsync(default);

        Assert.Equal(grant, _forms.Single()["grant_type"]);
        string jwt = _forms.Single()[name]!;
        byte[][] parts = [.. jwt.Split('.').Select(part => Base64Url.DecodeFromChars(part))];
        JsonNode claims = JsonNode.Parse(parts[1])!;
        Assert.Equal("k node 7", $"{JsonNode.Parse(parts[0])!["kid"]} {claims["iss"]} {claims["tenant"]}");
        Assert.Equal(360, (long)claims["exp"]! - (long)claims["nbf"]!);
        Assert.True(_certificate.GetRSAPublicKey()!.VerifyData(
            Encoding.UTF8.GetBytes(jwt[..jwt.LastIndexOf('.')]), parts[2], HashAlgorithmName.SHA256,
            RSASignaturePadding.Pkcs1));

        File.WriteAllText(_config[Assertion + "file"] = _file, "a.b.c\r\n");
        await Source().GetAsync(default);
        Assert.Equal("a.b.c", _forms.Last()[name]);
    }

    private OAuthTokenSource Source(TimeProvider? time = null) =>
        new(key => _config.GetValueOrDefault(key), _options, time ?? TimeProvider.System);

    private async Task ServeAsync()
    {
        while (true)
        {
            using TcpClient client = await _listener.AcceptTcpClientAsync();
            using SslStream stream = new(client.GetStream());
            await stream.AuthenticateAsServerAsync(_certificate);
            using StreamReader reader = new(stream);
            char[] body = [];
            while ((await reader.ReadLineAsync() ?? throw new IOException()).Split(": ") is var line and not [""])
            {
                body = line[0] == "Content-Length" ? new char[int.Parse(line[1], CultureInfo.InvariantCulture)] : body;
            }

            await reader.ReadBlockAsync(body);
            _forms.Enqueue(HttpUtility.ParseQueryString(new string(body)));
            string json = $$"""{"access_token":"{{_forms.Count}}","expires_in":10000}""";
            int status = _statuses.TryDequeue(out int next) ? next : 200;
            await stream.WriteAsync(
                Encoding.UTF8.GetBytes($"HTTP/1.1 {status} X\r\nContent-Length: {json.Length}\r\n\r\n{json}"));
        }
    }
}
