using System.Collections.Concurrent;
using System.Text.Json;
using Google.Protobuf.WellKnownTypes;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Client.Serialization;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>Workers and typed producers in a real host.</summary>
public sealed class WorkerTests : IAsyncLifetime
{
    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);
    private readonly ConcurrentQueue<string> _seen = [];
    private KafkaTestCluster _cluster = null!;
    private IHost? _host;

    private IServiceCollection Services => _builder.Services;

    public async ValueTask InitializeAsync()
    {
        _cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions { SchemaRegistry = true });
        await _cluster.CreateTopicAsync("orders");
        _builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["ConnectionStrings:kafka"] = _cluster.BootstrapServers,
            ["ConnectionStrings:registry"] = _cluster.SchemaRegistryUrls,
            ["Kafka:Consumer:OffsetReset"] = "Earliest",
        });
        Services.AddKafka("kafka").AddSchemaRegistry("registry").AddSingleton(_seen).AddScoped<Session>();
    }

    public async ValueTask DisposeAsync()
    {
        await (_host?.StopAsync() ?? Task.CompletedTask);
        _host?.Dispose();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Workers_SameTypesThroughTheRegistry_GetTheirOwnTopicsAndAScopeForEachRecord(bool guidInHeader)
    {
        _builder.Configuration["Registry:GuidInHeader"] = $"{guidInHeader}";
        Services.AddJsonSchemaSerde<Order>(new JsonSerializerOptions())
            .AddTopicProducer<string, Order>("orders").AddTopicProducer<string, Order>("returns")
            .AddKafkaWorker<Shipping>("shipping", "orders").AddKafkaWorker<Refunds>("refunds", "returns");
        IServiceProvider host = await StartAsync();

        await host.GetRequiredKeyedService<TopicProducer<string, Order>>("orders").SendAsync("a", new(1));
        await host.GetRequiredKeyedService<TopicProducer<string, Order>>("orders").SendAsync("a", new(2));
        await host.GetRequiredKeyedService<TopicProducer<string, Order>>("returns").SendAsync("a", new(3));

        await Wait.UntilAsync(() => _seen.Count == 5);
        Assert.Equal(["shipped 1", "closed 1", "shipped 2", "closed 2"], _seen.Where(it => it != "refunded 3"));
        Assert.Contains(
            "FromKeyedServices",
            Assert.Throws<InvalidOperationException>(host.GetService<TopicProducer<string, Order>>).Message);
    }

    [Fact]
    public async Task Worker_ProtobufAndOwnErrorAction_SkipsRetries()
    {
        Services.AddProtobufSerde<Int32Value>().AddTopicProducer<Guid, Int32Value>("orders")
            .AddKafkaWorker<Strict>("strict", "orders");
        IServiceProvider host = await StartAsync();

        await host.GetRequiredService<TopicProducer<Guid, Int32Value>>().SendAsync(Guid.Empty, new() { Value = 7 });

        await Wait.UntilAsync(() => !_seen.IsEmpty);
        await Wait.UntilAsync(async () => await _cluster.ReadAllAsync("orders.strict.dlq") is [_]);
        Assert.Equal(["7"], _seen);
    }

    [Fact]
    public async Task Retries_HostHasTheClustersClock_FollowIt()
    {
        Services.AddSingleton<TimeProvider>(_cluster.Clock).AddHostedService<Failing>()
            .AddSingleton(Options(TimeSpan.FromMinutes(2)));
        await StartAsync();
        await _cluster.ProduceAsync("orders", null, "tea");
        await Wait.UntilAsync(() => _seen.Count == 1);
        long failed = _cluster.Clock.GetTimestamp();

        await Wait.UntilAsync(async () =>
        {
            await _cluster.Clock.AdvanceAsync(TimeSpan.FromSeconds(10));
            return _seen.Count == 2;
        });

        Assert.True(_cluster.Clock.GetElapsedTime(failed) > TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task Worker_HostsClockStandsStill_StillConsumes()
    {
        Services.AddSingleton<TimeProvider>(new StoppedClock()).AddKafkaWorker<Failing>(Options(TimeSpan.Zero));
        await StartAsync();

        await _cluster.ProduceAsync("orders", null, "tea");

        await Wait.UntilAsync(() => _seen.Count == 2);
    }

    [Fact]
    public async Task TopicProducer_SendsWaitForTheSchema_FailTogetherAndThenKeepTheirOrder()
    {
        TaskCompletionSource<(ISerializer<string?>, IReadOnlyList<RecordHeader>)> schema = new();
        await using KafkaProducer producer = _cluster.CreateProducer();
        Serde<string?> texts = new(Serializers.Utf8, Deserializers.Utf8);
        TopicProducer<string?, string?> orders =
            new(producer, "orders", texts, new((_, _) => schema.Task, texts.Deserializer));
        Task[] failing = [orders.SendAsync(null, "a").AsTask(), orders.SendAsync(null, "b").AsTask()];
        schema.SetException(new IOException());
        await Task.WhenAll(failing.Select(send => Assert.ThrowsAsync<IOException>(() => send)));
        schema = new();
        string[] values = [.. Enumerable.Range(0, 400).Select(i => $"{i}")];

        List<Task> sends = [.. values[..200].Select(value => orders.SendAsync(null, value).AsTask())];
        schema.SetResult((Serializers.Utf8, []));
        sends.AddRange(values[200..].Select(value => orders.SendAsync(null, value).AsTask()));
        await Task.WhenAll(sends);

        Assert.Equal(values, (await _cluster.ReadAllAsync("orders")).Select(record => record.Value));
    }

    private ResilientConsumerOptions Options(TimeSpan delay) => new()
    {
        Consumer = new()
        {
            BootstrapServers = _cluster.BootstrapServers,
            GroupId = "g",
            OffsetReset = OffsetReset.Earliest,
        },
        Topics = ["orders"],
        RetryDelays = [delay],
    };

    private async Task<IServiceProvider> StartAsync()
    {
        _host = _builder.Build();
        await _host.StartAsync();
        return _host.Services;
    }

    public sealed record Order(int Id);

    private sealed class Session(ConcurrentQueue<string> seen) : IDisposable
    {
        public List<int> Orders { get; } = [];

        public void Dispose() => Orders.ForEach(id => seen.Enqueue($"closed {id}"));
    }

    private sealed class Shipping(Session session, ConcurrentQueue<string> seen) : IKafkaHandler<string, Order>
    {
        public ValueTask HandleAsync(TypedRecord<string, Order> record, CancellationToken stopping)
        {
            session.Orders.Add(record.Value.Id);
            seen.Enqueue($"shipped {record.Value.Id}");
            return default;
        }
    }

    private sealed class Refunds(ConcurrentQueue<string> seen) : IKafkaHandler<string, Order>
    {
        public ValueTask HandleAsync(TypedRecord<string, Order> record, CancellationToken stopping)
        {
            seen.Enqueue($"refunded {record.Value.Id}");
            return default;
        }
    }

    private sealed class Strict(ConcurrentQueue<string> seen) : IKafkaHandler<Guid, Int32Value>
    {
        public ValueTask HandleAsync(TypedRecord<Guid, Int32Value> record, CancellationToken stopping)
        {
            seen.Enqueue($"{record.Value.Value}");
            throw new FormatException();
        }

        public ValueTask<RecordErrorAction?> OnErrorAsync(
            ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping) =>
            new(exception is FormatException ? RecordErrorAction.DeadLetter : null);
    }

    private sealed class Failing(ResilientConsumerOptions options, KafkaProducer producer, ConcurrentQueue<string> seen)
        : ResilientConsumerService<string?, string?>(
            options, producer, Deserializers.Utf8, Deserializers.Utf8, NullLogger.Instance)
    {
        protected override ValueTask HandleAsync(TypedRecord<string?, string?> record, CancellationToken stopping)
        {
            seen.Enqueue(record.Value!);
            throw new IOException();
        }
    }

    private sealed class StoppedClock : TimeProvider
    {
        private readonly DateTimeOffset _now = System.GetUtcNow();

        public override long GetTimestamp() => 0;

        public override DateTimeOffset GetUtcNow() => _now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            System.CreateTimer(_ => { }, null, dueTime, period);
    }
}
