using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Client.Admin;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Raft.Recovery;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Integration.Hosting;

/// <summary>The procedure for a majority that is lost for good. Nodes 1 to 3 are controllers, and 4 is a broker.
/// </summary>
[Trait("Category", "Slow")]
public sealed class QuorumRecoveryTests : IAsyncLifetime
{
    private const string ClusterId = "MkU3OEVBNTcwNTJENDM2Qk";
    private const int BrokerId = 4;
    private static readonly int[] Voters = [1, 2, 3];

    private readonly string _root = Directory.CreateTempSubdirectory("kraftsharp-test-").FullName;
    private readonly int[] _ports = [.. Enumerable.Range(0, BrokerId + 1).Select(_ => TestServer.FreePort())];
    private readonly Dictionary<int, KafkaServer> _running = [];
    private readonly DiskStorage _disk = new();
    private Exception? _fault;
    private bool _isDynamic;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Directory.Delete(_root, recursive: true);
        Assert.Null(_fault);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(BrokerId)]
    public async Task StaticVoters_NewVotersStartWithoutTheSurvivor_KeepTopicsAndRecords(int survivor)
    {
        string copy = await LoseVotersAsync(survivor);
        foreach (int voter in Voters)
        {
            await RecoverAsync(voter, copy);
        }

        await StartAsync(2, 3, BrokerId);
        await StartAsync(1);

        await AssertRecordsAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(BrokerId)]
    public async Task DynamicVoters_OneCopySurvives_KeepTopicsAndRecordsAndGrowAgain(int survivor)
    {
        _isDynamic = true;
        await RecoverAsync(1, await LoseVotersAsync(survivor));

        await StartAsync(1, 2, BrokerId);

        await AssertRecordsAsync();
        await ChangeVoterAsync(2, $"add-voter 2 --listener CONTROLLER=127.0.0.1:{_ports[2]}");
        await using KafkaAdmin admin = KafkaAdmin.Create(new() { BootstrapServers = $"127.0.0.1:{_ports[BrokerId]}" });
        Assert.Equal([1, 2], (await admin.Quorum.DescribeAsync()).Voters.Select(voter => voter.Id));
    }

    [Fact]
    public async Task DynamicVoters_DiskIsReplaced_ToolSwapsTheVoterWithoutDirectoryIds()
    {
        _isDynamic = true;
        await StartClusterAsync();
        await StopAsync(3);
        Directory.Delete(DirectoryOf(3), recursive: true);
        StorageFormatter.Format(_disk, ConfigOf(3), Blank);
        await StartAsync(3);

        await ChangeVoterAsync(3, "remove-voter 3");
        await ChangeVoterAsync(3, $"add-voter 3 --listener CONTROLLER=127.0.0.1:{_ports[3]}");

        await AssertRecordsAsync();
    }

    [Fact]
    public async Task Recovery_PlanOrRejection_ChangesNothingAndExecutionKeepsTheOldFiles()
    {
        _isDynamic = true;
        string copy = await LoseVotersAsync(survivor: 1);
        string[] before = FilesOf(LogOf(1));

        await StorageRecovery.RunAsync(_disk, ConfigOf(1), from: null, executes: false);
        await RejectsAsync("holds no metadata", 2, from: null);
        await RejectsAsync("is no metadata log", 2, _root);
        await RejectsAsync("is no controller", BrokerId, from: null);
        Assert.Equal(before, FilesOf(LogOf(1)));

        RecoveryPlan plan = await RecoverAsync(1, from: null);
        Assert.Equal(before, FilesOf(plan.Kept));
        await RejectsAsync("is newer than", 1, copy);

        Directory.Delete(DirectoryOf(3), recursive: true);
        StorageFormatter.Format(_disk, ConfigOf(3), Blank with { ClusterId = "AAAAAAAAAAAAAAAAAAABAQ" });
        await RejectsAsync("belongs to cluster", 3, LogOf(1));
        await StartAsync(1);
        await RejectsAsync("is locked", 1, from: null);
    }

    [Fact]
    public async Task Recover_CopyOfASecondFounding_IsRefusedButTakesTheOlderLog()
    {
        await StartClusterAsync();
        await StopAsync();
        string older = $"{_root}/older";
        Directory.Move(LogOf(1), older);
        Array.ForEach([.. Voters, BrokerId], node => Directory.Delete(DirectoryOf(node), recursive: true));
        await StartClusterAsync();
        await StopAsync();

        RecoveryPlan plan = await RecoverAsync(1, older);

        Assert.NotNull(plan.History);
        await RejectsAsync("has a newer history", 1, LogOf(2));
    }

    private StorageFormat Blank => new(ClusterId, Bootstrap.LatestProduction) { HasNoInitialControllers = _isDynamic };

    private static string[] FilesOf(string folder) =>
    [
        .. Directory.GetFiles(folder).Order(StringComparer.Ordinal)
            .Select(file => $"{Path.GetFileName(file)} {Convert.ToBase64String(File.ReadAllBytes(file))}"),
    ];

    private async Task StartClusterAsync()
    {
        string first = string.Join(',', Voters.Select(id => $"{id}@127.0.0.1:{_ports[id]}:{new Uuid(7, id)}"));
        foreach (int voter in Voters)
        {
            StorageFormatter.Format(_disk, ConfigOf(voter), new(ClusterId, Bootstrap.LatestProduction)
            {
                InitialControllers = _isDynamic ? DynamicVoter.ParseList(first) : null,
            });
        }

        StorageFormatter.Format(_disk, ConfigOf(BrokerId), Blank);
        await StartAsync(1, 2, 3, BrokerId);
        Assert.Equal(0, (await ToolAsync("topics create orders -p 1 -r 1")).Code);
        Assert.Equal(0, (await ToolAsync("produce orders", "before\n")).Code);
    }

    /// <summary>Writes a record, stops all nodes, and gives all voters except the survivor empty disks.</summary>
    /// <returns>A copy of the survivor's metadata log.</returns>
    private async Task<string> LoseVotersAsync(int survivor)
    {
        await StartClusterAsync();
        await StopAsync(BrokerId);

        // The procedure takes the newest copy, so the surviving voter must not be behind the broker.
        long end = (await StorageRecovery.RunAsync(_disk, ConfigOf(BrokerId), null, executes: false)).End.EndOffset;
        await Wait.UntilAsync(() => Task.FromResult(_running[1].Node.Quorum.LogEndOffset >= end));
        await StopAsync();
        foreach (int lost in Voters.Where(voter => voter != survivor))
        {
            Directory.Delete(DirectoryOf(lost), recursive: true);
            StorageFormatter.Format(_disk, ConfigOf(lost), Blank);
        }

        string copy = Directory.CreateDirectory($"{_root}/copy").FullName;
        Array.ForEach(Directory.GetFiles(LogOf(survivor)), file => File.Copy(file, $"{copy}/{Path.GetFileName(file)}"));
        return copy;
    }

    /// <summary>Waits until the node has caught up as an observer, and then runs the command once.</summary>
    private async Task ChangeVoterAsync(int node, string command)
    {
        await using KafkaAdmin admin = KafkaAdmin.Create(new() { BootstrapServers = $"127.0.0.1:{_ports[BrokerId]}" });
        await Wait.UntilAsync(async () => await admin.Quorum.DescribeAsync() is { HighWatermark: > 0 } quorum
            && quorum.Observers.Any(one => one.Id == node && one.LogEndOffset >= quorum.HighWatermark));
        ToolRun run = await ToolAsync($"quorum {command}");
        Assert.True(run.Code == 0, run.Error);
    }

    private async Task AssertRecordsAsync()
    {
        Assert.Equal(0, (await ToolAsync("produce orders", "after\n")).Code);
        Assert.Equal("before\nafter\n", (await ToolAsync("consume orders --from-beginning -e")).Output);
    }

    private Task<RecoveryPlan> RecoverAsync(int node, string? from) =>
        StorageRecovery.RunAsync(_disk, ConfigOf(node), from, executes: true);

    private async Task RejectsAsync(string text, int node, string? from) => Assert.Contains(
        text, (await Assert.ThrowsAsync<NodeConfigException>(() => RecoverAsync(node, from))).Message,
        StringComparison.Ordinal);

    private Task<ToolRun> ToolAsync(string command, string input = "") => ToolCluster.RunAsync(
        [.. command.Split(' '), "--timeout-ms", "60000"], $"127.0.0.1:{_ports[BrokerId]}", input, terminalWidth: null);

    private Task StartAsync(params int[] nodes) => Task.WhenAll(nodes.Select(node =>
    {
        _running[node] = new KafkaServer(ConfigOf(node), NullLoggerFactory.Instance, error => _fault = error);
        return _running[node].StartAsync();
    })).WaitAsync(TimeSpan.FromMinutes(2));

    /// <summary>Stops one node or all, the broker first.</summary>
    private async Task StopAsync(int? only = null)
    {
        foreach (int node in _running.Keys.Where(node => node == (only ?? node)).OrderDescending().ToArray())
        {
            await _running[node].DisposeAsync();
            _running.Remove(node);
        }
    }

    private string DirectoryOf(int node) => $"{_root}/{node}";

    private string LogOf(int node) => $"{DirectoryOf(node)}/__cluster_metadata-0";

    private NodeConfig ConfigOf(int node) => NodeConfig.Parse(new Dictionary<string, string>
    {
        ["process.roles"] = node == BrokerId ? "broker" : "controller",
        ["node.id"] = $"{node}",
        ["listeners"] = $"{(node == BrokerId ? "PLAINTEXT" : "CONTROLLER")}://127.0.0.1:{_ports[node]}",
        ["controller.listener.names"] = "CONTROLLER",
        [_isDynamic ? "controller.quorum.bootstrap.servers" : "controller.quorum.voters"] =
            string.Join(',', Voters.Select(id => $"{(_isDynamic ? "" : $"{id}@")}127.0.0.1:{_ports[id]}")),
        ["log.dirs"] = DirectoryOf(node),
    });
}
