using System.Collections.Concurrent;
using System.Data.Common;
using System.Net.Sockets;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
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

    // Each call as VALUE#DELIVERY.
    private readonly ConcurrentQueue<string> _calls = [];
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
            await host.StopAsync();
            host.Dispose();
        }

        await _admin.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(null, "a#1 a#2 a#3 a#4 a#5")]
    [InlineData(RecordErrorAction.DeadLetter, "a#1")]
    [InlineData(RecordErrorAction.Skip, "a#1")]
    public async Task Handler_Throws_ActionDecidesOnDeliveriesAndDeadLetter(RecordErrorAction? action, string calls)
    {
        await _admin.Topics.CreateAsync(new NewTopic("dlq.t")
        {
            Configs = new Dictionary<string, string> { ["errors.deadletterqueue.group.enable"] = "true" },
        });
        await SetAsync("errors.deadletterqueue.topic.name", "dlq.t");
        (_action, _handle) = (action, (_, _) => throw new FormatException());
        await ProduceAsync("a");

        await StartAsync("RetryDelays=00:00:00.01");

        await UntilFinishedAsync();
        Assert.Equal(calls.Split(' '), _calls);
        Assert.Equal(action == RecordErrorAction.Skip ? 0 : 1, CountLines("is given up", "writes it to dlq.t"));
        Assert.Equal(0, CountLines("begins at the end") + CountLines("has no dead letter topic"));
        Assert.Equal(action == RecordErrorAction.Skip ? 0 : 1, (await _cluster.ReadAllAsync("dlq.t")).Count);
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
    public async Task Stop_JobOutlastsTheDrain_OnlyThatJobComesAgain()
    {
        _handle = (_, stopping) => Task.Delay(_calls.Count == 1 ? Timeout.Infinite : 0, stopping);
        await ProduceAsync("a b");
        IHost first = await StartAsync("DrainTimeout=00:00:00");
        await Wait.UntilAsync(() => !_calls.IsEmpty);

        await first.StopAsync();
        await StartAsync();

        await UntilFinishedAsync();
        Assert.Equal(["a#1", "a#2", "b#1"], _calls.Order());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Database_IsDown_WaitIsShownAndUsesNoAttempt(bool isTransient)
    {
        _handle = (_, _) => throw new DatabaseException(isTransient);
        await ProduceAsync("a b c d");
        IHost host = await StartAsync();
        await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "no database");
        await Wait.UntilAsync(() => _calls.Count > 4);

        _handle = (_, _) => Task.CompletedTask;

        await UntilFinishedAsync();
        await WorkerHost.UntilHealthAsync(host, HealthStatus.Healthy);
        Assert.Equal(["a#1", "b#1", "c#1", "d#1"], _calls.Distinct().Order());
    }

    [Theory]
    [InlineData(typeof(SocketException), "a b c")]
    [InlineData(typeof(TimeoutException), "a")]
    [InlineData(typeof(InvalidOperationException), "a b c")]
    public async Task Server_IsDownBeyondTheGracePeriod_UsesNoAttempt(Type error, string values)
    {
        _handle = (_, _) => _calls.Count < 5 ? throw (Exception)Activator.CreateInstance(error)! : Task.CompletedTask;
        await ProduceAsync(values);

        await StartAsync("OutageGracePeriod=00:00:00.1");

        await UntilFinishedAsync();
        Assert.Equal(values.Split(' ').Select(value => $"{value}#1"), _calls.Distinct().Order());
    }

    [Fact]
    public async Task BadRecords_LookLikeAnOutage_DoNotBlockTheOnlySlot()
    {
        _handle = (value, _) => value == "bad" ? throw new DatabaseException(isTransient: true) : Task.CompletedTask;
        await ProduceAsync("bad bad good");

        await StartAsync("OutageGracePeriod=00:00:00.2");

        await Wait.UntilAsync(() => _calls.Contains("good#1"));
    }

    [Fact]
    public async Task BadJobs_FillTheWindow_AreGivenUpAndEachGoodJobRunsOnce()
    {
        await SetAsync("share.partition.max.record.locks", "100");
        _handle = (value, _) => value == "bad" ? throw new FormatException() : Task.CompletedTask;
        string[] good = [.. Enumerable.Range(100, 30).Select(number => $"{number}")];
        await ProduceAsync(string.Join(' ', [.. Enumerable.Repeat("bad", 110), .. good]));

        await StartAsync("MaxConcurrency=8", "OutageGracePeriod=00:00:01", "RetryDelays=00:00:00.01");

        await Wait.UntilAsync(() => CountLines("is given up") >= 100 && _calls.Count(IsGood) >= good.Length);
        Assert.Equal(good.Select(value => $"{value}#1"), _calls.Where(IsGood).Order());
        Assert.NotEqual(0, CountLines("ahead of its delivery", "has succeeded"));

        static bool IsGood(string call) => !call.StartsWith("bad", StringComparison.Ordinal);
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
        Assert.Equal((1, 2), (CountLines("begins at the end"), CountLines("has no dead letter topic")));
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

    private sealed class DatabaseException(bool isTransient) : DbException("no database")
    {
        public override bool IsTransient => isTransient;
    }

    private sealed class Working(QueueWorkerTests test) : IKafkaHandler<string, string>
    {
        public ValueTask HandleAsync(TypedRecord<string, string> record, CancellationToken stopping)
        {
            test._calls.Enqueue($"{record.Value}#{record.Raw.DeliveryCount}");
            return new(test._handle(record.Value, stopping));
        }

        public ValueTask<RecordErrorAction?> OnErrorAsync(
            ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping)
        {
            Assert.Equal(attempt, (int?)record.DeliveryCount);
            return new(test._action);
        }
    }
}
