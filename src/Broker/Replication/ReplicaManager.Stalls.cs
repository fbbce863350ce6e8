namespace KRaftSharp.Broker.Replication;

/// <content>The part of the replica manager that the monitor of hanging disks uses.</content>
public sealed partial class ReplicaManager
{
    /// <inheritdoc cref="Fetching.FetcherManager.Replace"/>
    internal void ReplaceFetcher(int leaderId) => _fetchers.Replace(leaderId);
}
