using System.Text.Json;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Client.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

/// <summary>The mistakes that keep a host from starting. No cluster is reachable.</summary>
public sealed class HostStartTests
{
    private const string Servers = "127.0.0.1:1";

    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(null);

    public HostStartTests() => _builder.Configuration["ConnectionStrings:kafka"] = Servers;

    private IServiceCollection Services => _builder.Services;

    [Fact]
    public async Task Services_OptionsAsSingletons_AreRejected()
    {
        Services.AddKafkaProducer(_ => new() { BootstrapServers = Servers })
            .AddSingleton(Options("shipping", "orders")).AddHostedService<Resilient<int>>()
            .AddSingleton(Options("mail", "mails")).AddHostedService<Resilient<long>>();

        Assert.Contains("both consume topic 'mails' in group 'mail'", await ErrorAsync());
    }

    [Fact]
    public async Task Workers_OwnOptionsOrOneHandlerTwice_Start()
    {
        Services.AddKafka("kafka")
            .AddKafkaWorker<Resilient<int>>(Options("shipping", "orders"))
            .AddKafkaWorker<Resilient<long>>(new() { Consumer = Options("mail", "").Consumer, Topics = ["mails"] })
            .AddKafkaWorker<Handler<string>>("audit", "orders").AddKafkaWorker<Handler<string>>("audit", "orders");

        Assert.Null(await ErrorAsync());
    }

    [Theory]
    [InlineData("mail", true, "none got one of group 'shipping'")]
    [InlineData("mail", false, null)]
    [InlineData("shipping", true, null)]
    public async Task Consumers_TwoWithoutAKey_AreRejectedOnlyIfServicesWouldMixThem(
        string group, bool hasTwoServices, string? expected)
    {
        Services.AddKafkaConsumer(_ => Options("shipping", "").Consumer).AddHostedService<Plain<int>>()
            .AddKafkaConsumer(_ => Options(group, "").Consumer);
        if (hasTwoServices)
        {
            Services.AddHostedService<Plain<long>>();
        }

        string? error = await ErrorAsync();

        Assert.True(expected is null ? error is null : error?.Contains(expected), error);
    }

    [Theory]
    [InlineData("ConnectionStrings:kafka", "", "Set ConnectionStrings:kafka or kafka:BootstrapServers")]
    [InlineData("ConnectionStrings:kafka", "localhost", "Invalid url")]
    [InlineData("Kafka:Producer:Acks", "some", "Producer:Acks: Invalid value")]
    [InlineData("Kafka:Consumer:Wrong", "1", "Consumer:Wrong: ")]
    [InlineData("Audit:BatchSize", "-1", "Audit:BatchSize: Invalid value")]
    [InlineData("ConnectionStrings:registry", "", "or set ConnectionStrings:registry")]
    [InlineData("Registry:Timeout", "20", "is not a duration")]
    [InlineData("Registry:AutoRegister", "no", "neither true nor false")]
    [InlineData("Registry:IgnoreRules", "no", "neither true nor false")]
    [InlineData("Registry:Uri", "x", "has no such option")]
    public async Task Clients_NeverUsed_AreValidatedAtTheStart(string key, string value, string expected)
    {
        _builder.Configuration["ConnectionStrings:registry"] = "http://" + Servers;
        _builder.Configuration[key] = value;
        Services.AddKafka("kafka").AddSchemaRegistry("registry")
            .AddKafkaProducer("audit", _builder.Configuration.GetSection("Audit"));

        Assert.Contains(expected, await ErrorAsync());
    }

    [Theory]
    [InlineData(false, "Uri has no serializer. Call AddJsonSerde<Uri>")]
    [InlineData(true, "Uri needs a schema registry")]
    public async Task TopicProducer_TypeWithoutAFormat_IsRejected(bool withSchema, string expected)
    {
        Services.AddKafka("kafka").AddTopicProducer<string, Uri>("links");
        if (withSchema)
        {
            Services.AddJsonSchemaSerde<Uri>(JsonSerializerOptions.Web);
        }

        Assert.Contains(expected, await ErrorAsync());
    }

    [Fact]
    public async Task Handler_DependencyIsMissing_FailsTheStart()
    {
        Services.AddKafka("kafka").AddJsonSerde<Uri>(JsonSerializerOptions.Web).AddKafkaWorker<Needy>("g", "t");

        await Assert.ThrowsAsync<InvalidOperationException>(ErrorAsync);
    }

    private static ResilientConsumerOptions Options(string group, string topic) =>
        new() { Consumer = new() { BootstrapServers = Servers, GroupId = group }, Topics = [topic] };

    private async Task<string?> ErrorAsync()
    {
        using IHost host = _builder.Build();
        try
        {
            await host.StartAsync();
            await host.StopAsync();
            return null;
        }
        catch (KafkaConfigException error)
        {
            return error.Message;
        }
    }

    private sealed class Handler<T> : IKafkaHandler<string, T>
    {
        public ValueTask HandleAsync(TypedRecord<string, T> record, CancellationToken stopping) => default;
    }

    private sealed class Needy(HttpClient http) : IKafkaHandler<string, Uri>
    {
        public async ValueTask HandleAsync(TypedRecord<string, Uri> record, CancellationToken stopping) =>
            await http.GetAsync(record.Value, stopping);
    }

    private sealed class Resilient<T>(ResilientConsumerOptions options, KafkaProducer producer)
        : ResilientConsumerService<T?, T?>(
            options, producer, Deserializers.Ignore<T>(), Deserializers.Ignore<T>(), NullLogger.Instance)
    {
        protected override ValueTask HandleAsync(TypedRecord<T?, T?> record, CancellationToken stopping) => default;
    }

    private sealed class Plain<T>(KafkaConsumer consumer) : KafkaConsumerService(consumer, NullLogger.Instance)
    {
        protected override ValueTask BeginAsync(KafkaConsumer consumer, CancellationToken stopping) => default;

        protected override ValueTask HandleAsync(FetchedRecords records, CancellationToken stopping) => default;
    }
}
