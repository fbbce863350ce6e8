using System.Globalization;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Quorum.Controller.Topics;

/// <summary>Keeps the notes of <see cref="FileSettings"/>, and carries an edit of the files into the stored configs.
/// </summary>
/// <remarks>A cluster stores min.insync.replicas at its first start, and a stored value overrides the files. So in
/// Kafka, a later min.insync.replicas=2 in all files has no effect. Here the controller compares each node's settings
/// with its note. If the highest value of all files changes, it stores that value. A restart without an edit changes no
/// note, so a value that a command has set stays.</remarks>
internal sealed class FileSettingsControl(ControllerState state)
{
    // The brokers that were registered when this controller became active.
    private int[] _inherited = [];

    /// <summary>Returns the min.insync.replicas that the files ask for. If none has the setting, that is the default
    /// for a new cluster, and null once the cluster has topics.</summary>
    public static int? MinInSyncOf(EffectiveConfigs configs, MetadataImage image)
    {
        int?[] stated =
        [
            FileSettings.InController(image, FileSettings.MinInSync),
            FileSettings.HighestInBrokers(image, FileSettings.MinInSync),
        ];
        return stated.Max() ?? (image.Topics.ById.Count == 0 ? new NewTopicDefaults(configs, image).MinInSync : null);
    }

    /// <summary>Returns the record that stores the cluster's min.insync.replicas.</summary>
    public static VersionedRecord MinInSyncRecord(int value) =>
        Record(ConfigResource.DefaultBroker, FileSettings.MinInSync, value);

    /// <summary>Notes the file of a controller that has just become active. Returns null if nothing changes.</summary>
    public ControllerDecision? Activate()
    {
        _inherited = [.. state.Image.Cluster.Brokers.Keys];
        FileSettingsData own = FileSettings.OfController(state.Options.StaticConfigs);
        return Note(FileSettings.ControllerNote, own.Settings.Count > 0 ? MirrorKeys.Encode(own) : null);
    }

    /// <summary>Notes the file of the broker that has sent a heartbeat. Returns null if nothing changes.</summary>
    public ControllerDecision? Receive(BrokerHeartbeatRequest request) =>
        OwnMessages.FileSettings.Read(request.UnknownTags) is { } settings
        && state.CheckEpoch(request.BrokerId, request.BrokerEpoch) == ErrorCode.None
            ? Note(FileSettings.NoteOf(request.BrokerId), MirrorKeys.Encode(settings))
            : null;

    private static VersionedRecord Record(ConfigResource resource, string name, int value) => new(
        new ConfigRecord
        {
            ResourceType = (sbyte)resource.Type,
            ResourceName = resource.Name,
            Name = name,
            Value = value.ToString(CultureInfo.InvariantCulture),
        },
        0);

    private static int InternalValueOf(MetadataImage image, string name) =>
        FileSettings.HighestInBrokers(image, name)
        ?? int.Parse(BrokerConfigs.All[name].Default!, CultureInfo.InvariantCulture);

    private ControllerDecision? Note(string key, string? value)
    {
        MetadataImage before = state.Image;
        string? noted = before.Mirrors.Values.GetValueOrDefault(key);
        if (noted == value)
        {
            return null;
        }

        // While a cluster comes from Apache Kafka or an earlier release, a node's first note is no edit. Its file may
        // have had these values for years, and a command may have overridden them since.
        bool isFirstSight = noted is null && HasUnseenFiles(before);
        MetadataImage after = before with { Mirrors = before.Mirrors.With(key, value) };
        List<VersionedRecord> changes = isFirstSight ? [] : [.. Changes(before, after)];
        ControllerDecision stored = ElrReset.Following(changes, response: null, state);

        // The note comes last. If only a part of the records is committed, the next controller then repeats the edit.
        return stored with { Records = [.. stored.Records, CopyRecords.Record(key, value)] };
    }

    private IEnumerable<VersionedRecord> Changes(MetadataImage before, MetadataImage after) =>
        from edit in Edits(before, after)
        where edit.New is not null && edit.New != edit.Old
        let text = edit.New!.Value.ToString(CultureInfo.InvariantCulture)
        where TopicConfigs.All[edit.Key].Check(text) is null

        // Without a stored value, there is nothing that overrides the files.
        where before.Configs.For(edit.Resource).GetValueOrDefault(edit.Key, text) != text
        select Record(edit.Resource, edit.Key, edit.New!.Value);

    private bool HasUnseenFiles(MetadataImage image) =>
        _inherited.Any(id => image.Cluster.Brokers.ContainsKey(id) && !FileSettings.AreKnown(image, id));

    // A file that lacks the setting or is unknown does not ask for a lower value, so the others cannot lower it alone.
    private int? Agreed(MetadataImage image, string name, int? stated, int? stored) =>
        stated < stored && (FileSettings.IsInSomeBrokers(image, name) || HasUnseenFiles(image)) ? null : stated;

    private int? AgreedMinInSync(MetadataImage image) => Agreed(
        image, FileSettings.MinInSync, MinInSyncOf(state.Configs, image),
        state.Configs.BrokerInt(image.Configs, FileSettings.MinInSync));

    private IEnumerable<(ConfigResource Resource, string Key, int? Old, int? New)> Edits(
        MetadataImage before, MetadataImage after)
    {
        yield return (ConfigResource.DefaultBroker, FileSettings.MinInSync, AgreedMinInSync(before),
            AgreedMinInSync(after));
        foreach ((string name, string topic, string key) in FileSettings.OfInternalTopics)
        {
            ConfigResource resource = ConfigResource.Topic(topic);
            string? text = before.Configs.For(resource).GetValueOrDefault(key);
            int? stored = int.TryParse(text, CultureInfo.InvariantCulture, out int value) ? value : null;
            yield return (resource, key, Agreed(before, name, InternalValueOf(before, name), stored),
                Agreed(after, name, InternalValueOf(after, name), stored));
        }
    }
}
