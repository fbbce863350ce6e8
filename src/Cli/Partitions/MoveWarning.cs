using System.Globalization;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Partitions;

/// <summary>Warns of planned moves during which a partition would reject writes.</summary>
/// <remarks>A leader of Apache Kafka caps min.insync.replicas at a number of replicas that includes
/// those still being added. If the setting is 2 and the only replica moves, it rejects writes with acks=all until the
/// copy is complete.</remarks>
internal static class MoveWarning
{
    private const string MinInSync = "min.insync.replicas";

    /// <param name="targets">The replicas that each partition is to get.</param>
    public static async Task ShowAsync(
        ToolContext context, KafkaAdmin admin, Dictionary<TopicPartition, IReadOnlyList<int>> targets,
        CancellationToken cancellation)
    {
        if (targets.Count == 0)
        {
            return;
        }

        var topics = await admin.Topics.DescribeAsync(targets.Keys.Select(one => one.Topic).Distinct(), cancellation);
        var byLeader =
            from topic in topics.Values.Where(one => one.IsOk).Select(one => one.Value)
            from now in topic.Partitions
            let name = new TopicPartition(topic.Name, now.Index)
            where now.LeaderId >= 0 && targets.GetValueOrDefault(name)?.Except(now.Replicas).Any() == true
            group (Name: name, ReplicaCount: now.Replicas.Count) by now.LeaderId;
        foreach (var led in byLeader.OrderBy(group => group.Key))
        {
            if (!await OlderLeader.CountsNewReplicasAsync(admin, led.Key, cancellation))
            {
                continue;
            }

            var configs = await admin.Configs.DescribeAsync(
                led.Select(one => ConfigResource.Topic(one.Name.Topic)).Distinct(),
                new ConfigDetail { Keys = [MinInSync] }, cancellation);
            TopicPartition[] stopped = [.. led
                .Where(one => MinIsrOf(configs[ConfigResource.Topic(one.Name.Topic)]) > one.ReplicaCount)
                .Select(one => one.Name)];
            if (stopped is [var first, ..])
            {
                context.Warn($"broker {led.Key} runs Apache Kafka, and will reject writes with "
                    + $"acks=all to {Amounts.Of(stopped.Length, "partition")}, such as {first}, until the new replicas "
                    + $"are in sync. To avoid that, first lower the topic's {MinInSync} to its number of replicas");
            }
        }
    }

    private static int MinIsrOf(Outcome<IReadOnlyList<ConfigEntry>> configs) =>
        configs.IsOk && configs.Value.FirstOrDefault(one => one.Name == MinInSync)?.Value is { } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : 1;
}
