using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Log;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Protocol;

namespace KRaftSharp.Broker.Replication.Remote;

/// <summary>The identity of a remote read. Fetches with the same key share it.</summary>
/// <param name="LeaderEpoch">After an unclean election, the same offset can hold other records.</param>
internal sealed record RemoteFetchKey(PartitionLog Log, int LeaderEpoch, long Offset, bool IsReadCommitted);

/// <summary>The state of a remote read: records, an error, or a gate to wait at. The default has none of them.
/// </summary>
/// <param name="Gate">Signaled once, when the read ends. Park at it with <see cref="PendingVersion"/>.</param>
/// <param name="IsNew">True if this call has started the read.</param>
internal readonly record struct RemoteFetch(
    RemoteRecords? Records, ErrorCode Error = ErrorCode.None, WaitGate? Gate = null, bool IsNew = false)
{
    public const long PendingVersion = 0;

    /// <summary>True if the client gets records or an error.</summary>
    public bool HasResult => Error != ErrorCode.None || Records is { Records.IsEmpty: false };
}
