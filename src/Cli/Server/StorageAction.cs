using System.CommandLine;
using KRaftSharp.Broker.Config;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Cli.Server;

/// <summary>The options and the error handling of the commands that work on a node's directories.</summary>
internal static class StorageAction
{
    /// <summary>Sets an action that gets the configuration which <c>server</c> would use.</summary>
    public static Command WithAction(this Command command, Func<ParseResult, NodeConfig, Task<int>> action)
    {
        ServerConfigOptions source = new();
        Option<DirectoryInfo?> data = new("--data")
        {
            Description = "Without --config: the data directory of a single node, as for 'server'",
            HelpName = "DIR",
        };
        source.AddTo(command);
        command.Add(data);
        return command.WithAction(
            arguments => action(arguments, ServerCommand.Load(arguments, source, arguments.GetValue(data)).Config));
    }

    public static Command WithAction(this Command command, Func<ParseResult, Task<int>> action)
    {
        command.SetAction(async (arguments, _) =>
        {
            try
            {
                return await action(arguments);
            }
            catch (Exception error) when (error is NodeConfigException or StorageException or FormatException)
            {
                await arguments.InvocationConfiguration.Error.WriteLineAsync(
                    $"kraftsharp {CommandErrors.PathOf(command)}: {error.Message}", CancellationToken.None);
                return CommandErrors.Failed;
            }
        });
        return command;
    }
}
