using System.Globalization;
using KRaftSharp.Client.Admin;
using KRaftSharp.Quorum.Configs;
using ConfigEntry = KRaftSharp.Client.Admin.ConfigEntry;

namespace KRaftSharp.Operations;

/// <summary>Chooses the configs that a mirror or a restore sets on the copy of a topic or a group.</summary>
/// <remarks>It is not enough to copy the topic's own configs. Say the original inherits a retention of 30 days from its
/// brokers, and the default here is 7 days. The copy would delete 23 days of records. So inherited values are copied
/// too, if they decide which records are kept or accepted. Configs that depend on the brokers of a cluster, such as
/// throttles, are not copied. See docs/recover/copy-plan.md.</remarks>
public sealed class CopiedConfigs
{
    private const string MinInSync = "min.insync.replicas";
    private const string OldTimestampLimit = "message.timestamp.difference.max.ms";

    // These keys are always set on a copy, so that this cluster's defaults cannot delete or change what the original
    // keeps. The values here apply if the original does not report its own.
    private static readonly Dictionary<string, string> AlwaysSet = new(StringComparer.Ordinal)
    {
        ["retention.ms"] = "-1",
        ["retention.bytes"] = "-1",
        ["cleanup.policy"] = "delete",
        ["message.timestamp.type"] = "CreateTime",
    };

    private static readonly string[] TimestampLimits =
        ["message.timestamp.after.max.ms", "message.timestamp.before.max.ms"];

    // An inherited limit is copied if ours would reject records that the original accepts.
    private static readonly string[] Limits =
        ["max.message.bytes", "max.decompressed.message.bytes", .. TimestampLimits];

    // An inherited value of these is copied if ours differs, because it decides which records stay.
    private static readonly string[] Compaction =
        ["delete.retention.ms", "min.compaction.lag.ms", "max.compaction.lag.ms"];

    private static readonly string[] Tiering = [TieredTopics.EnableKey, "local.retention.ms", "local.retention.bytes"];

    /// <summary>The configs to set on the copy.</summary>
    public SortedDictionary<string, string> Values { get; } = new(StringComparer.Ordinal);

    /// <summary>The values of the original that are not copied, although this cluster has other ones. The plan names
    /// them.</summary>
    public SortedDictionary<string, string> Differing { get; } = new(StringComparer.Ordinal);

    /// <summary>The keys of <see cref="Values"/> that the original inherits, and whose default here would keep other
    /// records.</summary>
    public List<string> Inherited { get; } = [];

    /// <summary>The configs of the original that we do not know or accept, as <c>key=value</c>.</summary>
    public List<string> Skipped { get; } = [];

    /// <summary>True if the original is tiered, and the copy cannot be.</summary>
    public bool LacksStore { get; private init; }

    /// <summary>The keys that are set on every copy of a topic.</summary>
    internal static IReadOnlyCollection<string> AlwaysSetKeys => AlwaysSet.Keys;

    /// <summary>Chooses from the configs of a topic, as DescribeConfigs lists them.</summary>
    /// <param name="maxInSync">The highest <c>min.insync.replicas</c> that the copy's replicas can serve.</param>
    public static CopiedConfigs Of(IEnumerable<ConfigEntry> original, ClusterDefaults here, int maxInSync = 0)
    {
        Dictionary<string, ConfigEntry> entries = Completed(original);
        bool isTiered = entries.GetValueOrDefault(TieredTopics.EnableKey)?.Value == "true";
        CopiedConfigs copy = new() { LacksStore = isTiered && !here.HasStore };
        AlwaysSet.ToList().ForEach(one => copy.Values.Add(one.Key, one.Value));
        foreach (ConfigEntry entry in entries.Values.Where(one => !IsTiering(one.Name) || (isTiered && here.HasStore)))
        {
            copy.Add(entry, here, maxInSync);
        }

        // If one config of the schema validation cannot be set here, none of them is copied. With another subject name
        // strategy than the original's, the copy would refuse its producers' records.
        if (copy.Skipped.Exists(one => SchemaValidation.IsKey(one.Split('=')[0])))
        {
            foreach (string key in copy.Values.Keys.Where(SchemaValidation.IsKey).ToList())
            {
                copy.Differing[key] = copy.Values[key];
                copy.Values.Remove(key);
            }
        }

        return copy;
    }

