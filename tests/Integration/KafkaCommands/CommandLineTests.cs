using System.Diagnostics;
using System.Text;
using KRaftSharp.Cli.KafkaCommands;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.KafkaCommands;

/// <summary>The behaviour that no recording shows: links, the server, and random input.</summary>
[Trait("Category", "Slow")]
public sealed class CommandLineTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("kraftsharp-commands-").FullName;
    private readonly Prng _random = new(1);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Names_ForLinks_AreTheCommands() => Assert.Equal(
        KafkaTools.Names, File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "KafkaCommands", "names.txt")));

    [Fact]
    public async Task Configs_ListenerNameInCapitals_IsStoredWithAWarning()
    {
        await using TestServer node = await TestServer.StartAsync();
        string alter = $"kafka-configs --bootstrap-server 127.0.0.1:{node.ClientPort} --alter --broker 1 --add-config";

        ToolRun wrong = await CommandCluster.RunAsync($"{alter} listener.name.PLAINTEXT.max.connections=99");
        ToolRun right = await CommandCluster.RunAsync($"{alter} listener.name.plaintext.max.connections=99");

        Assert.Equal((0, right.Output), (wrong.Code, wrong.Output));
        Assert.Contains("in lower case", wrong.Error);
        Assert.Equal((0, ""), (right.Code, right.Error));
    }

    [Fact]
    public async Task ServerStart_ThroughALink_ServesTheFormattedUserUntilServerStop()
    {
        Require.Linux("the list of processes in /proc");
        // No other node on this machine has this id.
        int id = 1_000_000_000 + Environment.ProcessId;
        (int port, int controller) = (TestServer.FreePort(), TestServer.FreePort());
        await File.WriteAllTextAsync($"{_folder}/config", $"""
            process.roles=broker,controller
            node.id={id}
            controller.quorum.voters={id}@127.0.0.1:{controller}
            listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller}
            controller.listener.names=CONTROLLER
            log.dirs={_folder}/data
            """);
        await File.WriteAllTextAsync($"{_folder}/users", "--add-scram\r\nSCRAM-SHA-512=[name=alice,password=x]\r\n");
        await CommandCluster.RunAsync($"kafka-storage format -t x -c {_folder}/config @{_folder}/users");
        string link = $"{_folder}/kafka-server-start.sh";
        File.CreateSymbolicLink(link, Path.Combine(AppContext.BaseDirectory, "kraftsharp"));
        using Process server = Process.Start(
            new ProcessStartInfo(link, [$"{_folder}/config", "--override", "broker.rack=west"])
            {
                RedirectStandardOutput = true,
                Environment = { ["DOTNET_ROOT"] = Path.GetFullPath($"{typeof(object).Assembly.Location}/../../../..") },
            })!;
        try
        {
            string bootstrap = $"--bootstrap-server 127.0.0.1:{port}";
            ToolRun users = await CommandCluster.RunAsync($"kafka-configs {bootstrap} --describe --user alice");
            Assert.Contains("'alice' are SCRAM-SHA-512=iterations=4096", users.Output);
            await Wait.UntilAsync(async () =>
                (await CommandCluster.RunAsync($"kafka-cluster list-endpoints {bootstrap}")).Output.Contains("west"));

            ToolRun stop = await CommandCluster.RunAsync($"kafka-server-stop --node-id={id}");

            Assert.Equal(new ToolRun(0, "", ""), stop);
            await server.WaitForExitAsync().WaitAsync(Wait.Timeout);
            Assert.Equal(0, server.ExitCode);
        }
        finally
        {
            server.Kill();
            await server.WaitForExitAsync();
        }
    }

    [Fact]
    public async Task Commands_BrokerStopped_NameTheCause()
    {
        await using TestServer node = await TestServer.StartAsync(("offsets.topic.replication.factor", "1"));
        string bootstrap = $"--bootstrap-server 127.0.0.1:{node.ClientPort}";
        await using (await TestServer.StartBrokerAsync(2, node))
        {
            await CommandCluster.RunAsync($"kafka-topics {bootstrap} --create --topic lost --replica-assignment 2");
            await CommandCluster.RunAsync($"kafka-topics {bootstrap} --create --topic few --replica-assignment 1:2 "
                + "--config min.insync.replicas=2");
        }

        await Wait.UntilAsync(async () => (await CommandCluster.RunAsync(
            $"kafka-topics {bootstrap} --describe --unavailable-partitions")).Output.Contains("lost"));

        ToolRun reset = await CommandCluster.RunAsync(
            $"kafka-consumer-groups {bootstrap} --reset-offsets --group g --topic lost --to-earliest --dry-run");
        Assert.Contains("The partitions \"lost-0\" have no leader", reset.Output);

        ToolRun send = await CommandCluster.RunAsync(
            $"kafka-console-producer {bootstrap} --topic few --sync --command-property retry.backoff.max.ms=1 "
            + "--retry-backoff-ms 1", "a\n").WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Contains("fewer in-sync replicas than required", send.Error);
    }

    [Fact]
    public void Parse_RandomWords_SucceedsOrExplains()
    {
        foreach (KafkaCommand command in KafkaTools.Names.Select(KafkaTools.Create))
        {
            string[] parts = [.. command.Syntax.Split('\n').Select(line => line.Split(' ', ',')[0] + " "), "-", "="];
            for (int i = 0; i < 100; i++)
            {
                AssertExplained(() => command.Parse(RandomText(parts).Split(' ')).CheckRequired());
            }
        }
    }

    [Fact]
    public void LinesAndPlans_RandomText_AreReadOrExplained()
    {
        LineFormat format = new(new() { ["parse.key"] = "true", ["parse.headers"] = "true", ["null.marker"] = "N" });
        string[] values = ["1", "null", "\"a\"", "[1]", "[null]", "[]", "{}", "1e99", "["];
        for (int i = 0; i < 500; i++)
        {
            File.WriteAllText($"{_folder}/plan", $$"""
                {"partitions":[{"topic":"a","partition":0,"replicas":{{Pick(values)}},"log_dirs":{{Pick(values)}}}]}
                """);
            AssertExplained(() => ReassignmentFile.Read($"{_folder}/plan"));
            AssertExplained(() => format.Parse("t", Encoding.UTF8.GetBytes(RandomText(["\t", ",", ":", "N", "é"])), i));
        }
    }

    [Fact]
    public async Task DumpLog_DamagedFiles_EndWithOutputOrAMessage()
    {
        string[] decoders = ["--print-data-log", "--offsets-decoder", "--cluster-metadata-decoder"];
        for (int i = 0; i < 150; i++)
        {
            foreach (string file in Directory.GetFiles(Path.Combine(Scenario.Cases, "files")).Order())
            {
                byte[] bytes = await File.ReadAllBytesAsync(file);
                bytes[_random.Below(bytes.Length)] = (byte)_random.Below(256);
                await File.WriteAllBytesAsync(Path.Combine(_folder, Path.GetFileName(file)), bytes);
            }

            ToolRun run = await CommandCluster.RunAsync(
                $"kafka-dump-log {Pick(decoders)} --files {string.Join(',', Directory.GetFiles(_folder).Order())}");
            Assert.True(run.Code == 0 ? run.Output.Contains(".timeindex") : run.Error != "");
        }
    }

    private static void AssertExplained(Action parse) =>
        Assert.True(Record.Exception(parse) is null or CommandException or FormatException);

    private string Pick(string[] parts) => parts[_random.Below(parts.Length)];

    private string RandomText(string[] parts) =>
        string.Concat(Enumerable.Range(0, _random.Below(10)).Select(_ => Pick(parts)));
}
