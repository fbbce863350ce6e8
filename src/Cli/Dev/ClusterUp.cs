using KRaftSharp.Cli.Server;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Cli.Dev;

/// <summary>The options of <c>dev up</c>.</summary>
/// <param name="Plan">The cluster to create if the folder has none.</param>
/// <param name="HasNodeCount">True if the user has chosen the number of nodes.</param>
internal sealed record UpOptions(
    ClusterPlan Plan, StartOptions Start, bool HasNodeCount, bool IsFresh, bool IsSecure, bool IsNative);

/// <summary><c>dev up</c>: creates the cluster unless it exists, and starts the nodes that are down.</summary>
internal sealed class ClusterUp(DevContext context, UpOptions options)
{
    private const string FreshHint = "(--fresh deletes it and creates a new one)";

    private readonly ClusterFolder _folder = context.Folder;

    public async Task RunAsync()
    {
        bool isNew = options.IsFresh || _folder.ListNodes().Length == 0;
        if (isNew)
        {
            await PrepareNewAsync();
        }
        else
        {
            RequireSameKind();
        }

        _folder.Native.Set(options.IsNative);
        _folder.RunsKafka.Set(options.Start.UsesKafka);
        NodeStarter starter = new(context, options.Start);
        NodeFiles[] stopped;
        try
        {
            if (isNew)
            {
                WriteConfigs();
            }

            stopped = Array.FindAll(_folder.ListNodes(), node => !context.IsUp(node));
            await starter.RequireFreePortsAsync(stopped);
        }
        catch (DevException) when (isNew)
        {
            _folder.DeleteConfigs(); // so that a retry can use other options
            throw;
        }

        await starter.StartAsync(stopped);
        ClusterStatus.Print(context);
        if (_folder.Secure.IsSet)
        {
            await new SecureExamples(_folder, options.Start.Timeout, context.Cancellation).AddAsync();
            ClientLines.Print(_folder, context.Tool, context.Io.Output);
        }
    }

    private async Task PrepareNewAsync()
    {
        options.Plan.Validate();
        DevException.ThrowIf(
            _folder.ConfigPath.AsSpan().ContainsAny(",\\\r\n"),
            $"log.dirs cannot name {_folder.Name}: choose a folder without commas and backslashes with --data");
        if (options.IsFresh)
        {
            await new NodeStopper(context).DownAsync();
            _folder.Delete();
        }

        // The next --fresh would delete such a folder.
        foreach (NodeFiles node in options.Plan.NodeIds.Select(_folder.Node))
        {
            DevException.ThrowIf(
                Directory.Exists(node.LogDirectory) && !node.IsFormatted
                    && Directory.EnumerateFiles(node.LogDirectory, "*", SearchOption.AllDirectories).Any(),
                $"{node.LogDirectory} exists and is not a node's: move it away, or choose another folder with --data");
        }

        Directory.CreateDirectory(_folder.FullPath);
    }

    private void RequireSameKind()
    {
        NodeFiles[] nodes = _folder.ListNodes();
        int brokers = nodes.Count(node => node.Id <= NodeFiles.MaxBrokerId);
        DevException.ThrowIf(
            options.HasNodeCount && brokers != options.Plan.Nodes,
            $"{_folder.Name} holds a cluster of {brokers} nodes, not {options.Plan.Nodes} {FreshHint}");
        DevException.ThrowIf(
            options.Plan.IsSeparate && brokers == nodes.Length,
            $"{_folder.Name} holds a cluster of combined nodes {FreshHint}");
        DevException.ThrowIf(
            options.IsSecure && !_folder.Secure.IsSet,
            $"{_folder.Name} holds an open cluster (--fresh deletes it; docs/security.md shows how to secure it with "
            + "its data)");
    }

    // The configs get their names last, because they make the folder a cluster.
    private void WriteConfigs()
    {
        if (options.IsSecure || _folder.Secure.IsSet)
        {
            new ClusterSecrets(_folder).Create();
        }

        NodeFiles[] nodes = [.. options.Plan.NodeIds.Select(_folder.Node)];
        Array.ForEach(nodes, node => File.WriteAllText(Draft(node), options.Plan.ConfigOf(node.Id, _folder)));
        File.WriteAllText(_folder.ClusterIdFile, $"{StorageRandomUuidCommand.Next()}\n");
        Array.ForEach(nodes, node => HeldFiles.Replace(Draft(node), node.Config));

        static string Draft(NodeFiles node) => node.LogDirectory + ".new";
    }
}
