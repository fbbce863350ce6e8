using KRaftSharp.Broker.Config;
using KRaftSharp.Broker.Replication.Remote;
using KRaftSharp.Log;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tiering.Status;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Tiering.Reading;

/// <summary>A node's reads from tiered storage, under one memory limit. Thread-safe.</summary>
internal sealed class RemoteReads : IRemoteReads, IDisposable
{
    /// <summary>The pause before a fetch gets an error. Clients repeat such a fetch at once.</summary>
    public const int ErrorPauseMs = 200;

    private const long MaxMemoryBytes = 256 * 1024 * 1024;
    private const int MinFetchBytes = 1024 * 1024;
    private const long RepeatMessageMs = 60_000;
    private const int MaxMessages = 100;

    private readonly Func<TieringOptions> _options;
    private readonly TierStats _stats;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly RemoteServices _services;
    private readonly PendingReads _pending;
    private readonly FetchQuota _quota;
    private readonly int _maxFetchBytes;
    private readonly HashSet<string> _logged = new(StringComparer.Ordinal);
    private long _loggedSinceMs;

    /// <param name="memoryBytes">Null for an eighth of the heap, up to 256 MiB. A quarter is for the results of reads,
    /// and the rest for the cache.</param>
    public RemoteReads(
        SegmentStore store, IRemoteCatalog catalog, Func<TieringOptions> options, TierStats stats, TimeProvider time,
        ILogger logger, long? memoryBytes = null)
    {
        (_options, _stats, _time, _logger) = (options, stats, time, logger);
        long bytes = memoryBytes ?? Math.Min(MaxMemoryBytes, BytePool.HeapLimitBytes / 8);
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
            return new RemoteFetch(await CountAsync(key.Log, () => RunAsync(
                key.Log, remote => remote.ReadAsync(key.Offset, endOffset, maxBytes, key.IsReadCommitted),
                CancellationToken.None)));
        }
        catch (RemoteReadException error)
        {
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

    /// <summary>Logs a failure, and returns it as the client sees it. The store's wrapper logs an outage.</summary>
    private RemoteReadException Report(PartitionLog log, Exception failure, bool isTimedOut)
    {
        switch (failure)
        {
            case RemoteReadException error:
                if (error.Error == ErrorCode.ReplicaNotAvailable && log.IsTierKnown && IsNews(error.Message))
                {
                    RemoteReadLogMessages.NotAvailable(_logger, error.Message);
                }

                return error;
            case OperationCanceledException when isTimedOut:
                return new(ErrorCode.RequestTimedOut, $"Tiered storage is too slow for {log.TopicPartition}");
            case OperationCanceledException or ObjectDisposedException:
                return new(ErrorCode.ReplicaNotAvailable, "The broker is stopping");
            case ObjectStoreException { IsUnreadableObject: true } error:
                if (NoteBadObject(error))
                {
                    RemoteReadLogMessages.BadObject(_logger, error.Message);
                }

                break;
            case not ObjectStoreException when IsNews(failure.Message):
                RemoteReadLogMessages.Failed(_logger, failure);
                break;
        }

        return new(ErrorCode.UnknownServerError, failure.Message);
    }

    private void OnBadIndex(ObjectStoreException error)
    {
        if (NoteBadObject(error))
        {
            RemoteReadLogMessages.BadIndex(_logger, error.Message);
        }
    }

    private bool NoteBadObject(ObjectStoreException error)
    {
        _stats.LastBadObject = new BadObject(error.Message, _time.MonotonicMs());
        return IsNews(error.Message);
    }

    /// <summary>Returns true for each text once a minute, and for a limited number of texts.</summary>
    private bool IsNews(string message)
    {
        long nowMs = _time.MonotonicMs();
        lock (_logged)
        {
            if (nowMs - _loggedSinceMs >= RepeatMessageMs)
            {
                _logged.Clear();
                _loggedSinceMs = nowMs;
            }

            return _logged.Count < MaxMessages && _logged.Add(message);
        }
    }
}
