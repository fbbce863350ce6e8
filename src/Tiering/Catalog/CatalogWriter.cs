using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Tiering.Catalog;

/// <summary>Appends records to the catalog's topic. Those that arrive during an append share the next one. Thread-safe.
/// </summary>
/// <param name="readBack">Completes when the node has read a partition up to its end.</param>
internal sealed class CatalogWriter(
    CatalogServices services, CatalogTopic topic, CatalogFailures failures, Func<int, Task> readBack)
{
    private const string Activity = "write";
    private const int MaxBatchBytes = 64 * 1024;

    private readonly Lock _lock = new();

    // The records to append, by partition. A partition has an entry exactly while DrainAsync runs for it.
    private readonly Dictionary<int, Queue<PendingRecord>> _queues = [];

    /// <summary>Completes when the record has been read back. A retry can write it twice.</summary>
    /// <param name="cancellation">Ends the attempts. The task may then never complete.</param>
    public Task WriteAsync(int partition, byte[] value, CancellationToken cancellation)
    {
        PendingRecord record = new(value, new TaskCompletionSource(), cancellation);
        lock (_lock)
        {
            if (_queues.TryAdd(partition, []))
            {
                services.Start(() => DrainAsync(partition));
            }

            _queues[partition].Enqueue(record);
        }

        return record.Done.Task;
    }

    private async Task DrainAsync(int partition)
    {
        while (Take(partition) is [_, ..] records)
        {
            await AppendAsync(partition, records);
            if (records.Count > 0)
            {
                await readBack(partition);
                records.ForEach(static record => record.Done.SetResult());
            }
        }
    }

    private List<PendingRecord> Take(int partition)
    {
        lock (_lock)
        {
            List<PendingRecord> records = [];
            for (int bytes = 0; bytes < MaxBatchBytes && _queues[partition].TryDequeue(out PendingRecord? next);)
            {
                records.Add(next);
                bytes += next.Value.Length;
            }

            if (records.Count == 0)
            {
                _queues.Remove(partition);
            }

            return records;
        }
    }

    /// <summary>Appends the records, and removes those that are cancelled before that succeeds.</summary>
    private async Task AppendAsync(int partition, List<PendingRecord> records)
    {
        Backoff backoff = services.NewBackoff();
        while (true)
        {
            records.RemoveAll(static record => record.Cancellation.IsCancellationRequested);
            ErrorCode error = records.Count == 0 ? ErrorCode.None : await TryAppendAsync(partition, records);
            failures.Set(Activity, partition, error);
            if (error == ErrorCode.None)
            {
                return;
            }

            await backoff.WaitAsync();
        }
    }

    private async Task<ErrorCode> TryAppendAsync(int partition, List<PendingRecord> records)
    {
        using RecordBatchBuilder builder = new();
        long nowMs = services.Time.WallClockMs();
        records.ForEach(record => builder.Append(nowMs, key: null, record.Value));
        return topic.ForWrites is { } current
            ? await current.AppendAsync(partition, builder.Build())
            : ErrorCode.UnknownTopicOrPartition;
    }

    private sealed record PendingRecord(byte[] Value, TaskCompletionSource Done, CancellationToken Cancellation);
}
