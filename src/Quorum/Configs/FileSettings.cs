using System.Globalization;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Quorum.Configs;

/// <summary>The notes in the metadata on those settings of the nodes' files that concern the whole cluster.</summary>
/// <remarks>Say an operator puts default.replication.factor=3 into the files of all brokers. The controller creates the
/// topics, and in Kafka it reads only its own file. Here each broker sends such settings with its heartbeats, and the
/// controller stores them as a note. The active controller has a note too. See docs/internals/quorum.md.</remarks>
public static class FileSettings
{
    public const string MinInSync = "min.insync.replicas";
    public const string Replicas = "default.replication.factor";
    public const string OffsetsReplicas = "offsets.topic.replication.factor";
    public const string Partitions = "num.partitions";

    internal const string ControllerNote = MirrorKeys.File + "controller";

    /// <summary>The brokers' settings that an internal topic gets as its own configs when it is created.</summary>
    internal static readonly (string Name, string Topic, string TopicKey)[] OfInternalTopics =
    [
        ("offsets.topic.segment.bytes", TopicNames.ConsumerOffsets, "segment.bytes"),
        ("share.coordinator.state.topic.min.isr", TopicNames.ShareGroupState, MinInSync),
        ("share.coordinator.state.topic.segment.bytes", TopicNames.ShareGroupState, "segment.bytes"),
        ("transaction.state.log.min.isr", TopicNames.TransactionState, MinInSync),
        ("transaction.state.log.segment.bytes", TopicNames.TransactionState, "segment.bytes"),
    ];

    private static readonly string[] OfAllNodes = [Replicas, MinInSync, Partitions, OffsetsReplicas];

    /// <summary>Returns what a broker with these static configs sends.</summary>
    public static FileSettingsData OfBroker(IReadOnlyDictionary<string, string> file) =>
        Select(file, OfAllNodes.Concat(OfInternalTopics.Select(static one => one.Name)));

    /// <summary>False for a broker of Apache Kafka or of a release before 1.0, and for any broker until it has met
    /// a controller that stores notes.</summary>
    public static bool AreKnown(MetadataImage image, int brokerId) =>
        image.Mirrors.Values.ContainsKey(NoteOf(brokerId));

    internal static FileSettingsData OfController(IReadOnlyDictionary<string, string> file) => Select(file, OfAllNodes);

    internal static string NoteOf(int brokerId) =>
        string.Create(CultureInfo.InvariantCulture, $"{MirrorKeys.File}{brokerId}");

    /// <summary>Returns the value in the active controller's file, or null.</summary>
    internal static int? InController(MetadataImage image, string name) => ValueIn(image, ControllerNote, name);

    /// <summary>Returns the highest value in the files of the registered brokers, or null.</summary>
    internal static int? HighestInBrokers(MetadataImage image, string name) =>
        image.Cluster.Brokers.Keys.Max(id => ValueIn(image, NoteOf(id), name));

    /// <summary>True if some of the known files of brokers have a setting, and others lack it.</summary>
    internal static bool IsInSomeBrokers(MetadataImage image, string name) => image.Cluster.Brokers.Keys
        .Where(id => AreKnown(image, id)).DistinctBy(id => ValueIn(image, NoteOf(id), name) is null).Count() > 1;

    private static int? ValueIn(MetadataImage image, string note, string name) =>
        MirrorKeys.Decode(image.Mirrors.Values.GetValueOrDefault(note), new FileSettingsData())
            ?.Settings.Find(setting => setting.Name == name)?.Value;

    private static FileSettingsData Select(IReadOnlyDictionary<string, string> file, IEnumerable<string> names) => new()
    {
        Settings =
        [
            .. from name in names
               where file.ContainsKey(name)
               let text = ConfigValue.Normalize(BrokerConfigs.All[name], file[name])
               select new FileSettingsData.Setting
               {
                   Name = name,
                   Value = int.Parse(text, CultureInfo.InvariantCulture),
               },
        ],
    };
}
