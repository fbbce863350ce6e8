using System.Collections.Concurrent;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;
using KRaftSharp.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>A host with a batch worker of group g on topic t, and its cluster.</summary>
public abstract class WorkerHost : IAsyncLifetime
{
    private readonly LineLogger _log = new();
    private IHost? _host;

    protected KafkaTestCluster Cluster { get; private set; } = null!;

    /// <summary>The values of each batch that has succeeded, separated by spaces.</summary>
    protected ConcurrentQueue<string> Batches { get; } = [];

    protected Action<string> Handle { get; set; } = value => ArgumentOutOfRangeException.ThrowIfEqual(value, "bad");

    protected IEnumerable<string> Log => _log.Lines;

    protected IEnumerable<string> Handled => Batches.SelectMany(batch => batch.Split(' '));

    public async ValueTask InitializeAsync()
    {
        Cluster = await KafkaTestCluster.StartAsync();
        await Cluster.CreateTopicAsync("t");
    }

    public async ValueTask DisposeAsync()
    {
        Cluster.Faults.Clear();
        await StopAsync();
        await Cluster.DisposeAsync();
    }

    /// <param name="options">Entries of the worker's section, as NAME=VALUE.</param>
    protected Task StartAsync(params string[] options)
    {
        string[] defaults =
        [
            "RetryDelays=00:00:00", "Consumer:AutoCommitInterval=01:00:00",
            "Consumer:RetryBackoffMs=20", "Consumer:RetryBackoffMaxMs=20", "Consumer:FetchMaxWaitMs=50",
        ];
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([.. defaults.Concat(options).Select(it => $"Kafka:Workers:g:{it}")]);
        builder.Logging.AddProvider(_log);
        builder.Configuration["ConnectionStrings:kafka"] = Cluster.BootstrapServers;
        builder.Services.AddKafka("kafka").AddSingleton(this).AddKafkaWorker<Saving>("g", "t")
            .AddSingleton(new Serde<string?>(Serializers.Utf8, new Texts()))
            .AddHealthChecks().AddKafka(timeout: Wait.Timeout).AddKafkaLiveness();
        _host = builder.Build();
        return _host.StartAsync();
    }

    protected async Task StopAsync()
    {
        using IHost? host = Interlocked.Exchange(ref _host, null);
        await (host is null ? Task.CompletedTask : StopAsync(host));
    }

    /// <summary>Stops a host. If one of its workers has failed, the host would throw that worker's error again.
    /// </summary>
    internal static Task StopAsync(IHost host) =>
        host.Services.GetServices<IHostedService>().OfType<IConsumerService>().Any(it => it.State.Failure is not null)
            ? Task.WhenAny(host.StopAsync())
            : host.StopAsync();

    protected async Task ProduceAsync(string values, int partition = 0)
    {
        await using KafkaProducer producer = Cluster.CreateProducer();
        TypedProducer<string?, string?> texts = new(producer, Serializers.Utf8, Serializers.Utf8);
        await Task.WhenAll(values.Split(' ').Select(it => texts.SendAsync("t", it, it, partition: partition).AsTask()));
    }

    protected async Task UntilCommittedAsync(long offset, int partition = 0, string topic = "t")
    {
        await using KafkaConsumer consumer = Cluster.CreateConsumer(new() { GroupId = "g" });
        TopicPartition[] wanted = [new(topic, partition)];
        await Wait.UntilAsync(
            async () => (await consumer.CommittedAsync(wanted)).Values.Any(commit => commit.Offset == offset),
            () => string.Join('|', Batches));
    }

    protected async Task<HealthStatus> LivenessAsync() =>
        (await _host!.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(it => it.Name == "kafka-live"))
        .Status;

    protected Task UntilHealthAsync(HealthStatus status, string words = "") => UntilHealthAsync(_host!, status, words);

    internal static Task UntilHealthAsync(IHost host, HealthStatus status, string words = "")
    {
        HealthCheckService checks = host.Services.GetRequiredService<HealthCheckService>();
        HealthReportEntry last = default;
        return Wait.UntilAsync(
            async () => (last = (await checks.CheckHealthAsync()).Entries["kafka"]).Status == status
                && last.Description!.Contains(words),
            () => $"{last.Status}: {last.Description}");
    }

    private sealed class Saving(WorkerHost test) : IKafkaBatchHandler<string, string>
    {
        private int _calls;

        public ValueTask HandleAsync(IReadOnlyList<TypedRecord<string, string>> records, CancellationToken stopping)
        {
            Assert.Equal(1, ++_calls); // each batch has its own scope
            List<string> values = [.. records.Select(record => record.Value)];
            values.ForEach(test.Handle);
            test.Batches.Enqueue(string.Join(' ', values));
            return default;
        }
    }

    private sealed class Texts : IDeserializer<string?>
    {
        public string? Deserialize(ReadOnlySpan<byte> bytes, bool isNull) => bytes.SequenceEqual("unreadable"u8)
            ? throw new FormatException()
            : Deserializers.Utf8.Deserialize(bytes, isNull);
    }
}
