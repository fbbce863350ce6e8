using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Tests.Integration.Network;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>Access control: tokens, roles, cross-site requests and public addresses.</summary>
public sealed class GuardTests
{
    private const int Megabyte = 1 << 20;

    private readonly HttpBudget _budget =
        new(64 * Megabyte, new CpuShare(100, () => 0, TimeProvider.System), TimeProvider.System);

    [Fact]
    public async Task Token_WithARole_GrantsOnlyThatRole()
    {
        await using TestServer server = await TestServer.StartAsync(
            ("kraftsharp.admin.listeners", "http://127.0.0.1:0"),
            ("kraftsharp.admin.tokens", "admin:secret,reader:looker"));
        using HttpClient http = new() { BaseAddress = server.AdminAddress };
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(http, HttpMethod.Get, "/healthz", null));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(http, HttpMethod.Get, "/", null));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(http, HttpMethod.Get, "/v1/overview", null));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(http, HttpMethod.Get, "/v1/overview", "wrong"));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(http, HttpMethod.Get, "/v1/overview", "looker"));
        Assert.Equal(HttpStatusCode.Forbidden, await StatusAsync(http, HttpMethod.Post, "/v1/elections", "looker"));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(http, HttpMethod.Post, "/v1/elections", "secret"));
    }

    [Theory]
    [InlineData("http", "https://console", null, false)]
    [InlineData("http", "https://proxy", "same-origin", false)]
    [InlineData("http", "https://proxy", "same-site", true)]
    [InlineData("http", "https://console:444", null, true)]
    [InlineData("https", "http://console", null, true)]
    public void Origin_BehindATlsProxy_IsForeignForOtherPages(string scheme, string origin, string? site, bool foreign)
    {
        HttpRequest request = new DefaultHttpContext().Request;
        (request.Scheme, request.Host) = (scheme, new HostString("console"));
        (request.Headers.Origin, request.Headers["Sec-Fetch-Site"]) = (origin, site);

        Assert.Equal(foreign, AdminGuard.IsCrossOrigin(request));
    }

    [Fact]
    public async Task Bodies_OfOneAddress_LeaveRoomForAnother()
    {
        await ReadAsync(IPAddress.Loopback, 6 * Megabyte);

        var error = await Assert.ThrowsAsync<BudgetException>(() => ReadAsync(IPAddress.Loopback, 2 * Megabyte));

        Assert.Equal(503, AdminHttpException.Of(error, _budget).Status);
        Assert.Equal(1_500_000, (await ReadAsync(IPAddress.IPv6Loopback, 1_500_000, isChunked: true)).Length);

        Task<byte[]> ReadAsync(IPAddress from, int bytes, bool isChunked = false)
        {
            DefaultHttpContext http = new() { Connection = { RemoteIpAddress = from } };
            http.Request.Body = new MemoryStream(new byte[bytes]);
            http.Request.ContentLength = isChunked ? null : bytes;
            return new AdminCall(http, AdminCaller.Unknown, 8 * Megabyte, _budget, "", NullLogger.Instance)
                .ReadBytesAsync().AsTask();
        }
    }

    [Fact]
    public async Task Connections_OfOneAddress_LeaveRoomForAnother()
    {
        await using AdminListener listener = AdminListener.Bind(AdminEndpoint.Parse("http://127.0.0.1:0"));
        await using AdminListener beside = AdminListener.Bind(
            AdminEndpoint.Parse($"http://{new IPEndPoint(SecondLoopback.Address, 0)}"));
        await using var app = KestrelSetup.NewBuilder([listener, beside], 2, _budget, _ => new()).Build();
        await app.StartAsync();
        ConditionBoard conditions = new(TimeProvider.System, static _ => { });
        listener.Start(() => Task.CompletedTask, conditions);
        beside.Start(() => Task.CompletedTask, conditions);
        using TcpClient first = From(beside), second = From(beside), other = From(listener);

        Assert.Equal(
            (true, false, true),
            (await IsServed(first, beside), await IsServed(second, beside), await IsServed(other, listener)));

        static TcpClient From(AdminListener at) => new(new IPEndPoint(at.LocalEndPoint.Address, 0));

        static async Task<bool> IsServed(TcpClient client, AdminListener by) => await Record.ExceptionAsync(async () =>
        {
            await client.ConnectAsync(by.LocalEndPoint);
            await client.GetStream().WriteAsync("GET / HTTP/1.1\r\nHost: a\r\n\r\n"u8.ToArray());
            await client.GetStream().ReadExactlyAsync(new byte[1]);
        }) is null;
    }

    [Fact]
    public async Task Request_ForeignOriginOrHost_IsRejected()
    {
        await using TestServer server = await TestServer.StartAsync(
            ("kraftsharp.admin.listeners", "http://127.0.0.1:0"));
        using HttpClient http = new() { BaseAddress = server.AdminAddress };
        using HttpRequestMessage foreign = new(HttpMethod.Post, "/v1/elections") { Content = new StringContent("{}") };
        foreign.Headers.Add("Origin", "https://elsewhere.example");
        using HttpResponseMessage refused = await http.SendAsync(foreign);
        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);

        using HttpRequestMessage own = new(HttpMethod.Post, "/v1/elections") { Content = new StringContent("{}") };
        own.Headers.Add("Origin", server.AdminAddress.GetLeftPart(UriPartial.Authority));
        using HttpResponseMessage allowed = await http.SendAsync(own);
        Assert.Equal(HttpStatusCode.OK, allowed.StatusCode);

        using HttpRequestMessage rebound = new(HttpMethod.Get, "/v1/overview");
        rebound.Headers.Host = "elsewhere.example";
        using HttpResponseMessage unread = await http.SendAsync(rebound);
        Assert.Equal(HttpStatusCode.Forbidden, unread.StatusCode);
    }

    [Theory]
    [InlineData("host.docker.internal:8080", HttpStatusCode.OK)]
    [InlineData("host.containers.internal", HttpStatusCode.OK)]
    [InlineData("LocalHost", HttpStatusCode.OK)]
    [InlineData("host.docker.internal.example", HttpStatusCode.Forbidden)]
    public async Task Scrape_WithoutTokens_NeedsANameOfThisMachine(string host, HttpStatusCode expected)
    {
        await using TestServer server = await TestServer.StartAsync(
            ("kraftsharp.admin.listeners", "http://127.0.0.1:0"));
        using HttpClient http = new() { BaseAddress = server.AdminAddress, DefaultRequestHeaders = { Host = host } };

        Assert.Equal(expected, await StatusAsync(http, HttpMethod.Get, "/metrics", null));
    }

    [Theory]
    [InlineData("http://0.0.0.0:0", "", "is not loopback")]
    [InlineData("ftp://127.0.0.1:1", "", "http://host:port")]
    [InlineData("https://127.0.0.1:0", "", "https needs")]
    [InlineData("http://127.0.0.1:0", "root:secret", "role admin or reader")]
    public async Task Start_UnsafeOrInvalidAddress_Fails(string listeners, string tokens, string reason)
    {
        NodeConfigException error = await Assert.ThrowsAsync<NodeConfigException>(() => TestServer.StartAsync(
            ("kraftsharp.admin.listeners", listeners), ("kraftsharp.admin.tokens", tokens)));
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", error.Message, StringComparison.Ordinal);
    }

    private static async Task<HttpStatusCode> StatusAsync(
        HttpClient http, HttpMethod method, string path, string? token)
    {
        using HttpRequestMessage request = new(method, path);
        if (method == HttpMethod.Post)
        {
            request.Content = new StringContent("{}");
        }

        if (token is not null)
        {
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        }

        using HttpResponseMessage response = await http.SendAsync(request);
        return response.StatusCode;
    }
}
