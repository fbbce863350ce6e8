using KRaftSharp.Cli.Server;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Cli.Dev;

/// <summary>The options of <c>dev up</c>.</summary>
internal sealed record UpOptions(PlanOptions Given, StartOptions Start, bool IsFresh, bool IsSecure, bool IsNative);

/// <summary><c>dev up</c>: creates the cluster or applies a new config, and starts the nodes that are down.</summary>
internal sealed class ClusterUp(DevContext context, UpOptions options)
{
    private const string FreshHint = "(--fresh deletes it and creates a new one)";

    private readonly ClusterFolder _folder = context.Folder;
    private readonly ClusterPlan _plan = options.Given.ToPlan();

    public async Task RunAsync()
    {
        FolderMove.Follow(_folder);
        bool isNew = options.IsFresh || _folder.ListNodes().Length == 0;
        if (isNew)
        {
            await PrepareNewAsync();
        }
        else
        {
            PlanOptions? stored = PlanOptions.Load(_folder) ?? OptionsOfOlderCluster();
            RequireSameKind(stored);
            await ApplyLinesAsync(stored);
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
        await ClusterStatus.PrintAsync(context);
        ClusterStatus.PrintAddresses(context);
        if (_folder.Secure.IsSet)
        {
            await new SecureExamples(_folder, options.Start.Timeout, context.Cancellation).AddAsync();
            ClientLines.Print(_folder, context.Tool, context.Io.Output);
        }
    }

    private async Task PrepareNewAsync()
    {
        _plan.Validate();
        _folder.RequireUsablePath();
        if (options.IsFresh)
        {
            await new NodeStopper(context).DownAsync();
            _folder.Delete(_plan.NodeIds.Select(id => _plan.WithMoreLines("", id, _folder)));
        }

        // Do not use a directory that has somebody else's files as a node's directory, because the next --fresh would
        // delete it.
        foreach (NodeFiles node in _plan.NodeIds.Select(_folder.Node))
        {
            DevException.ThrowIf(
                Directory.Exists(node.LogDirectory) && !node.IsFormatted
                    && Directory.EnumerateFiles(node.LogDirectory, "*", SearchOption.AllDirectories).Any(),
                $"{node.LogDirectory} exists and is not a node's: move it away, or choose another place with --data");
        }

        Directory.CreateDirectory(_folder.FullPath);
    }

    /// <summary>
    /// Works out the options of a cluster that an older release has created without storing them. Returns the given
    /// options if they lead to the ports that the nodes have, or else null.
    /// </summary>
    private PlanOptions? OptionsOfOlderCluster()
    {
        NodeFiles[] nodes = _folder.ListNodes();
        PlanOptions found = options.Given with
        {
            Nodes = nodes.Count(node => node.List("process.roles").Contains("controller")),
            IsSeparate = nodes[^1].Id > NodeFiles.MaxBrokerId,
        };

        // In older releases, the controllers did not follow --port-base.
        return new[] { found, found with { ControllerBase = ClusterPlan.DefaultPortBase + 1 } }
            .FirstOrDefault(one => nodes.All(one.ToPlan().HasPortsOf));
    }

    private async Task ApplyLinesAsync(PlanOptions? stored)
    {
        NodeFiles[] changed = Array.FindAll(
            _folder.ListNodes(), node => options.Given.Lines is not null && ConfigOf(node) != node.ReadConfig());
        if (Array.Exists(changed, context.IsUp))
        {
            // Stop the nodes before the files change, so that an interrupted command leaves no node running on an old
            // config.
            await context.Io.Error.WriteLineAsync("--config has changed: restarting the nodes");
            await new NodeStopper(context).DownAsync();
        }

        _folder.HideSecrets();
        Array.ForEach(changed, node => node.WriteConfig(ConfigOf(node)));
        if (stored is not null)
        {
            (stored with { Lines = options.Given.Lines ?? stored.Lines }).Save(_folder);
        }

        string ConfigOf(NodeFiles node) => _plan.WithMoreLines(node.ReadConfig(), node.Id, _folder);
    }

    private void RequireSameKind(PlanOptions? stored)
    {
        NodeFiles[] nodes = _folder.ListNodes();
        int brokers = nodes.Count(node => node.Id <= NodeFiles.MaxBrokerId);
        DevException.ThrowIf(
            options.Given.Nodes is { } count && count != brokers && count != stored?.ToPlan().Nodes,
            $"{_folder.FullPath} holds a cluster of {brokers} nodes, not {_plan.Nodes} {FreshHint}"
            + (_plan.Nodes > brokers ? $"; '{context.Command} add' adds a broker" : ""));
        DevException.ThrowIf(
            _plan.IsSeparate && brokers == nodes.Length,
            $"{_folder.FullPath} holds a cluster of combined nodes {FreshHint}");
        DevException.ThrowIf(
            options.IsSecure && !_folder.Secure.IsSet,
            $"{_folder.FullPath} holds an open cluster (--fresh deletes it; docs/operate/security.md shows how to "
            + "secure it with its data). To keep it, stop it and give the new one another --data");
        string? conflict = options.Given switch
        {
            var given when stored is not null => given.Conflicts(stored).FirstOrDefault(),
            { PortBase: null, ControllerBase: null, AdminBase: null, PortStep: null } => null,
            _ => "other ports",
        };
        DevException.ThrowIf(
            conflict is not null,
            $"{_folder.FullPath} holds a cluster with {conflict} {FreshHint}; a second cluster needs another --data");
    }

    // The configs are written under draft names and renamed last. A folder with a node's config counts as a cluster, so
    // all other files must exist by then.
    private void WriteConfigs()
    {
        if (options.IsSecure || _folder.Secure.IsSet)
        {
            new ClusterSecrets(_folder).Create();
        }

        NodeFiles[] nodes = [.. _plan.NodeIds.Select(_folder.Node)];
        Array.ForEach(nodes, node => File.WriteAllText(Draft(node), _plan.ConfigOf(node.Id, _folder)));
        options.Given.Save(_folder);
        File.WriteAllText(_folder.ClusterIdFile, $"{StorageRandomUuidCommand.Next()}\n");
        Array.ForEach(nodes, node => BusyFiles.Replace(Draft(node), node.Config));

        static string Draft(NodeFiles node) => node.LogDirectory + ".new";
    }
}
