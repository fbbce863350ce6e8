using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>The clients in the surroundings that applications give them.</summary>
[Trait("Category", "Slow")]
public sealed class ApplicationTests : IAsyncLifetime
{
    private KafkaTestCluster _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await KafkaTestCluster.StartAsync();
        await _cluster.CreateTopicAsync("t", partitions: 7);
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task BlockingCalls_ContextIsBlocked_Return()
    {
        ConsumerRecord record = await Task.Run(() =>
        {
            SynchronizationContext.SetSynchronizationContext(new BlockedContext());
            using KafkaProducer producer = _cluster.CreateProducer();
            _ = producer.PostAsync(new() { Topic = "t", Key = Array.Empty<byte>(), Value = Array.Empty<byte>() });
            producer.Flush();
            return ReadOne();
        }).WaitAsync(Wait.Timeout);

        Assert.Equal((0, 0), (record.Key?.Length, record.Value?.Length)); // although it has waited for metadata
    }

    [Fact]
    public async Task Callback_SeesNoAsyncLocalOfTheProducersCreator()
    {
        AsyncLocal<string> user = new() { Value = "alice" };
        await using KafkaProducer producer = _cluster.CreateProducer();
        string? seen = "no callback";

        await producer.PostAsync(new() { Topic = "t" }, (_, _) => seen = user.Value);
        await producer.FlushAsync();

        Assert.Null(seen);
    }

    [Fact]
    public async Task InjectedProducer_WithCrc32_SendsTheWholeRecordToLibrdkafkasPartition()
    {
        const uint CheckValue = 0xCBF43926; // the CRC32 of "123456789"
        long sentMs = _cluster.Clock.GetUtcNow().AddHours(-1).ToUnixTimeMilliseconds(); // within the retention
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine(
            [$"ConnectionStrings:k={_cluster.BootstrapServers}", "k:Producer:partitioner.class=Crc32Partitioner"]);
        builder.Services.AddKafka("k").AddTopicProducer<string, string>("t");
        using (ServiceProvider services = builder.Services.BuildServiceProvider())
        {
            await services.GetRequiredService<ITopicProducer<string, string>>()
                .SendRecordAsync(new("123456789", "tea") { TimestampMs = sentMs, Headers = [new("h", null)] });
        }

        ConsumerRecord record = ReadOne();
        Assert.Equal(((int)(CheckValue % 7), sentMs, 1), (record.Partition, record.TimestampMs, record.Headers.Count));
    }

    [Fact]
    public async Task ProducerWithoutAcks_BrokerClosesTheConnection_RefreshesItsMetadata()
    {
        await using KafkaProducer producer = _cluster.CreateProducer(new() { Acks = Acks.None });
        await using KafkaAdmin admin = _cluster.CreateAdmin();
        await producer.TopicAsync("t");
        await admin.Topics.DeleteAsync(["t"]);
        await _cluster.CreateTopicAsync("t");

        await producer.SendAsync(new() { Topic = "t", Partition = 0 });

        await Wait.UntilAsync(async () => (await producer.TopicAsync("t")).Partitions.Count == 1);
    }

    private ConsumerRecord ReadOne()
    {
        using KafkaConsumer consumer =
            _cluster.CreateConsumer(new() { GroupId = "g", OffsetReset = OffsetReset.Earliest });
        consumer.Subscribe("t");
        using CancellationTokenSource limit = new(Wait.Timeout);
        return consumer.ReadAsync(limit.Token).ToBlockingEnumerable().First();
    }

    private sealed class BlockedContext : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state)
        {
            // Its only thread waits for the client.
        }
    }
}
