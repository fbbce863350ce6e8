using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Broker.Replication.Remote;
using KRaftSharp.Broker.Replication.Waiting;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Broker.Replication.Reading;

/// <summary>The reads from tiered storage that one fetch has started or joined. They run side by side, and this object
/// owns their records. Not thread-safe.</summary>
/// <remarks>A read from an object store can take seconds, and no thread waits for it. The fetch starts a read for each
/// remote partition, and parks at the gates of these reads. Each time that it wakes is a round, in which it asks for
/// each partition again, and gets records, an error, or the gate once more. See "Reading" in
/// docs/internals/tiering.md.</remarks>
internal sealed class RemoteParts(IRemoteReads? reads) : IDisposable
{
    private readonly Dictionary<RemoteFetchKey, RemoteFetch> _known = [];
    private long _pendingBytes;
    private bool _hasOwnPending;
    private bool _isFirstRound = true;
    private bool _startedCold = true;

    /// <summary>The gates of the reads that were pending in this round. Each round has a new list.</summary>
    public List<WaitGate> Gates { get; private set; } = [];

    /// <summary>True if this round has found records or an error.</summary>
    public bool HasResult { get; private set; }

    /// <summary>True if the response should wait for the store. It waits while it has no result at all. If nothing was
    /// ready in its first round, it also waits for the other reads that it has started itself. It never holds results
    /// back for a slow read that an earlier fetch has left behind.</summary>
    public bool MustWait => Gates.Count > 0 && (!HasResult || (_startedCold && _hasOwnPending));

    /// <summary>The time to wait in place of the request's own. Null until a read has been pending. Any thread.
    /// </summary>
    public int? MaxWaitMs => HasWaited ? reads!.MaxWaitMs : null;

    private bool HasWaited { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Returns the leading batches that fit into a size.</summary>
    public static ReadOnlyMemory<byte> Fit(ReadOnlyMemory<byte> records, int maxBytes, bool minOneBatch)
    {
        int length = records.Length <= maxBytes ? records.Length : 0;
        while (RecordBatchView.TryParse(records.Span[length..], out RecordBatchView batch)
            && (length + batch.SizeInBytes <= maxBytes || (length == 0 && minOneBatch)))
        {
            length += batch.SizeInBytes;
        }

        return records[..length];
    }

    public void NextRound() => (Gates, HasResult, _pendingBytes, _hasOwnPending, _isFirstRound) =
        ([], false, 0, false, false);

    /// <summary>Returns the state of a partition's read, and starts the read if the response has room for it.</summary>
    /// <param name="leftBytes">The room in the response. Pending reads count against it too.</param>
    /// <param name="minOneBatch">True if the response has no records yet.</param>
    public RemoteFetch Read(
        Partition partition, in PartitionReader reader, long offset, int maxBytes, int leftBytes, bool minOneBatch)
    {
        RemoteFetchKey key = new(partition.Log, partition.View.LeaderEpoch, offset, reader.IsReadCommitted);
        bool isKnown = _known.TryGetValue(key, out RemoteFetch fetch);
        if (reads is null)
        {
            fetch = new RemoteFetch(null, ErrorCode.ReplicaNotAvailable);
        }
        else if (!isKnown || fetch.Gate is not null)
        {
            int bytes = (int)Math.Clamp(leftBytes - _pendingBytes, 0, maxBytes);
            bool hasRoom = bytes > 0 || (minOneBatch && Gates.Count == 0);
            if (!isKnown && (!hasRoom || reads.IsThrottled()))
            {
                return default;
            }

            RemoteFetch now = reads.Fetch(key, reader.EndOffset, bytes);
            _known[key] = fetch = now with { IsNew = now.IsNew || fetch.IsNew };
            if (fetch.Gate is { } gate)
            {
                Gates.Add(gate);
                _pendingBytes += bytes;
                _hasOwnPending |= fetch.IsNew;
                HasWaited = true;
            }
        }

        HasResult |= fetch.HasResult;
        _startedCold &= !(_isFirstRound && fetch.HasResult);
        return fetch;
    }

    /// <summary>Hands the records of a read over to the caller.</summary>
    public void Detach(in RemoteFetch fetch)
    {
        foreach ((RemoteFetchKey key, RemoteFetch known) in _known)
        {
            if (known.Records == fetch.Records)
            {
                _known.Remove(key);
            }
        }
    }

    /// <summary>Counts a fetch that ends at its deadline without all of its reads.</summary>
    public void Expire()
    {
        if (Gates.Count > 0)
        {
            reads!.CountExpiredFetch();
        }
    }

    public void Dispose()
    {
        foreach (RemoteFetch fetch in _known.Values)
        {
            fetch.Records?.Dispose();
        }
    }
}
