using KRaftSharp.Cli.Output;

namespace KRaftSharp.Cli.Dev;

/// <summary>Prints one line for each node. Scripts read these lines.</summary>
internal static class ClusterStatus
{
    private static readonly (string Label, string Listener)[] Listeners =
        [("kafka", "PLAINTEXT"), ("kafka", ClusterSecrets.Listener), ("controller", "CONTROLLER")];

    public static async Task PrintAsync(DevContext context)
    {
        NodeFiles[] nodes = context.Folder.ListNodes();
        if (nodes.Length == 0)
        {
            await context.Io.Output.WriteLineAsync($"no cluster in {context.Folder.FullPath}");
        }

        foreach (NodeFiles node in nodes)
        {
            string[] cells =
            [
                $"node {node.Id}",
                .. Listeners.Select(one => node.AddressOf(one.Listener) is { } address ? $"{one.Label} {address}" : ""),
                string.Join(',', node.List(NodeFiles.AdminKey)),
                context.Processes.Find(node) switch
                {
                    null => "down",
                    { IsPaused: true } paused => $"up pid {paused.Pid} (paused)",
                    { } running => $"up pid {running.Pid}",
                },
            ];
            await context.Io.Output.WriteLineAsync(string.Join("  ", cells.Where(cell => cell.Length > 0)));
        }

        foreach ((NodeFiles node, List<string> warnings) in nodes.Zip(
            await Task.WhenAll(nodes.Select(node => AdvertisedAddresses.CheckAsync(node, context.Cancellation)))))
        {
            warnings.ForEach(text => context.Io.Error.WriteLine($"node {node.Id}: warning: {VisibleText.Line(text)}"));
        }

        new ClusterFaults(context).Remind();
    }

    /// <summary>Names the clusters that run in other directories. Other commands find a cluster by its ports, so a
    /// user easily calls <c>dev down</c> in the wrong place. It stops none of them, as one can be another project's.
    /// </summary>
    public static void PrintOthers(DevContext context)
    {
        if (context.Processes is not UnixProcesses processes)
        {
            context.Io.Error.WriteLine("  hint: --data names the directory of a cluster that was started elsewhere");
            return;
        }

        foreach (string folder in processes.FindAll().Select(node => node.Folder).Except([context.Folder.FullPath]))
        {
            context.Io.Error.WriteLine(VisibleText.Line($"  hint: a cluster runs elsewhere; add --data '{folder}'"));
        }
    }

    /// <summary>Names the addresses that a user needs next. A script's output stays one line for each node.</summary>
    public static void PrintAddresses(DevContext context)
    {
        NodeFiles[] nodes = context.Folder.ListNodes();
        string? console = nodes.SelectMany(node => node.List(NodeFiles.AdminKey)).FirstOrDefault();
        (string Name, string? Address)[] addresses =
        [
            ("bootstrap.servers", string.Join(',', nodes
                .Select(node => node.AddressOf("PLAINTEXT") ?? node.AddressOf(ClusterSecrets.Listener))
                .OfType<string>())),
            ("console", console),
            ("schema registry", nodes
                .SelectMany(node => node.List("schema.registry.listeners").Concat(node.List(NodeFiles.RegistryKey)))
                .FirstOrDefault()),
        ];
        foreach ((string name, string? address) in addresses.Where(one => one.Address is { Length: > 0 }))
        {
            context.Io.Error.WriteLine(VisibleText.Line($"{name,-18} {address}"));
        }
    }
}
