using System.Globalization;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.CloudStores;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;
using static KRaftSharp.Tests.Integration.Mirrors.CheckedTool;

namespace KRaftSharp.Tests.Integration.Mirrors;

/// <summary>Mirrors, backups and restores with a cluster that responds as hosted services do.</summary>
[Trait("Category", "Slow")]
public sealed class HostedSourceTests : IAsyncLifetime
{
    private static readonly TopicPartition Orders = new("orders", 0);

    private KafkaTestCluster _hosted = null!;
    private KafkaTestCluster _ours = null!;
    private MirrorTool _tool = null!;

    private string Folder => _tool.PathOf("backup");

    public async ValueTask InitializeAsync()
    {
        Dictionary<string, string> iam = new() { ["kraftsharp.mirror.iam.enable"] = "true" };
        _hosted = await KafkaTestCluster.StartAsync();
        _ours = await KafkaTestCluster.StartAsync(new TestClusterOptions { Properties = iam });
        _tool = new(_ours);
        await _hosted.CreateTopicAsync("orders");
        await _hosted.ProduceAsync("orders", "k", "1");
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_ours.DisposeAsync().AsTask(), _hosted.DisposeAsync().AsTask());
        _tool.Dispose();
    }

    [Fact]
    public async Task IamLogin_InBothSpellings_PassesOnlyWithTheRightKey()
    {
        const string Sasl = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=";
        const string Aws = "callback.handler.class=software.amazon.msk.auth.iam.IAM";
        using MskStandIn msk = new(_hosted.BootstrapServers);
        (string secret, string? named) = ("wrong", null);
        IamLogin.Signer = region => new MskTokens(
            new() { KeyId = "id", Secret = secret, SessionToken = MskStandIn.Session },
            (named = region) ?? MskStandIn.Region).SignAsync;
        string own = _tool.Write($"{Sasl}AWS_MSK_IAM\nsasl.client.{Aws}ClientCallbackHandler");
        string bearer = _tool.Write($"{Sasl}OAUTHBEARER\nsasl.login.{Aws}OAuthBearerLoginCallbackHandler");
        string role = _tool.Write($"{Sasl}AWS_MSK_IAM\nsasl.jaas.config=M required awsRoleArn=r;");
        string create = $"create msk --source {msk.Address} --source-config";
        AdminOptions.FromProperties(
            PropertyFile.Parse($"{Sasl}AWS_MSK_IAM\nbootstrap.servers=b-1.a.c2.kafka.us-east-2.amazonaws.com:9098"));
        Assert.Equal("us-east-2", named);
        await _tool.RefusesAsync($"{create} {own}", "SASL_AUTHENTICATION_FAILED");
        await _tool.RefusesAsync($"{create} {role}", "AWS_PROFILE");
        Assert.Contains("kraftsharp.mirror.iam.enable", await RunAsync(_hosted, $"mirror {create} {own}", 1));
        secret = MskStandIn.Secret;

        await _tool.DoAsync($"{create} {own}");
        ToolRun saved = await ToolCluster.RunAsync(
            ["backup", "create", Folder, "--command-config", bearer], $"{msk.Address}", "", null);

        await _tool.HasAsync("msk", "orders", 1);
        Assert.True(saved.Code == 0 && !saved.Error.Contains("handler"), saved.Error);
    }

    [Fact]
    public async Task IamLogin_BrokerAtItsLimitOfLogins_IsRepeated()
    {
        using MskStandIn msk = new(_hosted.BootstrapServers);
        IamLogin.Signer = _ => new MskTokens(
            new() { KeyId = "id", Secret = MskStandIn.Secret, SessionToken = MskStandIn.Session },
            MskStandIn.Region).SignAsync;
        string login = _tool.Write("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=AWS_MSK_IAM");

        msk.BeBusyFor(logins: 1);
        ToolRun saved = await ToolCluster.RunAsync(
            ["backup", "create", Folder, "--command-config", login, "--timeout-ms", "120000"], $"{msk.Address}", "",
            null);
        msk.BeBusyFor(logins: 1);
        await _tool.DoAsync($"create msk --source {msk.Address} --source-config {login}");

        Assert.True(saved.Code == 0, saved.Error);
    }

    [Fact]
    public async Task Groups_ThatAreNoLongerListed_AreReadByNameAndTogether()
    {
        await using KafkaAdmin there = _hosted.CreateAdmin(), here = _ours.CreateAdmin();
        string[] groups = ["a", "b", "c"];
        await CommitAsync(0);
        int requests = 0;
        Change((request, _) => requests += request is OffsetFetchRequest or FindCoordinatorRequest ? 1 : 0);
        Assert.Equal(3, (await GroupReads.OffsetsAsync(there, [], _ => true, false, default)).Offsets.Count);
        Assert.Equal(1, requests);
        await RunAsync(_hosted, $"backup create {Folder}");
        Assert.Contains("schemas copy", await RunAsync(_ours, $"mirror create m --source {_hosted.BootstrapServers}"));
        await Wait.UntilAsync(async () => (await here.Groups.ListAsync()).Count == 3);

        await _ours.Nodes[0].StopAsync();
        Change((_, response) => (response as ListGroupsResponse)?.Groups.Clear());
        await CommitAsync(1);
        await _ours.Nodes[0].StartAsync();

        Assert.Contains("does not list all groups", await RunAsync(_ours, "mirror promote m"));
        Assert.Contains("does not list all groups", await RunAsync(_hosted, $"backup create {Folder}"));
        await RunAsync(_ours, $"restore {Folder} --rename orders=saved --execute");
        Assert.Equal([1L, 1L], (await here.Groups.ListOffsetsAsync("c")).Values.Select(one => one.Offset));

        Task CommitAsync(long offset) => Task.WhenAll(groups.Select(id => there.Groups.AlterOffsetsAsync(
            id, new Dictionary<TopicPartition, OffsetAndMetadata> { [Orders] = new(offset) })));
    }

    [Fact]
    public async Task Source_WithoutTheOptionalRequests_GivesItsRecordsAndNamesTheRest()
    {
        ApiKey[] absent =
        [
            ApiKey.DescribeConfigs, ApiKey.ListGroups, ApiKey.OffsetForLeaderEpoch, ApiKey.DescribeClientQuotas,
            ApiKey.DescribeLogDirs, ApiKey.DescribeCluster,
        ];
        Change((_, response) =>
        {
            (response as DescribeAclsResponse)?.ErrorCode = ErrorCode.UnknownServerError;
            if (response is ApiVersionsResponse versions)
            {
                versions.ApiKeys = versions.ApiKeys.FindAll(api => !absent.Contains((ApiKey)api.ApiKey));
            }
        });

        await RunAsync(_hosted, $"backup create {Folder}");
        string warnings = await RunAsync(_hosted, $"backup create {Folder}");
        string plan = await RunAsync(_ours, $"restore {Folder} --rename orders=saved --execute");
        await _tool.DoAsync($"create m --source {_hosted.BootstrapServers}");
        await _tool.HasAsync("m", "orders", 1);

        Assert.All(absent[..4].Append(ApiKey.DescribeAcls), api => Assert.Contains($"refuses {api}", warnings));
        Assert.Contains("its settings are not saved", plan);
        Assert.Single(await _ours.ReadAllAsync("saved"));
        Assert.Contains("ListGroups", await RunAsync(_ours, "mirror promote m", 1));
        await _tool.DoAsync("promote m --accept-loss");
    }

    [Fact]
    public async Task Restore_UnderLimitsOnConfigs_NamesWhatDoesNotFitBeforeItWrites()
    {
        await RunAsync(_ours, "topics create state keyless large --config max.message.bytes=5000000");
        await _ours.ProduceAsync("state", "k", "v");
        await _ours.ProduceAsync("keyless", null, "v");
        await _ours.ProduceAsync("large", "k", new string('v', 200_000));
        await RunAsync(_ours, "topics alter state --config cleanup.policy=compact");
        await RunAsync(_ours, "topics alter keyless --config cleanup.policy=compact");
        await RunAsync(_ours, $"backup create {Folder}");
        Dictionary<string, long> limits = new() { ["max.message.bytes"] = 100_000 };
        string? firstPolicy = null;
        Change((request, response) =>
        {
            if (request is CreateTopicsRequest { Topics: [var topic] } && response is CreateTopicsResponse result)
            {
                firstPolicy = topic.Configs.Find(one => one.Name == "cleanup.policy")?.Value;
                bool isAbove = topic.Configs.Exists(one => limits.TryGetValue(one.Name, out long limit)
                    && long.Parse(one.Value!, CultureInfo.InvariantCulture) > limit);
                result.Topics[0].ErrorCode = isAbove ? ErrorCode.PolicyViolation : result.Topics[0].ErrorCode;
            }
        });
        string restore = $"restore {Folder} --new-offsets --topics";

        Assert.Contains("allows 100000", await RunAsync(_hosted, $"{restore} large", 1));
        Assert.Contains("refuses max.message.bytes=5000000", await RunAsync(_hosted, $"{restore} keyless --execute"));
        limits["retention.ms"] = int.MaxValue;
        Assert.Contains("cannot continue", await RunAsync(_hosted, $"{restore} state --execute"));
        limits["retention.ms"] = 1000;
        Assert.Equal("compact", firstPolicy);
        Assert.Contains("--accept-loss", await RunAsync(_hosted, $"{restore} state --rename state=s --execute", 1));

        Assert.Single(await _hosted.ReadAllAsync("state"));
        Assert.Single(await _hosted.ReadAllAsync("keyless"));
        await using KafkaAdmin there = _hosted.CreateAdmin();
        Assert.Contains(
            await there.Configs.DescribeAsync(ConfigResource.Topic("keyless")), entry => entry.Value == "compact");
    }

    private void Change(Action<IApiMessage, IApiMessage?> change) =>
        _hosted.Nodes[0].Node!.Listeners[0].Processor.Intercept = async (context, request, handler) =>
        {
            IApiMessage? response = await handler.HandleAsync(context, request);
            change(request, response);
            return response;
        };
}
