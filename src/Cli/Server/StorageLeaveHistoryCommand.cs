using System.CommandLine;
using KRaftSharp.Log.Storage;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Hosting;

namespace KRaftSharp.Cli.Server;

/// <summary><c>storage leave-history</c>: lets a node give up its metadata for that of the other nodes.</summary>
internal static class StorageLeaveHistoryCommand
{
    private const int MaxNames = 20;

    public static Command Create()
    {
        Option<bool> execute = new("--execute") { Description = "Apply the plan; without it, nothing is changed" };
        Command command = new("leave-history", "Set a stopped node's metadata aside, to join that of the other nodes")
        {
            execute,
        };
        return command.WithAction((arguments, config) =>
        {
            bool executes = arguments.GetValue(execute);
            (MetadataImage? left, string kept) = StorageRecovery.LeaveHistory(new DiskStorage(), config, executes);
            string last = executes
                ? "Start this node when no node of that history runs any more."
                : "Nothing was changed. Compare the topics of both histories, then add --execute on one side.";
            arguments.InvocationConfiguration.Output.WriteLine($"""
                topics in this history: {Topics(left)}
                {(executes ? "Done:" : "Plan:")}
                  Node {config.NodeId} gives up this metadata, and copies that of the other nodes.
                  Its previous files are kept in {kept}.
                  The logs of topics that the others lack are kept: see 'kraftsharp storage strays'.
                {last}
                """);
            return Task.FromResult(0);
        });
    }

    private static string Topics(MetadataImage? image) =>
        image?.Topics.InNameOrder.Select(static topic => topic.Name).ToArray() switch
        {
            null => "unknown, because the metadata cannot be read",
            [] => "none",
            { Length: <= MaxNames } names => string.Join(", ", names),
            var names => $"{string.Join(", ", names[..MaxNames])}, and {names.Length - MaxNames} more",
        };
}
