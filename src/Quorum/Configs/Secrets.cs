using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Configs;

/// <summary>Hides the values that DescribeConfigs hides, wherever else a setting or a metadata record is shown.
/// </summary>
public static class Secrets
{
    public const string Hidden = "[hidden]";

    /// <summary>Returns a value, or <see cref="Hidden"/>. The value of an unknown key is hidden too, because the key
    /// can be the misspelled name of a password.</summary>
    public static string? Shown(ConfigResourceType type, string name, string? value) =>
        value is null || type is ConfigResourceType.BrokerLogger or ConfigResourceType.ClientMetrics
        || Find(type, name) is { IsSensitive: false }
            ? value
            : Hidden;

    /// <summary>True if <see cref="Without"/> would hide something.</summary>
    public static bool AreIn(IMetadataRecord record) => record is UserScramCredentialRecord
        || (record is ConfigRecord config
            && Shown((ConfigResourceType)config.ResourceType, config.Name, config.Value) != config.Value);

    /// <summary>Returns a record without the value of a secret setting, and without a user's SCRAM keys.</summary>
    public static IMetadataRecord Without(IMetadataRecord record) => record switch
    {
        UserScramCredentialRecord user => new UserScramCredentialRecord
        {
            Name = user.Name,
            Mechanism = user.Mechanism,
            Iterations = user.Iterations,
        },
        ConfigRecord config => new ConfigRecord
        {
            ResourceType = config.ResourceType,
            ResourceName = config.ResourceName,
            Name = config.Name,
            Value = Shown((ConfigResourceType)config.ResourceType, config.Name, config.Value),
        },
        _ => record,
    };

    /// <summary>Returns the declaration of a topic's, a group's or a broker's key, or null.</summary>
    public static ConfigKey? Find(ConfigResourceType type, string name) => type switch
    {
        ConfigResourceType.Topic when TopicConfigs.All.TryGet(name, out ConfigKey? key) => key,
        ConfigResourceType.Group when GroupConfigs.All.TryGet(name, out ConfigKey? key) => key,
        ConfigResourceType.Broker => BrokerConfigs.FindDynamic(name) ?? BrokerConfigs.Find(name),
        _ => null,
    };
}
