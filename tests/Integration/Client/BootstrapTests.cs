using System.Net;
using System.Net.Sockets;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Security;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Protocol;
using KRaftSharp.Testing;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>A wrong bootstrap address fails every client long before its timeout; a restart fails none.</summary>
[Trait("Category", "Slow")]
public sealed class BootstrapTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly ProducerRecord Order = new() { Topic = "orders", Value = new byte[1] };

    [Fact]
    public async Task Clients_ClosedPorts_NameEveryAddress()
    {
        using Socket one = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using Socket other = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        one.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        other.Bind(new IPEndPoint(IPAddress.Loopback, 0));

        await AssertAllFailAsync($"{one.LocalEndPoint},{other.LocalEndPoint}", "refused");
    }

    // The name is too long for DNS, so no query leaves the machine.
    [Fact]
    public Task Clients_UnknownHost_Fail() => AssertAllFailAsync($"{new string('h', 300)}:1", "cannot be resolved");

    [Theory]
    [InlineData("485454502F312E31", "HTTP port")]
    [InlineData("15030300020250", "requires TLS")]
    [InlineData("5353482D322E30", "Kafka listener")]
    [InlineData(null, "before the first response")]
    public async Task Clients_AnotherProtocol_NameIt(string? hex, string reason)
    {
        await using HostileBroker server = new(_ => null)
        {
            Handshake = (_, _) => hex is null ? null : Convert.FromHexString(hex),
        };

        await AssertAllFailAsync($"{server.Address}", reason);
    }

    [Fact]
    public async Task Clients_ListenerRequiresSasl_Fail()
    {
        await using HostileBroker broker = new(_ => null);

        await AssertAllFailAsync($"{broker.Address}", "SASL");
    }

    [Fact]
    public async Task Clients_ControllerListener_Fail()
    {
        await using HostileBroker controller = new(_ => null)
        {
            Handshake = (version, id) =>
                HostileBroker.Versions(version, id, (ApiKey.Metadata, -1), (ApiKey.FindCoordinator, -1)),
        };

        await AssertAllFailAsync($"{controller.Address}", "controller listener");
    }

    [Fact]
    public async Task Clients_TlsOrSaslAgainstPlaintext_Fail()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();

        await AssertAllFailAsync(cluster.BootstrapServers, "TLS handshake", SecurityProtocol.Ssl);
        await AssertAllFailAsync(cluster.BootstrapServers, "does not use SASL", SecurityProtocol.SaslPlaintext);
    }

    [Fact]
    public async Task Producer_ClusterRestarts_FailsOnlyIfItNeverReachedItAndRecovers()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await cluster.CreateTopicAsync("orders");
        await cluster.CreateTopicAsync("other");
        ProducerOptions options = new() { BootstrapServers = cluster.BootstrapServers };
        await using KafkaProducer known = KafkaProducer.Create(options with { BootstrapTimeout = TimeSpan.Zero });
        await known.TopicAsync("other");
        await cluster.Nodes[0].StopAsync();
        await using KafkaProducer patient = KafkaProducer.Create(options with { BootstrapTimeout = Hour });
        await using KafkaProducer fresh = KafkaProducer.Create(options);

        Task pending = Task.WhenAll(known.SendAsync(Order).AsTask(), patient.SendAsync(Order).AsTask());
        await Assert.ThrowsAsync<KafkaException>(() => fresh.SendAsync(Order).AsTask());
        await cluster.Nodes[0].StartAsync();
        await fresh.SendAsync(Order);
        await pending;

        Assert.Equal(3, (await cluster.ReadAllAsync("orders")).Count);
    }

    [Fact]
    public async Task Clients_StartBeforeTheCluster_WaitIfHostedOrGivenATimeout()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await cluster.CreateTopicAsync("orders");
        string servers = cluster.BootstrapServers;
        await cluster.Nodes[0].StopAsync();
        await using KafkaProducer producer = KafkaProducer.Create(ProducerOptions.FromProperties(
            new Dictionary<string, string> { ["bootstrap.servers"] = servers, ["max.block.ms"] = "600000" }));
        await using KafkaAdmin admin = KafkaAdmin.Create(new() { BootstrapServers = servers, ApiTimeout = Hour });
        Task calls = Task.WhenAll(producer.SendAsync(Order).AsTask(), admin.Topics.ListAsync());
        FirstLine log = new();
        using Worker worker = new(
            KafkaConsumer.Create(new() { BootstrapServers = servers, OffsetReset = OffsetReset.Earliest }), log);
        await worker.StartAsync(CancellationToken.None);

        Assert.Contains("refused", await log.Task.WaitAsync(Wait.Timeout));
        await cluster.Nodes[0].StartAsync();
        await calls;
        await worker.Handled.Task.WaitAsync(Wait.Timeout);
        await worker.StopAsync(CancellationToken.None);
    }

    private static async Task AssertAllFailAsync(
        string servers, string reason, SecurityProtocol protocol = SecurityProtocol.Plaintext)
    {
        ProducerOptions sending = With(new ProducerOptions { MaxBlock = 2 * Hour });
        await using KafkaProducer producer = KafkaProducer.Create(sending);
        await using KafkaProducer transactional = KafkaProducer.Create(sending with { TransactionalId = "t" });
        await using KafkaAdmin admin = KafkaAdmin.Create(With(new AdminOptions()));
        await using KafkaConsumer consumer = KafkaConsumer.Create(With(new ConsumerOptions { GroupId = "g" }));
        await using var share = KafkaShareConsumer.Create(With(new ShareConsumerOptions { GroupId = "s" }));
        consumer.Subscribe("orders");
        share.Subscribe("orders");

        Task[] calls =
        [
            admin.Topics.ListAsync(), consumer.PollAsync(Hour).AsTask(), share.PollAsync(Hour).AsTask(),
            InitAsync(), .. Enumerable.Range(0, 100).Select(_ => producer.SendAsync(Order).AsTask()),
        ];

        foreach (Task call in calls)
        {
            KafkaException error = await Assert.ThrowsAsync<KafkaException>(() => call.WaitAsync(Wait.Timeout));
            Assert.All(servers.Split(',').Append(reason), text => Assert.Contains(text, error.Message));
        }

        async Task InitAsync() => await transactional.InitTransactionsAsync();

        T With<T>(T options)
            where T : ClientOptions => options with
            {
                BootstrapServers = servers,
                SecurityProtocol = protocol,
                Sasl = new() { Mechanism = SaslMechanism.Plain, UserName = "me" },
                ApiTimeout = Hour,
                ConfiguredBootstrapTimeout = reason == "refused" ? options.BootstrapTimeout : null,
            };
    }

    private sealed class Worker(KafkaConsumer owned, ILogger logger) : KafkaConsumerService(owned, logger)
    {
        public TaskCompletionSource Handled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override ValueTask BeginAsync(KafkaConsumer consumer, CancellationToken stopping)
        {
            consumer.Assign([new("orders", 0)]);
            return default;
        }

        protected override ValueTask HandleAsync(FetchedRecords records, CancellationToken stopping)
        {
            Handled.TrySetResult();
            return default;
        }
    }

    private sealed class FirstLine()
        : TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously), ILogger
    {
        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => TrySetResult(formatter(state, exception));
    }
}
