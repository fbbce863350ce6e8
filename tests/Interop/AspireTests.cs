using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using KRaftSharp.Broker.Config;

namespace KRaftSharp.Tests.Interop;

/// <summary>The application model. scripts/check.sh install runs it with Aspire's orchestrator.</summary>
[Trait("Category", "Smoke")]
public sealed class AspireTests
{
    private readonly IDistributedApplicationBuilder _builder =
        DistributedApplication.CreateBuilder(new DistributedApplicationOptions { DisableDashboard = true });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task AddKRaftSharp_Nodes_FormOneClusterAtTheConnectionString(int nodes)
    {
        KRaftSharpResource kafka = _builder.AddKRaftSharp("kafka", port: 9999, nodes)
            .WithDataDirectory("data").WithConfig("num.partitions", "7").Resource;

        NodeConfig[] configs = await Task.WhenAll(_builder.Resources.OfType<ExecutableResource>().Select(ConfigAsync));

        Assert.Equal(
            string.Join(',', configs.Select(config => $"127.0.0.1:{config.Listeners[0].Port}")),
            await kafka.ConnectionStringExpression.GetValueAsync(CancellationToken.None));
        Assert.Equal((nodes, 9999), (configs.Length, configs[0].Listeners[0].Port));
        Assert.Distinct(configs.Select(config => config.MetadataDirectory));
        Assert.All(configs, config => Assert.Equal(
            (nodes, nodes, 7),
            (config.Voters.Count, config.GetInt("offsets.topic.replication.factor"), config.GetInt("num.partitions"))));
    }

    [Fact]
    public void AddKRaftSharp_ManyClusters_ShareNoPort()
    {
        for (int cluster = 0; cluster < 40; cluster++)
        {
            _builder.AddKRaftSharp($"kafka{cluster}", nodes: 3);
        }

        Assert.Distinct(_builder.Resources.SelectMany(resource => resource.Annotations.OfType<EndpointAnnotation>())
            .Select(endpoint => endpoint.Port));
    }

    [Theory]
    [InlineData(null, 2, "nodes")]
    [InlineData(65_536, 1, "port")]
    public void AddKRaftSharp_InvalidArgument_NamesIt(int? port, int nodes, string name) =>
        Assert.Throws<ArgumentOutOfRangeException>(name, () => _builder.AddKRaftSharp("kafka", port, nodes));

    private static async Task<NodeConfig> ConfigAsync(ExecutableResource node)
    {
        CommandLineArgsCallbackContext context = new([]);
        await node.Annotations.OfType<CommandLineArgsCallbackAnnotation>().Single().Callback(context);
        Assert.True(File.Exists((string)context.Args[0]), "The server was not copied to the output directory.");
        Dictionary<string, string> properties = context.Args.Cast<string>().Skip(2).Chunk(2)
            .Select(option => option[1].Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]);
        ServerDefaults.AddTo(properties, "unused");
        return NodeConfig.Parse(properties);
    }
}
