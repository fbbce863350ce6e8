using System.Globalization;
using KRaftSharp.Broker.Config;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Peers;

/// <summary>The settings of the cluster's own topics, whichever request creates them. Thread-safe.</summary>
internal sealed class TopicDefaults(NodeConfig config, BrokerConnections peers)
{
    /// <summary>The number of partitions or replicas in a request that leaves the choice to the cluster.</summary>
    public const int Unset = -1;

    public static readonly (string, string) CleanElections = ("unclean.leader.election.enable", "false");

    private const int SchemaReplicas = 3;
    private const string TrialTopic = "__kraftsharp_trial";
    private static readonly TimeSpan TrialTimeout = TimeSpan.FromSeconds(5);
    private static readonly (string, string) Compacted = ("cleanup.policy", "compact");

    public static IReadOnlyList<string> OwnTopics { get; } =
    [
        TopicNames.ConsumerOffsets, TopicNames.TransactionState, TopicNames.ShareGroupState,
        TopicNames.RemoteLogMetadata, SchemasTopic.Name,
    ];

    /// <summary>Returns the settings that a topic needs, or null for a user's topic.</summary>
    public static CreateTopicsRequest.CreatableTopic? Of(string name, NodeConfig config, int brokers)
    {
        return name switch
        {
            TopicNames.ConsumerOffsets => OfCoordinator(Compacted, ("compression.type", "producer")),
            TopicNames.TransactionState => OfCoordinator(
                Compacted, ("compression.type", "uncompressed"), CleanElections,
                ("min.insync.replicas", Text(config.GetInt("transaction.state.log.min.isr")))),
            TopicNames.ShareGroupState => OfCoordinator(
                ("cleanup.policy", "delete"), ("compression.type", "producer"),
                ("retention.ms", "-1"), ("retention.bytes", "-1"),
                ("min.insync.replicas", Text(config.GetInt("share.coordinator.state.topic.min.isr")))),
            TopicNames.RemoteLogMetadata when TieringOptions.IsEnabled(config) =>
                OfCatalog(CatalogOptions.From(config), brokers),
            SchemasTopic.Name => PeerMessages.NewTopic(
                name, partitions: 1,
                (int)Math.Max(Math.Min(SchemaReplicas, brokers), config.TryGetLong(FileSettings.Replicas) ?? 1),
                Compacted, CleanElections),
            _ => null,
        };

        CreateTopicsRequest.CreatableTopic OfCoordinator(params (string, string)[] configs)
        {
            (string partitions, string replicas, string segmentBytes) = KeysOf(name);
            return PeerMessages.NewTopic(
                name, config.GetInt(partitions), config.GetInt(replicas),
                [.. configs, ("segment.bytes", Text(config.GetInt(segmentBytes)))]);
        }
    }

    /// <summary>Returns the broker's keys for the settings of a coordinator's topic.</summary>
    public static (string Partitions, string Replicas, string SegmentBytes) KeysOf(string topic) => topic switch
    {
        TopicNames.ConsumerOffsets =>
            ("offsets.topic.num.partitions", "offsets.topic.replication.factor", "offsets.topic.segment.bytes"),
        TopicNames.TransactionState => (
            "transaction.state.log.num.partitions", "transaction.state.log.replication.factor",
            "transaction.state.log.segment.bytes"),
        TopicNames.ShareGroupState => (
            "share.coordinator.state.topic.num.partitions", "share.coordinator.state.topic.replication.factor",
            "share.coordinator.state.topic.segment.bytes"),
        _ => throw new ArgumentOutOfRangeException(nameof(topic), topic, "no coordinator has this topic"),
    };

    public static CreateTopicsRequest.CreatableTopic OfCatalog(CatalogOptions options, int brokers)
    {
        // The last two configs, retention.bytes and the clean elections, are set so that no default of the cluster can
        // make this topic lose records.
        int factor = options.ReplicationFactorFor(brokers);
        return PeerMessages.NewTopic(
            TopicNames.RemoteLogMetadata, options.Partitions, factor, ("cleanup.policy", "delete"),
            ("remote.storage.enable", "false"), ("retention.ms", Text(options.RetentionMs)),
            ("min.insync.replicas", Text(options.MinInSyncFor(factor))), ("retention.bytes", "-1"), CleanElections);
    }

    public bool Exists(string name) => peers.Image.Topics.TryGet(name, out _);

    /// <summary>Says that a coordinator's topic needs more brokers than are registered. Otherwise null.</summary>
    public string? FindShortage(string name)
    {
        (string key, int brokers) = (KeysOf(name).Replicas, peers.Image.Cluster.Brokers.Count);
        return config.GetInt(key) > brokers
            ? $"{key} is {config.GetInt(key)}, but the cluster has {brokers} {(brokers == 1 ? "broker" : "brokers")}, "
                + $"so {name} cannot be created"
            : null;
    }

    /// <summary>Fills in what a request leaves open for one of <see cref="OwnTopics"/>.</summary>
    public async Task<CreateTopicsRequest.CreatableTopic> CompleteAsync(CreateTopicsRequest.CreatableTopic topic)
    {
        if (Of(topic.Name, config, peers.Image.Cluster.Brokers.Count) is not { } needed)
        {
            return topic;
        }

        topic.Configs.AddRange(needed.Configs.FindAll(one => !topic.Configs.Exists(given => given.Name == one.Name)));
        if (topic is { Assignments.Count: 0, NumPartitions: Unset })
        {
            topic.NumPartitions = needed.NumPartitions;
        }

        if (topic is { Assignments.Count: 0, ReplicationFactor: Unset })
        {
            topic.ReplicationFactor = topic.Name == SchemasTopic.Name
                ? (short)SchemaReplicasFor(await ReplicasAsync())
                : needed.ReplicationFactor;
        }

        return topic;
    }

    /// <param name="ofController">The result of <see cref="ReplicasAsync"/>.</param>
    public int SchemaReplicasFor(int ofController) =>
        Math.Max(ofController, Of(SchemasTopic.Name, config, peers.Image.Cluster.Brokers.Count)!.ReplicationFactor);

    /// <summary>Returns the default replication factor of the controller, which can differ from this node's. It is
    /// found by validating the creation of a topic. If that fails, returns what this node expects.</summary>
    public async Task<int> ReplicasAsync()
    {
        CreateTopicsRequest trial =
            PeerMessages.CreateTopics([PeerMessages.NewTopic(TrialTopic, partitions: 1, Unset)], TrialTimeout);
        trial.ValidateOnly = true;
        var response = await new BrokerRequests(peers, "topic-defaults", TrialTimeout)
            .SendAsync<CreateTopicsResponse>(NearestBroker(), trial);
        return response is { Topics: [{ ErrorCode: ErrorCode.None } result] }
            ? result.ReplicationFactor
            : new NewTopicDefaults(new EffectiveConfigs(config.Properties, config.NodeId), peers.Image).Replicas;
    }

    /// <summary>Returns the broker through which this node creates topics, or -1.</summary>
    public int NearestBroker() => config.IsBroker
        ? config.NodeId
        : peers.Image.Cluster.Brokers.Values.FirstOrDefault(one => !one.IsFenced)?.Id ?? -1;

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
