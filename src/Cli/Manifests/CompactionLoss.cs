using System.Globalization;
using KRaftSharp.Cli.Topics;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Effects;
using ConfigSource = KRaftSharp.Quorum.Configs.ConfigSource;
using TopicConfigs = KRaftSharp.Quorum.Configs.TopicConfigs;

namespace KRaftSharp.Cli.Manifests;

/// <summary>Finds the changes with which compaction deletes stored records that it keeps now. For example, a topic with
/// a <c>min.compaction.lag.ms</c> of a week loses that week's older values if the setting returns to its default.
/// </summary>
internal static class CompactionLoss
{
    private static readonly string[] Delays = ["min.compaction.lag.ms", "delete.retention.ms"];

    /// <summary>Returns a loss for each such change, unless the topic is empty and no copy writes it.</summary>
    /// <param name="changes">Changes that the cluster has validated.</param>
    /// <param name="arriving">See <see cref="TopicCopies.WarningFor"/>.</param>
    public static async Task<List<Effect>> FindAsync(
        StoredRecords cluster, string topic, ConfigChange[] changes, string? arriving)
    {
        var described = await cluster.DescribeConfigsAsync(
            ConfigResourceType.Topic, [topic], [RetentionPolicy.PolicyKey, .. Delays]);
        if (!described.TryGetValue(topic, out IReadOnlyList<ConfigEntry>? configs))
        {
            return [Effect.Loss("Its settings could not be read.") with { IsUnchecked = true }];
        }

        bool compacts = configs.Any(config => config.Name == RetentionPolicy.PolicyKey
            && config.Value?.Contains("compact", StringComparison.Ordinal) == true);
        List<Effect> effects =
        [
            .. from config in configs
               join change in changes on config.Name equals change.Name
               let after = change.Value ?? Inherited(config)
               where compacts && Delays.Contains(config.Name) && Number(after) < Number(config.Value)
               select Effect.Loss(
                   $"{config.Name} falls from {config.Value} to {after}, so compaction can delete stored records."),
        ];
        List<Effect> ifEmpty = arriving is null ? [] : [Effect.Loss(arriving)];
        return effects.Count > 0 && await IsEmptyAsync(cluster, topic) ? ifEmpty : effects;
    }

    private static string? Inherited(ConfigEntry config) =>
        config.Synonyms.FirstOrDefault(one => (ConfigSource)one.Source != ConfigSource.DynamicTopic)?.Value
        ?? TopicConfigs.All[config.Name].Default;

    private static long Number(string? text) => long.TryParse(text, CultureInfo.InvariantCulture, out long n) ? n : 0;

    private static async Task<bool> IsEmptyAsync(StoredRecords cluster, string topic)
    {
        var partitions = (await cluster.ListReplicasAsync(topic)).ToDictionary(one => one.Key, _ => OffsetSpec.Latest);
        var ends = await cluster.ListOffsetsAsync(partitions);
        return partitions.Count > 0 && ends.Values.Count(end => end == 0) == partitions.Count;
    }
}
