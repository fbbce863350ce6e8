using System.Data.Common;
using KRaftSharp.Client;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Protocol;
using KRaftSharp.Testing;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>Trouble that passes neither stops a worker nor counts against a record.</summary>
[Trait("Category", "Slow")]
public sealed class WorkerOutageTests : WorkerHost
{
    [Theory]
    [InlineData(ApiKey.Fetch, ErrorCode.UnknownServerError)]
    [InlineData(ApiKey.ListOffsets, ErrorCode.TopicAuthorizationFailed)]
    [InlineData(ApiKey.JoinGroup, ErrorCode.GroupAuthorizationFailed)]
    [InlineData(ApiKey.ConsumerGroupHeartbeat, ErrorCode.GroupAuthorizationFailed)]
    [InlineData(ApiKey.OffsetCommit, ErrorCode.GroupAuthorizationFailed)]
    [InlineData(ApiKey.InitProducerId, ErrorCode.ClusterAuthorizationFailed)]
    [InlineData(ApiKey.Produce, ErrorCode.KafkaStorageError)]
    public async Task Request_FailsForAWhile_HealthNamesItAndTheWorkerContinues(ApiKey api, ErrorCode error)
    {
        await ProduceAsync("unreadable 1");
        string protocol = api == ApiKey.ConsumerGroupHeartbeat ? "Consumer" : "Classic";

        using (Cluster.Faults.Fail(api, error))
        {
            await StartAsync($"Consumer:GroupProtocol={protocol}", "Consumer:AutoCommitInterval=00:00:00.1");
            await UntilHealthAsync(HealthStatus.Degraded, ErrorCodes.Message(error).TrimEnd('.'));
        }

        await UntilCommittedAsync(2);
        await UntilHealthAsync(HealthStatus.Healthy);
        Assert.Equal(["1"], Handled);
    }

    [Fact]
    public async Task Join_CannotEverSucceed_StopsTheWorker()
    {
        using IDisposable fault = Cluster.Faults.Fail(ApiKey.JoinGroup, ErrorCode.InvalidSessionTimeout);

        await StartAsync();

        await UntilHealthAsync(HealthStatus.Unhealthy, "Saving has stopped");
        Assert.Equal(HealthStatus.Unhealthy, await LivenessAsync());
    }

    [Fact]
    public async Task Handler_ItsOwnSendsFail_UsesNoRetry()
    {
        await ProduceAsync("1 2 3");
        Handle = _ => throw new KafkaException(ErrorCode.KafkaStorageError, "no room");
        await StartAsync();
        await UntilHealthAsync(HealthStatus.Degraded, "t-0 offset 0 cannot be handled: no room");
        Handle = _ => throw new SchemaRegistryException(0, "no registry", new HttpRequestException());
        await UntilHealthAsync(HealthStatus.Degraded, "no registry");
        Assert.Equal(HealthStatus.Healthy, await LivenessAsync());

        Handle = _ => { };

        await UntilCommittedAsync(3);
        await UntilHealthAsync(HealthStatus.Healthy);
        Assert.Equal(["1", "2", "3"], Handled);
        Assert.Empty(await Cluster.ReadAllAsync("t.g.retry-1"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Database_IsDownAcrossARestart_WaitIsShownAndTheOrderHolds(bool isTransient)
    {
        await ProduceAsync("1 2 3 4 5");
        string[] options = ["MaxBatchSize=5", "MaxBatchWait=01:00:00", "OutageGracePeriod=01:00:00"];
        Handle = _ => throw new InvalidOperationException("not saved", new DatabaseError(isTransient));
        await StartAsync(options);
        await UntilHealthAsync(HealthStatus.Degraded, "t-0 offset 0 cannot be handled: not saved");
        await StopAsync();
        Assert.Single(Log, line => line.Contains("t-0 offset 0 failed, and an outage is the likely cause"));
        Assert.Single(Log, line => line.Contains("t-0 offset 0 was still waiting"));
        await StartAsync(options);
        await UntilHealthAsync(HealthStatus.Degraded, "not saved");

        Handle = _ => { };

        await UntilCommittedAsync(5);
        await UntilHealthAsync(HealthStatus.Healthy);
        Assert.Equal(["1", "2", "3", "4", "5"], Handled);
        Assert.Empty(await Cluster.ReadAllAsync("t.g.retry-1"));
    }

    [Theory]
    [InlineData("bad bad bad bad", false)]
    [InlineData("1 bad 2 3", true)]
    public async Task BadRecords_LookLikeAnOutage_StillBecomeDeadLetters(string values, bool isTransient)
    {
        await ProduceAsync(values);
        Handle = value => _ = value == "bad" ? throw new DatabaseError(isTransient) : 0;
        int bad = values.Split(' ').Count(value => value == "bad");

        await StartAsync("MaxBatchSize=4", "MaxBatchWait=01:00:00", "OutageGracePeriod=00:00:00.5");

        await UntilCommittedAsync(4);
        Assert.Equal(bad, (await Cluster.ReadAllAsync("t.g.dlq")).Count);
        Assert.Equal(values.Split(' ').Where(value => value != "bad"), Handled);
    }

    [Fact]
    public async Task Stop_HandlerOutlastsTheDrainTimeout_NamesTheAbandonedRecords()
    {
        await ProduceAsync("1 2 3 4 5 6");
        TaskCompletionSource running = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource released = new();
        Handle = _ =>
        {
            running.TrySetResult();
            released.Task.Wait(Wait.Timeout);
        };
        await StartAsync("MaxBatchSize=3", "MaxBatchWait=01:00:00", "DrainTimeout=00:00:00.01");
        await running.Task.WaitAsync(Wait.Timeout);

        await StopAsync();

        released.SetResult();
        Assert.Contains("DrainTimeout", Assert.Single(Log, line => line.Contains("t-0 offsets 0 to 2 is abandoned")));
    }

    [Fact]
    public async Task ShareConsumer_BrokerFailsForAWhile_WaitsAndSaysWhy()
    {
        TimeSpan step = TimeSpan.FromMilliseconds(20);
        await using KafkaShareConsumer consumer =
            Cluster.CreateShareConsumer(new() { GroupId = "s", RetryBackoff = step, RetryBackoffMax = step });
        consumer.Subscribe(["t"]);

        using (Cluster.Faults.Fail(ApiKey.ShareFetch, ErrorCode.UnknownServerError))
        {
            await Wait.UntilAsync(async () =>
                await consumer.PollAsync(step) is [] && consumer.WaitReason?.Contains("cluster health") == true);
        }

        await Wait.UntilAsync(async () => await consumer.PollAsync(step) is [] && consumer.WaitReason is null);
    }

    private sealed class DatabaseError(bool isTransient) : DbException
    {
        public override bool IsTransient => isTransient;

        public override string? SqlState => isTransient ? null : "23505";
    }
}
