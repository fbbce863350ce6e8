using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Server.Admin.Health;

/// <summary>Kafka's definitions of an unhealthy partition, shared by routes and metrics.</summary>
internal static class PartitionHealth
{
    public static bool IsUnderMinIsr(this PartitionRegistration partition, int minIsr) =>
        partition.Isr.Length < partition.EffectiveMinIsr(minIsr);

    public static bool IsAtMinIsr(this PartitionRegistration partition, int minIsr) =>
        partition.Isr.Length == partition.EffectiveMinIsr(minIsr);

    /// <summary>Compares the ISR with the replicas, without those that a reassignment is still adding.</summary>
    public static bool IsUnderReplicated(this PartitionRegistration partition) =>
        partition.Isr.Length < partition.Replicas.Length - partition.AddingReplicas.Length;
}
