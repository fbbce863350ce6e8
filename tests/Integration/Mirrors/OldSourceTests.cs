using System.Collections.Concurrent;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Mirrors;

/// <summary>A source that offers the mirror only the API versions of an older Kafka.</summary>
[Trait("Category", "Slow")]
public sealed class OldSourceTests
{
    // Kafka 2.1 has no topic ids. All of these only read.
    private static readonly Dictionary<ApiKey, short> Versions = new()
    {
        [ApiKey.ApiVersions] = 2,
        [ApiKey.Metadata] = 7,
        [ApiKey.Fetch] = 10,
        [ApiKey.ListOffsets] = 4,
        [ApiKey.OffsetForLeaderEpoch] = 2,
        [ApiKey.DescribeConfigs] = 2,
        [ApiKey.DescribeLogDirs] = 1,
        [ApiKey.DescribeAcls] = 1,
        [ApiKey.ListGroups] = 2,
        [ApiKey.OffsetFetch] = 5,
    };

    private readonly ConcurrentBag<IApiMessage> _requests = [];

    [Fact]
    public async Task Mirror_OfKafka21_CopiesRecordsAndOffsetsAndOnlyReads()
    {
        await using KafkaTestCluster source = await KafkaTestCluster.StartAsync();
        await using KafkaTestCluster ours = await KafkaTestCluster.StartAsync();
        await using KafkaAdmin there = source.CreateAdmin(), here = ours.CreateAdmin();
        using MirrorTool tool = new(ours);
        source.Nodes[0].Node!.Listeners[0].Processor.Intercept =
            (context, request, handler) => AsOldKafkaAsync(Versions, context, request, handler);
        await source.CreateTopicAsync("orders");
        await source.ProduceAsync("orders", "k", "v");

        await tool.DoAsync($"create old --source PLAINTEXT://{source.BootstrapServers}/");
        await tool.HasAsync("old", "orders", 1);
        await ours.Nodes[0].StopAsync();
        await source.ProduceAsync("orders", "k", "after a restart");
        await ours.Nodes[0].StartAsync();
        await tool.HasAsync("old", "orders", 2);
        Assert.Equal(["orders"], source.Nodes[0].Node!.Image.Topics.ByName.Keys);
        Dictionary<TopicPartition, OffsetAndMetadata> offsets = new() { [new("orders", 0)] = new(1) };
        (await there.Groups.AlterOffsetsAsync("g", offsets)).ThrowIfAnyFailed();
        await tool.DoAsync("promote old");

        Assert.Equal(offsets, await here.Groups.ListOffsetsAsync("g"));
        Assert.DoesNotContain(_requests, request => request is MetadataRequest { AllowAutoTopicCreation: true });
        Assert.Equal(Versions.Keys.Order(), _requests.Select(request => request.Key).Distinct().Order());
    }

    [Fact]
    public async Task Promotion_OneBrokerOfTheSourceOmitsTheValidation_CopiesIt()
    {
        const string Key = "kraftsharp.schema.validation";
        await using KafkaTestCluster source = await KafkaTestCluster.StartAsync(new TestClusterOptions { Nodes = 2 });
        await using KafkaTestCluster ours = await KafkaTestCluster.StartAsync();
        await using KafkaAdmin there = source.CreateAdmin(), here = ours.CreateAdmin();
        using MirrorTool tool = new(ours);
        await source.CreateTopicAsync("orders");
        await there.Configs.AlterAsync(ConfigResource.Topic("orders"), [ConfigChange.Set(Key, "report")]);

        // The first node is the old one, and each request that any broker could serve gets its response.
        foreach ((int index, TestNode node) in source.Nodes.Index())
        {
            node.Node!.Listeners[0].Processor.Intercept = async (context, request, handler) =>
            {
                IApiMessage? response = await handler.HandleAsync(context, request);
                bool isOld = index == 0
                    || request is DescribeConfigsRequest { Resources: [{ ConfigurationKeys: null }] };
                (response as DescribeConfigsResponse)?.Results.ForEach(
                    result => result.Configs.RemoveAll(config => isOld && config.Name == Key));
                return response;
            };
        }

        await tool.DoAsync($"create old --source {source.BootstrapServers}");
        await tool.HasAsync("old", "orders", 0);
        await tool.DoAsync("promote old");

        Assert.Contains(await here.Configs.DescribeAsync(ConfigResource.Topic("orders")), one => one.Name == Key);
    }

    // Version 0 is Kafka 3.9, or a proxy before a newer one. Only the latter has a share group.
    [Theory]
    [InlineData(0, "share")]
    [InlineData(1, "classic share")]
    public async Task Mirror_ByTheHeartbeatVersion_AsksOnlyForGroupsThatCanHaveConfigs(short version, string asked)
    {
        await using KafkaTestCluster source = await KafkaTestCluster.StartAsync();
        await using KafkaTestCluster ours = await KafkaTestCluster.StartAsync();
        await using KafkaAdmin there = source.CreateAdmin();
        using MirrorTool tool = new(ours);
        source.Nodes[0].Node!.Listeners[0].Processor.Intercept = (context, request, handler) =>
            AsOldKafkaAsync(new() { [ApiKey.ConsumerGroupHeartbeat] = version }, context, request, handler);
        await source.CreateTopicAsync("orders");
        Dictionary<TopicPartition, OffsetAndMetadata> offsets = new() { [new("orders", 0)] = new(0) };
        Dictionary<TopicPartition, long> starts = new() { [new("orders", 0)] = 0 };
        (await there.Groups.AlterOffsetsAsync("classic", offsets)).ThrowIfAnyFailed();
        (await there.ShareGroups.AlterOffsetsAsync("share", starts)).ThrowIfAnyFailed();

        await tool.DoAsync($"create old --source {source.BootstrapServers}");
        await tool.DoAsync("promote old");

        IEnumerable<string> groups = _requests.OfType<DescribeConfigsRequest>().SelectMany(one => one.Resources)
            .Where(one => one.ResourceType == (sbyte)ConfigResourceType.Group).Select(one => one.ResourceName);
        Assert.Equal(asked.Split(' '), groups.Distinct().Order());
    }

    private async ValueTask<IApiMessage?> AsOldKafkaAsync(
        Dictionary<ApiKey, short> versions, RequestContext context, IApiMessage request, IRequestHandler handler)
    {
        if (context.ClientId != "kraftsharp-mirror")
        {
            return await handler.HandleAsync(context, request);
        }

        _requests.Add(request);
        return request is not ApiVersionsRequest ? await handler.HandleAsync(context, request) : new ApiVersionsResponse
        {
            ApiKeys = [.. ApiTable.All.Select(api => new ApiVersionsResponse.ApiVersion
            {
                ApiKey = (short)api.Key,
                MaxVersion = versions.GetValueOrDefault(api.Key, api.HighestVersion),
            })],
        };
    }
}
