using KRaftSharp.Broker.Apis.Rules;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Handlers.Configs;
using KRaftSharp.Broker.Handlers.Maintenance;
using KRaftSharp.Broker.Handlers.Security;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Raft;

namespace KRaftSharp.Broker.Apis;

/// <summary>The parts of a node that the handlers of both roles use.</summary>
internal sealed record NodeApiServices(
    NodeConfig Config, string ClusterId, Func<MetadataImage> Image, IQuorum Quorum, NodeLoggers Loggers,
    TimeProvider Time, AccessServices Access, HealthSource Health)
{
    public required LoginTerminator Terminator { get; init; }

    public required MirrorCommandSource MirrorCommands { get; init; }
}
