using KRaftSharp.Broker.Handlers.Discovery;
using KRaftSharp.Broker.Handlers.Records;
using KRaftSharp.Broker.Network;
using KRaftSharp.Broker.Network.Listeners;
using KRaftSharp.Broker.Network.Requests;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Directories;
using KRaftSharp.Protocol;
using KRaftSharp.Quorum;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Network;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Replication;

/// <summary>A machine that runs only a broker's replication, under a model controller.</summary>
internal sealed class ReplicaMachine(SimWorld world, int id, ModelController controller, int minIsr)
    : SimMachine(world, id)
{
    public const int Port = 9092;
    private const string Directory = "/data";
    private LogManager? _logs;
    private long _epoch = -1;
    private long _connections;
    private long _deliveredAtTicks;

    public ReplicaManager? Replicas { get; private set; }

    /// <summary>Delivers metadata in order and with a delay, unless the process has died.</summary>
    public void Deliver(MetadataDelta delta, MetadataImage image)
    {
        if (Context is not { IsAlive: true } life || Replicas is not { } replicas)
        {
            return;
        }

        long now = World.Scheduler.NowTicks;
        long delay = World.Rng.Between(1, 20) * TimeSpan.TicksPerMillisecond;
        _deliveredAtTicks = Math.Max(_deliveredAtTicks, now + delay);
        World.Scheduler.Schedule(
            life, TimeSpan.FromTicks(_deliveredAtTicks - now), () => replicas.OnMetadataUpdate(delta, image));
    }

    protected override void Launch(SimProcess process)
    {
        process.Storage.CreateDirectory(Directory);
        _logs = LogManager.Open(new LogManagerOptions
        {
            Storage = process.Storage,
            Directories = [Directory],
            Time = process.Time,
            Random = process.Rng.Fork(),
        });
        var logger = new SimLogger(World, this, "Replication");
        Replicas = new ReplicaManager(new ReplicaManagerServices
        {
            Options = new ReplicationOptions
            {
                BrokerId = Id,
                InterBrokerListener = ModelController.Listener,
                ReplicaLagTimeMaxMs = 1500,
                CheckpointIntervalMs = 300,
                RetentionCheckIntervalMs = 1000,
            },
            Logs = _logs,
            Conditions = ConditionLog.NewBoard(process.Time, logger),
            Transport = process.Transport,
            Controller = (request, _, _, completion) => controller.Send(this, request, completion),
            Time = process.Time,
            Random = process.Rng.Fork(),
            Logger = logger,
            BrokerEpoch = () => _epoch,
            TopicReplicaOptions = (_, _, _) => new TopicReplicaOptions(LogOptions.Default, minIsr),
            OnStorageError = OnFault,
            OnFatalError = OnFault,
        });
        var table = new HandlerTable(ListenerKind.Broker, static (_, handler) => handler);
        // There are no transactions here, so no verifier is needed.
        var transactions = new TransactionalProduce(verifier: null!);
        table.Add(ApiKey.Produce, new ProduceHandler(Replicas, transactions), mayOverlap: true)
            .Add(ApiKey.Fetch, new FetchHandler(Replicas))
            .Add(ApiKey.ListOffsets, new ListOffsetsHandler(Replicas))
            .Add(ApiKey.OffsetForLeaderEpoch, new OffsetForLeaderEpochHandler(Replicas))
            .Add(ApiKey.DeleteRecords, new DeleteRecordsHandler(Replicas))
            .Add(ApiKey.ApiVersions, new ApiVersionsHandler(
                table, () => controller.Image, static () => 0, "cluster", Id));
        var processor = new RequestProcessor(table, process.Time, logger) { OnFatalError = OnFault };
        process.Host.Listeners[Port] = new PipelineListener(
            new NodeListener(
                ModelController.Listener, SimNetwork.NameOf(Id), Port, ListenerKind.Broker, processor,
                Task.CompletedTask),
            process.Context,
            () => ++_connections);
        _epoch = controller.Register(this);
    }

    protected override async Task ShutdownAsync()
    {
        await Replicas!.ShutdownAsync();
        await _logs!.CleanShutdownAsync(_epoch);
    }

    protected override void Forget()
    {
        controller.Lost(Id, _epoch);
        Replicas = null;
        _logs = null;
        _epoch = -1;
        _deliveredAtTicks = 0;
    }
}
