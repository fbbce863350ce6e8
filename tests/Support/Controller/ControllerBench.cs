using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Controller;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Metadata.Loading;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests;

/// <summary>A controller with fake dependencies, and a metadata loader that follows it.</summary>
internal sealed class ControllerBench
{
    public const string ClusterId = "bench-cluster";

    public ControllerBench(
        Func<ControllerOptions, ControllerOptions>? configure = null, ulong seed = 1, ILogger? logger = null)
    {
        ControllerOptions options = new() { NodeId = 1, ClusterId = ClusterId, MaxIdleIntervalMs = 0 };
        Controller = new QuorumController(
            configure?.Invoke(options) ?? options, Quorum, Transport, Strand, Time, new Prng(seed),
            logger ?? NullLogger.Instance, Conditions = new(Time, _ => { }))
        {
            OnLoss = (topic, what) => Losses.Add($"{topic}: {what}"),
        };
        Loader = new MetadataLoader(
            new MetadataLoaderOptions(), Quorum, new Strand(), Time, NullLogger.Instance);
        Quorum.Register(Loader);
        Controller.Start();
        Loader.Subscribe(Recorder);
    }

    /// <summary>The events of elections that can cost records.</summary>
    public List<string> Losses { get; } = [];

    public ConditionBoard Conditions { get; }

    public FakeQuorum Quorum { get; } = new(1);

    public FakeTransport Transport { get; } = new();

    public ManualTime Time { get; } = new();

    /// <summary>The controller's strand.</summary>
    public Strand Strand { get; } = new();

    public QuorumController Controller { get; }

    public MetadataLoader Loader { get; }

    public ImageRecorder Recorder { get; } = new();

    /// <summary>The committed metadata.</summary>
    public MetadataImage Image => Loader.Current;

    /// <summary>An active controller with unfenced brokers 0 to <paramref name="brokers"/> - 1.</summary>
    public static ControllerBench WithBrokers(
        int brokers, Func<ControllerOptions, ControllerOptions>? configure = null, ulong seed = 1)
    {
        ControllerBench bench = new(configure, seed);
        bench.Quorum.Lead();
        for (int id = 0; id < brokers; id++)
        {
            bench.RegisterBroker(id);
            bench.Heartbeat(id);
        }

        return bench;
    }

    /// <summary>Gives a controller Kafka's min.insync.replicas, with which a leader may commit alone.</summary>
    public static ControllerOptions WithMinimumOfOne(ControllerOptions options) =>
        options with { StaticConfigs = new Dictionary<string, string> { ["min.insync.replicas"] = "1" } };

    /// <summary>As <see cref="WithBrokers"/>, in a cluster that was formatted with this metadata.version.</summary>
    public static ControllerBench AtVersion(short level, int brokers) => WithBrokers(brokers, options => options with
    {
        BootstrapRecords = Bootstrap.ForVersion(new MetadataVersion(level), new Dictionary<string, short>()),
    });

    /// <summary>Lets another leader commit these records, and then takes over from it.</summary>
    public void Inherit(params IMetadataRecord[] records)
    {
        Quorum.Lose();
        Quorum.AppendByOther(records);
        Quorum.Lead();
    }

    public ValueTask<IApiMessage> Send(
        IApiMessage request, short version = 0, long connection = 0, string principal = "User:ANONYMOUS") =>
        Controller.HandleAsync(new ControllerRequestContext(version, connection, Principal: principal), request);

    /// <summary>Sends a request that must complete synchronously.</summary>
    public TResponse Call<TResponse>(
        IApiMessage request, short version = 0, long connection = 0, string principal = "User:ANONYMOUS")
        where TResponse : IApiMessage
    {
        ValueTask<IApiMessage> response = Send(request, version, connection, principal);
        Assert.True(response.IsCompleted, "the controller has answered");
        return Assert.IsType<TResponse>(response.GetAwaiter().GetResult());
    }

