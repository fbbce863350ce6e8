using System.Net;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Testing;
using Microsoft.AspNetCore.Http;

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
        await using TestServer first = await StartAsync(), second = await StartAsync();
        using HttpClient browser = new(new SocketsHttpHandler { UseProxy = false });

        Assert.Equal(200, await SendAsync(browser, $"POST {first.AdminAddress}v1/session {{'token':'s3cret'}}"));
        Assert.Equal(401, await SendAsync(browser, $"GET {second.AdminAddress}v1/node"));
        Assert.Equal(200, await SendAsync(browser, $"POST {second.AdminAddress}v1/session {{'token':'s3cret'}}"));
        Assert.Equal(200, await SendAsync(browser, $"GET {first.AdminAddress}v1/node"));
    }

    [Fact]
    public void Session_AfterItsLifetimeOrManyOfItsRole_Ends()
    {
        ManualTime time = new();
        TokenSessions sessions = new(new SessionCookie("cluster", 1), time);
        (HttpContext admin, HttpContext reader) = (LogIn(AdminRole.Admin), LogIn(AdminRole.Reader));
        time.Advance((long)SessionCookie.Lifetime.TotalMilliseconds - 1);
        for (int i = 0; i < TokenSessions.MaxPerRole; i++)
        {
            LogIn(AdminRole.Reader);
        }

        Assert.Equal((AdminRole.Admin, AdminRole.None), (sessions.RoleOf(admin), sessions.RoleOf(reader)));
        time.Advance(1);
        Assert.Equal(AdminRole.None, sessions.RoleOf(admin));

        HttpContext LogIn(AdminRole role)
        {
            DefaultHttpContext login = new(), next = new();
            sessions.Start(login, role);
            next.Request.Headers.Cookie = login.Response.Headers.SetCookie.ToString().Split(';')[0];
            return next;
        }
    }

    private static Task<TestServer> StartAsync() => TestServer.StartAsync(
        ("kraftsharp.admin.listeners", "http://127.0.0.1:0"),
        ("kraftsharp.admin.tokens", "admin:s3cret,reader:looker"));

    private static async Task<int> SendAsync(HttpClient http, string line)
    {
        string[] parts = line.Replace('\'', '"').Split(' ', 3);
        using HttpRequestMessage request = new(new HttpMethod(parts[0]), parts[1]);
        request.Content = parts.Length > 2 ? new StringContent(parts[2]) : null;
        using HttpResponseMessage response = await http.SendAsync(request);
        return (int)response.StatusCode;
    }
}
