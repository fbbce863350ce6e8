using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Security;

[Trait("Category", "Slow")]
public sealed class SaslListenerTests
{
    [Theory]
    [InlineData("jks")]
    [InlineData("p12")]
    public async Task CommonServerFile_StoresOfKeytool_AdmitsOnlyItsUsers(string format)
    {
        string url = $"http://127.0.0.1:{TestServer.FreePort()}";
        await using SecureNode node = await SecureNode.StartAsync($"""
            ssl.keystore.location={SecureNode.Stores}/server.{format}
            ssl.truststore.location={SecureNode.Stores}/trust.{format}
            kraftsharp.admin.listeners={url}
            """);
        Assert.Equal("User:alice", await node.PrincipalAsync(node.LogInAsync(new PlainClient("alice", "pw"))));
        Assert.Equal("User:sam", await node.PrincipalAsync(node.LogInAsync(Sam("pw"))));
        Assert.Null(await node.PrincipalAsync(node.ConnectAsync()));
        Assert.Null(await node.PrincipalAsync(node.ConnectAsync("CONTROLLER")));
        await Assert.ThrowsAsync<SaslException>(() => node.LogInAsync(new PlainClient("alice", "secret")));
        await Assert.ThrowsAsync<SaslException>(() => node.LogInAsync(Sam("secret")));
        Assert.Contains(node.Lines, line => line.Contains("Failed authentication with /127.0.0.1"));
        Assert.DoesNotContain(node.Lines, line => line.Contains("has no effect"));
        Assert.Equal("User:sam", node.Server.Security.CheckPassword("sam", "pw"));
        Assert.Null(node.Server.Security.CheckPassword("sam", "secret"));

        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String("admin:secret"u8));
        Assert.Contains(
            "failed_authentication_total{listener=\"SASL_SSL\"} 3", await http.GetStringAsync($"{url}/metrics"));

