using System.Runtime.CompilerServices;
using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Replication.Remote;
using KRaftSharp.Log;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tiering.Status;

namespace KRaftSharp.Tiering.Reading;

/// <summary>A node's reads from tiered storage, under one memory limit. Thread-safe.</summary>
internal sealed class RemoteReads : IRemoteReads, IDisposable
{
    /// <summary>The pause before a fetch gets an error. Clients repeat a failed fetch at once, and would otherwise loop
    /// at full speed.</summary>
    public const int ErrorPauseMs = 200;

    private const long MaxMemoryBytes = 256 * 1024 * 1024;
    private const int MinFetchBytes = 1024 * 1024;

    private readonly Func<TieringOptions> _options;
    private readonly TierStats _stats;
    private readonly TimeProvider _time;
    private readonly ConditionBoard _conditions;
    private readonly RemoteServices _services;
    private readonly PendingReads _pending;
    private readonly FetchQuota _quota;
    private readonly int _maxFetchBytes;
    private readonly ConditionalWeakTable<PartitionLog, FailedFetch> _failed = [];

    public RemoteReads(
        SegmentStore store, IRemoteCatalog catalog, Func<TieringOptions> options, TierStats stats, TimeProvider time,
        ConditionBoard conditions)
    {
        (_options, _stats, _time, _conditions) = (options, stats, time, conditions);

        // A quarter is for the results of reads, and the rest for the cache.
        long bytes = Math.Min(MaxMemoryBytes, BytePool.HeapLimitBytes / 8);
        _services = new RemoteServices(store, catalog, bytes - (bytes / 4), time, OnBadIndex);
        _pending = new PendingReads(bytes / 4, time, FetchAsync);
        _quota = new FetchQuota(options().FetchWindows);
        _maxFetchBytes = (int)Math.Min(bytes / 8, Math.Max(MinFetchBytes, _services.BlockBytes));
        stats.ReaderLoad = () => _pending.Load;
        stats.QueuedReads = () => _pending.QueuedCount;
    }

    public int MaxWaitMs => _options().FetchMaxWaitMs;

    public bool IsThrottled()
    {
        long throttleMs = _quota.ThrottleMs(_options().FetchBytesPerSecond, _time.MonotonicMs());
        if (throttleMs > 0)
        {
            _stats.FetchThrottles.Record(TimeExtensions.TimerDelay(throttleMs));
        }

        return throttleMs > 0;
    }

    public RemoteFetch Fetch(RemoteFetchKey key, long endOffset, int maxBytes)
    {
        RemoteFetch fetch = _pending.Fetch(key, endOffset, Math.Min(maxBytes, _maxFetchBytes));
        if (fetch.Records is { } records)
        {
            _quota.Record(records.Records.Length, _time.MonotonicMs());
        }

        return fetch;
    }

    public void CountExpiredFetch() => _stats.CountExpiredFetch();

    public Task<RemoteRecords> ReadAsync(PartitionLog log, Func<RemoteLog, Task<RemoteRecords>> read, long timeoutMs) =>
        CountAsync(log, () => RunAsync(log, read, timeoutMs));

    public async Task<T> LookUpAsync<T>(PartitionLog log, Func<RemoteLog, Task<T>> lookup, long timeoutMs)
    {
        try
        {
            return await RunAsync(log, lookup, timeoutMs);
        }
        catch (RemoteReadException error) when (error.Error == ErrorCode.RequestTimedOut)
        {
            _stats.CountExpiredLookup();
            throw;
        }
    }

    public long EstimateBytes(PartitionLog log, long from, long to) =>
        new RemoteLog(log, _services, CancellationToken.None).EstimateBytes(from, to);

    public void Dispose()
    {
        _services.Dispose();
        _pending.Dispose();
    }