    public BrokerRegistrationResponse RegisterBroker(
        int id, long incarnation = 1, long previousEpoch = -1, long? connection = null) =>
        Call<BrokerRegistrationResponse>(Registration(id, incarnation, previousEpoch), 4, connection ?? id);

    public static BrokerRegistrationRequest Registration(int id, long incarnation, long previousEpoch = -1) => new()
    {
        BrokerId = id,
        ClusterId = ClusterId,
        IncarnationId = new Uuid(id + 1, incarnation + 1000),
        Rack = $"rack-{id}",
        LogDirs = [new Uuid(id + 1, 777)],
        PreviousBrokerEpoch = previousEpoch,
        Listeners = [new() { Name = "PLAINTEXT", Host = "localhost", Port = (ushort)(9000 + id) }],
        Features =
        [
            .. KnownFeatures.All.Select(feature => new BrokerRegistrationRequest.Feature
            {
                Name = feature.Name,
                MinSupportedVersion = feature.Supported.Min,
                MaxSupportedVersion = feature.Supported.Max,
            }),
        ],
    };

    public long EpochOf(int brokerId) => Image.Cluster.Broker(brokerId)?.Epoch ?? -1;

    public BrokerHeartbeatResponse Heartbeat(
        int id, bool wantFence = false, bool wantShutDown = false, long? connection = null, long? offset = null) =>
        Call<BrokerHeartbeatResponse>(
            new BrokerHeartbeatRequest
            {
                BrokerId = id,
                BrokerEpoch = EpochOf(id),
                CurrentMetadataOffset = offset ?? Quorum.LogEndOffset - 1,
                WantFence = wantFence,
                WantShutDown = wantShutDown,
            },
            2, connection ?? id);

    public CreateTopicsResponse.CreatableTopicResult CreateTopic(
        string name, int partitions = 1, short factor = 1, params (string Name, string Value)[] configs)
    {
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = name,
            NumPartitions = partitions,
            ReplicationFactor = factor,
            Configs = [.. configs.Select(config => new CreateTopicsRequest.CreatableTopicConfig
            {
                Name = config.Name,
                Value = config.Value,
            })],
        };
        return Assert.Single(Call<CreateTopicsResponse>(new CreateTopicsRequest { Topics = [topic] }, 7).Topics);
    }

    /// <summary>A topic with one partition on these replicas.</summary>
    public TopicImage CreateTopicOn(string name, params int[] replicas)
    {
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = name,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new() { PartitionIndex = 0, BrokerIds = [.. replicas] }],
        };
        var result = Assert.Single(Call<CreateTopicsResponse>(new CreateTopicsRequest { Topics = [topic] }, 7).Topics);
        Assert.Equal(ErrorCode.None, result.ErrorCode);
        Assert.True(Image.Topics.TryGet(name, out TopicImage? created));
        return created;
    }

    public AlterPartitionResponse.PartitionData AlterIsr(string topic, int leader, params int[] isr)
    {
        Assert.True(Image.Topics.TryGet(topic, out TopicImage? image));
        PartitionRegistration partition = image.Partitions[0];
        AlterPartitionRequest request = new()
        {
            BrokerId = leader,
            BrokerEpoch = EpochOf(leader),
            Topics =
            [
                new()
                {
                    TopicId = image.Id,
                    Partitions =
                    [
                        new()
                        {
                            PartitionIndex = 0,
                            LeaderEpoch = partition.LeaderEpoch,
                            PartitionEpoch = partition.PartitionEpoch,
                            LeaderRecoveryState = (sbyte)partition.LeaderRecoveryState,
                            NewIsrWithEpochs = [.. isr.Select(id => new AlterPartitionRequest.BrokerState
                            {
                                BrokerId = id,
                                BrokerEpoch = EpochOf(id),
                            })],
                        },
                    ],
                },
            ],
        };
        return Assert.Single(Assert.Single(Call<AlterPartitionResponse>(request, 3).Topics).Partitions);
    }
}
