using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Node;
using KRaftSharp.Mirror.Sources;
using KRaftSharp.Mirror.State;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Registry.Storage;

namespace KRaftSharp.Mirror.Copies;

/// <summary>Assembles the mirrors and restores of a node. A dedicated controller gets only their operations.</summary>
internal sealed class MirrorPart : IBrokerPart
{
    private readonly MirrorLeaders? _leaders;

    private MirrorPart(PartServices node, MirrorSourceFactory sources)
    {
        NodeCore core = node.Core;
        MirrorServices services = new(
            new MirrorStore(node.UserRequests, core.Loader, core.Environment.OtherThread), core.Peers,
            core.Environment.Time, core.Environment.Loggers.CreateLogger("kraftsharp.mirror"), sources,
            core.Conditions);
        if (node.Broker is { } broker)
        {
            _leaders = new MirrorLeaders(services, broker.Replicas);
            broker.Replicas.Observe(_leaders);
            broker.Repairs.Origins = new TopicOrigins(services);
            Serve(core, _leaders);
        }

        Operations = new MirrorOperations(services, _leaders);
    }

    public MirrorOperations Operations { get; }

    public required Func<KafkaNode, ISchemaLog> OpenSchemas { get; init; }

    /// <param name="sources">Connects the mirrors to their sources.</param>
    /// <param name="openSchemas">Opens the registry's topic, whose ids a mirror compares with the source's.</param>
    public static PartFactory With(MirrorSourceFactory sources, Func<KafkaNode, ISchemaLog> openSchemas) =>
        node => new MirrorPart(node, sources) { OpenSchemas = openSchemas };

    public Task StopAsync()
    {
        _leaders?.Dispose();
        return Task.CompletedTask;
    }

    private static void Serve(NodeCore core, MirrorLeaders leaders)
    {
        OwnHandlers own = core.OwnHandlers;
        own.Serve(ListenerKind.Broker, OwnMessages.CopyQuery, async (query, _) => await leaders.RespondAsync(query));
        own.Serve(ListenerKind.Broker, OwnMessages.Restore, async (step, context) =>
            await new RestoreSteps(step, leaders, core.Watching.Events, context.Actor).RunAsync());
        own.Amend(ListenerKind.Broker, OwnMessages.CopyOrigin, (_, response) =>
            AddOrigins(response, leaders, ClusterIdentity.Of(core.ClusterId, core.Quorum.History)));
    }

    private static void AddOrigins(IApiMessage response, MirrorLeaders leaders, ClusterIdentity cluster)
    {
        if (response is not MetadataResponse { ErrorCode: ErrorCode.None } metadata)
        {
            return;
        }

        if (cluster.FoundedMs is { } foundedMs)
        {
            metadata.UnknownTags = OwnMessages.Founding.ToFields(new() { FoundedMs = foundedMs });
        }

        foreach (MetadataResponse.MetadataResponseTopic topic in metadata.Topics)
        {
            if (topic.Name is { } name && leaders.OriginOf(name) is { } origin)
            {
                topic.UnknownTags = OwnMessages.CopyOrigin.Response.ToFields(origin);
            }
        }
    }
}
