using KRaftSharp.Client;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Protocol;
using KRaftSharp.Testing;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>Trouble that passes neither stops a worker nor counts against a record.</summary>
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

        Handle = _ => { };

        await UntilCommittedAsync(3);
        await UntilHealthAsync(HealthStatus.Healthy);
        Assert.Equal(["1", "2", "3"], Handled);
        Assert.Empty(await Cluster.ReadAllAsync("t.g.retry-1"));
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
}
