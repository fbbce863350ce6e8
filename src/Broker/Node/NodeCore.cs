using KRaftSharp.Broker.Apis;
using KRaftSharp.Broker.Apis.Rules;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Events;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Broker.Handlers.Configs;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Quotas;
using KRaftSharp.Broker.Security.Authorization;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Broker.Watching;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Quorum.Configs;
using KRaftSharp.Quorum.Metadata.Loading;
using KRaftSharp.Quorum.Raft;
using KRaftSharp.Quorum.Transport;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Node;

/// <summary>The services that a node's broker and controller share.</summary>
internal sealed record NodeCore(
    NodeEnvironment Environment, NodeConfig Config, string ClusterId, IQuorum Quorum, MetadataLoader Loader,
    ILogger Logger, Authorizer Authorizer, ConditionBoard Conditions)
{
    public ControllerLocator Controllers { get; } = new(Quorum);

    public BrokerConnections Peers { get; } =
        new(Config.NodeId, Config.InterBrokerListener, Environment.Transport, () => Loader.Current)
        {
            OtherThread = Environment.OtherThread,
            Time = Environment.Time,
        };

    /// <summary>The environment, with connections that <see cref="Peers"/> closes after a fencing.</summary>
    public NodeEnvironment TrackedEnvironment => Environment with
    {
        Transport = Peers.Track(Environment.Transport, leadsToBrokers: true),
        ControllerTransport = Peers.Track(Environment.ControllerTransport, leadsToBrokers: false),
    };

    /// <summary>The endpoint of the active controller, or null if it is unknown.</summary>
    public PeerEndpoint? ActiveController => Controllers.Endpoint;

    /// <summary>The logger for request handling.</summary>
    public ILogger RequestLogger => Environment.Loggers.CreateLogger("kraftsharp.requests");

    public OwnHandlers OwnHandlers { get; } = new();

    public NodeWatch Watching { get; } = new(
        Config.NodeId,
        new EventLog(Config.NodeId, Environment.Time, Environment.Loggers.CreateLogger(EventLog.Category)),
        () => Loader.Current, new EffectiveConfigs(Config.Properties, Config.NodeId), Environment.Time, Conditions,
        sender => Authorizer.MayActAsNode(sender.Principal, sender.Connection.ClientAddress));

    /// <summary>A dedicated controller has them too, because it serves HTTP requests for records.</summary>
    public ClientQuotas Quotas { get; } = new(
        NodeOptionsFactory.ClientWindows(Config), Environment.Time,
        sender => Authorizer.MayActAsNode(sender.Principal, sender.Connection.ClientAddress));

    public StorableNames Names { get; } =
        new(Environment.Storage, Config.IsBroker ? Config.LogDirectories[0] : Config.MetadataDirectory);

    public RebalanceCounts Rebalances { get; } = new();

    public NodeApiServices NewApiServices() => new(
        Config, ClusterId, () => Loader.Current, Quorum, new NodeLoggers(Environment.LogLevels, Config.NodeId, Logger),
        Environment.Time,
        new AccessServices(
            Authorizer, () => Loader.Current, Config.GetBool("auto.create.topics.enable"),
            Config.GetBool("delete.topic.enable")),
        OwnHandlers, Names);

    public ControllerChannel NewControllerChannel(string purpose) => new(
        () => ActiveController, Environment.ControllerTransport, Environment.Time, purpose, Environment.OnFatalError);
}
