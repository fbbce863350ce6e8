using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Diagnostics;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>Tests the traces, metrics and health of a worker, and how it stops with its host.</summary>
[Trait("Category", "Slow")]
public sealed class WorkerLifeTests : IAsyncLifetime
{
    // Listeners see the whole process, so they select this test's records by the topic.
    private readonly string _topic = $"t{Guid.NewGuid():N}";
    private KafkaTestCluster _cluster = null!;
    private IHost? _host;

    public async ValueTask InitializeAsync()
    {
        _cluster = await KafkaTestCluster.StartAsync();
        await _cluster.CreateTopicAsync(_topic);
    }

    public async ValueTask DisposeAsync()
    {
        await (_host?.StopAsync() ?? Task.CompletedTask);
        _host?.Dispose();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Retries_OfOneRecord_KeepItsTraceAndItsTime(bool senderTraces)
    {
        bool traces = senderTraces;
        using ActivityListener listener = new()
        {
            ShouldListenTo = source => source.Name == KafkaTracing.Name,
            Sample = (ref span) =>
                traces && span.Name.Contains(_topic) ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
        };
        ActivitySource.AddActivityListener(listener);
        long time = _cluster.Clock.GetUtcNow().AddHours(-1).ToUnixTimeMilliseconds();
        await using KafkaProducer producer = _cluster.CreateProducer();
        await producer.SendAsync(new() { Topic = _topic, Value = "tea"u8.ToArray(), TimestampMs = time });
        traces = true;
        ConcurrentQueue<(ActivityTraceId Trace, long Time)> calls = [];

        await StartAsync(["g"], record =>
        {
            calls.Enqueue((Activity.Current!.TraceId, record.Raw.TimestampMs));
            throw new FormatException();
        });

        await Wait.UntilAsync(() => calls.Count == 3);
        Assert.Equal(time, Assert.Single(calls.Distinct()).Time);
    }

    [Fact]
    public async Task Metrics_OneGoodAndOneBadRecord_CountEachCallAndOutcome()
    {
        ConcurrentQueue<string> seen = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, own) =>
        {
            if (instrument.Name is "messaging.process.duration" or "kafka.worker.record.outcome")
            {
                own.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, _, tags, _) => Note(new(tags.ToArray()), "outcome"));
        listener.SetMeasurementEventCallback<double>((_, _, tags, _) => Note(new(tags.ToArray()), "error.type"));
        listener.Start();
        await _cluster.ProduceAsync(_topic, null, "good");
        await _cluster.ProduceAsync(_topic, null, "bad");

        await StartAsync([_topic], record => record.Value == "bad" ? throw new FormatException() : Task.CompletedTask);

        await Wait.UntilAsync(() => seen.Count >= 8);
        Assert.Equal(
            [("System.FormatException", 3), ("dead_letter", 1), ("handled", 1), ("none", 1), ("retry_later", 2)],
            seen.Order(StringComparer.Ordinal).CountBy(it => it).Select(it => (it.Key, it.Value)));

        void Note(Dictionary<string, object?> tags, string name)
        {
            if (Equals(tags["messaging.consumer.group.name"], _topic))
            {
                seen.Enqueue($"{tags.GetValueOrDefault(name, "none")}");
            }
        }
    }

    [Fact]
    public async Task Host_BeginsToStop_AllWorkersDrainWithoutTheirOwnStop()
    {
        await _cluster.ProduceAsync(_topic, null, "running");
        await _cluster.ProduceAsync(_topic, null, "waiting");
        ConcurrentQueue<string> started = [];
        TaskCompletionSource released = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await StartAsync(["a", "b"], record =>
        {
            started.Enqueue(record.Value);
            return released.Task;
        });
        await Wait.UntilAsync(() => started.Count == 2);

        _host!.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        released.SetResult();

        await Task.WhenAll(_host.Services.GetServices<IHostedService>().OfType<BackgroundService>()
            .Select(worker => worker.ExecuteTask!)).WaitAsync(Wait.Timeout);
        Assert.Equal(["running", "running"], started);
    }

    private Task StartAsync(string[] groups, Func<TypedRecord<string, string>, Task> handle)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        ConsumerOptions consumer = new() { BootstrapServers = _cluster.BootstrapServers };
        builder.Services.AddSingleton(handle);
        foreach (string group in groups)
        {
            builder.Services.AddKafkaWorker<Handler>(new ResilientConsumerOptions
            {
                Consumer = consumer with { GroupId = group, OffsetReset = OffsetReset.Earliest },
                Topics = [_topic],
                RetryDelays = [TimeSpan.Zero, TimeSpan.Zero],
            });
        }

        _host = builder.Build();
        return _host.StartAsync();
    }

    private sealed class Handler(Func<TypedRecord<string, string>, Task> handle) : IKafkaHandler<string, string>
    {
        public ValueTask HandleAsync(TypedRecord<string, string> record, CancellationToken stopping) =>
            new(handle(record));
    }
}
