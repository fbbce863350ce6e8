using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Tests.Unit.Client;

/// <summary>A send belongs to the producer from its call on, whatever it waits for.</summary>
public sealed class SendOwnershipTests
{
    private static readonly ProducerOptions Plain = new() { BootstrapServers = "broker:1", Linger = TimeSpan.Zero };

    private readonly InlineCluster _cluster = new();
    private readonly TaskCompletionSource<(ISerializer<string?>, IReadOnlyList<RecordHeader>)> _schema = new();

    private List<string> Stored => _cluster.Model.Partitions[0].Values;

    [Theory]
    [InlineData("flush")]
    [InlineData("close")]
    [InlineData("commit")]
    public async Task Sends_WaitingForTheirSchema_AreCovered(string by)
    {
        await using KafkaProducer producer = await OpenAsync(inTransaction: by == "commit");
        TopicProducer<string?, string?> typed = WithSchema(producer);
        _ = typed.SendAsync(null, "a");
        _ = typed.PostAsync(null, "b");
        Task covering = by switch
        {
            "flush" => typed.FlushAsync().AsTask(),
            "close" => producer.DisposeAsync().AsTask(),
            _ => producer.CommitTransactionAsync(),
        };
        Assert.False(covering.IsCompleted);

        _schema.SetResult((Serializers.Utf8, []));
        await covering;

        Assert.Equal(["a", "b"], Stored);
    }

    [Fact]
    public async Task Send_WaitingForItsSchema_DoesNotOutliveAnAbort()
    {
        await using KafkaProducer producer = await OpenAsync(inTransaction: true);
        Task send = WithSchema(producer).SendAsync(null, "a").AsTask();

        await producer.AbortTransactionAsync();
        producer.BeginTransaction();
        _schema.SetResult((Serializers.Utf8, []));

        await Assert.ThrowsAsync<KafkaException>(() => send);
        Assert.Empty(Stored);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Commit_AfterAFailedSerializer_FailsUnlessTheCallerKnows(bool isAwaited)
    {
        await using KafkaProducer producer = await OpenAsync(inTransaction: true);
        Task send = WithSchema(producer).SendAsync(null, "a").AsTask();
        _schema.SetException(new FormatException());
        if (isAwaited)
        {
            await Assert.ThrowsAsync<FormatException>(() => send);
        }

        Exception? error = await Record.ExceptionAsync(() => producer.CommitTransactionAsync());

        Assert.True(isAwaited ? error is null : error is KafkaException { IsAbortable: true }, $"{error}");
    }

    [Theory]
    [InlineData(true, "a b c d")]
    [InlineData(false, "a c d")]
    public async Task Batch_BehindAnExpiredOne_IsWrittenOnce(bool haveArrived, string expected)
    {
        await using KafkaProducer producer = await OpenAsync();
        await producer.SendAsync(Text("a"));
        _cluster.Holds = request => request is ProduceRequest;
        _cluster.Model.LostRequests = haveArrived ? 0 : 2;
        Task expired = producer.SendAsync(Text("b")).AsTask();
        _cluster.Time.Advance(60_000);
        _ = producer.SendAsync(Text("c"));
        _cluster.Time.Advance(60_000);

        _cluster.Holds = _ => false;
        _cluster.EndHeld(areLost: true);
        _ = producer.SendAsync(Text("d"));
        _cluster.Time.Advance(5000);

        Assert.True(expired.IsFaulted);
        Assert.Equal(expected, string.Join(' ', Stored));
    }

    [Fact]
    public async Task Calls_ClusterIsSilent_EndAtTheirLimitsAndCanBeRepeated()
    {
        KafkaProducer producer = await OpenAsync(inTransaction: true);
        _cluster.Holds = request => request is ProduceRequest;
        using CancellationTokenSource stop = new(TimeSpan.FromSeconds(1), _cluster.Time);
        Task send = producer.SendAsync(Text("a"), stop.Token).AsTask();
        Task commit = producer.CommitTransactionAsync();

        _cluster.Time.Advance(1500);
        Assert.True(send.IsCanceled);
        _cluster.Time.Advance(59_000);
        Assert.Equal(ErrorCode.RequestTimedOut, (commit.Exception?.InnerException as KafkaException)?.Code);

        _cluster.EndHeld();
        await producer.CommitTransactionAsync();
        Assert.Equal(["a"], _cluster.Model.Partitions[0].Committed);
    }

    [Fact]
    public async Task Commit_CoordinatorHasAborted_NamesTheTimeout()
    {
        await using KafkaProducer producer = await OpenAsync(inTransaction: true);
        await producer.SendAsync(Text("a"));
        _cluster.Model.Respond = (_, request) =>
            request is EndTxnRequest ? new EndTxnResponse { ErrorCode = ErrorCode.InvalidTxnState } : null;

        KafkaException error = await Assert.ThrowsAsync<KafkaException>(() => producer.CommitTransactionAsync());

        Assert.Contains("transaction.timeout.ms", error.Message);
    }

    [Fact]
    public async Task Send_BlockingInACallback_ThrowsAtOnce()
    {
        await using KafkaProducer producer = await OpenAsync();
        Exception? error = null;

        await producer.PostAsync(Text("a"), (_, _) => error = Record.Exception(() => producer.Send(Text("b"))));
        await producer.FlushAsync();

        Assert.IsType<InvalidOperationException>(error);
    }

    private static ProducerRecord Text(string value) =>
        new() { Topic = ModelCluster.Topic, Value = Encoding.UTF8.GetBytes(value) };

    private TopicProducer<string?, string?> WithSchema(KafkaProducer producer)
    {
        Serde<string?> texts = new(Serializers.Utf8, Deserializers.Utf8);
        return new(producer, ModelCluster.Topic, texts, new((_, _) => _schema.Task, texts.Deserializer));
    }

    private async Task<KafkaProducer> OpenAsync(bool inTransaction = false)
    {
        KafkaProducer producer = KafkaProducer.Create(
            Plain with { TransactionalId = inTransaction ? "id" : null }, _cluster.Runtime);
        if (inTransaction)
        {
            await producer.InitTransactionsAsync();
            producer.BeginTransaction();
        }

        return producer;
    }
}
