using KRaftSharp.Broker.Replication.Remote;

namespace KRaftSharp.Broker.Replication;

public sealed partial class ReplicaManager
{
    internal void ReadRemoteWith(IRemoteReads reads) => _services.RemoteReads = reads;
}
