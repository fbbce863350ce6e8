using System.CommandLine;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Formatting;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Cli.Server;

/// <summary><c>storage forget</c>: confirms the loss of a directory.</summary>
internal static class StorageForgetCommand
{
    public static Command Create()
    {
        Argument<string> directory = new("directory") { Description = "The path that the directory had" };
        Command command = new("forget", "Let a stopped node start without a directory that held data") { directory };
        return command.WithAction((arguments, config) =>
        {
            string path = arguments.GetRequiredValue(directory);
            using NodeStorage storage = NodeStorage.Lock(new DiskStorage(), config);
            arguments.InvocationConfiguration.Output.WriteLine(storage.Forget(path)
                ? $"Forgot {path}. Its partitions are copied from other replicas, or start empty if there are none."
                : throw new NodeConfigException($"{path} is still configured, or held no data in the last run"));
            return Task.FromResult(0);
        });
    }
}
