using System.Collections.Concurrent;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Sharing;
using KRaftSharp.Protocol;
using KRaftSharp.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>A queue worker that may read only its topic t and its group g. A job's value names its action.</summary>
[Trait("Category", "Slow")]
public sealed class QueueRightsTests : IAsyncLifetime
{
    private const string User = "User:service";

    private static readonly AclBinding[] RetryAcls =
    [
        new(AclResourceType.Group, "g.retries", User, AclOperation.Read),
        .. from operation in (AclOperation[])[AclOperation.Create, AclOperation.Read, AclOperation.Write]
           select new AclBinding(AclResourceType.Topic, "t.g.", User, operation)
           {
               PatternType = AclPatternType.Prefixed,
           },
    ];

    private readonly ConcurrentQueue<string> _calls = [];
    private KafkaTestCluster _cluster = null!;
    private Dictionary<string, string> _login = null!;
    private IHost _host = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Secure = true,
            Properties = new Dictionary<string, string>
            {
                ["group.share.heartbeat.interval.ms"] = "50",
                ["group.share.min.heartbeat.interval.ms"] = "50",
                ["group.share.assignment.interval.ms"] = "0",
            },
        });
        await _cluster.CreateTopicAsync("t");
        await using KafkaAdmin admin = _cluster.CreateAdmin();
        await admin.Configs.AlterAsync(
            ConfigResource.Group("g"), [ConfigChange.Set("share.auto.offset.reset", "earliest")]);
        _login = _cluster.Security.ClientProperties(await _cluster.Security.CreateUserAsync("service"));
        await _cluster.Security.CreateAclsAsync(
            new(AclResourceType.Topic, "t", User, AclOperation.Read),
            new(AclResourceType.Group, "g", User, AclOperation.Read));
        _host = NewHost("t");
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Worker_LacksOneAcl_IsDegradedWithoutAJobUntilItGetsIt(int missing)
    {
        await _cluster.Security.CreateAclsAsync(
        [
            new(AclResourceType.Group, "g.retries", User, AclOperation.Describe),
            .. RetryAcls.Where(acl => acl != RetryAcls[missing]),
        ]);
        await _host.StartAsync();
        await WorkerHost.UntilHealthAsync(
            _host, HealthStatus.Degraded, "CREATE, READ and WRITE on the topics with the prefix 't.g.', and READ on");

        await _cluster.Security.CreateAclsAsync(RetryAcls[missing]);

        await WorkerHost.UntilHealthAsync(_host, HealthStatus.Healthy);
    }

    [Fact]
    public async Task Worker_HasNoAclsAndASecondTopicWithoutOffsets_TakesNoJob()
    {
        await _cluster.CreateTopicAsync("u");
        await _cluster.Security.CreateAclsAsync(new AclBinding(AclResourceType.Topic, "u", User, AclOperation.Read));
        _host.Dispose();
        _host = NewHost("t", "u");

        await StartWithoutAJobAsync();
    }

    [Fact]
    public async Task Worker_HasNoAcls_LeavesItsJobWithTheBrokerUntilItGetsThem()
    {
        await StartWithoutAJobAsync();

        await _cluster.Security.CreateAclsAsync(RetryAcls);

        await WorkerHost.UntilHealthAsync(_host, HealthStatus.Healthy);
        await _cluster.Group("g").CaughtUpAsync();
        Assert.Equal(["DeadLetter#1"], _calls);
        Assert.Single(await _cluster.ReadAllAsync("t.g.dlq"));
    }

    [Fact]
    public async Task NewGroup_BeginsAtTheEndAndHasNoAcls_GetsTheJobsThatAreSentMeanwhile()
    {
        await using KafkaAdmin admin = _cluster.CreateAdmin();
        await admin.Configs.AlterAsync(
            ConfigResource.Group("g"), [ConfigChange.Set("share.auto.offset.reset", "latest")]);
        await _cluster.ProduceAsync("t", "", "Stop");
        await _host.StartAsync();
        await WorkerHost.UntilHealthAsync(_host, HealthStatus.Degraded, "cannot use its retry topics");
        await _cluster.Group("g").AssignedAsync();
        await Wait.UntilAsync(async () =>
            (await admin.ShareGroups.ListOffsetsAsync("g")).Values.Any(it => it.IsOk && it.Value.StartOffset == 1));

        await _cluster.ProduceAsync("t", "", "Skip");
        await _cluster.Security.CreateAclsAsync(RetryAcls);

        await _cluster.Group("g").CaughtUpAsync();
        Assert.Equal(["Skip#1"], _calls);
    }

    /// <summary>Starts the worker of a group that has read t before, and asserts that it leaves a job there.</summary>
    private async Task StartWithoutAJobAsync()
    {
        await using KafkaAdmin admin = _cluster.CreateAdmin();
        await _cluster.ProduceAsync("t", "", "DeadLetter");
        await admin.ShareGroups.AlterOffsetsAsync("g", new Dictionary<TopicPartition, long> { [new("t", 0)] = 0 });
        await _host.StartAsync();
        await WorkerHost.UntilHealthAsync(_host, HealthStatus.Degraded, "cannot use its retry topics");

        // A worker that wants a job fetches it long before this many heartbeats.
        const int Heartbeats = 40;
        using IDisposable counted =
            _cluster.Faults.Delay(ApiKey.ShareGroupHeartbeat, TimeSpan.FromMilliseconds(1), Heartbeats);
        await Wait.UntilAsync(() => _cluster.Faults.InjectedCount >= Heartbeats);
        Assert.Empty(_calls);
    }

    private IHost NewHost(params string[] topics)
    {
        ShareConsumerOptions member = ShareConsumerOptions.FromProperties(_login.Append(new("group.id", "g")));
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(_calls).AddKafkaAdmin(_ => AdminOptions.FromProperties(_login))
            .AddKafkaQueueWorker<Failing>(new QueueWorkerOptions
            {
                ShareConsumer = member,
                Topics = topics,
                RetryDelays = [TimeSpan.Zero],
                OutageGracePeriod = TimeSpan.FromSeconds(1),
            })
            .AddHealthChecks().AddKafka(timeout: Wait.Timeout);
        return builder.Build();
    }

    private sealed class Failing(ConcurrentQueue<string> calls) : IKafkaHandler<string, string>
    {
        public ValueTask HandleAsync(TypedRecord<string, string> record, CancellationToken stopping)
        {
            calls.Enqueue($"{record.Value}#{record.Raw.DeliveryCount}");
            throw new InvalidOperationException(record.Value);
        }

        public ValueTask<RecordErrorAction?> OnErrorAsync(
            ConsumerRecord record, Exception exception, int attempt, CancellationToken stopping) =>
            new(Enum.TryParse(exception.Message, out RecordErrorAction action) ? action : null);
    }
}
