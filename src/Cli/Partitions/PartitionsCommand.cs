using System.CommandLine;

namespace KRaftSharp.Cli.Partitions;

/// <summary><c>partitions</c>: reassignments, leader elections, offset lookups and checks of files.</summary>
internal static class PartitionsCommand
{
    public static Command Create(ClusterOptions options) =>
        options.AddTo(new("partitions", "Reassign partitions, elect leaders, look up offsets and verify files")
        {
            ReassignCommand.Create(options),
            MovesCommand.Create(options),
            CancelCommand.Create(options),
            ElectCommand.Create(options),
            AcceptLossCommand.Create(options),
            RecoverCommand.Create(options),
            OffsetsCommand.Create(options),
            KeyCommand.Create(options),
            VerifyCommand.Create(options),
        });
}
