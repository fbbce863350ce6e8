using KRaftSharp.Broker.Peers;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Reading;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Integrity;

/// <summary>The other copies of a replica's records: the other replicas, the tiered store, and a mirror's source.
/// </summary>
/// <remarks>It fetches from the other replicas as a consumer does, which followers serve too (KIP-392). So a repair
/// needs no change of the leader, and can take different parts from different copies.</remarks>
internal sealed class RepairSources(Partition partition, RepairServices services, SlicePacer pacer)
{
    private const int StoreTimeoutMs = 10_000;

    private readonly ReplicaManager _replicas = services.Replicas;
    private (RepairSource Source, IDisposable Connection)? _original;

    public IEnumerable<RepairSource> In(ReplicaView view)
    {
        foreach (int id in view.Replicas.Where(id => id != _replicas.Options.BrokerId))
        {
            yield return new RepairSource(id, view.Isr.Contains(id), offset => FetchAsync(id, offset));
        }

        if (partition.Log.Options.IsTiered && partition.Services.RemoteReads is not null)
        {
            yield return new RepairSource(RepairSource.Store, IsInSync: false, ReadStoreAsync);
        }

        if ((_original ??= services.Origins?.Open(partition)) is { } original)
        {
            yield return original.Source;
        }
    }

    /// <summary>Closes the connections of an attempt.</summary>
    public void Release()
    {
        _original?.Connection.Dispose();
        _original = null;
    }

    private async Task<(ErrorCode, ReadOnlyMemory<byte>)> FetchAsync(int broker, long offset)
    {
        if (pacer.IsStopped || _replicas.Image.Cluster.Broker(broker) is not { IsFenced: false }
            || !_replicas.Image.Topics.TryGet(partition.TopicId, out var topic))
        {
            return (ErrorCode.BrokerNotAvailable, default);
        }

        FetchRequest request = PeerMessages.Fetch(
            topic, partition.TopicPartition.Partition, offset, _replicas.Options.ReplicaFetchMaxBytes);
        request.ReplicaState.ReplicaId = FetchParameters.DebuggingConsumer;
        return await services.Brokers.FetchAsync(broker, request) is { } response
            && PeerMessages.DataOf(response) is var data
                ? (data.ErrorCode, data.Records ?? default)
                : (ErrorCode.NetworkException, default);
    }

    private async Task<(ErrorCode, ReadOnlyMemory<byte>)> ReadStoreAsync(long offset)
    {
        try
        {
            int maxBytes = _replicas.Options.ReplicaFetchMaxBytes;
            using RemoteRecords read = await partition.Services.RemoteReads!.ReadAsync(
                partition.Log, tier => tier.ReadStoredAsync(offset, maxBytes), StoreTimeoutMs);
            return (read.Records.IsEmpty ? ErrorCode.OffsetOutOfRange : ErrorCode.None, read.Records.ToArray());
        }
        catch (RemoteReadException error)
        {
            return (error.Error, default);
        }
    }
}
