using System.Globalization;
using KRaftSharp.Cli.Security;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations;
using ConfigValue = KRaftSharp.Quorum.Configs.ConfigValue;
using TopicConfigs = KRaftSharp.Quorum.Configs.TopicConfigs;

namespace KRaftSharp.Cli.Manifests;

/// <summary>Compares a file with a cluster.</summary>
internal static class Differences
{
    /// <param name="copies">The topics that a mirror copies. The mirror sets their configs, so a config that the file
    /// lacks is not deleted.</param>
    public static List<Step> Between(Manifest file, Manifest cluster, IReadOnlySet<string>? copies = null)
    {
        var topics = (cluster.Topics?.Entries ?? []).ToDictionary(topic => topic.Name);
        return
        [
            .. (file.Topics?.Entries ?? []).SelectMany(
                topic => topics.TryGetValue(topic.Name, out var found)
                    ? OfTopic(topic, found, isCopy: copies?.Contains(topic.Name) == true)
                    : [Creation(topic)]),
            .. file.Quotas is null ? [] : OfQuotas(file.Quotas, cluster.Quotas?.Entries ?? []),
            .. file.Acls is null ? [] : OfAcls(file.Acls, cluster.Acls?.Entries ?? []),
        ];
    }

    private static Step.CreateTopic Creation(TopicEntry topic) => new(topic, string.Join("; ",
    [
        $"partitions: {Text(topic.Partitions) ?? "default"}",
        $"replication-factor: {Text(topic.ReplicationFactor) ?? "default"}",
        .. topic.Configs.Select(config => $"{config.Key}: {InWords(config.Key, config.Value)}"),
    ]));

    private static IEnumerable<Step> OfTopic(TopicEntry wanted, TopicEntry found, bool isCopy)
    {
        string partitions = Change("partitions", Text(found.Partitions), Text(wanted.Partitions));
        if (wanted.Partitions > found.Partitions)
        {
            yield return new Step.AddPartitions(wanted, partitions);
        }
        else if (wanted.Partitions < found.Partitions)
        {
            yield return new Step.Conflict(
                wanted, partitions, $"partitions cannot be removed; write 'partitions: {found.Partitions}'");
        }

        if (wanted.ReplicationFactor is { } factor && factor != found.ReplicationFactor)
        {
            yield return new Step.Conflict(
                wanted, Change("replication-factor", Text(found.ReplicationFactor) ?? "mixed", Text(factor)),
                "another replication factor moves data; first run "
                + $"'kraftsharp partitions reassign {wanted.Name} --replication-factor {factor} --execute'");
        }

        Dictionary<string, string> stored = found.Configs.ToDictionary(config => config.Key, config => config.Value);
        ConfigChange[] changes =
        [
            .. from config in wanted.Configs
               where Normalize(config.Key, config.Value) != Normalize(config.Key, stored.GetValueOrDefault(config.Key))
               select ConfigChange.Set(config.Key, config.Value),
            .. isCopy ? [] : stored.Keys.Except(wanted.Configs.Select(one => one.Key)).Select(ConfigChange.Delete),
        ];
        if (changes.Length > 0)
        {
            yield return new Step.AlterConfigs(wanted, changes, string.Join(
                "; ", changes.Select(one => Change(one.Name, stored.GetValueOrDefault(one.Name), one.Value))));
        }
    }

    private static IEnumerable<Step> OfQuotas(Section<QuotaEntry> wanted, IReadOnlyList<QuotaEntry> found)
    {
        var stored = found.ToDictionary(quota => (quota.Entity, quota.Key), double? (quota) => quota.Value);
        foreach ((QuotaEntity entity, string key, double value, string place) in wanted.Entries)
        {
            if (!stored.Remove((entity, key), out double? old) || old != value)
            {
                yield return new Step.AlterQuota(place, entity, key, value, Change(key, Text(old), Text(value)));
            }
        }

        foreach (((QuotaEntity entity, string key), double? old) in stored)
        {
            yield return new Step.AlterQuota(wanted.Place, entity, key, null, Change(key, Text(old), null));
        }
    }

    private static IEnumerable<Step> OfAcls(Section<AclEntry> wanted, IReadOnlyList<AclEntry> found) =>
    [
        .. wanted.Entries.ExceptBy(found.Select(one => one.Acl), one => one.Acl)
            .Select(one => new Step.AddAcl(one.Place, one.Acl, AclsCommand.RuleOf(one.Acl))),
        .. found.Select(one => one.Acl).Except(wanted.Entries.Select(one => one.Acl))
            .OrderBy(AclsCommand.Describe, StringComparer.Ordinal)
            .Select(acl => new Step.RemoveAcl(wanted.Place, acl, AclsCommand.RuleOf(acl))),
    ];

    // A broker reports 0.5 for 0.50, and true for True.
    private static string? Normalize(string key, string? value) =>
        TopicConfigs.All.TryGet(key, out var known) ? ConfigValue.Normalize(known, value) : value;

    private static string? Text(double? number) => number?.ToString(CultureInfo.InvariantCulture);

    private static string Change(string key, string? from, string? to) =>
        $"{key}: {InWords(key, from)} -> {InWords(key, to)}";

    private static string InWords(string key, string? value) =>
        ConfigUnits.InWords(key, value) is { } words ? $"{value} ({words})" : value ?? "default";
}
