using KRaftSharp.Cli.Activity;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Effects;
using KRaftSharp.Server.Admin.Json;

namespace KRaftSharp.Cli.Topics;

/// <summary>Finds the groups and the producers that use topics now, as far as the caller may see them.</summary>
internal static class TopicUsers
{
    public static async Task<IEnumerable<Effect>> EffectsAsync(
        ToolContext context, string[] topics, CancellationToken cancellation)
    {
        await using KafkaAdmin side = context.SideAdmin(context.DetailTimeout);
        try
        {
            ILookup<string, string>[] users =
                await Task.WhenAll(ReadersAsync(side, cancellation), WritersAsync(side, cancellation));
            return topics.SelectMany(topic => TopicEffects.OfUse(topic, users[0][topic], users[1][topic]));
        }
        catch (KafkaException error)
        {
            return [Effect.Notice($"The readers and writers are unknown: {error.Message}")];
        }
    }

    private static async Task<ILookup<string, string>> ReadersAsync(KafkaAdmin admin, CancellationToken cancellation)
    {
        List<(string Topic, string Group)> readers = [];
        foreach (var ids in (await admin.Groups.ListAvailableAsync(cancellation: cancellation))
            .Where(group => group.State != "Empty").GroupBy(group => group.Type, group => group.Id))
        {
            foreach (GroupDescription group in (await admin.Groups.DescribeAsync(ids, ids.Key, cancellation)).Values
                .Where(found => found.IsOk).Select(found => found.Value))
            {
                // A streams group's members have tasks of subtopologies, not partitions.
                IEnumerable<TopicPartition> read = group.Type == GroupType.Streams
                    ? (await admin.Groups.ListOffsetsAsync(group.Id, null, requireStable: false, cancellation)).Keys
                    : group.Members.SelectMany(member => member.Assignment);
                readers.AddRange(read.Select(partition => (partition.Topic, group.Id)));
            }
        }

        return readers.ToLookup(one => one.Topic, one => one.Group);
    }

    private static async Task<ILookup<string, string>> WritersAsync(KafkaAdmin admin, CancellationToken cancellation)
    {
        ClientsData? data = await ChangeFacts.TryAsync(
            ActivityCalls.AskAsync(admin, new(WantsClients: true), ActivityJson.Default.ClientsData, cancellation));
        return (data ?? new([], [])).RecentWriters(DateTimeOffset.UtcNow);
    }
}