    private async Task<RemoteFetch> FetchAsync(RemoteFetchKey key, long endOffset, int maxBytes)
    {
        try
        {
            RemoteRecords records = await CountAsync(key.Log, () => RunAsync(
                key.Log, remote => remote.ReadAsync(key.Offset, endOffset, maxBytes, key.IsReadCommitted),
                CancellationToken.None));
            if (_failed.TryGetValue(key.Log, out FailedFetch? failed) && failed.IsMendedBy(key.Offset, records))
            {
                _failed.Remove(key.Log);
                _conditions.Clear(FailureCodes.RemoteObject, failed.Cause);
            }

            return new RemoteFetch(records);
        }
        catch (RemoteReadException error)
        {
            if (error.Error == ErrorCode.UnknownServerError)
            {
                _failed.AddOrUpdate(key.Log, new FailedFetch(key.Offset, error.Message));
            }

            if (error.Error != ErrorCode.OffsetOutOfRange)
            {
                await _time.DelayAsync(Math.Min(ErrorPauseMs, MaxWaitMs / 2));
            }

            return new RemoteFetch(null, error.Error);
        }
    }

    private async Task<RemoteRecords> CountAsync(PartitionLog log, Func<Task<RemoteRecords>> read)
    {
        string topic = log.TopicPartition.Topic;
        long start = _time.GetTimestamp();
        _stats.Add(topic, TierCounter.FetchRequests);
        try
        {
            RemoteRecords records = await read();
            _stats.Add(topic, TierCounter.FetchBytes, records.Records.Length);
            _stats.Reads.Record(_time.GetElapsedTime(start));
            return records;
        }
        catch (RemoteReadException error) when (error.Error != ErrorCode.OffsetOutOfRange)
        {
            _stats.Add(topic, TierCounter.FetchErrors);
            throw;
        }
    }

    private async Task<T> RunAsync<T>(PartitionLog log, Func<RemoteLog, Task<T>> read, long timeoutMs)
    {
        using CancellationTokenSource timeout = new(
            TimeExtensions.TimerDelay(timeoutMs > 0 ? timeoutMs : _options().ListOffsetsTimeoutMs), _time);
        return await RunAsync(log, read, timeout.Token);
    }

    private async Task<T> RunAsync<T>(PartitionLog log, Func<RemoteLog, Task<T>> read, CancellationToken timeout)
    {
        try
        {
            return await read(new RemoteLog(log, _services, timeout));
        }
        catch (Exception error)
        {
            throw Report(log, error, timeout.IsCancellationRequested);
        }
    }

    /// <summary>Reports a failure, and returns it as the client sees it. The store's monitor reports an outage.
    /// </summary>
    private RemoteReadException Report(PartitionLog log, Exception failure, bool isTimedOut)
    {
        switch (failure)
        {
            case RemoteReadException error:
                if (error.Error == ErrorCode.ReplicaNotAvailable && log.IsTierKnown)
                {
                    _conditions.Raise(FailureCodes.RemoteReads, $"{log.TopicPartition}", new(error.Message));
                }

                return error;
            case OperationCanceledException when isTimedOut:
                return new(ErrorCode.RequestTimedOut, $"Tiered storage is too slow for {log.TopicPartition}");
            case OperationCanceledException or ObjectDisposedException:
                return new(ErrorCode.ReplicaNotAvailable, "The broker is stopping");
            case ObjectStoreException { IsUnreadableObject: true } error:
                NoteBadObject(error, remedy: null);
                break;
            case not ObjectStoreException:
                _conditions.Raise(
                    FailureCodes.RemoteReads, $"{log.TopicPartition}",
                    new($"A read of {log.TopicPartition} has failed") { PatienceMs = 0, Error = failure });
                break;
        }

        return new(ErrorCode.UnknownServerError, failure.Message);
    }

    private void OnBadIndex(ObjectStoreException error) =>
        NoteBadObject(error, "Reads of this segment are slower until the object is restored.");

    private void NoteBadObject(ObjectStoreException error, string? remedy)
    {
        _stats.LastBadObject = new BadObject(error.Message, _time.MonotonicMs());
        _conditions.Raise(
            FailureCodes.RemoteObject, error.Message, new(error.Message) { Remedy = remedy, IsError = true });
    }

    /// <summary>The last fetch of a log that the store could not serve.</summary>
    private sealed record FailedFetch(long Offset, string Cause)
    {
        public bool IsMendedBy(long fetchOffset, RemoteRecords records) =>
            fetchOffset <= Offset && Offset < records.NextOffset;
    }
}
