using KRaftSharp.Quorum.Configs;
using ConfigResourceType = KRaftSharp.Client.Admin.ConfigResourceType;
using ConfigsImage = KRaftSharp.Quorum.Metadata.ConfigsImage;

namespace KRaftSharp.Operations;

/// <summary>The config values that a topic or a group gets in one cluster if it sets none itself.
/// <see cref="CopiedConfigs"/> compares them with those of an original in another cluster.</summary>
public sealed class ClusterDefaults
{
    private readonly EffectiveConfigs _configs;
    private readonly Dictionary<string, string?> _topic;

    /// <param name="broker">All configs of a broker that have a value; none if they are unknown.</param>
    public ClusterDefaults(IReadOnlyDictionary<string, string> broker, bool hasStore)
    {
        (_configs, HasStore) = (new EffectiveConfigs(broker, -1), hasStore);
        _topic = TopicConfigs.All.All
            .Where(key => broker.Count == 0 || key.Synonyms is not [var only] || broker.ContainsKey(only.Name))
            .ToDictionary(key => key.Name, key => _configs.TopicValue(ConfigsImage.Empty, "", key.Name));
    }

    public static ClusterDefaults BuiltIn { get; } = new(new Dictionary<string, string>(), hasStore: false);

    /// <summary>True if topics can be tiered.</summary>
    public bool HasStore { get; }

    /// <summary>The topic configs that are valid in this release, but that the cluster has refused in a
    /// trial.</summary>
    internal HashSet<(string Key, string Value)> Refused { get; init; } = [];

    /// <summary>Returns null for a key that the cluster does not have.</summary>
    public string? Of(ConfigResourceType type, string key) => type switch
    {
        ConfigResourceType.Topic => _topic.GetValueOrDefault(key),
        _ => GroupConfigs.All.TryGet(key, out _) ? _configs.GroupValue(ConfigsImage.Empty, "", key) : null,
    };

    public bool AllowsForGroup(IReadOnlyDictionary<string, string> configs) =>
        GroupConfigs.Validate(configs, key => _configs.BrokerValue(ConfigsImage.Empty, key)) is null;
}
