using System.Globalization;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Node;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Security.Authentication;
using KRaftSharp.Log.Remote;
using KRaftSharp.Mirror.Sources;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Security;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Quorum.Transport;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Tests.Property.Simulation.Checkers;
using KRaftSharp.Tests.Property.Simulation.Network;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Cluster;

/// <summary>A machine that runs a whole node, controller and broker.</summary>
internal sealed class ClusterMachine(SimWorld world, int id, ClusterSetup setup)
    : SimMachine(world, id)
{
    private long _connections;
    private RaftView? _quorumView;

    public KafkaNode? Node { get; private set; }

    /// <summary>The services of the latest process.</summary>
    public SimProcess? Process { get; private set; }

    public MetadataImage? Image => Node?.Image;

    public IReadOnlyList<Partition> Partitions => Node?.Replicas?.Partitions ?? [];

    /// <summary>The quorum state; the same instance while it is unchanged.</summary>
    public RaftView? QuorumView => Node?.Quorum is { } quorum
        ? _quorumView = RaftView.Of(quorum, Id, Life, _quorumView)
        : null;

    /// <summary>True once the broker has been unfenced since its start.</summary>
    public bool HasStarted { get; private set; }

    /// <summary>Receives each image in which a login is looked up.</summary>
    public Action<MetadataImage>? OnLogin { get; set; }

    /// <summary>Receives each new node before it starts.</summary>
    public Action<KafkaNode>? Launched { get; set; }

    /// <summary>Creates the outgoing connections of each process.</summary>
    public Func<SimProcess, ITransport> NewTransport { get; set; } = static process => process.Transport;

    /// <summary>Creates the way of each process to the object store.</summary>
    public Func<SimProcess, IObjectStore>? NewStore { get; set; }

    /// <summary>Creates a process's connections to the source of a mirror.</summary>
    public Func<SimProcess, IMirrorSource>? NewSource { get; init; }

    protected override void Launch(SimProcess process)
    {
        Process = process;
        setup.Format(process);
        var environment = new NodeEnvironment(
            process.Storage, NewTransport(process), process.Time, process.Rng, new SimLoggerFactory(this, World))
        {
            OnFatalError = OnFault,
            OffloadRead = read => World.Scheduler.Schedule(process.Context, TimeSpan.FromMilliseconds(1), read),
            FirstProducerEpoch = setup.FirstProducerEpoch,
            Spread = setup.HasSpareCores ? SpareCoresOf(process) : null,
        };
        var node = new KafkaNode(
            environment, setup.ConfigOf(Id), NodeParts.With((_, _) => NewSource!(process), NewStore?.Invoke(process)));
        foreach (NodeListener listener in node.Listeners)
        {
            process.Host.Listeners[listener.Port] = new PipelineListener(
                listener, process.Context, () => ++_connections)
            {
                Users = new ScramUsers(ScramAlgorithm.Sha256, LoginImage, null),
            };
        }

        Node = node;
        Launched?.Invoke(node);
        _ = Guard(StartAsync(node));

        MetadataImage LoginImage()
        {
            OnLogin?.Invoke(node.Image);
            return node.Authorizer.LoginImage;
        }
    }

    protected override Task ShutdownAsync() => Node?.ShutdownAsync() ?? Task.CompletedTask;

    protected override void Forget()
    {
        Node = null;
        HasStarted = false;
    }

    /// <summary>Models a thread pool. Work starts in any order, mostly at once and sometimes very late.</summary>
    private Action<Action> SpareCoresOf(SimProcess process)
    {
        Prng random = process.Rng.Fork();
        return work => World.Scheduler.Schedule(
            process.Context, TimeSpan.FromMicroseconds(random.Below(random.Below(50) == 0 ? 200_000 : 500)), work);
    }

    private async Task StartAsync(KafkaNode node)
    {
        await node.StartAsync();
        HasStarted = true;
        Say(string.Create(CultureInfo.InvariantCulture, $"serves (life {Life})"));
    }
}
