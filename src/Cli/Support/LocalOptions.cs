using System.CommandLine;
using KRaftSharp.Cli.Dev;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Server;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Cli.Support;

/// <summary>The options that choose the files of this machine for a support bundle.</summary>
internal sealed class LocalOptions
{
    private const string PackageConfig = "/etc/kraftsharp/server.properties";
    private const string ImageConfig = "/opt/kafka/config/server.properties";

    private readonly Option<string[]> _configs = new("--config", "-c")
    {
        Description = "Add a node's server.properties, and its stored events and quorum state; repeatable (default: "
            + "that of the Debian package or the image)",
        HelpName = "FILE",
    };

    private readonly Option<string[]> _logs = new("--log")
    {
        Description = "Add a server log, or - for standard input; repeatable (default: the Debian package's journal)",
        HelpName = "FILE",
    };

    private readonly Option<string?> _data = new("--data")
    {
        Description = "Add the files of the local cluster or the single node in this directory (default: ./data and "
            + "./data/server, unless you specify a cluster)",
        HelpName = "DIR",
    };

    public void AddTo(Command command) => Array.ForEach<Option>([_configs, _logs, _data], command.Options.Add);

    public Task AddAsync(ToolContext context, LocalFiles files)
    {
        files.AddVersion();
        string[] configs = context.Value(_configs) is [_, ..] given
            ? given
            : Array.FindAll([PackageConfig, ImageConfig], File.Exists);
        string[] logs = context.Value(_logs) ?? [];
        return Task.WhenAll(
        [
            .. Directories(context).SelectMany(directory => AddDirectory(files, directory)),
            .. configs.Select(path => files.AddNodeAsync(path, TextFile.ReadProperties)),
            .. logs.Select(path => path == "-"
                ? files.AddLogAsync("standard input", () => context.Configuration.InputStream)
                : files.AddLogAsync(path)),
            .. logs is [] && configs.Contains(PackageConfig)
                ? [files.AddOutputAsync("journalctl", "--unit=kraftsharp", "--lines=50000", "--output=cat", "--quiet")]
                : Array.Empty<Task>(),
        ]);
    }

    private static Task[] AddDirectory(LocalFiles files, string directory) =>
        new ClusterFolder(directory).ListNodes() is [_, ..] nodes
            ? [.. nodes.Select(node => Task.WhenAll(
                files.AddNodeAsync(node.Config, TextFile.ReadProperties), files.AddLogAsync(node.Log)))]
            : [files.AddStateAsync(directory)];

    private string[] Directories(ToolContext context)
    {
        if (context.Value(_data) is { } given)
        {
            return [given];
        }

        // The files of a local cluster would mislead in the report about another cluster.
        string cluster = context.Variable("KRAFTSHARP_DATA") ?? "data";
        if (!context.UsesLocalCluster)
        {
            return context.Servers == new ClusterSecrets(new ClusterFolder(cluster)).BootstrapServers ? [cluster] : [];
        }

        string[] clusters = new ClusterFolder(cluster).ListNodes() is [] ? [] : [cluster];
        return Directory.Exists(ServerCommand.DefaultData) ? [.. clusters, ServerCommand.DefaultData] : clusters;
    }
}
