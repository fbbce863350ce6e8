using KRaftSharp.History;
using KRaftSharp.Tests.Property.Simulation.Cluster;

namespace KRaftSharp.Tests.Property.Failover;

/// <summary>Producers write with acks=all and acks=1 to partitions with three replicas and min.insync.replicas=2, while
/// any nodes crash, lose power and are cut off. When the faults have ended, each acknowledgement that a producer
/// received is compared with the logs.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Smoke")]
public sealed class AcknowledgedRecordTests
{
    [Fact]
    public void Records_GeneratedSchedules_AreNotLostReorderedOrDuplicated() => new FailoverProperty
    {
        Promise = "No acknowledged record is lost or reordered, and an idempotent producer's record is stored once.",
        Workload = new ClusterSimulation(),
        Checks =
        [
            // An acknowledged record is not at its offset.
            nameof(AnomalyKind.LostWrite),

            // A producer's records are stored in another order than it sent them.
            nameof(AnomalyKind.NonMonotonicSend),

            // A retry has stored a record again.
            nameof(AnomalyKind.Duplicate),
        ],
        Schedules = 40,
        FewestSchedules = 15,
    }.Check();
}
