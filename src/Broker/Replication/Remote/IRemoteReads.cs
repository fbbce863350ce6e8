using KRaftSharp.Log;
using KRaftSharp.Log.Remote.Reading;

namespace KRaftSharp.Broker.Replication.Remote;

/// <summary>A node's reads from tiered storage, with their limits, metrics and log output. Thread-safe.</summary>
internal interface IRemoteReads
{
    /// <summary>The time that a fetch waits for the store (KIP-1018).</summary>
    int MaxWaitMs { get; }

    /// <summary>Returns true if a fetch that starts now gets no remote records (KIP-956).</summary>
    bool IsThrottled();

    /// <summary>Takes the result of a read, or starts or joins the read. It continues if the fetch gives up, and its
    /// result waits for the next fetch.</summary>
    /// <param name="maxBytes">The size of a new read. An earlier one can be larger.</param>
    RemoteFetch Fetch(RemoteFetchKey key, long endOffset, int maxBytes);

    void CountExpiredFetch();

    /// <summary>Runs a read for a caller that waits for it.</summary>
    /// <param name="timeoutMs">0 or less for remote.list.offsets.request.timeout.ms.</param>
    /// <exception cref="RemoteReadException">The read failed or timed out.</exception>
    Task<RemoteRecords> ReadAsync(PartitionLog log, Func<RemoteLog, Task<RemoteRecords>> read, long timeoutMs);

    /// <inheritdoc cref="ReadAsync"/>
    Task<T> LookUpAsync<T>(PartitionLog log, Func<RemoteLog, Task<T>> lookup, long timeoutMs);

    /// <inheritdoc cref="RemoteLog.EstimateBytes"/>
    long EstimateBytes(PartitionLog log, long from, long to);
}
