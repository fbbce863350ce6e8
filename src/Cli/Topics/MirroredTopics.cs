using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Mirror.Commands;

namespace KRaftSharp.Cli.Topics;

/// <summary>Finds the topics that a mirror copies from another cluster, and that are therefore read-only.</summary>
internal static class MirroredTopics
{
    /// <summary>Returns the name of the mirror by topic. The result is empty if the request fails, as for a missing
    /// permission or a timeout.</summary>
    public static async Task<ILookup<string, string>> ReadAsync(ToolContext context, CancellationToken cancellation) =>
        (await AskAsync(context, cancellation) ?? [])
            .SelectMany(mirror => mirror.Topics.Where(IsReadOnly).Select(topic => (topic.Topic, mirror.Mirror)))
            .ToLookup(copy => copy.Topic, copy => copy.Mirror);

    // A mirror also lists the topics of which it has no copy, for example because their name is taken here.
    private static bool IsReadOnly(TopicStatus topic) => topic.State != TopicStates.Writable
        && topic is not { State: TopicStates.Stopped, Lag: TopicStatus.UnknownLag, Copied: 0 };

    private static async Task<List<MirrorStatus>?> AskAsync(ToolContext context, CancellationToken cancellation)
    {
        MirrorCommand status = new(MirrorAction.Status, null);
        await using KafkaAdmin admin = context.SideAdmin(context.DetailTimeout);
        try
        {
            return context.Outage.Current is null
                && await admin.Cluster.AskAsync(status.Message, MirrorJson.Encode(status), cancellation) is { } json
                ? MirrorJson.Decode(json, MirrorJson.Default.MirrorResult).Mirrors
                : null;
        }
        catch (KafkaException)
        {
            return null;
        }
    }
}
