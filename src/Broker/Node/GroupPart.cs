using KRaftSharp.Broker.Apis;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Metadata.Loading;
using KRaftSharp.Quorum.Topics;

namespace KRaftSharp.Broker.Node;

/// <summary>The group coordinator of a broker and its request handlers.</summary>
internal sealed class GroupPart : IBrokerPart
{
    private readonly CoordinatorRuntime<GroupShard> _runtime;
    private readonly Func<MetadataImage> _image;
    private readonly GroupConfigReader _configs;

    public GroupPart(NodeCore core, ReplicaManager replicas)
    {
        NodeEnvironment environment = core.Environment;
        GroupCoordinatorOptions options = GroupCoordinatorOptions.From(core.Config);
        ulong seed = environment.Random.NextBits();
        _image = () => core.Loader.Current;
        _configs = new GroupConfigReader(new EffectiveConfigs(core.Config.Properties, core.Config.NodeId), _image);
        _runtime = new CoordinatorRuntime<GroupShard>(new CoordinatorOptions<GroupShard>
        {
            Topic = TopicNames.ConsumerOffsets,
            Kind = CoordinatorKind.Group,
            NewState = (partition, timers) => new GroupShard(
                new GroupServices(options, environment.Time, RandomOf(seed, partition, environment.Time), _image)
                {
                    Configs = _configs,
                    Events = core.Watching.Events,
                    Rebalances = core.Rebalances,
                },
                timers),
            Time = environment.Time,
            Logger = core.Logger,
            Conditions = core.Conditions,
            OnFatalError = environment.OnFatalError,
            WriteTimeoutMs = core.Config.GetInt("offsets.commit.timeout.ms"),
            Spread = environment.Spread,
            Compression = (CompressionCodec)core.Config.GetInt("offsets.topic.compression.codec"),
            Offload = environment.Offload,
        });
        replicas.Observe(_runtime);
        Coordinator = new GroupCoordinator(
            _runtime, options, core.Config.GetInt("offsets.topic.num.partitions"), _image);
    }

    public GroupCoordinator Coordinator { get; }

    public bool IsLoading => _runtime.IsLoading;

    /// <param name="clearAsync">Deletes a group's external state before the group is deleted.</param>
    public void AddTo(BrokerApis apis, Func<string, Task<ErrorCode>> clearAsync) =>
        apis.AddGroups(Coordinator, new GroupAdmin(Coordinator) { ClearAsync = clearAsync }, _configs);

    public void Start(MetadataLoader loader) => loader.Subscribe(Coordinator);

    public Task StopAsync()
    {
        _runtime.Shutdown();
        return Task.CompletedTask;
    }

    /// <summary>Creates a distinct generator for each shard and each leadership term, so that member ids do not
    /// repeat.</summary>
    private static Prng RandomOf(ulong seed, int partition, TimeProvider time) =>
        new(new Prng(seed + (ulong)partition).NextBits() ^ (ulong)time.GetTimestamp());
}
