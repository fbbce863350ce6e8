using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Cli.Server;

/// <summary>Refuses to create a new node's data in a place where it would be lost. A node that has data already is
/// never refused, because that would keep none of it.</summary>
internal static class NewDataCheck
{
    /// <exception cref="NodeConfigException">The message has the setting to write.</exception>
    public static void Run(IStorage storage, NodeConfig config)
    {
        if (config.LogDirectories.Append(config.MetadataDirectory)
            .Any(directory => storage.FileExists($"{directory}/{MetaProperties.FileName}")))
        {
            return;
        }

        // A node that is only a controller keeps all its data in the metadata directory.
        if (!config.IsSet("log.dirs") && !config.IsSet("log.dir")
            && (config.IsBroker || !config.IsSet("metadata.log.dir")))
        {
            string temporary = config.LogDirectories[0];
            throw new NodeConfigException($"log.dirs is not set, so the data would be in {temporary}, which the system "
                + $"can delete. Set log.dirs to a directory on a disk, or write log.dirs={temporary} for a test.");
        }

        ImageVolumes volumes = new(
            storage, Environment.GetEnvironmentVariable(ImageVolumes.Variable),
            Environment.GetEnvironmentVariable(ImageVolumes.MountedVariable));
        volumes.Check(config, static () => [.. DriveInfo.GetDrives().Select(drive => drive.Name)]);
    }
}