        using RawConnection admin = await node.LogInAsync();
        DescribeConfigsRequest request = new();
        request.Resources.Add(new() { ResourceType = 4, ResourceName = "1", ConfigurationKeys = null });
        var configs = await admin.CallAsync<DescribeConfigsResponse>(request, 4);
        Assert.NotEmpty(configs.Results[0].Configs);
        Assert.All(configs.Results[0].Configs, one => Assert.DoesNotMatch("secret|changeit", one.Value ?? ""));
    }

    [Fact]
    public async Task Reauthentication_BehindAParkedRequest_KeepsTheOrderAndThePrincipal()
    {
        await using SecureNode node = await SecureNode.StartAsync("connections.max.reauth.ms=3600000");
        using RawConnection connection = await node.LogInAsync();
        await connection.CreateTopicAsync("t");
        await connection.SendAsync(
        [
            .. RawConnection.Encode(Fetch(), 11, 1),
            .. RawConnection.Encode(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 1, 2),
            .. RawConnection.Encode(new SaslAuthenticateRequest { AuthBytes = "\0admin\0secret"u8.ToArray() }, 2, 3),
            .. RawConnection.Encode(new MetadataRequest(), 12, 4),
        ]);
        await connection.ReceiveAsync<FetchResponse>(ApiKey.Fetch, 11, 1);
        await connection.ReceiveAsync<SaslHandshakeResponse>(ApiKey.SaslHandshake, 1, 2);
        var renewed = await connection.ReceiveAsync<SaslAuthenticateResponse>(ApiKey.SaslAuthenticate, 2, 3);
        await connection.ReceiveAsync<MetadataResponse>(ApiKey.Metadata, 12, 4);
        Assert.Equal(3_600_000, renewed.SessionLifetimeMs);

        using RawConnection other = await node.LogInAsync(new PlainClient("alice", "pw"));
        SaslException error = await Assert.ThrowsAsync<SaslException>(
            () => SecureNode.LogInAsync(other, new PlainClient("admin", "secret")));
        Assert.Equal("Cannot change principals during re-authentication from User.alice: User.admin", error.Message);
        Assert.False(await SecureNode.IsServedAsync(other));
    }

    [Fact]
    public async Task ThreeNodes_TlsEverywhereAndExpiringSessions_Replicate()
    {
        const string Lines = $"""
            listener.security.protocol.map=CONTROLLER:SSL,SASL_SSL:SASL_SSL,SSL:SSL
            listener.name.controller.ssl.client.auth=required
            sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
            listener.name.sasl_ssl.scram-sha-512.connections.max.reauth.ms=2000
            listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config={SecureNode.Modules}scram.ScramLoginModule \
              required username=sam password=pw;
            ssl.principal.mapping.rules=RULE:CN=localhost,.*/admin/
            super.users=User:admin;User:sam
            broker.session.timeout.ms=60000
            """;
        int[] ports = [TestServer.FreePort(), TestServer.FreePort(), TestServer.FreePort()];
        SecureNode[] nodes = await Task.WhenAll(ports.Select((_, i) => SecureNode.StartAsync(Lines, i + 1, ports)));
        using RawConnection admin = await nodes[0].LogInAsync();
        CreateTopicsRequest.CreatableTopic topic = new() { Name = "t", NumPartitions = -1, ReplicationFactor = -1 };
        topic.Assignments.Add(new() { BrokerIds = [1, 2, 3] });
        topic.Configs.Add(new() { Name = "min.insync.replicas", Value = "3" });
        await admin.CallAsync<CreateTopicsResponse>(
            new CreateTopicsRequest { TimeoutMs = 20_000, Topics = [topic] }, 7);
        byte[] value = new byte[900_000];
        new Random(1).NextBytes(value);
        using RecordBatchBuilder builder = new();
        builder.Append(0, null, value);
        ProduceRequest produce = RawTopics.ProduceOf("t", builder.Build().ToArray());
        await Wait.UntilAsync(async () => await ProduceAsync() == ErrorCode.None);

        // This session starts after those of the followers, so they have ended too when it is closed.
        using RawConnection expiring = await nodes[0].LogInAsync(Sam("pw"));
        await Wait.UntilAsync(async () => !await SecureNode.IsServedAsync(expiring));
        Assert.Equal(ErrorCode.None, await ProduceAsync());

        FetchResponse fetched = await admin.CallAsync<FetchResponse>(Fetch(), 11);
        Assert.Equal(2, fetched.Responses[0].Partitions[0].Records!.Value.Span.Count(value.AsSpan()));
        var cluster = nodes[0].Server.Node.Image.Cluster;
        Assert.Equal([3, 3, 3], cluster.Brokers.Values.Select(one => (int)one.Listeners["SASL_SSL"].SecurityProtocol));
        Assert.Null(await nodes[0].PrincipalAsync(nodes[0].ConnectAsync("CONTROLLER")));
        await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));

        async Task<ErrorCode> ProduceAsync() =>
            (await admin.CallAsync<ProduceResponse>(produce, 9)).Responses[0].PartitionResponses[0].ErrorCode;
    }

    [Fact]
    public async Task SeparateRoles_UnsignedOAuthToTheController_JoinWithAWarning()
    {
        const string Lines = $"""
            sasl.mechanism.controller.protocol=OAUTHBEARER
            listener.name.controller.sasl.enabled.mechanisms=OAUTHBEARER
            listener.name.controller.oauthbearer.sasl.jaas.config=\
              {SecureNode.Modules}oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=admin;
            """;
        int[] ports = [TestServer.FreePort()];
        await using SecureNode controller = await SecureNode.StartAsync(
            $"{Lines}\nprocess.roles=controller\nlisteners=CONTROLLER://127.0.0.1:{ports[0]}", 1, ports);
        await using SecureNode broker = await SecureNode.StartAsync(
            $"{Lines}\nprocess.roles=broker\nlisteners=SASL_SSL://127.0.0.1:0", 2, ports);
        Assert.Equal("User:sam", await broker.PrincipalAsync(broker.LogInAsync(Sam("pw"))));
        Assert.Contains(controller.Lines, line => line.Contains("INSECURE"));
        Assert.True(controller.Server.Security.Of("CONTROLLER")!.AcceptsUnsignedTokens);
    }

    [Fact]
    public async Task DelegationToken_ExpiredButNotRemoved_GetsNoRequestServed()
    {
        await using SecureNode node = await SecureNode.StartAsync("delegation.token.secret.key=k");
        using RawConnection alice = await node.LogInAsync(new PlainClient("alice", "pw"));
        foreach ((long lifetimeMs, string? principal) in new[] { (3_600_000L, "User:alice"), (1L, (string?)null) })
        {
            var token = await alice.CallAsync<CreateDelegationTokenResponse>(
                new CreateDelegationTokenRequest { MaxLifetimeMs = lifetimeMs }, 3);
            await Wait.UntilAsync(() => node.Server.Node.Image.DelegationTokens.Tokens.ContainsKey(token.TokenId));
            ScramClient client =
                new(ScramAlgorithm.Sha512, token.TokenId, Convert.ToBase64String(token.Hmac.Span), isToken: true);
            Assert.Equal(principal, await node.PrincipalAsync(node.LogInAsync(client)));
        }
    }

    private static ScramClient Sam(string password) => new(ScramAlgorithm.Sha512, "sam", password);

    private static FetchRequest Fetch() => new()
    {
        MinBytes = 1,
        MaxWaitMs = 300,
        Topics = [new() { Topic = "t", Partitions = [new() { PartitionMaxBytes = 2_000_000 }] }],
    };
}
