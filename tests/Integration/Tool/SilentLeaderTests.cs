using System.Net;
using System.Net.Sockets;
using KRaftSharp.Cli;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>Commands that use several clients, while a broker that they do not need hangs.</summary>
/// <remarks>That broker stays the leader for an hour, and the commands have a timeout of an hour. So a command that
/// waits for it either fails its test by the limit, or gives up the look and lacks its warning.</remarks>
[Trait("Category", "Slow")]
[Trait("Category", "Long")]
public sealed class SilentLeaderTests
{
    private const string Hour = "3600000";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task ProduceAndForKey_OtherLeaderHangs_UseTheRecordsOfTheOneThatResponds()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Nodes = 3,
            Properties = new Dictionary<string, string> { ["broker.session.timeout.ms"] = Hour },
        });
        TestNode silent = cluster.Nodes.First(node => node != cluster.Controller);
        TestNode live = cluster.Nodes.First(node => node != silent);
        await cluster.CreateTopicAsync("numbers", partitions: 3);
        await using KafkaAdmin admin = cluster.CreateAdmin();
        ILookup<int, int> led = (await admin.Topics.DescribeAsync("numbers")).Partitions
            .ToLookup(one => one.LeaderId, one => one.Index);
        Assert.Single(led[silent.Id]);
        string produce = $"produce numbers -p {led[live.Id].Single()}";
        await RunAsync($"{produce} --format hex --key 01", "02");
        await cluster.CreateTopicAsync("empty", partitions: 3);
        ToolRun whole = await RunAsync("partitions for-key empty a");
        int emptyOnLive =
            (await admin.Topics.DescribeAsync("empty")).Partitions.Single(one => one.LeaderId == live.Id).Index;
        silent.Pause();

        ToolRun asked = await RunAsync("partitions for-key numbers a");
        ToolRun unknown = await RunAsync("partitions for-key empty a");
        ToolRun chosen = await RunAsync("partitions for-key empty a --key-format string");
        ToolRun produced = await RunAsync($"{produce} --acks 1 --format string", "text");
        ToolRun unread = await RunAsync($"produce empty -p {emptyOnLive} --acks 1 --format string", "text");

        silent.Resume();
        Assert.Contains("the newest key of topic 'numbers' is binary", asked.Error);
        Assert.Contains("the newest value of topic 'numbers' is binary", produced.Error);
        Assert.Contains("could not be read", unknown.Error);
        Assert.All([whole, asked, chosen, unread], run => Assert.DoesNotContain("could not be read", run.Error));

        Task<ToolRun> RunAsync(string command, string input = "") => DoAsync(live.Address, command, input);
    }

    [Theory]
    [InlineData("", "", true)]
    [InlineData("616c696365", "", true)]
    [InlineData("000000000000002a", "", false)]
    [InlineData("0000000002faf080", " --key-format long", true)]
    public async Task ForKey_SubjectCannotChangeTheBytes_DoesNotAskTheRegistry(
        string storedKey, string options, bool isQuiet)
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await cluster.CreateTopicAsync("orders");
        if (storedKey != "")
        {
            await DoAsync(cluster, $"produce orders --format hex --key {storedKey}", "01");
        }

        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();

        ToolRun run = await DoAsync(
            cluster, $"partitions for-key orders 7 --registry http://{silent.LocalEndpoint}{options}");

        Assert.Equal(isQuiet, run.Error == "");
        Assert.DoesNotContain("registry", run.Error);
        Assert.False(silent.Pending());
    }

    [Fact]
    public async Task ForKey_KeysHaveAnIdAndTheRegistryFails_NamesTheRegistry()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await cluster.CreateTopicAsync("orders");
        await DoAsync(cluster, "produce orders --format hex --key 000000000102", "01");

        ToolRun run = await DoAsync(cluster, "partitions for-key orders 7 --registry no-url");

        Assert.Contains("the schema registry gave no answer", run.Error);
    }

    [Fact]
    public async Task ForKey_PermissionsStayUnknown_WarnsThatItHasReadNoKeys()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        await cluster.CreateTopicAsync("orders");
        await cluster.ProduceAsync("orders", "alice", "tea");
        cluster.Requests.Sweep = async (request, next) =>
        {
            IApiMessage? response = await next();
            if (request.Message is MetadataRequest { IncludeTopicAuthorizedOperations: true })
            {
                ((MetadataResponse)response!).Topics[0].ErrorCode = ErrorCode.UnknownServerError;
            }

            return response;
        };

        ToolRun run = await DoAsync(cluster, "partitions for-key orders bob");

        Assert.Contains("could not be read", run.Error);
    }

    [Fact]
    public async Task LaterClientOfACommand_FirstServerHangs_BeginsWithOneThatHasResponded()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync();
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();
        ClusterWatch watch = new((_, _) => { }, _ => { });

        await ListTopicsAsync(cluster.BootstrapServers);
        await ListTopicsAsync($"{silent.LocalEndpoint},{cluster.BootstrapServers}");

        Assert.False(silent.Pending());

        async Task ListTopicsAsync(string servers)
        {
            AdminOptions options = new() { BootstrapServers = servers, Observer = watch };
            await using KafkaAdmin admin = KafkaAdmin.Create(options);
            await admin.Topics.ListAsync();
        }
    }

    [Fact]
    public async Task Requests_OneBrokerHangs_GoToAllThatHaveResponded()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(3);
        await using KafkaAdmin admin = KafkaAdmin.Create(new() { BootstrapServers = cluster.Nodes[1].Address });
        await admin.Calls.Cluster.RefreshAsync();
        HashSet<string> asked = [];
        using (cluster.Faults.Delay(ApiKey.Metadata, TimeSpan.FromHours(1), nodeId: cluster.Nodes[0].Id))
        {
            await Wait.UntilAsync(async () => await AskAsync() && asked.Count == 2);
            for (int i = 0; i < 20; i++)
            {
                await AskAsync();
            }
        }

        Assert.DoesNotContain(cluster.Nodes[0].Address, asked);

        // This request goes to one broker at a time, so it would wait for one that hangs.
        async Task<bool> AskAsync()
        {
            using BrokerResponse response =
                await admin.Calls.Cluster.SendToAnyAsync(new ListGroupsRequest(), VersionRange.All, Limit);
            asked.Add($"{response.From}");
            return response.Status == ResponseStatus.Ok;
        }
    }

    private static Task<ToolRun> DoAsync(KafkaTestCluster cluster, string command, string input = "") =>
        DoAsync(cluster.BootstrapServers, command, input);

    private static async Task<ToolRun> DoAsync(string servers, string command, string input)
    {
        string[] arguments = $"{command} --timeout-ms {Hour}".Split(' ');
        ToolRun run = await ToolCluster.RunAsync(arguments, servers, input, terminalWidth: null).WaitAsync(Limit);
        Assert.True(run.Code == 0, run.Error);
        return run;
    }
}
