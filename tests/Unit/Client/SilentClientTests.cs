using System.Collections.Concurrent;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>What a client without a logger writes to standard error.</summary>
public sealed class SilentClientTests
{
    private readonly ConcurrentQueue<string> _lines = new();
    private readonly ModelCluster _model = new(1, 1, false);

    private ClientRuntime Runtime => _model.Runtime with { WriteError = _lines.Enqueue };

    [Fact]
    public async Task ClusterId_Changes_ClientWarnsOnceAndFollows()
    {
        await using ClusterClient client = new(new() { BootstrapServers = "broker:1" }, Runtime);
        await client.RefreshAsync();
        _model.Respond = (_, _) => new MetadataResponse
        {
            ClusterId = "other",
            Brokers = [new() { NodeId = 1, Host = "broker", Port = 1 }],
        };

        await client.RefreshAsync();
        await client.RefreshAsync();

        Assert.Equal("other", client.View.ClusterId);
        Assert.Contains("from cluster model to cluster other", Assert.Single(_lines));
    }

    [Theory]
    [InlineData("enable.auto.offset.store", "false", "ConsumeAsync")]
    public void LibrdkafkaSetting_PutsRecordsAtRisk_IsNamedWithItsRemedy(string key, string value, string remedy)
    {
        KeyValuePair<string, string>[] all = [new("bootstrap.servers", "b:1"), new("group.id", "g"), new(key, value)];

        KafkaProducer.Create(ProducerOptions.FromProperties(all), Runtime).Dispose();
        KafkaConsumer.Create(ConsumerOptions.FromProperties(all), Runtime).Dispose();

        Assert.Contains(remedy, Assert.Single(_lines));
    }

    [Theory]
    [InlineData(2999, 0)]
    [InlineData(3000, 1)]
    public async Task SubscribedTopic_StaysMissing_IsNamedOnce(long waitMs, int lines)
    {
        _model.VisiblePartitions = 0;
        await using ClusterClient client = new(new() { BootstrapServers = "broker:1" }, Runtime);
        await client.RefreshAsync();
        MissingTopics missing = new(client);
        long nextMs = long.MaxValue;

        foreach (long nowMs in (long[])[0, waitMs, waitMs])
        {
            missing.IsRefreshDue([ModelCluster.Topic], [], nowMs, ref nextMs);
        }

        Assert.Equal(lines, _lines.Count(line => line.Contains("the consumer waits for topic 't'")));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Producer_WithoutAnId_NamesTheWaitUntilItEnds()
    {
        _model.Respond = (_, request) => request is InitProducerIdRequest
            ? new InitProducerIdResponse { ErrorCode = ErrorCode.CoordinatorLoadInProgress }
            : null;
        TimeSpan pause = TimeSpan.FromMilliseconds(1);
        await using KafkaProducer producer = KafkaProducer.Create(
            new() { BootstrapServers = "broker:1", RetryBackoff = pause, RetryBackoffMax = pause }, Runtime);
        Task sent = producer.SendAsync(new ProducerRecord { Topic = ModelCluster.Topic }).AsTask();

        await Wait.UntilAsync(() => producer.WaitReason?.StartsWith("a producer id", StringComparison.Ordinal) == true);
        _model.Respond = null;
        await sent;

        Assert.Null(producer.WaitReason);
        Assert.Contains("waits for a producer id", Assert.Single(_lines));
    }
}
