using System.Globalization;
using KRaftSharp.Client.Admin;
using KRaftSharp.Quorum.Metadata;
using ConfigSource = KRaftSharp.Quorum.Configs.ConfigSource;
using ConfigValue = KRaftSharp.Quorum.Configs.ConfigValue;
using EffectiveConfigs = KRaftSharp.Quorum.Configs.EffectiveConfigs;
using TopicConfigs = KRaftSharp.Quorum.Configs.TopicConfigs;

namespace KRaftSharp.Operations;

/// <summary>The configs that decide which records a replica keeps.</summary>
/// <param name="Ms">The value of <c>retention.ms</c>, or a negative number for no limit.</param>
/// <param name="Bytes">The value of <c>retention.bytes</c>, or a negative number for no limit.</param>
internal sealed record RetentionPolicy(long Ms, long Bytes, bool Deletes, bool Compacts, bool IsTiered)
{
    public const string MsKey = "retention.ms";
    public const string BytesKey = "retention.bytes";
    public const string PolicyKey = "cleanup.policy";
    public const string TieredKey = "remote.storage.enable";

    public static readonly string[] TopicKeys = [MsKey, BytesKey, PolicyKey, TieredKey];

    public static readonly string[] BrokerKeys =
        [.. TopicKeys.SelectMany(key => TopicConfigs.All[key].Synonyms).Select(synonym => synonym.Name)];

    /// <summary>The age at which records are deleted.</summary>
    public long MaxAgeMs => Deletes && Ms >= 0 ? Ms : long.MaxValue;

    /// <summary>The size above which the oldest records are deleted.</summary>
    public long MaxBytes => Deletes && Bytes >= 0 ? Bytes : long.MaxValue;

    public string Name => (Compacts, Deletes) switch
    {
        (true, true) => "compact,delete",
        (true, false) => "compact",
        (false, true) => "delete",
        _ => "none",
    };

    /// <summary>Resolves the policy from the values that are set on the topic and on the broker.</summary>
    public static RetentionPolicy Of(IEnumerable<ConfigSynonym> values)
    {
        // The keys of a topic and a broker have different names, so one dictionary can hold both. Of two values for one
        // key, the one whose source has the lower number wins.
        Dictionary<string, string> set = values
            .Where(one => one.Value is not null && (ConfigSource)one.Source != ConfigSource.Default)
            .OrderBy(one => one.Source).DistinctBy(one => one.Name).ToDictionary(one => one.Name, one => one.Value!);
        EffectiveConfigs configs = new(set, nodeId: -1);
        IReadOnlyList<string> policy = ConfigValue.ParseList(Value(PolicyKey));
        return new(
            Number(MsKey), Number(BytesKey), policy.Contains("delete"), policy.Contains("compact"),
            bool.TryParse(Value(TieredKey), out bool isTiered) && isTiered);

        string Value(string key) => configs.Topic(ConfigsImage.Empty, set, TopicConfigs.All[key]).Value ?? "";

        long Number(string key) => long.TryParse(Value(key), CultureInfo.InvariantCulture, out long n) ? n : -1;
    }
}
