using KRaftSharp.Broker.Apis.Rules;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Handlers.Configs;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Broker.Apis;

/// <summary>The parts of a node that the handlers of both roles use.</summary>
internal sealed record NodeApiServices(
    NodeConfig Config, string ClusterId, Func<MetadataImage> Image, IQuorum Quorum, NodeLoggers Loggers,
    TimeProvider Time, AccessServices Access, OwnHandlers Own, StorableNames Names);
