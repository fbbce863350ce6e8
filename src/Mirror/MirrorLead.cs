using KRaftSharp.Broker.Node;
using KRaftSharp.Mirror.Sync;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Controller.State;
using KRaftSharp.Quorum.Metadata;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Mirror;

/// <summary>Runs a <c>MirrorSync</c> for each mirror, while this broker is the active one with the lowest id. So one
/// broker of the cluster copies the topics, configs, group offsets and ACLs, and no election is needed.
/// Thread-safe.</summary>
internal sealed class MirrorLead(KafkaNode node, MirrorLogins logins, TimeProvider time, ILogger logger)
    : IMetadataSubscriber, IDisposable
{
    private readonly Lock _lock = new();
    private readonly List<MirrorSync> _running = [];
    private bool _isStarted;

    /// <summary>Returns the broker that runs the rounds, or null if none is active.</summary>
    public static int? BrokerOf(MetadataImage image) => image.Cluster.Brokers.Values
        .FirstOrDefault(broker => broker.IsActive && broker.Features.ContainsKey(KnownFeatures.LogReports))?.Id;

    /// <summary>Call it once the node has the current metadata: an older image may show a promoted topic as a copy.
    /// </summary>
    public void Start()
    {
        lock (_lock)
        {
            _isStarted = true;
        }

        node.Subscribe(this);
        Update();
    }

    /// <summary>Returns null unless this broker runs the rounds of the mirror.</summary>
    public MirrorSync? SyncOf(MirrorDefinition mirror)
    {
        Update();
        lock (_lock)
        {
            return _running.Find(sync => sync.Mirror == mirror);
        }
    }

    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image) => Update();

    public void Dispose()
    {
        lock (_lock)
        {
            _isStarted = false;
        }

        Update();
    }

    private void Update()
    {
        lock (_lock)
        {
            MetadataImage image = node.Image;
            if (!image.Mirrors.Definitions.IsEmpty || _running.Count > 0)
            {
                Run(_isStarted && BrokerOf(image) == node.Config.NodeId ? [.. image.Mirrors.Definitions.Values] : []);
            }
        }
    }

    private void Run(HashSet<MirrorDefinition> mirrors)
    {
        foreach (MirrorSync sync in _running.FindAll(sync => !mirrors.Remove(sync.Mirror)))
        {
            _running.Remove(sync);
            sync.Dispose();
        }

        foreach (MirrorDefinition mirror in mirrors)
        {
            MirrorSync sync = new(
                node, mirror, () => logins.Read(mirror.Servers, node.Image.Mirrors.LoginOf(mirror.Name)), time, logger);
            _running.Add(sync);
            sync.RunAsync().OwnedBy(node.Conditions.OwnerOf(MirrorSync.Failing, mirror.Name));
        }
    }
}
