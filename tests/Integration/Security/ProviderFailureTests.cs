using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Security.Authentication;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.IdentityModel.JsonWebTokens;

namespace KRaftSharp.Tests.Integration.Security;

/// <summary>Clients and nodes whose identity provider fails, rotates its key or issues large tokens.</summary>
[Trait("Category", "Slow")]
public sealed class ProviderFailureTests : IDisposable
{
    private const string Module = $"{SecureNode.Modules}oauthbearer.OAuthBearerLoginModule required;";
    private const string Busy = "{'error':'temporarily_unavailable','error_description':'back at noon'}";

    private readonly MockProvider _provider = new();
    private readonly Dictionary<string, string> _client = new()
    {
        ["security.protocol"] = "SASL_PLAINTEXT",
        ["sasl.mechanism"] = "OAUTHBEARER",
        ["sasl.oauthbearer.client.credentials.client.id"] = "shop",
        ["sasl.oauthbearer.client.credentials.client.secret"] = "a+b",
    };

    public ProviderFailureTests() => _client[OAuthTokenSource.UrlKey] = _provider.Url;

    public void Dispose() => _provider.Dispose();

    [Fact]
    public async Task TokenSource_DefaultConfig_RetriesAndSendsTheSecretAsItIs()
    {
        _provider.TokenResponses.Enqueue((503, Busy));

        await Source(TimeProvider.System).GetAsync(default);

        Assert.Equal(["shop:a+b", "shop:a+b"], _provider.Requests.Select(request => request.Login));
    }

    [Fact]
    public async Task TokenSource_EndpointHangsAtARefresh_ReturnsTheValidToken()
    {
        using TestClock clock = new(DateTimeOffset.UtcNow);
        _provider.ExpiresIn = 100_000;
        _client["sasl.login.read.timeout.ms"] = "600000";
        OAuthTokenSource source = Source(clock);
        string first = await source.GetAsync(default);
        _provider.Gate = new TaskCompletionSource().Task;
        clock.ShiftWallClock(TimeSpan.FromSeconds(90_000));

        Assert.Equal(first, await source.GetAsync(default).AsTask().WaitAsync(Wait.Timeout));
    }

    [Fact]
    public async Task Clients_EndpointFailsLongerThanItsRetries_WaitForItAtTheStartAndLater()
    {
        await using TestServer server = await StartNodeAsync(("connections.max.reauth.ms", "1500"));
        (_client["sasl.login.retry.backoff.max.ms"], _provider.ExpiresIn) = ("0", 1);
        await using KafkaProducer producer = KafkaProducer.Create(ProducerOptions.FromProperties(_client));
        await using KafkaConsumer consumer = KafkaConsumer.Create(ConsumerOptions.FromProperties(_client));
        FailTokenRequests();
        await producer.SendAsync(new() { Topic = "orders", Value = "one"u8.ToArray() });
        consumer.Assign([new TopicPartition("orders", 0)]);
        consumer.Seek(new TopicPartition("orders", 0), 0);
        int count = 0;
        await PollUntilAsync(() => count == 1);

        FailTokenRequests();
        await PollUntilAsync(() => _provider.TokenResponses.IsEmpty);
        await producer.SendAsync(new() { Topic = "orders", Value = "two"u8.ToArray() });

        await PollUntilAsync(() => count == 2);

        void FailTokenRequests() => Array.ForEach<(int, string)>(
            [(503, Busy), (429, ""), (200, "<html>"), (502, "<html>"), (504, ""), (200, "")],
            _provider.TokenResponses.Enqueue);

        Task PollUntilAsync(Func<bool> isDone) => Wait.UntilAsync(async () =>
        {
            using FetchedRecords records = await consumer.PollAsync(TimeSpan.FromMilliseconds(100));
            count += records.ToRecords().Count;
            return isDone();
        });
    }

