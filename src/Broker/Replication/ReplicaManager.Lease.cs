namespace KRaftSharp.Broker.Replication;

public sealed partial class ReplicaManager
{
    /// <summary>Passes the last contact with the voters to the lease of the leaders.</summary>
    internal void RenewLease(long? contactMs, int timeoutMs) =>
        _services.Lease.Renew(_services.NowMs, contactMs, timeoutMs);
}
