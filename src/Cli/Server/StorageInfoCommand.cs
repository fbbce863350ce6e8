using System.CommandLine;
using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;
using KRaftSharp.Server.Stores;

namespace KRaftSharp.Cli.Server;

/// <summary><c>storage info</c>: prints the ids in the meta.properties of each directory.</summary>
internal static class StorageInfoCommand
{
    public static Command Create()
    {
        ServerConfigOptions source = new();
        Command command = new("info", "Show the node, cluster and directory id of each directory");
        source.AddTo(command);
        return command.WithAction(arguments =>
        {
            NodeConfig config = source.Load(arguments);
            _ = StoreConfig.From(config); // refuses what a start would refuse
            DiskStorage storage = new();
            bool isComplete = true;
            foreach (string directory in config.LogDirectories.Append(config.MetadataDirectory).Distinct())
            {
                MetaProperties? found = MetaProperties.Read(storage, directory);
                isComplete &= found is not null;
                Console.WriteLine(found is null
                    ? $"{directory}: not formatted"
                    : $"{directory}: node {found.NodeId}, cluster {found.ClusterId}, directory {found.DirectoryId}");
            }

            return Task.FromResult(isComplete ? 0 : CommandErrors.Failed);
        });
    }
}
