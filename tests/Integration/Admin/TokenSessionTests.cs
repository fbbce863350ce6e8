using System.Net;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>The console's login with an admin token. One HTTP client with its cookies stands for a browser.</summary>
public sealed class TokenSessionTests
{
    [Fact]
    public async Task Login_WithAToken_LeavesOnlyASessionOfItsRole()
    {
        await using TestServer server = await StartAsync();
        using SocketsHttpHandler jar = new() { UseProxy = false, MaxResponseDrainSize = 0 };
        using HttpClient browser = new(jar) { BaseAddress = server.AdminAddress };
        jar.CookieContainer.Add(server.AdminAddress, new Cookie("kraftsharp-token", "s3cret", "/"));
        Assert.Equal(401, await SendAsync(browser, "GET /v1/node"));
        Assert.Equal(200, await SendAsync(browser, "GET /v1/session"));
        Assert.Equal(401, await SendAsync(browser, "POST /v1/session {'token':'admin:s3cret'}"));
        Assert.Equal(400, await SendAsync(browser, "POST /v1/session {'username':'s3cret'}"));

        Assert.Equal(200, await SendAsync(browser, "POST /v1/session {'token':'looker'}"));
        Assert.Equal(403, await SendAsync(browser, "POST /v1/elections {}"));
        Assert.Equal(200, await SendAsync(browser, "POST /v1/session {'token':'s3cret'}"));
        Assert.Equal(200, await SendAsync(browser, "POST /v1/elections {}"));

        Cookie cookie = Assert.Single(jar.CookieContainer.GetAllCookies());
        Assert.True(cookie.HttpOnly);
        Assert.DoesNotContain("s3cret", cookie.Value);
        Cookie copy = new(cookie.Name, cookie.Value, "/");
        await using Stream events = await browser.GetStreamAsync("/v1/events");
        Assert.Equal(204, await SendAsync(browser, "DELETE /v1/session"));
        await events.CopyToAsync(Stream.Null).WaitAsync(Wait.Timeout);
        jar.CookieContainer.Add(server.AdminAddress, copy);
        Assert.Equal(401, await SendAsync(browser, "GET /v1/node"));
    }

    [Fact]
    public async Task Login_AtTwoConsolesWithTheSameIds_KeepsBoth()
    {
        await using TestServer first = await StartAsync(), second = await StartAsync("admin:other");
        using HttpClient browser = new(new SocketsHttpHandler { UseProxy = false });

        Assert.Equal(200, await SendAsync(browser, $"POST {first.AdminAddress}v1/session {{'token':'s3cret'}}"));
        Assert.Equal(401, await SendAsync(browser, $"GET {second.AdminAddress}v1/node"));
        Assert.Equal(200, await SendAsync(browser, $"POST {second.AdminAddress}v1/session {{'token':'other'}}"));
        Assert.Equal(200, await SendAsync(browser, $"GET {first.AdminAddress}v1/node"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("admin:s3cret")]
    [Trait("Category", "Slow")]
    public async Task Login_OfAUser_HoldsOnAllNodesUntilThePasswordChanges(string tokens)
    {
        Require.Keys();
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = 3,
            Secure = true,
            Properties = new Dictionary<string, string>
            {
                ["kraftsharp.admin.listeners"] = "http://127.0.0.1:0",
                ["kraftsharp.admin.tokens"] = tokens,
            },
        });
        string[] nodes = [.. cluster.Nodes.Select(node => node.Server!.AdminAddresses[0].TrimEnd('/'))];
        string login = $"{{'username':'eve','password':'{(await cluster.Security.CreateUserAsync("eve")).Password}'}}";
        using HttpClient browser = new(new SocketsHttpHandler { UseProxy = false });

        Assert.Equal(200, await SendAsync(browser, $"POST {nodes[0]}/v1/session {login}"));

        Assert.Equal(200, await SendAsync(browser, $"GET {nodes[1]}/v1/topics"));
        Assert.Equal(403, await SendAsync(browser, $"POST {nodes[2]}/v1/elections {{}}"));
        await cluster.Security.CreateUserAsync("eve");
        await Wait.UntilAsync(async () => await SendAsync(browser, $"GET {nodes[1]}/v1/topics") == 401);
    }

    private static Task<TestServer> StartAsync(string tokens = "admin:s3cret,reader:looker") => TestServer.StartAsync(
        ("kraftsharp.admin.listeners", "http://127.0.0.1:0"), ("kraftsharp.admin.tokens", tokens));

    private static async Task<int> SendAsync(HttpClient http, string line)
    {
        string[] parts = line.Replace('\'', '"').Split(' ', 3);
        using HttpRequestMessage request = new(new HttpMethod(parts[0]), parts[1]);
        request.Content = parts.Length > 2 ? new StringContent(parts[2]) : null;
        using HttpResponseMessage response = await http.SendAsync(request);
        return (int)response.StatusCode;
    }
}
