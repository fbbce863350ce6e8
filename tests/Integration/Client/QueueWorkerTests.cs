using System.Collections.Concurrent;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Protocol;
using KRaftSharp.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>Queue workers of the share group g on topic t.</summary>
[Trait("Category", "Slow")]
public sealed class QueueWorkerTests : IAsyncLifetime
{
    private static readonly TimeSpan ShortLock = TimeSpan.FromSeconds(5);

    // Each call as VALUE#ATTEMPT.
    private readonly ConcurrentQueue<string> _calls = [];
    private readonly ConcurrentQueue<ConsumerRecord> _records = [];
    private readonly List<IHost> _hosts = [];
    private readonly LineLogger _log = new();
    private KafkaTestCluster _cluster = null!;
    private KafkaAdmin _admin = null!;
    private Func<string, CancellationToken, Task> _handle = (_, _) => Task.CompletedTask;
    private RecordErrorAction? _action;
    private TimeSpan _shutdownTimeout = TimeSpan.FromDays(1);

    public async ValueTask InitializeAsync()
    {
        _cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Properties = new Dictionary<string, string>
            {
                ["group.share.heartbeat.interval.ms"] = "50",
                ["group.share.min.heartbeat.interval.ms"] = "50",
                ["group.share.assignment.interval.ms"] = "0",
                ["group.share.min.record.lock.duration.ms"] = "1000",
            },
        });
        _admin = _cluster.CreateAdmin();
        await _cluster.CreateTopicAsync("t");
        await SetAsync("share.auto.offset.reset", "earliest");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in _hosts)
        {
            await WorkerHost.StopAsync(host);
            host.Dispose();
        }

        await _admin.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(null, "a#1 a#2")]
    [InlineData(RecordErrorAction.WaitOrRetryLater, "a#1 a#2")]
    [InlineData(RecordErrorAction.RetryLater, "a#1 a#2 a#3 a#4 a#5")]
    [InlineData(RecordErrorAction.DeadLetter, "a#1")]
    public async Task Handler_Throws_ActionDecidesOnTheAttemptsBeforeTheDeadLetter(
        RecordErrorAction? action, string calls)
    {
        (_action, _handle) = (action, (_, _) => throw new FormatException());
        await ProduceAsync("a");

        await StartAsync(
            action == RecordErrorAction.RetryLater ? "RetryDelays=00:00:00" : "RetryDelays=00:00:00.2",
            "RetryFor=00:00:00.2");

        await Wait.UntilAsync(() => CountLines("is given up", "dead letter is in t.g.dlq") == 1);
        await UntilFinishedAsync();
        Assert.Equal(calls.Split(' '), _calls);
        TestRecord letter = Assert.Single(await _cluster.ReadAllAsync("t.g.dlq"));
        Assert.Equal("g", letter.Header(DeadLetterHeaders.Group));
    }

    [Fact]
    public async Task Retry_ReachesTheHandler_AsTheJobThatWasSent()
    {
        _handle = (_, _) => _calls.Count == 1 ? throw new FormatException() : Task.CompletedTask;
        await _cluster.ProduceAsync("t", "", "skipped");
        await using (KafkaProducer producer = _cluster.CreateProducer())
        {
            await producer.SendAsync(new() { Topic = "t", Value = "a"u8.ToArray(), Headers = [new("own", null)] });
        }

        await _admin.ShareGroups.AlterOffsetsAsync("g", new Dictionary<TopicPartition, long> { [new("t", 0)] = 1 });
        await StartAsync("RetryDelays=00:00:00");

        await Wait.UntilAsync(() => _calls.Count == 2);
        Assert.Single(_records.DistinctBy(
            it => (it.TopicId, it.TopicPartition, it.Offset, it.TimestampMs, it.Headers.Single().Key.Length)));
    }

    [Fact]
    public async Task Job_IsItselfADeadLetter_EachRetryHasItsOwnHeaders()
    {
        _handle = (_, _) => _calls.Count < 3 ? throw new FormatException() : Task.CompletedTask;
        await using (KafkaProducer producer = _cluster.CreateProducer())
        {
            await producer.SendAsync(new()
            {
                Topic = "t",
                Value = "a"u8.ToArray(),
                Headers = [new(DeadLetterHeaders.Topic, "orders"u8.ToArray())],
            });
        }

        await StartAsync("RetryDelays=00:00:00");

        await Wait.UntilAsync(() => _calls.Count == 3);
        Assert.All(_records, record => Assert.Equal(
            ("t", "orders", 1),
            (record.Topic, DeadLetterHeaders.Read(record, DeadLetterHeaders.Topic), record.Headers.Count)));
    }

    [Fact]
    public async Task Job_IsTooLargeForTheRetryTopic_LeavesItsPartitionAfterItsAttempts()
    {
        await SetAsync("share.delivery.count.limit", "2");
        await _cluster.CreateTopicAsync(
            "t.g.retry-1", 1, new Dictionary<string, string> { ["max.message.bytes"] = "100" });
        _handle = (_, _) => throw new FormatException();
        await ProduceAsync("a");

        await StartAsync("RetryDelays=00:00:01", "OutageGracePeriod=00:00:01");

        await UntilFinishedAsync();
        Assert.Equal(["a#1", "a#2"], _calls);
        Assert.Single(await _cluster.ReadAllAsync("t.g.dlq"));
    }

    [Theory]
    [InlineData("delete", "dlq.t")]
    [InlineData("compact", "t.g.dlq")]
    [InlineData(null, "t.g.dlq")]
    public async Task Group_NamesADeadLetterTopic_ItIsUsedIfItTakesTheJob(string? policy, string used)
    {
        if (policy is not null)
        {
            await _cluster.CreateTopicAsync("dlq.t", 1, new Dictionary<string, string> { ["cleanup.policy"] = policy });
        }

        await SetAsync("errors.deadletterqueue.topic.name", "dlq.t");
        (_action, _handle) = (RecordErrorAction.DeadLetter, (_, _) => throw new FormatException());
        await _cluster.ProduceAsync("t", key: null, "a");

        await StartAsync("OutageGracePeriod=00:00:01");

        await UntilFinishedAsync();
        Assert.Single(await _cluster.ReadAllAsync(used));
        Assert.Equal(used == "dlq.t" ? 0 : 1, CountLines("cannot use dlq.t", "t.g.dlq instead"));
    }

    [Fact]
    public async Task Job_ArrivesForItsLastDeliveryWithoutHavingRunAlone_StillGetsACall()
    {
        await SetAsync("share.delivery.count.limit", "2");
        await ProduceAsync("a");
        await using (KafkaShareConsumer crashing = _cluster.CreateShareConsumer(new() { GroupId = "g" }))
        {
            crashing.Subscribe("t");
            Assert.Single(await crashing.PollAsync(Wait.Timeout));
        }

        await ProduceAsync("b");
        await StartAsync();

        await UntilFinishedAsync();
        await Wait.UntilAsync(() => _calls.Count == 2);
        Assert.Equal(["a#2", "b#1"], _calls.Order());
        Assert.Empty(await _cluster.ReadAllAsync("t.g.dlq"));
    }

    [Fact]
    public async Task Copy_IsNotAcknowledged_JobIsNotAccepted()
    {
        _handle = (value, _) => value == "a" ? throw new FormatException() : Task.CompletedTask;
        await ProduceAsync("a b");
        using (_cluster.Faults.Fail(ApiKey.Produce, ErrorCode.TopicAuthorizationFailed))
        {
            await WorkerHost.UntilHealthAsync(await StartAsync(), HealthStatus.Degraded, "write to t.g.retry-1");
            await Wait.UntilAsync(() => _calls.Contains("b#1"));
            Assert.True((await _admin.ShareGroups.ListOffsetsAsync("g")).Values.Single().Value.StartOffset < 1);
        }

        await UntilFinishedAsync();
        Assert.NotEmpty(await _cluster.ReadAllAsync("t.g.retry-1"));
    }

    [Fact]
    public async Task RetryDelays_AreShortened_JobInAnOldRetryTopicRuns()
    {
        _handle = (_, _) => throw new KafkaException(ErrorCode.UnknownTopicOrPartition, "no topic for the reply");
        await ProduceAsync("a");
        IHost first = await StartAsync("RetryDelays:0=00:00:00", "RetryDelays:1=00:00:00", "RetryDelays:2=01:00:00");
        await Wait.UntilAsync(() => CountLines("moved to t.g.retry-3") == 1);
        await first.StopAsync();
        _handle = (_, _) => Task.CompletedTask;

        await StartAsync("RetryDelays=00:00:01", "OutageGracePeriod=00:00:01");

        await Wait.UntilAsync(() => _calls.Contains("a#4"));
    }

    [Fact]
    public async Task Topics_OneDoesNotExist_JobsOfTheOtherAreRetried()
    {
        _handle = (_, _) => _calls.Count == 1 ? throw new FormatException() : Task.CompletedTask;
        await ProduceAsync("a");

        await StartAsync("Topics:0=t", "Topics:1=later", "RetryDelays=00:00:00");

        await Wait.UntilAsync(() => _calls.Contains("a#2"));
    }

    [Fact]
    public async Task Jobs_OutlastTheirLockAndAStop_RunOnceWhileAnotherWorkerTakesTheRest()
    {
        await SetAsync("share.record.lock.duration.ms", $"{ShortLock.TotalMilliseconds}");
        TaskCompletionSource end = new();
        _handle = (value, stopping) => value is "a" or "b" ? end.Task.WaitAsync(stopping) : Task.CompletedTask;
        await ProduceAsync("a b c d");
        IHost first = await StartAsync("MaxConcurrency=2", "DrainTimeout=01:00:00");
        await Wait.UntilAsync(() => _calls.Count == 2);
        await StartAsync();
        await Wait.UntilAsync(() => _calls.Count == 4);

        Task stopped = first.StopAsync();
        await Task.Delay(ShortLock * 1.3);
        end.SetResult();
        await stopped;

        await UntilFinishedAsync();
        Assert.Equal(["a#1", "b#1", "c#1", "d#1"], _calls.Order());
    }

    [Fact]
    public async Task Stops_InterruptJobsMoreOftenThanTheGroupDeliversThem_CostNoAttemptAndNoParallelism()
    {
        await SetAsync("share.delivery.count.limit", "2");
        _handle = (_, _) => new TaskCompletionSource().Task; // it even ignores its token
        await ProduceAsync("a a");
        for (int start = 1; start <= 3; start++)
        {
            IHost host = await StartAsync("DrainTimeout=00:00:00", "RetryDelays=01:00:00", "MaxConcurrency=4");
            await Wait.UntilAsync(() => _calls.Count == 2 * start);
            await host.StopAsync();
        }

        Assert.Equal(Enumerable.Repeat("a#1", 6), _calls);
    }

    [Fact]
    public async Task Server_IsDown_HealthNamesTheErrorUntilAJobSucceeds()
    {
        _handle = (_, _) => throw new TimeoutException("no server");
        await ProduceAsync("a b c");
        IHost host = await StartAsync("RetryDelays=00:00:00", "OutageGracePeriod=00:00:01");
        await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "last 10 calls have failed: no server");

        _handle = (_, _) => Task.CompletedTask;

        await WorkerHost.UntilHealthAsync(host, HealthStatus.Healthy);
        await _cluster.Group("g").CaughtUpAsync();
        Assert.Empty(await _cluster.ReadAllAsync("t.g.dlq"));
    }

    [Theory]
    [InlineData(RecordErrorAction.Pause, "a#1 a#1 b#1")]
    [InlineData(RecordErrorAction.Retry, "a#1 a#1 b#1")]
    [InlineData(RecordErrorAction.Skip, "a#1 b#1")]
    public async Task Action_DoesNotMoveTheJob_UsesNoAttemptAndNoTopic(RecordErrorAction action, string calls)
    {
        (_action, _handle) = (action, (_, _) => _calls.Count == 1 ? throw new FormatException() : Task.CompletedTask);
        await ProduceAsync("a b");

        await StartAsync();

        await UntilFinishedAsync();
        Assert.Equal(calls.Split(' '), action == RecordErrorAction.Pause ? _calls : _calls.Order());
        Assert.Empty(await _cluster.ReadAllAsync("t.g.retry-1"));
    }

    [Fact]
    public async Task Partition_IsBeyondItsLog_WorkerWaits()
    {
        await ProduceAsync("a");
        await _admin.ShareGroups.AlterOffsetsAsync("g", new Dictionary<TopicPartition, long> { [new("t", 0)] = 2 });
        IHost host = await StartAsync("ShareConsumer:FetchMinBytes=0");
        await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "t-0");

        await ProduceAsync("b c");

        await Wait.UntilAsync(() => _calls.Contains("c#1"));
    }

    [Fact]
    public async Task Group_IsForbiddenForAWhile_HealthNamesItAndTheWorkerContinues()
    {
        await ProduceAsync("a");
        using (_cluster.Faults.Fail(ApiKey.ShareGroupHeartbeat, ErrorCode.GroupAuthorizationFailed))
        {
            await WorkerHost.UntilHealthAsync(await StartAsync(), HealthStatus.Degraded, "Working waits");
        }

        await UntilFinishedAsync();
    }

    [Fact]
    public async Task Handler_Hangs_HealthNamesItsRecord()
    {
        _handle = (_, stopping) => Task.Delay(Timeout.Infinite, stopping);
        await ProduceAsync("a");

        IHost host = await StartAsync("ShareConsumer:MaxPollInterval=00:00:01", "DrainTimeout=00:00:00");

        await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "t-0 offset 0");
    }

    [Fact]
    public async Task Stop_AFetchIsInFlight_RunsItsJob()
    {
        await ProduceAsync("a");
        IHost host = await StartAsync("ShareConsumer:FetchMaxWaitMs=2000", "DrainTimeout=01:00:00");
        await UntilFinishedAsync();

        Task stopped = host.StopAsync();
        await ProduceAsync("b");
        await stopped;
        await StartAsync();

        await Wait.UntilAsync(() => _calls.Count == 2);
        Assert.Equal(["a#1", "b#1"], _calls);
    }

    [Fact]
    public async Task Stop_DrainTimeoutExceedsTheHostsLimit_WarnsAndEndsTheDrainEarlier()
    {
        (_shutdownTimeout, _handle) = (TimeSpan.FromSeconds(1), (_, stopping) => Task.Delay(-1, stopping));
        await ProduceAsync("a");
        IHost host = await StartAsync("DrainTimeout=01:00:00");
        await Wait.UntilAsync(() => !_calls.IsEmpty);

        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        await host.Services.GetServices<IHostedService>().OfType<BackgroundService>().Single().ExecuteTask!
            .WaitAsync(Wait.Timeout);
        Assert.Equal((1, 1), (CountLines("does not fit", "ShutdownTimeout"), CountLines("is abandoned")));
    }

    [Fact]
    public async Task Job_FillsTheWindow_HealthNamesItUntilItEnds()
    {
        await SetAsync("share.partition.max.record.locks", "100");
        TaskCompletionSource end = new();
        _handle = (value, stopping) => value == "long" ? end.Task.WaitAsync(stopping) : Task.CompletedTask;
        await ProduceAsync("long" + string.Concat(Enumerable.Repeat(" short", 150)));
        IHost host = await StartAsync("MaxConcurrency=4", "OutageGracePeriod=00:00:01");

        await WorkerHost.UntilHealthAsync(
            host, HealthStatus.Degraded, "t-0 offset 0 is not finished, and the broker delivers only 100 offsets");
        end.SetResult();

        await WorkerHost.UntilHealthAsync(host, HealthStatus.Healthy);
    }

    [Fact]
    public async Task GroupState_CannotBeRead_HealthNamesIt()
    {
        await ProduceAsync("a");
        IHost host = await StartAsync("OutageGracePeriod=00:00:01");
        await UntilFinishedAsync();

        using (_cluster.Faults.Fail(ApiKey.DescribeShareGroupOffsets, ErrorCode.UnknownServerError))
        {
            await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "__share_group_state");
        }

        await WorkerHost.UntilHealthAsync(host, HealthStatus.Healthy);
    }

    [Fact]
    public async Task Renewals_AreForbidden_WarningNamesTheSetting()
    {
        await SetAsync("share.renew.acknowledge.enable", "false");
        await SetAsync("share.record.lock.duration.ms", "1000");
        _handle = (_, stopping) => Task.Delay(Timeout.Infinite, stopping);
        await ProduceAsync("a");

        await StartAsync("DrainTimeout=00:00:00");

        await Wait.UntilAsync(() => CountLines("refused to renew", "share.renew.acknowledge.enable") > 0);
    }

    [Fact]
    public async Task ForgetIfLost_LockOfAFirstDeliveryHasEnded_RecordComesAgain()
    {
        await SetAsync("share.renew.acknowledge.enable", "false");
        await SetAsync("share.record.lock.duration.ms", $"{ShortLock.TotalMilliseconds}");
        await ProduceAsync("a");
        await using KafkaShareConsumer consumer =
            _cluster.CreateShareConsumer(new() { GroupId = "g", AcknowledgementMode = AcknowledgementMode.Explicit });
        consumer.Subscribe("t");
        ConsumerRecord first = Assert.Single(await consumer.AcquireAsync(1, Wait.Timeout));

        await Wait.UntilAsync(() => consumer.ForgetIfLost(first));

        ConsumerRecord second = Assert.Single(await consumer.AcquireAsync(1, Wait.Timeout));
        Assert.Equal((2, false), (second.DeliveryCount, consumer.ForgetIfLost(second)));
    }

    [Fact]
    public async Task Group_HasKafkasDefaults_WorkerWarnsOfItsStartOnlyWhileItIsNew()
    {
        await SetAsync("share.auto.offset.reset", "latest");
        await StartAsync();
        await Wait.UntilAsync(async () =>
        {
            await ProduceAsync("a");
            return !_calls.IsEmpty;
        });
        await UntilFinishedAsync();

        await StartAsync();

        await Wait.UntilAsync(() => CountLines("Consuming t") == 2);
        Assert.Equal(1, CountLines("begins at the end"));
    }

    [Fact]
    public async Task GroupId_BelongsToAConsumerGroup_FailureAsksForANewOne()
    {
        await _admin.Groups.AlterOffsetsAsync(
            "g", new Dictionary<TopicPartition, OffsetAndMetadata> { [new("t", 0)] = new(0) });

        await WorkerHost.UntilHealthAsync(await StartAsync(), HealthStatus.Unhealthy, "choose a new group id");
    }

    [Fact]
    public async Task Action_IsStop_HealthIsUnhealthyAndTheRecordComesAgain()
    {
        _action = RecordErrorAction.Stop;
        _handle = (_, _) => _calls.Count == 1 ? throw new FormatException() : Task.CompletedTask;
        await ProduceAsync("a b");

        await WorkerHost.UntilHealthAsync(await StartAsync(), HealthStatus.Unhealthy, "Working has stopped");

        await StartAsync();
        await UntilFinishedAsync();
        Assert.Equal(["a#1", "a#2", "b#1"], _calls.Order());
    }

    [Theory]
    [InlineData("MaxBatchSize", "1")]
    [InlineData("RetryDelays", "30.00:00:00")]
    [InlineData("RetryFor", "-00:00:01")]
    [InlineData("MaxConcurrency", "0")]
    [InlineData("DrainTimeout", "30.00:00:00")]
    public async Task Option_IsUnknownOrInvalid_HostDoesNotStart(string name, string value) => Assert.Contains(
        name, (await Assert.ThrowsAsync<KafkaConfigException>(() => StartAsync($"{name}={value}"))).Message);

    private async Task<IHost> StartAsync(params string[] options)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([.. options.Select(option => $"Kafka:Workers:g:{option}")]);
        builder.Logging.AddProvider(_log);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = _shutdownTimeout);
        builder.Configuration["ConnectionStrings:kafka"] = _cluster.BootstrapServers;
        builder.Services.AddKafka("kafka").AddSingleton(this).AddKafkaQueueWorker<Working>("g", "t")
            .AddHealthChecks().AddKafka(timeout: Wait.Timeout);
        IHost host = builder.Build();
        await host.StartAsync();
        _hosts.Add(host);
        return host;
    }

    private int CountLines(params string[] words) => _log.Lines.Count(line => words.All(line.Contains));

    private async Task SetAsync(string name, string value) =>
        await _admin.Configs.AlterAsync(ConfigResource.Group("g"), [ConfigChange.Set(name, value)]);

    private async Task ProduceAsync(string values)
    {
        foreach (string value in values.Split(' '))
        {
            await _cluster.ProduceAsync("t", value, value);
        }
    }

    private Task UntilFinishedAsync() => Wait.UntilAsync(
        async () => !_calls.IsEmpty && (await _admin.ShareGroups.ListOffsetsAsync("g")).Values
            .Any(offset => offset.IsOk && offset.Value.Lag == 0),
        () => string.Join(' ', _calls));

    private sealed class Working(QueueWorkerTests test) : IKafkaHandler<string, string>
    {
        public ValueTask HandleAsync(TypedRecord<string, string> record, CancellationToken stopping)
        {
            test._records.Enqueue(record.Raw);
            test._calls.Enqueue($"{record.Value}#{record.Raw.DeliveryCount}");
            return new(test._handle(record.Value, stopping));
        }

        public ValueTask<RecordErrorAction?> OnErrorAsync(
            ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping)
        {
            Assert.InRange(record.DeliveryCount!.Value, 1, attempt);
            return new(test._action);
        }
    }
}
