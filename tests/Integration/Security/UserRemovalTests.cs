using System.Net;
using System.Text;
using System.Text.Json;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Security;
using KRaftSharp.Protocol;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Security;

/// <summary>The removal of a user from three secure nodes, with the tool and over HTTP.</summary>
[Trait("Category", "Slow")]
public sealed class UserRemovalTests : IAsyncLifetime
{
    private KafkaTestCluster _cluster = null!;

    public async ValueTask InitializeAsync() => _cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
    {
        Nodes = 3,
        Secure = true,
        Properties = new Dictionary<string, string>
        {
            ["kraftsharp.admin.listeners"] = "http://127.0.0.1:0",
            ["listener.name.sasl_ssl.plain.sasl.jaas.config"] =
                "org.apache.kafka.common.security.plain.PlainLoginModule required username='node' password='own' "
                + "user_node='own' user_fixed='secret';",
        },
    });

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Remove_UserThatKeepsCreatingTokens_IsCutOffOnAllNodes(bool isOverHttp)
    {
        SaslOptions eve = await _cluster.Security.CreateUserAsync("eve");
        await _cluster.Security.CreateAclsAsync(
            new AclBinding(AclResourceType.User, "User:job", "User:eve", AclOperation.CreateTokens));
        await using KafkaAdmin own = await ConnectToAllAsync(eve);
        DelegationToken token = await own.Tokens.CreateAsync(owner: new("User", "job"));
        await Wait.UntilAsync(() => _cluster.Nodes.All(node => node.Node!.Image.DelegationTokens.Tokens.Count == 1));
        string hmac = Convert.ToBase64String(token.Hmac.Span);
        await using KafkaAdmin job =
            await ConnectToAllAsync(eve with { UserName = token.Id, Password = hmac, IsDelegationToken = true });
        HttpClient[] browsers = await Task.WhenAll(_cluster.Nodes.Select(node => LogInAsync(node, eve)));
        using HttpClient admin = await LogInAsync(_cluster.Nodes[1], _cluster.Security.Admin);
        Task creating = Assert.ThrowsAsync<KafkaException>(async () =>
        {
            while (true)
            {
                await own.Tokens.CreateAsync();
            }
        });

        JsonElement result = isOverHttp
            ? await (await admin.PostAsync("/v1/users/eve:remove", null)).Content.ReadFromJsonAsync<JsonElement>()
            : (await SecureClusterTests.RunAsync(_cluster, "users remove eve --output json")).Json;

        Assert.Equal("[]", result.GetProperty("failures").GetRawText());
        Assert.InRange(result.GetProperty("connections").GetInt32(), 6, 100);
        Assert.Equal(3, result.GetProperty("sessions").GetInt32());
        await creating.WaitAsync(Wait.Timeout);
        Assert.All(_cluster.Nodes, node => Assert.Empty(node.Node!.Image.DelegationTokens.Tokens));
        foreach ((TestNode node, HttpClient browser) in _cluster.Nodes.Zip(browsers))
        {
            using HttpClient observer = await LogInAsync(node, _cluster.Security.Admin);
            await Wait.UntilAsync(async () => await observer.GetStringAsync("/v1/node/connections") is var list
                && !list.Contains("User:eve") && !list.Contains("User:job"));
            Assert.Equal(HttpStatusCode.Unauthorized, (await browser.GetAsync("/v1/topics")).StatusCode);
            browser.Dispose();
        }
    }

    [Fact]
    public async Task Remove_NodeDownOrPlainPassword_SaysWhatRemains()
    {
        await _cluster.Security.CreateUserAsync("eve");
        using HttpClient browser = await LogInAsync(
            _cluster.Nodes[0], _cluster.Security.Admin with { UserName = "fixed", Password = "secret" });
        ToolRun plain = await SecureClusterTests.RunAsync(_cluster, "users remove fixed");
        Assert.True(plain.Code == 1 && plain.Error.Contains("user_fixed from the JAAS config of brokers 1, 2, 3"));
        Assert.Equal(HttpStatusCode.Unauthorized, (await browser.GetAsync("/v1/topics")).StatusCode);
        Assert.Contains("nodes themselves", (await SecureClusterTests.RunAsync(_cluster, "users remove node")).Error);
        await _cluster.Nodes[2].KillAsync();

        ToolRun first = await SecureClusterTests.RunAsync(_cluster, "users remove eve");
        await _cluster.Nodes[2].StartAsync();

        Assert.True(first.Code == 1 && first.Error.Contains("Broker 3 was not reached"), first.Error);
        Assert.StartsWith("User eve is not fully locked out. Ended 1 SCRAM credential,", first.Output);
        ToolRun second = await SecureClusterTests.RunAsync(_cluster, "users remove eve");
        Assert.True(second.Code == 0, second.Error);
    }

    [Fact]
    public async Task Remove_DuringTheControllersFailover_CutsTheUserOffOnAllNodes()
    {
        SaslOptions eve = await _cluster.Security.CreateUserAsync("eve");
        await using KafkaAdmin own = await ConnectToAllAsync(eve);
        await own.Tokens.CreateAsync();
        TestNode controller = _cluster.Controller!;
        using HttpClient admin =
            await LogInAsync(_cluster.Nodes.First(node => node != controller), _cluster.Security.Admin);
        await controller.KillAsync();

        using HttpResponseMessage removal = await admin.PostAsync("/v1/users/eve:remove", null);

        Assert.Contains($"Broker {controller.Id} was not reached", await removal.Content.ReadAsStringAsync());
        await controller.StartAsync();
        await Wait.UntilAsync(() => _cluster.Nodes.All(node => node.Node!.Image is var image
            && image.DelegationTokens.Tokens.IsEmpty && image.Scram.Credentials.Keys.All(key => key.Item2 != "eve")));
        KafkaException refused = await Assert.ThrowsAsync<KafkaException>(() => own.Tokens.CreateAsync());
        Assert.Equal(ErrorCode.SaslAuthenticationFailed, refused.Code);
    }

    [Fact]
    public async Task Request_BodyEndsAfterTheRemoval_IsRejected()
    {
        SaslOptions eve = await _cluster.Security.CreateUserAsync("eve");
        await _cluster.Security.CreateAclsAsync(
            new AclBinding(AclResourceType.Cluster, AclBinding.ClusterName, "User:eve", AclOperation.Alter));
        using HttpClient browser = await LogInAsync(_cluster.Nodes[0], eve);
        browser.DefaultRequestHeaders.ExpectContinue = true;
        using LateContent body = new(() => SecureClusterTests.RunAsync(_cluster, "users remove eve"));

        using HttpResponseMessage response = await browser.PutAsync("/v1/users/eve", body);

        Assert.Contains("The session has ended", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Delete_OnlyTheLastCredential_EndsConnectionsAndTokensOnAllNodes()
    {
        SaslOptions eve = await _cluster.Security.CreateUserAsync("eve");
        await using KafkaAdmin admin = await ConnectToAllAsync(_cluster.Security.Admin);
        await using KafkaAdmin own = await ConnectToAllAsync(eve);
        DelegationToken token = await own.Tokens.CreateAsync();
        await Wait.UntilAsync(() => _cluster.Nodes.All(node => node.Node!.Image.DelegationTokens.Tokens.Count == 1));
        await using KafkaAdmin job = await ConnectToAllAsync(eve with
        {
            UserName = token.Id,
            Password = Convert.ToBase64String(token.Hmac.Span),
            IsDelegationToken = true,
        });

        await admin.Users.AlterAsync([ScramChange.Set("eve", ScramMechanism.Sha256, "new")]);
        await admin.Users.AlterAsync([ScramChange.Set("eve", ScramMechanism.Sha512, "new")]);
        await admin.Users.AlterAsync([ScramChange.Delete("eve", ScramMechanism.Sha256)]);
        await Wait.UntilAsync(() => _cluster.Nodes.All(node =>
            node.Node!.Image.Scram.Credentials.Keys.Count(key => key.User == "eve") == 1));
        await Task.WhenAll(_cluster.Nodes.Select(node => own.Cluster.DescribeNodeFeaturesAsync(node.Id)));
        await admin.Users.AlterAsync([ScramChange.Delete("eve", ScramMechanism.Sha512)]);

        foreach (TestNode node in _cluster.Nodes)
        {
            using HttpClient observer = await LogInAsync(node, _cluster.Security.Admin);
            await Wait.UntilAsync(
                async () => !(await observer.GetStringAsync("/v1/node/connections")).Contains("User:eve"));
            Assert.Empty(node.Node!.Image.DelegationTokens.Tokens);
        }

        // A user who deletes their own credentials still gets the response.
        ToolRun self = await SecureClusterTests.RunAsync(_cluster, "users delete admin --yes");
        Assert.True(self.Code == 0, self.Error);
    }

    [Fact]
    public async Task Logout_AtOneNode_HoldsOnEachNodeAndAfterARestart()
    {
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false });
        TestNode first = _cluster.Nodes[0];
        string[] cookies = [await CookieAsync(), await CookieAsync(), await CookieAsync()];
        Assert.Equal(HttpStatusCode.OK, await GetAsync(_cluster.Nodes[1], cookies[0]));

        Assert.Equal(HttpStatusCode.NoContent, (await SendAsync(first, "DELETE /v1/session", cookies[0])).StatusCode);
        await SendAsync(first, "POST /v1/session", cookies[1]);

        await Wait.UntilAsync(async () => await GetAsync(_cluster.Nodes[1], cookies[1]) == HttpStatusCode.Unauthorized);
        await first.KillAsync();
        await first.StartAsync();
        foreach (TestNode node in _cluster.Nodes)
        {
            Assert.Equal(HttpStatusCode.Unauthorized, await GetAsync(node, cookies[0]));
            Assert.Equal(HttpStatusCode.OK, await GetAsync(node, cookies[2]));
        }

        await _cluster.Nodes[1].KillAsync();
        await _cluster.Nodes[2].KillAsync();
        using HttpResponseMessage failed = await SendAsync(first, "DELETE /v1/session", cookies[2]);
        Assert.Contains("has no active controller", await failed.Content.ReadAsStringAsync());
        Assert.Contains("expires=Thu, 01 Jan 1970", failed.Headers.GetValues("Set-Cookie").First());
        Assert.Equal(HttpStatusCode.Unauthorized, await GetAsync(first, cookies[2]));

        async Task<string> CookieAsync() =>
            (await SendAsync(first, "POST /v1/session", "")).Headers.GetValues("Set-Cookie").Single().Split(';')[0];

        async Task<HttpStatusCode> GetAsync(TestNode node, string cookie) =>
            (await SendAsync(node, "GET /v1/users", cookie)).StatusCode;

        Task<HttpResponseMessage> SendAsync(TestNode node, string line, string cookie)
        {
            SaslOptions user = _cluster.Security.Admin;
            string[] words = line.Split(' ');
            HttpRequestMessage request = new(new(words[0]), new Uri(new(node.Server!.AdminAddresses[0]), words[1]));
            request.Headers.TryAddWithoutValidation("Cookie", cookie);
            request.Content = words[0] == "POST"
                ? JsonContent.Create(new { username = user.UserName, password = user.Password })
                : null;
            return http.SendAsync(request);
        }
    }

    private static async Task<HttpClient> LogInAsync(TestNode node, SaslOptions user)
    {
        SocketsHttpHandler handler = new() { UseProxy = false, Expect100ContinueTimeout = Wait.Timeout };
        HttpClient http = new(handler) { BaseAddress = new Uri(node.Server!.AdminAddresses[0]) };
        (await http.PostAsJsonAsync("/v1/session", new { username = user.UserName, password = user.Password }))
            .EnsureSuccessStatusCode();
        return http;
    }

    private async Task<KafkaAdmin> ConnectToAllAsync(SaslOptions user)
    {
        KafkaAdmin client = _cluster.CreateAdmin(new() { Sasl = user });
        await Task.WhenAll(_cluster.Nodes.Select(node => client.Cluster.DescribeNodeFeaturesAsync(node.Id)));
        return client;
    }

    /// <summary>A body that is sent when the server has accepted the headers and an action has run.</summary>
    private sealed class LateContent(Func<Task> before) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await before();
            await stream.WriteAsync(Encoding.UTF8.GetBytes("""{"password":"back"}"""));
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
