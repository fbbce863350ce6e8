using KRaftSharp.Client.Admin;
using KRaftSharp.Quorum.Configs;
using ConfigEntry = KRaftSharp.Client.Admin.ConfigEntry;

namespace KRaftSharp.Server.Operations;

/// <summary>The configs that the copy of a topic takes from its original in another cluster.</summary>
/// <param name="Values">The configs to set on the copy.</param>
/// <param name="Skipped">The configs of the original that we do not know or accept, as <c>key=value</c>.</param>
public sealed record CopiedConfigs(IReadOnlyDictionary<string, string> Values, IReadOnlyList<string> Skipped)
{
    // Our defaults must not delete what the original keeps. These values stand in for one that it does not report.
    private static readonly Dictionary<string, string> AlwaysSet = new(StringComparer.Ordinal)
    {
        ["retention.ms"] = "-1",
        ["retention.bytes"] = "-1",
        ["cleanup.policy"] = "delete",
        ["message.timestamp.type"] = "CreateTime",
    };

    /// <summary>Chooses from all configs of the original, with their defaults, as DescribeConfigs lists them.</summary>
    public static CopiedConfigs Of(IEnumerable<ConfigEntry> original)
    {
        SortedDictionary<string, string> values = new(AlwaysSet, StringComparer.Ordinal);
        List<string> skipped = [];
        foreach (ConfigEntry entry in original.Where(IsWanted))
        {
            if (TopicConfigs.All.TryGet(entry.Name, out ConfigKey? key) && key.Check(entry.Value!) is null)
            {
                values[entry.Name] = entry.Value!;
            }
            else
            {
                skipped.Add($"{entry.Name}={entry.Value}");
            }
        }

        return new CopiedConfigs(values, skipped);
    }

    /// <summary>True for a key of durability or placement, which each cluster sets for itself.</summary>
    public static bool IsOwn(string key) =>
        key is "min.insync.replicas" or "unclean.leader.election.enable" or "replication.factor"
        || key.EndsWith(".replication.throttled.replicas", StringComparison.Ordinal)
        || key.StartsWith("remote.", StringComparison.Ordinal)
        || key.StartsWith("local.retention.", StringComparison.Ordinal);

    /// <summary>Returns the changes for a copy on which <paramref name="current"/> is set.</summary>
    public List<ConfigChange> ChangesFor(IReadOnlyDictionary<string, string> current) =>
    [
        .. Values.Where(one => current.GetValueOrDefault(one.Key) != one.Value)
            .Select(one => ConfigChange.Set(one.Key, one.Value)),
        .. current.Keys.Where(key => !IsOwn(key) && !Values.ContainsKey(key))
            .Select(ConfigChange.Delete),
    ];

    private static bool IsWanted(ConfigEntry entry) => entry.Value is not null && !IsOwn(entry.Name)
        && (entry.Source == (sbyte)ConfigSource.DynamicTopic || AlwaysSet.ContainsKey(entry.Name)
            || (entry.Name is "delete.retention.ms" or "min.compaction.lag.ms" && !entry.IsDefault));
}
