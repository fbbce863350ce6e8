using System.CommandLine;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Cli.Topics;

/// <summary>The argument that names partitions.</summary>
internal sealed class PartitionsArgument : Argument<string[]>
{
    /// <param name="byDefault">The meaning of no argument, or null if one is required.</param>
    public PartitionsArgument(ClusterOptions options, string? byDefault = null)
        : base("partitions")
    {
        Description = "topic (all its partitions), topic:3 or topic:0,1"
            + (byDefault is null ? "" : $" (default: {byDefault})");
        Arity = byDefault is null ? ArgumentArity.OneOrMore : ArgumentArity.ZeroOrMore;
        this.CompleteWith(Completions.Topics(options));
    }

    /// <summary>Returns the named partitions, which are none only if the argument is missing.</summary>
    public Task<List<TopicPartition>> FindAsync(ToolContext context, KafkaAdmin admin, CancellationToken cancellation)
        => TopicLookup.PartitionsAsync(admin, context.Value(this) ?? [], cancellation);
}
