using KRaftSharp.Cli;
using KRaftSharp.Cli.Dev;
using KRaftSharp.Cli.Output;
using KRaftSharp.Client.Configuration;

namespace KRaftSharp.Tests.Unit.Cli.Dev;

/// <summary>The <c>dev</c> commands that start no node.</summary>
public sealed class DevCommandTests : IDisposable
{
    private const string Node = "listeners=PLAINTEXT://127.0.0.1:11,CONTROLLER://127.0.0.1:12\n";

    private readonly string _folder = Portable.NewFolder("kraftsharp-dev-");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("up --nodes 2", "holds a cluster of 1 nodes, not 2")]
    [InlineData("up --separate", "holds a cluster of combined nodes")]
    [InlineData("up --secure", "holds an open cluster")]
    [InlineData("up --fresh --nodes x", "'x' is not a number")]
    [InlineData("up --fresh --nodes 0", "a cluster needs at least one node")]
    [InlineData("up --fresh --nodes 101 --port-step 1", "a cluster has at most 100 nodes")]
    [InlineData("up --fresh --nodes 6 --port-base 9092 --port-step 10000", "ports of 6 nodes exceed 65535")]
    [InlineData("up --fresh --admin-port-base 65535 --port-step 1", "nodes exceed 65535")]
    [InlineData("up --fresh --config missing.properties", "missing.properties")]
    [InlineData("up --port-step 7", "holds a cluster with other ports")]
    [InlineData("add", "the options of this cluster are not known")]
    [InlineData("kill 2", "there is no node 2 in ")]
    [InlineData("logs ../1", "there is no node ../1 in ")]
    [InlineData("resume 1", "node 1 is down")]
    public async Task Command_Impossible_FailsAndKeepsTheCluster(string line, string error)
    {
        Write("1.properties", Node);

        (int code, string output) = await RunAsync(line);

        Assert.Equal(1, code);
        Assert.StartsWith("kraftsharp dev: ", output, StringComparison.Ordinal);
        Assert.Contains(error, output, StringComparison.Ordinal);
        Assert.Equal(["1.properties"], Files());
    }

    [Theory]
    [InlineData("1/photo.png", "up", "is not a node's")]
    [InlineData("1/photo.png", "up --fresh", "is not a node's")]
    [InlineData("security/key", "up --secure --fresh", "is not this cluster's")]
    public async Task Up_FolderOfTheUserHasTheNameOfOurs_LeavesIt(string file, string line, string error)
    {
        Write(file, "");

        Assert.Contains(error, (await RunAsync(line)).Output, StringComparison.Ordinal);
        Assert.Equal([file], Files());
    }

    [Fact]
    public async Task Status_ConfigsEditedByTheUser_ShowsTheLastValuesInTheOrderOfIds()
    {
        Write("10.properties", "listeners=CONTROLLER://127.0.0.1:5\n");
        Write("2.properties", $"\uFEFF{Node}listeners = SASL_SSL://:7\r\nkraftsharp.admin.listeners=http://a:8\r\n");
        Write("admin.properties", "bootstrap.servers=a:1\n");

        Assert.Equal(
            (0, "node 2  kafka 127.0.0.1:7  http://a:8  down\nnode 10  controller 127.0.0.1:5  down\n"),
            await RunAsync("status"));
    }

    [Theory]
    [InlineData("127.0.0.1:11", "127.0.0.1:13", true)]
    [InlineData("127.0.0.1:11", "127.0.0.2:11", true)]
    [InlineData(":11", "127.0.0.1:13", true)]
    [InlineData("127.0.0.1:11", "localhost:11", false)]
    [InlineData("127.0.0.1:11", "127.0.0.1:0", false)]
    [InlineData("0.0.0.0:11", "127.0.0.1:11", false)]
    [InlineData("127.0.0.1:11", "no port", false)]
    public async Task Status_AdvertisedAddress_IsNamedIfTheNodeIsNotThere(string own, string advertised, bool isNamed)
    {
        Write("1.properties", $"listeners=PLAINTEXT://{own}\nadvertised.listeners=plaintext://{advertised}\n");

        (int code, string output) = await RunAsync("status");

        Assert.Equal((0, isNamed), (code, output.Contains(
            $"node 1: warning: advertised.listeners sends the clients of PLAINTEXT to {advertised}, but")));
    }

    // A signal for any of these ids would end this test run.
    [Theory]
    [InlineData("own")]
    [InlineData("0")]
    [InlineData("-1")]
    [InlineData("")]
    public async Task Commands_PidFileOfNoNode_SendNoSignal(string pid)
    {
        Write("1.properties", Node);
        Write("1.pid", pid.Replace("own", $"{Environment.ProcessId}", StringComparison.Ordinal) + "\n");
        DevContext context = new(new ClusterFolder(_folder), new ToolConfiguration(), IsScript: false, default);

        Assert.False(context.IsUp(new NodeFiles(_folder, 1)));
        Assert.Equal((0, "node 1 is down already\n"), await RunAsync("kill 1"));
        Assert.Equal((0, ""), await RunAsync("down"));
        Assert.Equal(["1.properties"], Files());
    }

    [Fact]
    public void Delete_OtherFilesInTheFolder_KeepsThem()
    {
        string[] others = ["2/a", "admin.properties", "admin/a", "security/a", "server/a"];
        foreach (string file in others.Concat(["1.properties", "1/a", "1.log", "1.pid", "cluster-id", "native"]))
        {
            Write(file, "");
        }

        new ClusterFolder(_folder).Delete();

        Assert.Equal(others, Files());
    }

    [Theory]
    [InlineData("c/tier", "own", true)]
    [InlineData("c/tier", "other", false)]
    [InlineData("c-tier", "own", false)]
    public void Delete_StoreOfTheConfig_GoesOnlyIfItIsTheClustersAndInside(string store, string owner, bool isDeleted)
    {
        Write("c/1.properties", $"kraftsharp.remote.storage.url=file://{_folder}/{store}\nlog.dirs={_folder}/c/b\n");
        Write("c/cluster-id", "own\n");
        Write("c/b/meta.properties", "cluster.id=own\n");
        Write($"{store}/kraftsharp/cluster-id", owner);
        Write($"{store}/notes", "");

        new ClusterFolder(Path.Combine(_folder, "c")).Delete();

        Assert.Equal(isDeleted ? ["notes"] : ["cluster-id", "notes"], Files().Select(file => Path.GetFileName(file)));
    }

    [Theory]
    [InlineData("up --port-step 7", "--port-step 10000, not 7")]
    [InlineData("up --controller-port-base 9093", "--controller-port-base 9193, not 9093")]
    [InlineData("up --admin-port-base 8080", "--admin-port-base 9194, not 8080")]
    [InlineData("up --release-version 4.2", "--release-version at its default, not 4.2")]
    [InlineData("add", "only while most controllers are up")]
    public async Task Command_DoesNotFitTheStoredOptions_IsRefused(string line, string error)
    {
        Write("1.properties", Node);
        new PlanOptions(Nodes: 1, PortBase: 9192).Save(new ClusterFolder(_folder));

        Assert.Contains(error, (await RunAsync(line)).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Up_CommentAfterAValueOfTheConfig_Warns()
    {
        Write("lines", "a=1\nb=2 # note\n");

        (_, string output) = await RunAsync($"up --nodes 0 --config {Path.Combine(_folder, "lines")}");

        Assert.Contains("lines, line 2: the # and", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Down_NoCluster_NamesTheFolder() =>
        Assert.Equal((0, $"no cluster in {_folder}\n"), await RunAsync("down"));

    [Fact]
    public void ConfigBlock_AnyLinesInTurn_LeavesOnlyTheLastOnesAndTheEdits()
    {
        string[] texts = ["", "a=1", "a=2\r\nb=3\r\n", "c=4\\", ConfigBlock.Put("d=5\n", "e=6")];
        foreach ((string first, string second) in texts.SelectMany(_ => texts, (first, second) => (first, second)))
        {
            string config = ConfigBlock.Put(ConfigBlock.Put("a=0\n", first) + "edit=1", second);

            Assert.Equal(PropertyFile.Parse($"a=0\nedit=1\n{second}\n"), PropertyFile.Parse(config));
            Assert.Same(config, ConfigBlock.Put(config, second));
        }
    }

    [Fact]
    public void Config_DefaultPlan_HasTheDocumentedPorts()
    {
        ClusterFolder folder = new(_folder);
        ClusterPlan plan = new(3, 9092, 9093, 8080, 10_000) { MoreLines = "a={id} {data}\n" };

        Assert.Equal(
            $"""
            # The paths in this file follow a move of the cluster's directory, which is {folder.ConfigPath}
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@127.0.0.1:19093,2@127.0.0.1:29093,3@127.0.0.1:39093
            listeners=PLAINTEXT://127.0.0.1:19092,CONTROLLER://127.0.0.1:19093
            controller.listener.names=CONTROLLER
            log.dirs={folder.ConfigPath}/1
            offsets.topic.replication.factor=3
            transaction.state.log.replication.factor=3
            transaction.state.log.min.isr=2
            share.coordinator.state.topic.replication.factor=3
            share.coordinator.state.topic.min.isr=2
            min.insync.replicas=2
            default.replication.factor=3
            group.initial.rebalance.delay.ms=0
            kraftsharp.admin.listeners=http://127.0.0.1:18080
            schema.registry.optional.listeners=http://127.0.0.1:18081,http://127.0.0.1:8081
            broker.rack=rack-1
            # The lines of --config:
            a=1 {folder.ConfigPath}

            # The end of --config.

            """,
            plan.ConfigOf(1, folder));
        Assert.Contains("listeners=http://127.0.0.1:28081\n", plan.ConfigOf(2, folder), StringComparison.Ordinal);
        Assert.Contains(
            "listeners=CONTROLLER://127.0.0.1:29093\n", (plan with { IsSeparate = true }).ConfigOf(102, folder),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(9092, "java (pid 71)")]
    [InlineData(50001, "curl (pid 70)")]
    [InlineData(92, null)]
    public void PortOwner_OutputOfLsof_NamesTheProgramAtThisEnd(int port, string? owner) => Assert.Equal(
        owner,
        PortOwner.ParseLsof(
            """
            COMMAND PID USER  FD  TYPE DEVICE SIZE/OFF NODE NAME
            curl     70   me   5u IPv4    0x2      0t0  TCP 127.0.0.1:50001->127.0.0.1:9092 (ESTABLISHED)
            java     71   me  20u IPv6    0x1      0t0  TCP *:9092 (LISTEN)
            """,
            port));

    private void Write(string file, string text)
    {
        string path = Path.Combine(_folder, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }

    private string[] Files() =>
    [
        .. Directory.GetFiles(_folder, "*", SearchOption.AllDirectories)
            .Select(file => Portable.Slashes(Path.GetRelativePath(_folder, file))).Order(StringComparer.Ordinal),
    ];

    private async Task<(int Code, string Output)> RunAsync(string line)
    {
        using StringWriter output = new();
        int code = await Usage.RunAsync(
            Tool.CreateRoot(), ["dev", .. line.Split(' '), "--data", _folder],
            new ToolConfiguration { Output = output, Error = output });
        return (code, Portable.Slashes(Portable.Lines(output)));
    }
}
