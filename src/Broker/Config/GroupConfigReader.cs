using System.Globalization;
using KRaftSharp.Log;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Config;

/// <summary>
/// Reads a group's effective configs by group key, such as consumer.session.timeout.ms. A group value overrides the
/// dynamic broker value, which overrides the static one. Values stay within the broker's bounds.
/// </summary>
internal sealed class GroupConfigReader(EffectiveConfigs configs, Func<MetadataImage> image)
{
    /// <summary>Creates a reader without static broker configs, for tests.</summary>
    public static GroupConfigReader OfDefaults(Func<MetadataImage> image) =>
        new(new EffectiveConfigs(new Dictionary<string, string>(StringComparer.Ordinal), 0), image);

    public int Int(string groupId, string name) => int.Parse(Text(groupId, name)!, CultureInfo.InvariantCulture);

    public long Long(string groupId, string name) => long.Parse(Text(groupId, name)!, CultureInfo.InvariantCulture);

    public bool Bool(string groupId, string name) => bool.Parse(Text(groupId, name)!);

    public IReadOnlyList<string> List(string groupId, string name) =>
        ConfigValue.ParseList(Text(groupId, name) ?? "");

    public string? Text(string groupId, string name) => configs.GroupValue(image().Configs, groupId, name);

    /// <summary>Returns the effective configs of a topic that a group reads.</summary>
    public LogOptions OfTopic(string topic) => configs.LogOptionsOf(image().Configs, topic);
}
