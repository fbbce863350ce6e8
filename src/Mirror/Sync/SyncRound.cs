using KRaftSharp.Broker.Node;
using KRaftSharp.Client.Admin;
using KRaftSharp.Mirror.Connections;
using KRaftSharp.Mirror.Copies;
using KRaftSharp.Mirror.State;
using KRaftSharp.Operations;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;
using ConfigResource = KRaftSharp.Quorum.Metadata.ConfigResource;
using ConfigResourceType = KRaftSharp.Quorum.Metadata.ConfigResourceType;
using SchemaValidation = KRaftSharp.Quorum.Configs.SchemaValidation;
using SourceTopic = KRaftSharp.Protocol.Messages.MetadataResponse.MetadataResponseTopic;

namespace KRaftSharp.Mirror.Sync;

/// <summary>What the steps of one round of <c>MirrorSync</c> share: the two clusters, the mirror and its
/// notes.</summary>
internal sealed record SyncRound(
    KafkaNode Node, MirrorDefinition Mirror, TopicPattern Pattern, SourceReader Source, LocalCluster Local,
    MirrorNotes Notes, CancellationToken Cancellation)
{
    /// <summary>The topics of a promotion, whose last round this may be; otherwise null.</summary>
    public Func<string, bool>? Promoted { get; init; }

    /// <summary>Chooses what the round reads again. By default that is everything.</summary>
    public Rotation Rotation { get; init; }

    public MirrorStore Store => Node.Mirrors().Store;

    public ClusterIdentity OwnCluster => ClusterIdentity.Of(Node.ClusterId, Node.Quorum.History);

    public MirroredTopics Topics => new(Node.Image, Mirror.Name);

    public static SyncRound Of(
        KafkaNode node, MirrorDefinition mirror, SourceReader source, CancellationToken cancellation) => new(
        node, mirror, new(mirror.TopicPattern), source, new(node), new(node.Image.Mirrors, mirror.Name), cancellation);

    public FollowedConfigs Configs() => new(
        Notes.Of(MirrorNotes.Set), one => Node.Image.Configs.For(new((ConfigResourceType)one.Type, one.Name)));

    /// <summary>Returns the topics that are new or follow the source.</summary>
    /// <param name="foreign">Receives the reason for each topic whose name is taken here.</param>
    public List<SourceTopic> Choose(List<SourceTopic> source, Dictionary<string, string> foreign)
    {
        MirroredTopics ours = Topics;
        List<SourceTopic> chosen = [];
        foreach (SourceTopic topic in source.Where(topic => Pattern.Matches(topic.Name!)))
        {
            if (ours.Find(topic.Name!) is null && CopyOrigins.ComesFrom(topic, OwnCluster))
            {
                if (ours.FindForeign(topic.Name!) is null)
                {
                    foreign[topic.Name!] = "The topic was deleted here, and the source has only a copy of it. Delete "
                        + "that copy too, or run a failover there to get the topic back";
                }
            }
            else if (ours.FindForeign(topic.Name!) is { } name)
            {
                foreign[topic.Name!] = $"This cluster already has a topic {name}, which the mirror leaves alone. "
                    + "Until the switch, the copy starts if that topic is deleted";
            }
            else if (ours.Find(topic.Name!) is null || ours.Follows(topic.Name!, topic.TopicId))
            {
                chosen.Add(topic);
            }
        }

        return chosen;
    }

    /// <summary>Returns topics of the source, if it is still the same cluster. Other responses do not name their
    /// cluster or their topic's id, so a step calls this between reading and changing.</summary>
    /// <param name="names">Null for all topics.</param>
    /// <exception cref="MirrorException">The source does not respond, or is another cluster.</exception>
    public async Task<List<SourceTopic>> ReadSourceAsync(IEnumerable<string>? names)
    {
        MetadataResponse source = await Source.DescribeAsync(names, Cancellation);
        ClusterIdentity found = ClusterIdentity.Of(source), expected = ClusterIdentity.SourceOf(Mirror);
        return !found.DiffersFrom(expected)
            ? source.Topics.FindAll(one => one is { ErrorCode: ErrorCode.None, Name: not null, Partitions: [_, ..] })
            : throw new MirrorException(
                ErrorCode.InconsistentClusterId,
                $"{Mirror.Servers} now leads to the cluster {found}, and not to {expected}");
    }

    /// <summary>Returns the configs, or the error, for each topic of the source.</summary>
    /// <remarks>Any broker responds, and one of Apache Kafka omits the schema validation, which it does not
    /// know. So before a copy would lose its validation, and in a promotion, every broker is asked for it.</remarks>
    public async Task<Dictionary<string, Outcome<IReadOnlyList<ConfigEntry>>>> ConfigsAsync(IEnumerable<string> names)
    {
        var configs = await Source.ConfigsAsync(names, Cancellation);
        string[] doubtful =
        [
            .. from topic in configs
               let here = Node.Image.Configs.For(ConfigResource.Topic(topic.Key))
               where topic.Value.IsOk && !topic.Value.Value.Any(entry => SchemaValidation.IsKey(entry.Name))
               where Promoted is not null || here.Keys.Any(SchemaValidation.IsKey)
               select topic.Key,
        ];
        foreach (var topic in await Source.ValidationAsync(doubtful, Cancellation))
        {
            configs[topic.Key] = Outcome.Of<IReadOnlyList<ConfigEntry>>([.. configs[topic.Key].Value, .. topic]);
        }

        return configs;
    }

    /// <summary>Returns those of the topics that are still copies of the source's.</summary>
    public async Task<HashSet<string>> ConfirmAsync(IReadOnlyCollection<string> names)
    {
        List<SourceTopic> source = names.Count > 0 ? await ReadSourceAsync(names) : [];
        MirroredTopics ours = Topics;
        return [.. source.Where(topic => ours.Follows(topic.Name!, topic.TopicId)).Select(topic => topic.Name!)];
    }
}
