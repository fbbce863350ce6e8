using System.CommandLine;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;
using KRaftSharp.Server.Configuration;
using KRaftSharp.Tiering.Stores;

namespace KRaftSharp.Cli.Server;

/// <summary><c>storage info</c>: prints the ids of each directory, and all that would block a start.</summary>
internal static class StorageInfoCommand
{
    public static Command Create()
    {
        ServerConfigOptions source = new();
        Command command = new("info", "Show the ids of each directory, and all that would block a start");
        source.AddTo(command);
        return command.WithAction(arguments => Task.FromResult(Run(source.Read(arguments), arguments)));
    }

    private static int Run(NodeInput input, ParseResult arguments)
    {
        List<string> blocks = [];
        NodeConfig? config = Try(blocks, () => input.Complete(defaultData: null).Config);
        if (config is null)
        {
            input.RemoveUnsupported();
            config = Try(blocks, () => input.Complete(defaultData: null).Config);
        }

        if (config is not null)
        {
            Try(blocks, () => StoreConfig.From(config));
            blocks.AddRange(Try(blocks, () => Describe(config)) ?? []);
        }

        if (blocks.Count > 0)
        {
            throw new NodeConfigException(string.Join($"{Environment.NewLine}Also: ", blocks.Distinct()));
        }

        arguments.InvocationConfiguration.Error.WriteLine(
            "Nothing blocks a start. If Apache Kafka runs this node, you can replace it in place.");
        return 0;
    }

    /// <summary>Prints the directories, and returns the reasons for which they would keep the node from
    /// starting.</summary>
    private static IReadOnlyList<string> Describe(NodeConfig config)
    {
        DiskStorage storage = new();
        IReadOnlyList<string> blocks = StartBlocks.Find(storage, config);
        foreach (string directory in config.LogDirectories.Append(config.MetadataDirectory).Distinct())
        {
            Console.WriteLine(MetaProperties.Read(storage, directory) is { } found
                ? $"{directory}: node {found.NodeId}, cluster {found.ClusterId}, directory {found.DirectoryId}"
                : $"{directory}: not formatted");
        }

        return blocks;
    }

    private static T? Try<T>(List<string> blocks, Func<T?> step)
        where T : class
    {
        try
        {
            return step();
        }
        catch (NodeConfigException error)
        {
            blocks.Add(error.Message);
            return null;
        }
    }
}
