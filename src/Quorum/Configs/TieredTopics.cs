using KRaftSharp.Log;

namespace KRaftSharp.Quorum.Configs;

/// <summary>Reads and validates the topic configs of tiered storage (KIP-405, KIP-950, KIP-1241).</summary>
/// <remarks>A parameter <c>value</c> returns the effective, normalized value of a topic's key.</remarks>
public static class TieredTopics
{
    public const string EnableKey = "remote.storage.enable";

    private const string CopyDisableKey = "remote.log.copy.disable";

    /// <summary>Returns true if a topic's own configs ask for tiering.</summary>
    public static bool IsEnabled(IReadOnlyDictionary<string, string> configs) =>
        ConfigValue.Normalize(TopicConfigs.All[EnableKey], configs.GetValueOrDefault(EnableKey)) == "true";

    /// <summary>Validates the configs that a topic would have. Returns Kafka's error message or null.</summary>
    /// <param name="wasEnabled">True if the topic is tiered before the change.</param>
    public static string? Validate(Func<string, string?> value, bool wasEnabled, bool nodeHasTiering)
    {
        if (value(EnableKey) != "true")
        {
            return wasEnabled && value("remote.log.delete.on.disable") != "true"
                ? "It is invalid to disable remote storage without deleting remote data. If you want to keep the "
                    + "remote data and turn to read only, please set `remote.storage.enable=true,"
                    + "remote.log.copy.disable=true`. If you want to disable remote storage and delete all remote "
                    + "data, please set `remote.storage.enable=false,remote.log.delete.on.disable=true`."
                : null;
        }

        if (!nodeHasTiering)
        {
            return "Tiered Storage functionality is disabled in the broker. "
                + "Topic cannot be configured with remote log storage.";
        }

        if (ConfigValue.ParseList(value("cleanup.policy") ?? "").Contains("compact"))
        {
            return "Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an "
                + "empty list.";
        }

        (TieringLimits bytes, TieringLimits time) = (TieringLimits.OfBytes(value), TieringLimits.OfTime(value));
        return bytes.CheckLocal("") ?? time.CheckLocal("") ?? bytes.CheckCopyLag("") ?? time.CheckCopyLag("")
            ?? (value(CopyDisableKey) == "true" ? bytes.CheckWithoutCopies() ?? time.CheckWithoutCopies() : null);
    }

    /// <summary>Returns null for a topic that is not tiered.</summary>
    /// <remarks>Only a later change of the cluster's default can ask to compact a tiered topic. It stays tiered,
    /// because it would lose its remote records.</remarks>
    internal static TopicTieringOptions? OptionsOf(Func<string, string?> value)
    {
        if (value(EnableKey) != "true")
        {
            return null;
        }

        (TieringLimits bytes, TieringLimits time) = (TieringLimits.OfBytes(value), TieringLimits.OfTime(value));
        return new TopicTieringOptions
        {
            LocalRetentionMs = time.EffectiveLocal,
            LocalRetentionBytes = bytes.EffectiveLocal,
            CopyLagMs = time.EffectiveCopyLag,
            CopyLagBytes = bytes.EffectiveCopyLag,
            IsCopyDisabled = value(CopyDisableKey) == "true",
        };
    }
}
