using System.Collections.Concurrent;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Usage;

/// <summary>Finds the first record that a group has not read. Thread-safe.</summary>
/// <remarks>It reads as the node: ListOffsets shows timestamps to every user who may describe the topic.</remarks>
internal sealed class UnreadRecords(AdminServices services)
{
    private const int FetchBytes = 16 * 1024;
    private const int MaxFetches = 8;
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<(string, int, long), Task<UnreadRecord?>> _found = new();
    private long _clearedAt = services.Time.GetTimestamp();

    /// <returns>Null if the partition's leader does not tell before the limit.</returns>
    public async Task<UnreadRecord?> FindAsync(string topic, int partition, long offset, CancellationToken limit)
    {
        if (services.Time.GetElapsedTime(Volatile.Read(ref _clearedAt)) > MaxAge)
        {
            Volatile.Write(ref _clearedAt, services.Time.GetTimestamp());
            _found.Clear();
        }

        if (limit.IsCancellationRequested)
        {
            return null;
        }

        Task<UnreadRecord?> read =
            _found.GetOrAdd((topic, partition, offset), _ => ReadAsync(topic, partition, offset));
        await ((Task)read).WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return read.IsCompleted ? await read : null;
    }

    private async Task<UnreadRecord?> ReadAsync(string topic, int partition, long offset)
    {
        using IDisposable scope = AdminCaller.AsNode();
        using RequestBudget budget = new(services.Budget, new WorkKey("This node", "unread records"), default);
        UnreadRecord? first = null;
        bool TakeFirst(in RecordView record, int leaderEpoch)
        {
            first = new UnreadRecord(true, record.Timestamp < 0 ? null : record.Timestamp);
            return false;
        }

        bool onlyCommitted = true;
        for (int fetches = 0; fetches < MaxFetches; fetches++)
        {
            try
            {
                RecordPage page = await services.Records.ReadAsync(
                    budget, new(topic, partition), offset, onlyCommitted, TakeFirst, FetchBytes);
                if (first is not null)
                {
                    return first;
                }

                if (page.NextOffset >= page.HighWatermark)
                {
                    return new UnreadRecord(false, null);
                }

                // The records of an open transaction wait for the group too.
                (offset, onlyCommitted) = (page.NextOffset, page.NextOffset < page.LastStableOffset);
            }
            catch (AdminHttpException error) when (error.Error == ErrorCode.OffsetOutOfRange)
            {
                var starts = await services.Offsets.ListAsync([(topic, partition)], OffsetCalls.Earliest);
                offset = Math.Max(offset, starts.GetValueOrDefault((topic, partition)));
            }
            catch (Exception error) when (error is AdminHttpException or BudgetException)
            {
                break;
            }
        }

        return null;
    }
}

/// <param name="Exists">False if the lag consists only of markers, and of aborted or deleted records.</param>
internal sealed record UnreadRecord(bool Exists, long? TimestampMs);
