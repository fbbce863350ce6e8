using KRaftSharp.Client.Admin;

namespace KRaftSharp.Operations;

/// <summary>The sets of ACLs that Kafka's tool calls producer and consumer.</summary>
/// <param name="IsIdempotent">Adds the cluster's IDEMPOTENT_WRITE, which brokers before Kafka 2.8 need (KIP-679).
/// </param>
public sealed record ClientRoles(bool IsProducer, bool IsConsumer, bool IsIdempotent = false)
{
    public bool IsEmpty => !IsProducer && !IsConsumer;

    public IEnumerable<AclOperation> OperationsOn(AclResourceType type) => OfProducer(type).Union(OfConsumer(type));

    private AclOperation[] OfProducer(AclResourceType type) => type switch
    {
        AclResourceType.Topic when IsProducer => [AclOperation.Write, AclOperation.Describe, AclOperation.Create],
        AclResourceType.TransactionalId when IsProducer => [AclOperation.Write, AclOperation.Describe],
        AclResourceType.Cluster when IsProducer && IsIdempotent => [AclOperation.IdempotentWrite],
        _ => [],
    };

    private AclOperation[] OfConsumer(AclResourceType type) => type switch
    {
        AclResourceType.Topic when IsConsumer => [AclOperation.Read, AclOperation.Describe],
        AclResourceType.Group when IsConsumer => [AclOperation.Read],
        _ => [],
    };
}
