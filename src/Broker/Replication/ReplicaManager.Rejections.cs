using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication;

public sealed partial class ReplicaManager
{
    /// <inheritdoc cref="Partitions.RejectedBatches.Add"/>
    internal void NoteRejected(string topic, int partition, ReadOnlySpan<byte> records, ErrorCode error) =>
        _services.Rejected.Add(topic, partition, records, error, _services.NowMs);
}
