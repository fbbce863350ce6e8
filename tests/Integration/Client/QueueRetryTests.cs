using System.Collections.Concurrent;
using System.Globalization;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>What a retry of the share group g on topic t has in common with a new job.</summary>
[Trait("Category", "Slow")]
public sealed class QueueRetryTests : IAsyncLifetime
{
    private readonly ConcurrentQueue<Call> _calls = [];
    private readonly ConcurrentQueue<int> _attempts = [];
    private readonly List<IHost> _hosts = [];
    private KafkaTestCluster _cluster = null!;
    private KafkaAdmin _admin = null!;
    private Func<Call, CancellationToken, Task> _handle = FailOnce;
    private Func<int, RecordErrorAction?> _action = _ => null;
    private bool _hasOrdinaryWorker;

    public async ValueTask InitializeAsync()
    {
        _cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Properties = new Dictionary<string, string>
            {
                ["group.share.heartbeat.interval.ms"] = "500",
                ["group.share.min.heartbeat.interval.ms"] = "500",
                ["group.share.assignment.interval.ms"] = "0",
            },
        });
        _admin = _cluster.CreateAdmin();
        await _cluster.CreateTopicAsync("t");
        await _admin.Configs.AlterAsync(
            ConfigResource.Group("g"), [ConfigChange.Set("share.auto.offset.reset", "earliest")]);
    }

    public async ValueTask DisposeAsync()
    {
        _cluster.Faults.Clear();
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
        await _admin.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Retry_EndsItsProcessEachTime_IsGivenUpAloneAndItsNeighboursRunToTheirEnd()
    {
        // All copies are in one partition, behind the fatal one. The slow job ends only when it is alone.
        await _cluster.CreateTopicAsync("t.g.retry-1");
        _handle = (call, stopping) => call switch
        {
            { Attempt: 1 } => throw new TimeoutException(),
            { Job: "fatal" } or { Job: "slow", Attempt: < 4 } => Task.Delay(Timeout.Infinite, stopping),
            _ => Task.CompletedTask,
        };
        await ProduceAsync("fatal");
        await StartAsync("MaxConcurrency=4");
        await UntilCalledAsync("fatal", attempt: 2);
        await ProduceAsync("slow", "quick");
        await UntilCalledAsync("slow", attempt: 2);
        await Wait.UntilAsync(async () => (await MetadataAsync()).Contains("finished", StringComparison.Ordinal));

        // A crash before the first attempts are acknowledged would deliver them again, beside their copies.
        await Wait.UntilAsync(async () => await _cluster.Group("g").LagAsync() == 0);

        for (int attempt = 2; attempt <= 5; attempt++)
        {
            await UntilCalledAsync("fatal", attempt);
            await (attempt < 4 ? UntilCalledAsync("slow", attempt) : Task.CompletedTask);
            await Wait.UntilAsync(async () => (await MetadataAsync()).Contains($":0,0,{attempt - 1}"));
            await CrashAndStartAsync("MaxConcurrency=4");
        }

        await _cluster.Group("g").CaughtUpAsync();
        TestRecord letter = Assert.Single(await _cluster.ReadAllAsync("t.g.dlq"));
        Assert.Equal("fatal", letter.Value);
        Assert.Contains("the process has ended 4 times", letter.Header(DeadLetterHeaders.Message));
        Assert.Equal(["1 2 3 4 5", "1 2 3 4", "1 2"], ((string[])["fatal", "slow", "quick"]).Select(AttemptsOf));
    }

    [Fact]
    public async Task NewJob_ArrivesAfterTwoCrashesWhileARetryRuns_WaitsInARetryTopicUntilItIsAlone()
    {
        TaskCompletionSource end = new();
        _handle = (call, _) => call is { Job: "retry", Attempt: 2 } ? end.Task : FailOnce(call, default);
        await ProduceAsync("late");
        KafkaShareConsumer crashing =
            _cluster.CreateShareConsumer(new() { GroupId = "g", AcknowledgementMode = AcknowledgementMode.Explicit });
        crashing.Subscribe("t");
        crashing.Acknowledge(Assert.Single(await crashing.AcquireAsync(1, Wait.Timeout)), AcknowledgeType.Release);
        Assert.Single(await crashing.AcquireAsync(1, Wait.Timeout));
        await ProduceAsync("retry");
        await StartAsync("MaxConcurrency=4");
        await UntilCalledAsync("retry", attempt: 2);

        await crashing.DisposeAsync();

        await Wait.UntilAsync(async () => await _cluster.Group("g").LagAsync() == 0);
        Assert.Equal("", AttemptsOf("late"));
        end.SetResult();
        await _cluster.Group("g").CaughtUpAsync();
        Assert.Equal("3", AttemptsOf("late"));
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(3, 1)]
    public async Task NewJob_ArrivesAfterCrashesAtAnIdleWorker_IsSetAsideOnlyForItsLastCall(int crashes, int copies)
    {
        await ProduceAsync("late");
        await using (KafkaShareConsumer crashing =
            _cluster.CreateShareConsumer(new() { GroupId = "g", AcknowledgementMode = AcknowledgementMode.Explicit }))
        {
            crashing.Subscribe("t");
            for (int i = 1; i < crashes; i++)
            {
                ConsumerRecord job = Assert.Single(await crashing.AcquireAsync(1, Wait.Timeout));
                crashing.Acknowledge(job, AcknowledgeType.Release);
            }

            Assert.Single(await crashing.AcquireAsync(1, Wait.Timeout));
        }

        await StartAsync();

        await UntilCalledAsync("late", attempt: crashes + 1);
        Assert.Equal(copies, (await _cluster.ReadAllAsync("t.g.retry-1")).Count);
    }

    [Fact]
    public async Task Suspect_AnotherWorkerOfItsHostRunsACall_WaitsForItAndThenBlocksThatWorker()
    {
        TaskCompletionSource first = new();
        TaskCompletionSource suspect = new();
        _handle = (call, _) => call.Job == "suspect" ? suspect.Task : first.Task;
        _hasOrdinaryWorker = true;
        await _cluster.ProduceAsync("other", null, "first");
        await _cluster.ProduceAsync("other", null, "second");
        IHost host = await StartAsync();
        await UntilCalledAsync("first", attempt: 1);
        SoloGate gate = host.Services.GetServices<IHostedService>().OfType<IConsumerService>().First().State.Solo;

        await ProduceCopyAsync("suspect", ("__dlq.errors.crashes", 2), (DeadLetterHeaders.DeliveryCount, 0));
        await Wait.UntilAsync(() => gate.IsClosed);
        Assert.Equal("", AttemptsOf("suspect"));
        first.SetResult();
        await UntilCalledAsync("suspect", attempt: 3);
        Assert.Equal("", AttemptsOf("second"));
        suspect.SetResult();

        await UntilCalledAsync("second", attempt: 1);
    }

    [Fact]
    public async Task Retry_WasDueWhileNoInstanceRan_ThatTimeDoesNotUseUpRetryFor()
    {
        long failedMs = _cluster.Clock.GetUtcNow().AddHours(-7).ToUnixTimeMilliseconds();
        _handle = (call, _) => call.Attempt == 2 ? throw new TimeoutException() : Task.CompletedTask;
        await ProduceCopyAsync(
            "a", failedMs, ("__dlq.errors.first.failure.timestamp", failedMs), (DeadLetterHeaders.DeliveryCount, 1));

        await StartAsync();

        await UntilCalledAsync("a", attempt: 3);
    }

    [Fact]
    public async Task Job_TimesOutAndThenAsksForADelay_IsRetriedOnlyAfterIt()
    {
        TimeSpan least = TimeSpan.FromSeconds(2);
        ConcurrentQueue<DateTimeOffset> times = [];
        _handle = (call, stopping) =>
        {
            times.Enqueue(_cluster.Clock.GetUtcNow());
            return call.Attempt == 2 ? throw new RetryAfterException(least) : Task.Delay(Timeout.Infinite, stopping);
        };
        await ProduceAsync("a");

        await StartAsync("HandlerTimeout=00:00:00.5");

        await UntilCalledAsync("a", attempt: 3);
        await Wait.UntilAsync(() => times.Count >= 3);
        Assert.True(times.ElementAt(2) - times.ElementAt(1) > 0.99 * least);
    }

    [Fact]
    public async Task Commits_MeetARebalance_RetriesGoOnAndTheWorkerStaysHealthy()
    {
        await ProduceAsync("a");
        using IDisposable rebalance = _cluster.Faults.Fail(ApiKey.OffsetCommit, ErrorCode.RebalanceInProgress);

        IHost host = await StartAsync();

        await UntilCalledAsync("a", attempt: 2);
        await WorkerHost.UntilHealthAsync(host, HealthStatus.Healthy);
    }

    [Fact]
    public async Task Retry_CommitsHang_BeginsWithoutOne()
    {
        // The fault begins with the commit before the call. An earlier commit that hangs would keep the reader from
        // fetching the retry at all.
        TaskCompletionSource<TestFault> held = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _handle = (call, stopping) => call.Attempt == 1 ? FailOnce(call, stopping) : held.Task.WaitAsync(stopping);
        _cluster.Requests.Sweep = (request, next) =>
        {
            if (!held.Task.IsCompleted && request.Message is OffsetCommitRequest commit
                && commit.Topics.SelectMany(topic => topic.Partitions).Any(one => one.CommittedMetadata is [_, ..]))
            {
                held.SetResult(_cluster.Faults.HoldCommits("g.retries"));
            }

            return next();
        };
        await _cluster.CreateTopicAsync("t.g.retry-1");
        await ProduceAsync("a");

        await StartAsync();

        await UntilCalledAsync("a", attempt: 2);
        using TestFault hold = await held.Task.WaitAsync(Wait.Timeout);
        await hold.HitAsync();
    }

    [Fact]
    public async Task Jobs_HaveOneKeyAndFailTogether_AllInstancesShareTheRetries()
    {
        IHost[] hosts = [await StartAsync(), await StartAsync(), await StartAsync()];
        await Wait.UntilAsync(async () => (await _admin.Groups.DescribeAsync(["g.retries"]))["g.retries"] is
        { IsOk: true, Value: { State: "Stable", Members: { Count: 3 } members } }
            && members.All(member => member.Assignment.Count >= 10));

        await ProduceAsync([.. Enumerable.Range(0, 100).Select(job => $"{job}")]);

        await _cluster.Group("g").CaughtUpAsync();
        Call[] retries = [.. _calls.Where(call => call.Attempt == 2)];
        Assert.Equal((100, 3), (retries.DistinctBy(it => it.Job).Count(), retries.DistinctBy(it => it.Host).Count()));
        await WorkerHost.UntilHealthAsync(hosts[0], HealthStatus.Healthy);
    }

    [Fact]
    public async Task RetryTopic_HasFewerPartitionsThanInstances_HealthGivesTheCommandUntilItHasMore()
    {
        await _cluster.CreateTopicAsync("t.g.retry-1");
        IHost host = await StartAsync();
        await StartAsync();
        await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "topics alter t.g.retry-1 --partitions 32");

        ToolRun added = await ToolAsync("topics alter t.g.retry-1 --partitions 32");

        Assert.True(added.Code == 0, added.Error);
        await WorkerHost.UntilHealthAsync(host, HealthStatus.Healthy);
        await ProduceAsync([.. Enumerable.Range(0, 10).Select(job => $"{job}")]);
        await _cluster.Group("g").CaughtUpAsync();
    }

    [Fact]
    public async Task DeadLetterTopic_CannotBeCreated_RetriesWorkAndHealthNamesIt()
    {
        await _cluster.CreateTopicAsync("t.g.retry-1");
        await _cluster.CreateTopicAsync("t.g.retry-2");
        using IDisposable refusal = _cluster.Faults.Fail(ApiKey.CreateTopics, ErrorCode.TopicAuthorizationFailed);
        await ProduceAsync("a");

        IHost host = await StartAsync();

        await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "'t.g.dlq', so a job that should become");
        await _cluster.Group("g").CaughtUpAsync();
        Assert.Single(await _cluster.ReadAllAsync("t.g.retry-1"));
    }

    [Fact]
    public async Task DeadLetterTopic_IsRefused_TheDeadLetterOutlastsAStopAndIsWrittenLater()
    {
        await _cluster.CreateTopicAsync("t.g.retry-1");
        await _cluster.CreateTopicAsync("t.g.retry-2");
        _action = _ => RecordErrorAction.DeadLetter;
        _handle = (_, _) => throw new FormatException();
        await ProduceAsync("a");
        using (_cluster.Faults.Fail(ApiKey.CreateTopics, ErrorCode.TopicAuthorizationFailed))
        {
            IHost host = await StartAsync("DrainTimeout=00:00:20");
            await UntilCalledAsync("a", attempt: 1);
            await host.StopAsync();
        }

        Assert.Single(await _cluster.ReadAllAsync("t.g.retry-1"));
        await StartAsync();
        await _cluster.Group("g").CaughtUpAsync();
        Assert.Single(await _cluster.ReadAllAsync("t.g.dlq"));
    }

    [Fact]
    public async Task DeadLetterTopic_CannotBeCreatedForAWhile_TheDeadLetterWaitsForIt()
    {
        await _cluster.CreateTopicAsync("t.g.retry-1");
        await _cluster.CreateTopicAsync("t.g.retry-2");
        _action = _ => RecordErrorAction.DeadLetter;
        await ProduceAsync("a");
        using (_cluster.Faults.Fail(ApiKey.CreateTopics, ErrorCode.InvalidReplicationFactor))
        {
            IHost host = await StartAsync();
            await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "cannot create topic 't.g.dlq'");
            await UntilCalledAsync("a", attempt: 1);
        }

        await _cluster.Group("g").CaughtUpAsync();
        Assert.Single(await _cluster.ReadAllAsync("t.g.dlq"));
    }

    [Fact]
    public async Task Cluster_RefusesSoManyPartitions_RetryTopicsGetThoseOfTheSource()
    {
        using IDisposable policy = _cluster.Faults.Fail(ApiKey.CreateTopics, ErrorCode.PolicyViolation, times: 1);
        await ProduceAsync("a");

        await StartAsync();

        await UntilCalledAsync("a", attempt: 2);
        Assert.Single((await _admin.Topics.DescribeAsync("t.g.retry-1")).Partitions);
    }

    [Fact]
    public async Task RetryTopic_CannotBeCreated_OthersAreUsedUntilItExists()
    {
        await _cluster.CreateTopicAsync("t.g.retry-1");
        await _cluster.CreateTopicAsync("t.g.dlq");
        _handle = (_, _) => throw new TimeoutException();
        await ProduceAsync("a");
        using (_cluster.Faults.Fail(ApiKey.CreateTopics, ErrorCode.TopicAuthorizationFailed))
        {
            IHost host = await StartAsync();
            await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "cannot use 't.g.retry-2', and goes on");
            await UntilCalledAsync("a", attempt: 7);
            long[] times = [.. (await _cluster.ReadAllAsync("t.g.retry-1")).Select(it => it.Timestamp.UtcTicks)];
            Assert.True(times[5] - times[4] > TimeSpan.TicksPerSecond / 2, "the job fails in a busy loop");
        }

        await Wait.UntilAsync(async () => (await _admin.Topics.DescribeAsync(["t.g.retry-2"]))["t.g.retry-2"].IsOk);
        await Wait.UntilAsync(async () => (await _cluster.ReadAllAsync("t.g.retry-2")).Count > 1);
    }

    [Theory]
    [InlineData(RecordErrorAction.Retry)]
    [InlineData(RecordErrorAction.Pause)]
    public async Task Attempt_AfterFailuresInPlaceAndACopy_CountsEachButLeavesAllDeliveries(RecordErrorAction inPlace)
    {
        _handle = (_, _) => throw new TimeoutException();
        _action = attempt => attempt is 1 or 3 ? inPlace : RecordErrorAction.RetryLater;
        await ProduceAsync("a");

        await StartAsync();

        await _cluster.Group("g").CaughtUpAsync();
        Assert.Equal([1, 2, 3, 4, 5, 6, 7], _attempts);
        Assert.Equal("1 1 2 2 3 4 5", AttemptsOf("a"));
    }

    [Theory]
    [InlineData(RecordErrorAction.WaitOrRetryLater, "0")]
    [InlineData(RecordErrorAction.RetryLater, "1 job waits for a retry")]
    public async Task RetryFor_EndsBeforeTheNextDelay_LastCallComesThenUnlessTheJobIsBlamed(
        RecordErrorAction action, string outcome)
    {
        _handle = (_, _) => throw new TimeoutException();
        _action = _ => action;
        await ProduceAsync("a");
        await StartAsync("RetryDelays=01:00:00", "RetryFor=00:00:10");
        await Wait.UntilAsync(async () => !_calls.IsEmpty && await _cluster.Group("g").LagAsync() == 0);

        await _cluster.Clock.AdvanceAsync(TimeSpan.FromSeconds(15));

        ToolRun waited = await ToolAsync($"groups wait g --wait-ms {(outcome == "0" ? 60 : 2)}s");
        Assert.Contains(outcome, waited.Code == 0 ? "0" : waited.Error);
        Assert.Equal(outcome == "0" ? 1 : 0, (await _cluster.ReadAllAsync("t.g.dlq")).Count);
        ToolRun described = await ToolAsync("groups describe g --output json");
        Assert.Equal(outcome == "0" ? 0 : 1, described.Json[0].GetProperty("waitingForARetry").GetInt32());
    }

    [Fact(Explicit = true)] // about half an hour of the test clock, in steps of a second
    public async Task Newsletter_ServerTakesFourteenMailsASecond_NoneIsADeadLetter()
    {
        const int Mails = 5000;
        ConcurrentDictionary<long, int> perSecond = [];
        ConcurrentDictionary<string, bool> sent = [];
        _handle = (call, _) =>
        {
            long second = _cluster.Clock.GetUtcNow().ToUnixTimeSeconds();
            if (perSecond.AddOrUpdate(second, 1, (_, calls) => calls + 1) > 14)
            {
                throw new HttpRequestException("too many requests");
            }

            sent[call.Job] = true;
            return Task.CompletedTask;
        };
        await ProduceAsync([.. Enumerable.Range(0, Mails).Select(job => $"{job}")]);
        await StartAsync(
            "MaxConcurrency=16", "RetryDelays=", "RetryDelays:0=00:00:05", "RetryDelays:1=00:01:00",
            "RetryDelays:2=00:10:00", "OutageGracePeriod=00:00:30");
        await Wait.UntilAsync(() => _calls.Count >= Mails);

        while (sent.Count < Mails && perSecond.Keys.Max() - perSecond.Keys.Min() < 6 * 3600)
        {
            await _cluster.Clock.AdvanceAsync(TimeSpan.FromSeconds(1));
            await Task.Delay(50);
        }

        Assert.Equal((Mails, 0), (sent.Count, (await _cluster.ReadAllAsync("t.g.dlq")).Count));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{_calls.Count} calls in {perSecond.Keys.Max() - perSecond.Keys.Min()} s"));
    }

    private static Task FailOnce(Call call, CancellationToken stopping) =>
        call.Attempt == 1 ? throw new TimeoutException() : Task.CompletedTask;

    private string AttemptsOf(string job) =>
        string.Join(' ', _calls.Where(call => call.Job == job).Select(call => call.Attempt));

    private Task UntilCalledAsync(string job, int attempt) => Wait.UntilAsync(
        () => _calls.Any(call => call.Job == job && call.Attempt >= attempt), () => string.Join(", ", _calls));

    private Task<ToolRun> ToolAsync(string line) => ToolCluster.RunLineAsync(line, _cluster.BootstrapServers);

    private async Task<string> MetadataAsync()
    {
        var commits = await _admin.Groups.ListOffsetsAsync("g.retries", [new("t.g.retry-1", 0)], requireStable: false);
        return commits.Values.Select(commit => commit.Metadata).SingleOrDefault() ?? "";
    }

    private async Task ProduceAsync(params string[] jobs)
    {
        await using KafkaProducer producer = _cluster.CreateProducer();
        foreach (string job in jobs)
        {
            await producer.PostAsync(
                new() { Topic = "t", Key = "k"u8.ToArray(), Value = System.Text.Encoding.UTF8.GetBytes(job) });
        }
    }

    private Task ProduceCopyAsync(string job, params (string Name, long Value)[] headers) =>
        ProduceCopyAsync(job, _cluster.Clock.GetUtcNow().ToUnixTimeMilliseconds(), headers);

    private async Task ProduceCopyAsync(string job, long timestampMs, params (string Name, long Value)[] headers)
    {
        await using KafkaProducer producer = _cluster.CreateProducer();
        await producer.SendAsync(new()
        {
            Topic = "t.g.retry-1",
            Value = System.Text.Encoding.UTF8.GetBytes(job),
            TimestampMs = timestampMs,
            Headers = [.. headers.Select(it => new RecordHeader(it.Name, Bytes($"{it.Value}")))],
        });

        static byte[] Bytes(string text) => System.Text.Encoding.UTF8.GetBytes(text);
    }

    /// <summary>Cuts the last instance off, so that it commits nothing more, and starts another.</summary>
    private async Task CrashAndStartAsync(params string[] options)
    {
        await _cluster.Faults.CutOff($"instance-{_hosts.Count - 1}").HitAsync();
        await _cluster.Group("g.retries").ExpireMembersAsync();
        await StartAsync(options);
    }

    private async Task<IHost> StartAsync(params string[] options)
    {
        int number = _hosts.Count;
        string[] defaults =
        [
            "RetryDelays=00:00:00", "OutageGracePeriod=00:00:01", "DrainTimeout=00:00:00",
            $"ShareConsumer:ClientId=instance-{number}",
        ];
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine([.. defaults.Concat(options).Select(it => $"Kafka:Workers:g:{it}")]);
        builder.Configuration["ConnectionStrings:kafka"] = _cluster.BootstrapServers;
        builder.Services.AddSingleton<TimeProvider>(_cluster.Clock).AddScoped(_ => new Working(this, number));
        builder.Services.AddKafka("kafka").AddKafkaQueueWorker<Working>("g", "t")
            .AddHealthChecks().AddKafka(timeout: Wait.Timeout);
        if (_hasOrdinaryWorker)
        {
            builder.Services.AddKafkaWorker<Working>("ordinary", "other");
        }

        _hosts.Add(builder.Build());
        await _hosts[^1].StartAsync();
        return _hosts[^1];
    }

    private sealed record Call(string Job, int Attempt, int Host);

    private sealed class Working(QueueRetryTests test, int host) : IKafkaHandler<string, string>
    {
        public ValueTask HandleAsync(TypedRecord<string, string> record, CancellationToken stopping)
        {
            Call call = new(record.Value, record.Raw.DeliveryCount ?? record.Call.Attempt, host);
            test._calls.Enqueue(call);
            return new(test._handle(call, stopping));
        }

        public ValueTask<RecordErrorAction?> OnErrorAsync(
            ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping)
        {
            test._attempts.Enqueue(attempt);
            return new(test._action(attempt));
        }
    }
}
