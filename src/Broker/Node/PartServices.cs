using KRaftSharp.Broker.ControllerClient;
using KRaftSharp.Broker.Handlers.Records;
using KRaftSharp.Broker.Integrity;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Log.Directories;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Node;

/// <summary>The services of a node for an <see cref="IBrokerPart"/>.</summary>
/// <param name="UserRequests">The channel to the controller for the requests of operators.</param>
/// <param name="Broker">Null on a dedicated controller.</param>
/// <param name="Node">Its constructor is still running, so a part uses its listeners and other parts only
/// later.</param>
internal sealed record PartServices(
    NodeCore Core, ControllerChannel UserRequests, BrokerServices? Broker, KafkaNode Node);

/// <summary>The services of a node's broker role for an <see cref="IBrokerPart"/>.</summary>
/// <param name="Clock">The clock that is checked against the other nodes, for whatever expires.</param>
/// <param name="OnStorageError">Takes a failed log directory offline. Any other error ends the node.</param>
internal sealed record BrokerServices(
    ReplicaManager Replicas, LogManager Logs, ControllerChannel Controller, Uuid IncarnationId, TimeProvider Clock,
    Action<Exception> OnStorageError, RepairServices Repairs, ProduceHandler Produce);
