using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tiering.Rules;

/// <summary>Decides whether a topic's configs are a user's wish to delete, or the result of lost metadata.</summary>
/// <remarks>Say a user has raised a topic's retention from a day to a year, and the quorum is then recovered from a
/// copy of the metadata from before that change. Retention would now delete almost a year of records that only the
/// store has. The log's description in the store still has the newer configs, and shows that it was made from metadata
/// which this cluster lacks. <c>LogDescriber</c> then puts a hold on the partition, which pauses remote retention until
/// an operator ends it. See docs/internals/tiering.md.</remarks>
internal static class HoldRule
{
    private const string EnableKey = "remote.storage.enable";

    private static readonly string[] DeletingKeys = [EnableKey, "retention.ms", "retention.bytes", "cleanup.policy"];

    public static TieringState StateOf(ConfigsImage configs, string topic)
    {
        if (IsTrue(EnableKey))
        {
            return TieringState.On;
        }

        return IsTrue("remote.log.delete.on.disable") ? TieringState.SwitchedOff : TieringState.Lost;

        bool IsTrue(string key) =>
            bool.TryParse(configs.For(ConfigResource.Topic(topic)).GetValueOrDefault(key), out bool value) && value;
    }

    /// <summary>Tests that a description is from metadata that is lost, and had other rules for deleting.</summary>
    public static bool HasLostConfigs(LogDescription stored, long? brokerEpoch, IEnumerable<DescribedConfig> configs) =>
        brokerEpoch is { } epoch && IsOfOtherMetadata(stored, epoch)
        && configs.Any(now => DeletingKeys.Contains(now.Name)
            && Array.Exists(stored.Configs, old => old.Name == now.Name && old.Value != now.Value));

    /// <summary>Tests that a description is from metadata that this cluster does not have.</summary>
    /// <remarks>A broker's epoch is the offset of its registration. If the described metadata reaches past that offset
    /// and lacks the epoch, the cluster has continued from an older copy.</remarks>
    public static bool IsOfOtherMetadata(LogDescription stored, long brokerEpoch) =>
        brokerEpoch < stored.MetadataEnd && stored.BrokerEpochs?.Contains(brokerEpoch) == false;
}