    /// <summary>Chooses from the configs of a group that are not built in.</summary>
    public static CopiedConfigs OfGroup(IEnumerable<ConfigEntry> original, ClusterDefaults here)
    {
        CopiedConfigs copy = new();
        foreach (ConfigEntry entry in original)
        {
            (entry.Source == (sbyte)ConfigSource.Group ? copy.Values : copy.Differing)[entry.Name] = entry.Value!;
        }

        // Some keys are valid only together, so they are tried one by one only after a refusal.
        if (copy.Values.Count > 0 && !here.AllowsForGroup(copy.Values))
        {
            KeyValuePair<string, string>[] all = [.. copy.Values];
            copy.Values.Clear();
            foreach ((string key, string value) in all)
            {
                copy.Values[key] = value;
                if (!here.AllowsForGroup(copy.Values))
                {
                    copy.Values.Remove(key);
                    copy.Skipped.Add($"{key}={value}");
                }
            }
        }

        return copy;
    }

    /// <summary>True for a key whose value a backup must save even if it is the built-in default, because the cluster
    /// of a restore may have another default.</summary>
    public static bool Decides(string key) =>
        AlwaysSet.ContainsKey(key) || Limits.Contains(key) || Compaction.Contains(key) || key == OldTimestampLimit;

    public static bool IsCompaction(string key) => Compaction.Contains(key);

    public static bool IsTiering(string key) => Tiering.Contains(key);

    /// <summary>True for a key of durability or placement, which depends on the brokers of a cluster.</summary>
    public static bool IsOwn(string key) =>
        key is MinInSync or "unclean.leader.election.enable" or "replication.factor"
        || IsThrottle(key) || (key.StartsWith("remote.", StringComparison.Ordinal) && !IsTiering(key));

    // A list of throttled replicas is never copied, because it names the brokers of a reassignment in the other
    // cluster.
    private static bool IsThrottle(string key) =>
        key.EndsWith(".replication.throttled.replicas", StringComparison.Ordinal);

    private static bool IsAbove(string value, string ours) =>
        long.TryParse(value, CultureInfo.InvariantCulture, out long theirs)
        && long.TryParse(ours, CultureInfo.InvariantCulture, out long limit) && theirs > limit;

    /// <summary>Returns the original's configs by name, completed with those that decide which records are kept or
    /// accepted. The original can have such a config under an older name, or leave it at the built-in
    /// default.</summary>
    private static Dictionary<string, ConfigEntry> Completed(IEnumerable<ConfigEntry> original)
    {
        Dictionary<string, ConfigEntry> entries = original.Where(entry => entry.Value is not null)
            .Where(entry => entry.Name != TopicConfigs.LiftedRetention)
            .DistinctBy(entry => entry.Name).ToDictionary(entry => entry.Name);
        if (entries.Remove(OldTimestampLimit, out ConfigEntry? old))
        {
            // KIP-937 has split this key in two.
            foreach (string key in TimestampLimits.Where(key => entries.GetValueOrDefault(key)?.IsDefault != false))
            {
                entries[key] = old with { Name = key };
            }
        }

        foreach (string key in Limits.Concat(Compaction))
        {
            entries.TryAdd(key, new(key, TopicConfigs.All[key].Default, (sbyte)ConfigSource.Default, false, false));
        }

        return entries;
    }

    private void Add(ConfigEntry entry, ClusterDefaults here, int maxInSync)
    {
        (string name, string value) = (entry.Name, entry.Value!);
        string? ours = here.Of(ConfigResourceType.Topic, name);
        bool differs = ours is not null && ours != value;
        bool isWanted = name switch
        {
            MinInSync => differs && IsAbove(value, ours!) && !IsAbove(value, $"{maxInSync}"),
            _ when IsOwn(name) => false,
            _ when entry.Source == (sbyte)ConfigSource.DynamicTopic || AlwaysSet.ContainsKey(name) => true,
            _ when Limits.Contains(name) => differs && IsAbove(value, ours!),
            _ => differs && (Compaction.Contains(name) || IsTiering(name)),
        };
        if (isWanted && TopicConfigs.All.TryGet(name, out ConfigKey? key) && key.Check(value) is null
            && !here.Refused.Contains((name, value)))
        {
            Values[name] = value;
            if (differs && entry.Source != (sbyte)ConfigSource.DynamicTopic
                && (RetentionPolicy.TopicKeys.Contains(name) || IsCompaction(name)))
            {
                Inherited.Add(name);
            }
        }
        else if (isWanted)
        {
            Skipped.Add($"{name}={value}");
        }
        else if (differs && !entry.IsDefault && !IsThrottle(name))
        {
            Differing[name] = value;
        }
    }
}
