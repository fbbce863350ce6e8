using KRaftSharp.Broker.Formatting;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Hosting;

/// <summary>Combined nodes with config files and dynamic voters. The CLI reaches them at the plaintext listener CLIENT.
/// They are formatted with the SCRAM user "node".</summary>
internal sealed class FileCluster : IAsyncDisposable
{
    public const string Modules = "org.apache.kafka.common.security.";

    public FileCluster(int count)
    {
        Nodes = [.. Enumerable.Range(1, count).Select(id => new FileNode(id, $"{Folder}/{id}"))];
        string controllers = string.Join(',', Nodes.Select(node => $"127.0.0.1:{node.ControllerPort}"));
        foreach (FileNode node in Nodes)
        {
            Directory.CreateDirectory(node.Folder);
            node.Edit($"""
                process.roles=broker,controller
                node.id={node.Id}
                log.dirs={node.Folder}/data
                listeners={ListenersOf(node)}
                listener.security.protocol.map=CLIENT:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT
                inter.broker.listener.name=BROKERS
                controller.listener.names=CONTROLLER
                controller.quorum.bootstrap.servers={controllers}
                offsets.topic.replication.factor={count}
                connection.failed.authentication.delay.ms=1
                kraftsharp.silence.timeout.ms=0
                """);
        }
    }

    public string Folder { get; } = Portable.NewFolder("kraftsharp-test-");

    public FileNode[] Nodes { get; }

    public string LogOutput =>
        string.Join('\n', Nodes.SelectMany(node => node.Lines.TakeLast(8).Select(line => $"{node.Id}: {line}")));

    public static string ListenersOf(FileNode node) => $"CLIENT://127.0.0.1:{node.ClientPort},"
        + $"BROKERS://127.0.0.1:{node.BrokerPort},CONTROLLER://127.0.0.1:{node.ControllerPort}";

    /// <summary>Returns the lines with which the nodes log in to each other with a SASL mechanism.</summary>
    /// <param name="entry">The JAAS entry.</param>
    public static string Sasl(string mechanism, string entry) => $"""
        sasl.enabled.mechanisms={mechanism}
        sasl.mechanism.inter.broker.protocol={mechanism}
        sasl.mechanism.controller.protocol={mechanism}
        listener.name.brokers.{mechanism.ToLowerInvariant()}.sasl.jaas.config={entry}
        listener.name.controller.{mechanism.ToLowerInvariant()}.sasl.jaas.config={entry}
        """;

    public static string Scram(string mechanism, string password = "secret") =>
        Sasl(mechanism, $"{Modules}scram.ScramLoginModule required username=node password={password};");

    public void Edit(string lines) => Array.ForEach(Nodes, node => node.Edit(lines));

    /// <summary>Begins the quorum with the first node, and adds the others as voters.</summary>
    public async Task FoundAsync()
    {
        Require.Scram();
        StorageFormat format = new(
            "files",
            [
                .. Bootstrap.LatestProduction, ScramArgument.Of(ScramAlgorithm.Sha256, "node", "secret"),
                ScramArgument.Of(ScramAlgorithm.Sha512, "node", "secret"),
            ]);
        foreach (FileNode node in Nodes)
        {
            StorageFormatter.Format(
                new DiskStorage(), node.ReadConfig(),
                format with { IsStandalone = node.Id == 1, HasNoInitialControllers = node.Id > 1 });
        }

        await StartAsync();
        foreach (FileNode node in Nodes.Skip(1))
        {
            await UntilAsync($"quorum add-voter {node.Id} --listener CONTROLLER=127.0.0.1:{node.ControllerPort}");
        }
    }

    public Task StartAsync() => ServingAsync(Task.WhenAll(Nodes.Select(node => node.StartAsync())));

    /// <summary>Waits for starts, and adds the log output to a timeout.</summary>
    public async Task ServingAsync(Task starts)
    {
        await Wait.UntilAsync(() => starts.IsCompleted, () => LogOutput);
        await starts;
    }

    public Task KillAsync() => Task.WhenAll(Nodes.Select(node => node.KillAsync()));

    /// <summary>Runs a command line without quotes.</summary>
    public Task<ToolRun> RunAsync(string line, string input = "") => ToolCluster.RunLineAsync(
        line, string.Join(',', Nodes.Select(node => $"127.0.0.1:{node.ClientPort}")), input);

    /// <summary>Runs a command once, and expects it to succeed.</summary>
    public async Task<ToolRun> SucceedAsync(string line)
    {
        ToolRun run = await RunAsync(line);
        Assert.True(run.Code == 0, $"{run}\n{LogOutput}");
        return run;
    }

    /// <summary>Repeats a command until it succeeds, or until its result is as wanted.</summary>
    /// <remarks>Use it only to wait for a state. It would forgive a wrong answer of the command under test.</remarks>
    public async Task<ToolRun> UntilAsync(string line, Func<ToolRun, bool>? isWanted = null)
    {
        ToolRun? run = null;
        await Wait.UntilAsync(
            async () => (run = await RunAsync(line)) is { } last && (isWanted?.Invoke(last) ?? last.Code == 0),
            () => $"{run}\n{LogOutput}", line);
        return run!;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        Directory.Delete(Folder, recursive: true);
    }
}