    [Fact]
    public async Task Service_LeaderDiesWhileTheEndpointIsDown_GoesOnWhenItIsBack()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = 3,
            Secure = true,
            Properties = new Dictionary<string, string>
            {
                ["sasl.enabled.mechanisms"] = "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
                ["listener.name.sasl_ssl.oauthbearer.sasl.jaas.config"] = Module,
                ["listener.name.sasl_ssl.oauthbearer.connections.max.reauth.ms"] = "1500",
                [JwksCache.UrlKey] = _provider.Url,
                [JwtValidator.Audience] = "kafka",
                [JwtValidator.Issuer] = "idp",
            },
        });
        await cluster.CreateTopicAsync("orders");
        (_client["sasl.login.retry.backoff.max.ms"], _provider.ExpiresIn) = ("0", 1);
        _client["bootstrap.servers"] = cluster.BootstrapServers;
        _client["security.protocol"] = "SASL_SSL";
        _client["group.id"] = "shop";
        _client["auto.offset.reset"] = "earliest";
        using Counter service = new(cluster.CreateConsumer(ConsumerOptions.FromProperties(_client)));
        await service.StartAsync(default);
        await cluster.ProduceAsync("orders", null, "before");
        await Wait.UntilAsync(() => service.NextOffset == 1);

        Enumerable.Repeat((503, Busy), 1000).ToList().ForEach(_provider.TokenResponses.Enqueue);
        await using KafkaAdmin admin = cluster.CreateAdmin();
        int leader = (await admin.Topics.DescribeAsync("orders")).Partitions[0].LeaderId;
        await cluster.Nodes[leader - 1].KillAsync();
        long offset = (await cluster.ProduceAsync("orders", null, "after")).Offset;
        await Wait.UntilAsync(() => _provider.TokenResponses.Count < 995);
        _provider.TokenResponses.Clear();

        await Wait.UntilAsync(() => service.NextOffset > offset);
        Assert.False(service.ExecuteTask!.IsCompleted);
        await service.StopAsync(default);
    }

    [Theory]
    [InlineData(401, true, "1000")]
    [InlineData(503, false, "1000")]
    [InlineData(503, false, "600000")]
    public async Task Call_EndpointKeepsFailing_ReportsItsText(int status, bool isFinal, string requestTimeoutMs)
    {
        await using TestServer server = await StartNodeAsync();
        (_client["request.timeout.ms"], _client["sasl.login.retry.backoff.max.ms"]) = (requestTimeoutMs, "600000");
        (_client["socket.connection.setup.timeout.ms"], _client["socket.connection.setup.timeout.max.ms"]) =
            ("600000", "600000");
        Enumerable.Repeat((status, Busy), 1000).ToList().ForEach(_provider.TokenResponses.Enqueue);
        await using KafkaAdmin admin =
            KafkaAdmin.Create(AdminOptions.FromProperties(_client) with { ApiTimeout = TimeSpan.FromSeconds(1) });
        KafkaException? error = null;

        // On a busy machine, a call can time out before the login.
        await Wait.UntilAsync(
            async () => (error = await Assert.ThrowsAsync<KafkaException>(() => admin.Topics.ListAsync())).Message
                .Contains($"HTTP status {status} (temporarily_unavailable: back at noon)"),
            () => $"{error}");

        Assert.Equal((isFinal, !isFinal), (error!.Code == ErrorCode.SaslAuthenticationFailed, error.IsRetriable));
    }

    [Fact]
    public async Task Tool_CommandWithTwoClients_RequestsOneToken()
    {
        await using TestServer server = await StartNodeAsync();
        await using KafkaProducer producer = KafkaProducer.Create(ProducerOptions.FromProperties(_client));
        await producer.SendAsync(new() { Topic = "orders", Value = "one"u8.ToArray() });
        string file = Path.GetTempFileName();
        await File.WriteAllLinesAsync(file, _client.Select(one => $"{one.Key}={one.Value}"));
        _provider.Requests.Clear();

        ToolRun run = await ToolCluster.RunAsync(
            ["consume", "orders", "--from-beginning", "--until-end", "--command-config", file],
            _client["bootstrap.servers"], "", null);

        File.Delete(file);
        Assert.Contains("one", run.Output);
        Assert.Single(_provider.Requests);
    }

    [Fact]
    public async Task Login_TokenJustBelowTheReceiveLimit_IsAccepted()
    {
        await using TestServer server = await StartNodeAsync();
        _provider.Padding = 390_000;
        await using KafkaAdmin admin = KafkaAdmin.Create(AdminOptions.FromProperties(_client));

        Assert.Empty(await admin.Topics.ListAsync());
    }

    [Fact]
    public async Task Keys_NewKeyAfterAnOutdatedToken_AreLoadedThroughErrors()
    {
        JwksCache keys = await LoadKeysAsync();
        Assert.False(await VerifyAsync(keys, "outdated"));
        await Wait.UntilAsync(() => _provider.Requests.Count == 2);
        Assert.False(await VerifyAsync(keys, "outdated"));
        Assert.Equal(2, _provider.Requests.Count);

        _provider.KeyResponses.Enqueue((503, ""));
        _provider.KeyResponses.Enqueue((200, "{'status':'maintenance'}"));
        _provider.KeyId = "second";

        await Wait.UntilAsync(() => VerifyAsync(keys, "second"));
        Assert.Equal(5, _provider.Requests.Count);
        Assert.False(await VerifyAsync(keys, "first"));
    }

    [Fact]
    public async Task Keys_EarlyRefreshFails_TheNextTokenStartsAnother()
    {
        JwksCache keys = await LoadKeysAsync(retryMs: 0);
        _provider.KeyResponses.Enqueue((503, ""));
        _provider.KeyId = "second";

        Assert.False(await VerifyAsync(keys, "second"));
        Assert.True(await VerifyAsync(keys, "first"));
        await Wait.UntilAsync(() => VerifyAsync(keys, "second")).WaitAsync(Wait.Timeout / 2);
    }

    private OAuthTokenSource Source(TimeProvider time) =>
        new(key => _client.GetValueOrDefault(key), new Dictionary<string, string>(), time);

    private Task<bool> VerifyAsync(JwksCache keys, string keyId) =>
        keys.VerifyAsync(new JsonWebToken(_provider.Sign(keyId))).AsTask();

    private async Task<JwksCache> LoadKeysAsync(int retryMs = 60_000)
    {
        NodeConfig config = NodeConfig.Parse(new Dictionary<string, string>
        {
            ["process.roles"] = "broker",
            ["node.id"] = "1",
            ["controller.quorum.voters"] = "2@127.0.0.1:1",
            ["controller.listener.names"] = "CONTROLLER",
            ["listeners"] = "PLAINTEXT://127.0.0.1:2",
            [JwksCache.UrlKey] = _provider.Url,
            ["sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms"] = $"{retryMs}",
        });
        JwksCache keys = new(
            new(config, "PLAINTEXT"), JaasConfig.Parse(""), TimeProvider.System,
            ConditionLog.NewBoard(TimeProvider.System, NullLogger.Instance));
        Assert.True(await VerifyAsync(keys, "first"));
        return keys;
    }

    private Task<TestServer> StartNodeAsync(params (string Key, string Value)[] more)
    {
        (int clients, int brokers, int quorum) = (TestServer.FreePort(), TestServer.FreePort(), TestServer.FreePort());
        _client["bootstrap.servers"] = $"127.0.0.1:{clients}";
        return TestServer.StartAsync(
        [
            ("listeners", $"OUT://127.0.0.1:{clients},IN://127.0.0.1:{brokers},CONTROLLER://127.0.0.1:{quorum}"),
            ("listener.security.protocol.map", "OUT:SASL_PLAINTEXT,IN:PLAINTEXT,CONTROLLER:PLAINTEXT"),
            ("controller.quorum.voters", $"1@127.0.0.1:{quorum}"), ("inter.broker.listener.name", "IN"),
            ("sasl.enabled.mechanisms", "OAUTHBEARER"), ("listener.name.out.oauthbearer.sasl.jaas.config", Module),
            (JwksCache.UrlKey, _provider.Url), (JwtValidator.Audience, "kafka"), (JwtValidator.Issuer, "idp"), .. more,
        ]);
    }

    private sealed class Counter(KafkaConsumer owned) : KafkaConsumerService(owned, NullLogger.Instance)
    {
        private long _nextOffset;

        public long NextOffset => Volatile.Read(ref _nextOffset);

        protected override ValueTask BeginAsync(KafkaConsumer consumer, CancellationToken stopping)
        {
            consumer.Subscribe("orders");
            return default;
        }

        protected override ValueTask HandleAsync(FetchedRecords records, CancellationToken stopping)
        {
            Volatile.Write(ref _nextOffset, records.Partitions[^1].NextOffset);
            return default;
        }
    }
}
