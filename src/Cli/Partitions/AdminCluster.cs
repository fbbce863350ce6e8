using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Placement;
using PartitionId = KRaftSharp.Protocol.Topics.TopicPartition;
using Resource = KRaftSharp.Quorum.Metadata.ConfigResource;

namespace KRaftSharp.Cli.Partitions;

/// <summary>Any Kafka cluster as an admin client sees it.</summary>
/// <param name="cancellation">Ends the calls. A run that must clean up passes none.</param>
internal sealed class AdminCluster(KafkaAdmin admin, CancellationToken cancellation) : IBalanceCluster
{
    private const short FencedBrokersVersion = 2;

    private readonly HashSet<int> _holders = [];
    private ClusterState? _state;
    private bool? _listsFenced;

    /// <summary>The value of <see cref="BalanceConfigs.DiskMaxPercent"/>, for a caller that plans moves.</summary>
    public int DiskMaxPercent { get; set; } = 100;

    private AdminCalls Calls => admin.Users.Calls;

    public async Task<ClusterState> DescribeAsync(IReadOnlyCollection<string>? topics)
    {
        // Ask the controller for the reassignments before asking a broker for the partitions. If a move has just ended,
        // the broker's metadata then has more time to show that.
        ClusterState state = new([], [], []);
        foreach ((TopicPartition key, Reassignment move) in
            await admin.Partitions.ListReassignmentsAsync(partitions: null, cancellation))
        {
            PartitionId id = new(key.Topic, key.Partition);
            state.Reassignments[id] = new(id, move.Replicas, move.Adding, move.Removing);
        }

        foreach (TopicView topic in await TopicsAsync(topics))
        {
            foreach (PartitionView partition in topic.Partitions)
            {
                PartitionId id = new(topic.Name, partition.Index);
                state.Partitions[id] = new(
                    id, partition.Replicas, partition.Isr, partition.LeaderId, partition.Offline);
                _holders.UnionWith(partition.Replicas);
            }
        }

        return _state = state with { Brokers = await BrokersAsync() };
    }

    public Task<BrokerDisks> DescribeDirsAsync(int broker, IReadOnlyCollection<PartitionId>? partitions) =>
        Calls.BrokerAsync(
            broker, BrokerDisks.Request(partitions),
            (DescribeLogDirsResponse response) => BrokerDisks.Of(response, DiskMaxPercent) is { } disks
                ? Outcome.Of(disks)
                : Outcome.Failed<BrokerDisks>(
                    response.ErrorCode == ErrorCode.None ? ErrorCode.ClusterAuthorizationFailed : response.ErrorCode),
            cancellation);

    public async Task<IReadOnlyDictionary<string, string?>?> DescribeConfigsAsync(Resource resource)
    {
        ConfigResource asked = new((ConfigResourceType)resource.Type, resource.Name);
        ConfigSource own = resource.IsDefault ? ConfigSource.DynamicDefaultBroker : ConfigSource.DynamicTopic;
        if (asked.Type == ConfigResourceType.Broker && int.TryParse(resource.Name, out int id))
        {
            // Only a broker itself describes and checks its configs.
            own = ConfigSource.DynamicBroker;
            if (_state?.IsLive(id) == false)
            {
                return null;
            }
        }

        var result = (await admin.Configs.DescribeAsync([asked], new ConfigDetail(), cancellation))[asked];
        return (result.Error == ErrorCode.UnknownTopicOrPartition ? [] : result.Value)
            .Where(entry => entry.Source == (sbyte)own).ToDictionary(entry => entry.Name, entry => entry.Value);
    }

    public Task<IApiMessage> ChangeAsync(IApiMessage request, int? broker = null) => broker is { } id
        ? Calls.BrokerAsync<IApiMessage, IApiMessage>(id, request, Outcome.Of, cancellation)
        : Calls.AnyAsync<IApiMessage, IApiMessage>(request, Outcome.Of, cancellation);

    private async Task<IEnumerable<TopicView>> TopicsAsync(IReadOnlyCollection<string>? names) => names is null
        ? await admin.Topics.ListAsync(includeInternal: true, cancellation)
        : (await admin.Topics.DescribeAsync(names, cancellation)).Values
            .Where(topic => topic.Error != ErrorCode.UnknownTopicOrPartition).Select(topic => topic.Value);

    private async Task<PlacementBroker[]> BrokersAsync()
    {
        _listsFenced ??= (await admin.Cluster.DescribeApisAsync(cancellation)).Any(
            api => api is { Key: ApiKey.DescribeCluster, MaxVersion: >= FencedBrokersVersion });
        ClusterDescription cluster = await admin.Cluster.DescribeAsync(_listsFenced.Value, cancellation);

        // A cluster without KIP-1073 does not list fenced brokers, so a broker that restarts looks unregistered. There,
        // each unlisted broker that was seen with a replica counts as fenced.
        IEnumerable<int> holders = _listsFenced.Value ? [] : _holders;
        return [.. cluster.Brokers
            .Select(broker => new PlacementBroker(broker.Id, broker.Rack, cluster.Fenced.Contains(broker.Id)))
            .UnionBy(holders.Select(id => new PlacementBroker(id, null, IsFenced: true)), broker => broker.Id)
            .OrderBy(broker => broker.Id)];
    }
}
