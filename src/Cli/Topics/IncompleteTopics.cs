using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Cli.Topics;

/// <summary>Names what topics are known to lack. Neither their partitions nor a read of them would show it.</summary>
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
            // The description is of use without them, above all during an outage.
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
