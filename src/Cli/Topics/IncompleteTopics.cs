using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Cli.Topics;

/// <summary>Warns of topics that were copied from elsewhere, and whose copy is known to be incomplete. Such a topic
/// looks whole to a reader, so the warning comes from its metadata (see <c>CopyOrigins</c>).</summary>
internal static class IncompleteTopics
{
    public static async Task WarnAsync(ToolContext context, IEnumerable<string> topics, CancellationToken cancellation)
    {
        await using KafkaAdmin admin = context.SideAdmin(context.DetailTimeout);
        try
        {
            List<string> lines = await admin.Users.Calls.AnyAsync<MetadataResponse, List<string>>(
                CopyOrigins.Request(topics), response => Outcome.Of(LinesOf(response)), cancellation);
            lines.ForEach(context.Warn);
        }
        catch (KafkaException)
        {
            // The command's output is useful without these warnings, above all during an outage.
        }
    }

    private static List<string> LinesOf(MetadataResponse response) =>
    [
        .. from topic in response.Topics
           let origin = CopyOrigins.Of(topic)
           where origin is not null
           from lack in CopyOrigins.LacksOf(origin)
           select $"warning: topic {topic.Name} is incomplete: {LackText.DetailOf(lack)}",
    ];
}
