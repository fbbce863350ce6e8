namespace KRaftSharp.Cli.Dev;

/// <summary>The nodes and the ports of a cluster. A port of node I is I times the step plus its base.</summary>
/// <param name="Nodes">The number of nodes with which the cluster was created. Nodes that are added later are brokers
/// only.</param>
internal sealed record ClusterPlan(int Nodes, int PortBase, int ControllerBase, int AdminBase, int PortStep)
{
    public const int DefaultNodes = 3;
    public const int DefaultPortBase = 9092;
    public const int DefaultAdminBase = 8080;
    public const int DefaultPortStep = 10_000;

    private const string Host = NodeFiles.Host;

    /// <summary>Gives each broker and each controller a process of its own.</summary>
    public bool IsSeparate { get; init; }

    /// <summary>The user's lines for each node, in which {id} is the node and {data} the folder.</summary>
    public string MoreLines { get; init; } = "";

    public IEnumerable<int> NodeIds => Numbers.Union(ControllerIds);

    public IEnumerable<int> ControllerIds => Numbers.Select(ControllerId);

    private IEnumerable<int> Numbers => Enumerable.Range(1, Nodes);

    /// <exception cref="DevException">No cluster can have these numbers.</exception>
    public void Validate()
    {
        DevException.ThrowIf(Nodes < 1, "a cluster needs at least one node");
        DevException.ThrowIf(
            Nodes > NodeFiles.MaxBrokerId, $"a cluster has at most {NodeFiles.MaxBrokerId} nodes here");
        DevException.ThrowIf(
            ((long)Nodes * PortStep) + Math.Max(PortBase, Math.Max(ControllerBase, AdminBase)) > ushort.MaxValue,
            $"ports of {Nodes} nodes exceed {ushort.MaxValue}: choose a smaller --port-step (such as 1000)");
    }

    /// <summary>True if a node's config has the ports of this plan.</summary>
    public bool HasPortsOf(NodeFiles node) => node.Ports.All(port => port - (NumberOf(node.Id) * PortStep) is var own
        && (own == PortBase || own == ControllerBase || own == AdminBase));

    /// <summary>
    /// Returns a node's config in which <see cref="MoreLines"/> replace the lines of an earlier <c>--config</c>.
    /// </summary>
    public string WithMoreLines(string config, int id, ClusterFolder folder) => ConfigBlock.Put(
        config,
        MoreLines.Replace("{id}", $"{id}", StringComparison.Ordinal)
            .Replace("{data}", folder.ConfigPath, StringComparison.Ordinal));

    /// <summary>Returns the text of a node's properties file.</summary>
    public string ConfigOf(int id, ClusterFolder folder)
    {
        (int factor, int minInSync) = Nodes < 3 ? (1, 1) : (3, 2);
        int number = NumberOf(id);
        string kafka = $"{(folder.Secure.IsSet ? ClusterSecrets.Listener : "PLAINTEXT")}://{At(number, PortBase)}";
        string controller = $"CONTROLLER://{At(number, ControllerBase)}";
        (string roles, string listeners) = (IsSeparate || number > Nodes, id == number) switch
        {
            (false, _) => ("broker,controller", $"{kafka},{controller}"),
            (true, true) => ("broker", kafka),
            (true, false) => ("controller", controller),
        };
        string voters = string.Join(',', Numbers.Select(one => $"{ControllerId(one)}@{At(one, ControllerBase)}"));
        string config = FolderMove.Header(folder) + $"""
            process.roles={roles}
            node.id={id}
            controller.quorum.voters={voters}
            listeners={listeners}
            controller.listener.names=CONTROLLER
            log.dirs={folder.ConfigPath}/{id}
            offsets.topic.replication.factor={factor}
            transaction.state.log.replication.factor={factor}
            transaction.state.log.min.isr={minInSync}
            share.coordinator.state.topic.replication.factor={factor}
            share.coordinator.state.topic.min.isr={minInSync}
            min.insync.replicas={minInSync}
            default.replication.factor={factor}
            group.initial.rebalance.delay.ms=0

            """
            + (id == number ? $"{HttpLines(id, folder)}\nbroker.rack=rack-{id}\n" : "")
            + (folder.Secure.IsSet ? new ClusterSecrets(folder).NodeProperties() : "");
        return WithMoreLines(config, id, folder);
    }

    private static int NumberOf(int id) => id > NodeFiles.MaxBrokerId ? id - NodeFiles.MaxBrokerId : id;

    private string HttpLines(int id, ClusterFolder folder)
    {
        if (folder.RunsKafka.IsSet)
        {
            return "";
        }

        // The schema registry gets the port after the admin port. It is left out if that port may be needed otherwise:
        // with a small step, the port may belong to another node or cluster.
        string admin = $"{NodeFiles.AdminKey}=http://{At(id, AdminBase)}";
        if (PortStep < 1000 || AdminBase + 1 == PortBase || AdminBase + 1 == ControllerBase)
        {
            return admin;
        }

        string usual = (id, AdminBase) == (1, DefaultAdminBase) ? $",http://{At(0, AdminBase + 1)}" : "";
        return $"{admin}\n{NodeFiles.RegistryKey}=http://{At(id, AdminBase + 1)}{usual}";
    }

    private int ControllerId(int number) => IsSeparate ? NodeFiles.MaxBrokerId + number : number;

    private string At(int number, int portBase) => $"{Host}:{(number * PortStep) + portBase}";
}
