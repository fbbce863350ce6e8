using System.CommandLine;

namespace KRaftSharp.Cli.Server;

/// <summary><c>storage</c>: formats, inspects and repairs the directories of a node.</summary>
internal static class StorageCommand
{
    public static Command Create() => new("storage", "Format, inspect and repair a node's directories")
    {
        StorageFormatCommand.Create(),
        StorageInfoCommand.Create(),
        StorageStraysCommand.Create(),
        StorageForgetCommand.Create(),
        StorageRecoverQuorumCommand.Create(),
        StorageRandomUuidCommand.Create(),
    };
}
