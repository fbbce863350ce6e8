using System.Collections.Concurrent;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>Runs alone: with a trace listener, an error can arrive after the close.</summary>
[Collection(nameof(PendingSendCostTests))]
public sealed class UnobservedSendTests
{
    private readonly ConcurrentQueue<string> _lines = new();

    [Theory]
    [InlineData("send", 0)]
    [InlineData("send", 1)]
    [InlineData("post", 1)]
    [InlineData("typed", 0)]
    [InlineData("typed", 1)]
    public async Task Send_Fails_IsReportedOnlyIfNotReceived(string kind, int visiblePartitions)
    {
        (await FailAsync(isReceived: true)).Report(minAgeMs: 0);
        Assert.Empty(_lines);

        (await FailAsync(isReceived: false)).Report(minAgeMs: 0);
        Assert.Contains("1 send(s) to topic 't' failed", Assert.Single(_lines));

        async Task<UnobservedSends> FailAsync(bool isReceived)
        {
            ModelCluster cluster = new(1, 1, false) { VisiblePartitions = visiblePartitions, MaxMessageBytes = 1 };
            await using KafkaProducer producer = KafkaProducer.Create(
                new() { BootstrapServers = "broker:1", MaxBlock = TimeSpan.FromMinutes(visiblePartitions) },
                cluster.Runtime with { WriteError = _lines.Enqueue });
            ProducerRecord record = new() { Topic = "t" };
            if (visiblePartitions > 0)
            {
                await producer.TopicAsync("t");
            }

            if (kind == "post")
            {
                await producer.PostAsync(record, isReceived ? static (_, _) => { } : null);
                Assert.Equal(isReceived, await Record.ExceptionAsync(async () => await producer.FlushAsync()) is null);
                return producer.Unobserved!;
            }

            TypedProducer<string?, string?> typed = new(producer, Serializers.Utf8, Serializers.Utf8);
#pragma warning disable CA2012 // The task is dropped on purpose.
            ValueTask<RecordMetadata> send =
                kind == "send" ? producer.SendAsync(record) : typed.SendAsync("t", null, "v");
#pragma warning restore CA2012
            if (isReceived)
            {
                await Assert.ThrowsAsync<KafkaException>(async () => await send);
            }

            return producer.Unobserved!;
        }
    }

    [Fact]
    public void Report_EndlessErrors_IsDelayedAndBounded()
    {
        ManualTime time = new();
        UnobservedSends unobserved = new(time, _lines.Enqueue);
        for (int i = 0; i < 300; i++)
        {
            unobserved.Watch("t", new KafkaException("lost"));
            unobserved.Watch("t", new KafkaException("lost"));
            Assert.Equal(Math.Min(i, UnobservedSends.MaxLines), _lines.Count);
            time.Advance(UnobservedSends.DelayMs);
        }

        Assert.Contains("not shown", _lines.Last());
    }

    [Theory]
    [InlineData("flush")]
    [InlineData("close")]
    [InlineData("dispose")]
    public async Task Posts_FailWithoutACallback_AreThrownOnceByTheNextWait(string wait)
    {
        ModelCluster cluster = new(1, 1, false) { MaxMessageBytes = 1 };
        await using KafkaProducer producer =
            KafkaProducer.Create(new() { BootstrapServers = "broker:1" }, cluster.Runtime with { WriteError = null });
        await producer.PostAsync(new() { Topic = "t" });
        await producer.PostAsync(new() { Topic = "t" }, static (_, _) => { });
        await producer.PostAsync(new() { Topic = "t" });

        KafkaException error = await Assert.ThrowsAsync<KafkaException>(async () => await (wait switch
        {
            "flush" => producer.FlushAsync(),
            "close" => producer.CloseAsync(TimeSpan.FromHours(1)),
            _ => producer.DisposeAsync(),
        }));

        Assert.Equal(ErrorCode.MessageTooLarge, error.Code);
        Assert.Contains("2 to topic 't'", error.Message);
    }
}
