using System.Globalization;
using KRaftSharp.Client.Admin;
using BrokerConfigs = KRaftSharp.Quorum.Configs.BrokerConfigs;
using ConfigSource = KRaftSharp.Quorum.Configs.ConfigSource;
using ConfigValue = KRaftSharp.Quorum.Configs.ConfigValue;
using TopicConfigs = KRaftSharp.Quorum.Configs.TopicConfigs;

namespace KRaftSharp.Operations;

/// <summary>The <see cref="RetentionPolicy"/> of a topic on one broker, before and after a change of configs.
/// <see cref="RetentionChange"/> uses it to decide whether the change needs a warning.</summary>
/// <param name="IsAgeUnknown">True if the topic returns to a retention time that the caller cannot read.</param>
internal sealed record PolicyChange(RetentionPolicy Before, RetentionPolicy After, bool IsAgeUnknown)
{
    public bool LowersAge => !IsAgeUnknown && After.MaxAgeMs < Before.MaxAgeMs;

    public bool LowersSize => After.MaxBytes < Before.MaxBytes;

    public bool StartsCompaction => After.Compacts && !Before.Compacts;

    public bool EndsTiering => Before.IsTiered && !After.IsTiered;

    public bool NeedsWarning => IsAgeUnknown || LowersAge || LowersSize || EndsTiering || After.Name != Before.Name;

    /// <param name="broker">The broker's configs; null if they cannot be read.</param>
    /// <param name="source">The source of the values that the changes replace.</param>
    public static PolicyChange Of(
        IReadOnlyList<ConfigEntry> topic, IReadOnlyList<ConfigEntry>? broker, ConfigSource source,
        IEnumerable<ConfigChange> changes)
    {
        List<ConfigSynonym> values =
        [
            .. topic.Where(IsOverride).Select(entry => new ConfigSynonym(entry.Name, entry.Value, entry.Source)),
            .. broker?.SelectMany(entry => entry.Synonyms) ?? topic.SelectMany(Inherited),
        ];
        RetentionPolicy before = RetentionPolicy.Of(values);
        foreach (ConfigChange change in changes)
        {
            ConfigSynonym? old = values.Find(one => one.Name == change.Name && one.Source == (sbyte)source);
            values.RemoveAll(one => one == old);
            values.Add(new(change.Name, Apply(change, old?.Value), (sbyte)source));
        }

        RetentionPolicy after = RetentionPolicy.Of(values);
        bool isAgeKnown = broker is not null || values.Exists(one => one is
        { Name: RetentionPolicy.MsKey or "log.retention.ms", Value: not null });
        return new(before, after, IsAgeUnknown: after.Deletes && !isAgeKnown);
    }

    /// <summary>Returns the changes as a sentence.</summary>
    public override string ToString()
    {
        string?[] parts =
        [
            After.Name == Before.Name ? null : $"cleanup.policy changes from {Before.Name} to {After.Name}",
            IsAgeUnknown ? "retention.ms takes the broker's default, which could not be read" : null,
            LowersAge ? Limit(RetentionPolicy.MsKey, Before.MaxAgeMs, After.MaxAgeMs) : null,
            LowersSize ? Limit(RetentionPolicy.BytesKey, Before.MaxBytes, After.MaxBytes) + " per partition" : null,
            EndsTiering ? "tiering is switched off, so only the records on the brokers' disks remain" : null,
        ];
        return string.Join(", and ", parts.OfType<string>()) + "."
            + (StartsCompaction ? " Compaction keeps only the last record of each key, and none without a key." : "");

        static string Limit(string key, long before, long after) =>
            $"the retention falls from {InWords(key, before)} to {InWords(key, after)}";

        static string? InWords(string key, long value) =>
            ConfigUnits.InWords(key, value.ToString(CultureInfo.InvariantCulture));
    }

    private static bool IsOverride(ConfigEntry entry) => (ConfigSource)entry.Source == ConfigSource.DynamicTopic;

    // Returns the broker's values as the topic's description shows them, for a caller who may not read the broker's
    // configs. The listed synonyms lack log.retention.hours, so the effective value is added in its place.
    private static IEnumerable<ConfigSynonym> Inherited(ConfigEntry entry)
    {
        if (TopicConfigs.All[entry.Name].Synonyms is not [{ Name: var key }, ..])
        {
            return [];
        }

        IEnumerable<ConfigSynonym> listed = entry.Synonyms.Where(one => one.Name == key);
        return IsOverride(entry) ? listed : listed.Append(new(key, entry.Value, (sbyte)ConfigSource.StaticBroker));
    }

    // Returns a key's value after a change. As in the controller, appending to a list that is not set, or subtracting
    // from it, starts from the built-in default.
    private static string? Apply(ConfigChange change, string? old)
    {
        string? preset = (TopicConfigs.All.TryGet(change.Name, out var key) ? key : BrokerConfigs.All[change.Name])
            .Default;
        IReadOnlyList<string> items = ConfigValue.ParseList(old ?? preset ?? "");
        IReadOnlyList<string> operand = ConfigValue.ParseList(change.Value ?? "");
        return change.Operation switch
        {
            ConfigOperation.Set => change.Value,
            ConfigOperation.Append => string.Join(',', items.Union(operand)),
            ConfigOperation.Subtract => string.Join(',', items.Except(operand)),
            _ => null,
        };
    }
}
