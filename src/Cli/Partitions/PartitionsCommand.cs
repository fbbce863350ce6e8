using System.CommandLine;

namespace KRaftSharp.Cli.Partitions;

/// <summary><c>partitions</c>: reassignments, leader elections and offset lookups.</summary>
internal static class PartitionsCommand
{
    public static Command Create(ClusterOptions options) =>
        options.AddTo(new("partitions", "Reassign partitions, elect leaders and look up offsets")
        {
            ReassignCommand.Create(options),
            MovesCommand.Create(options),
            CancelCommand.Create(options),
            ElectCommand.Create(options),
            RecoverCommand.Create(options),
            OffsetsCommand.Create(options),
        });
}
