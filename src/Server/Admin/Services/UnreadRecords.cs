using System.Collections.Concurrent;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Server.Admin.Budget;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Kafka;

namespace KRaftSharp.Server.Admin.Services;

/// <summary>Finds the first record that a group has not read in a partition, for the console, the CLI and the alert on
/// lag. Thread-safe.</summary>
/// <remarks>
/// <para>The offsets alone can mislead. A consumer that has read everything can have a lag of 1 for ever, because the
/// last offset is a transaction's marker. So this class fetches from the committed offset, and returns whether there is
/// a record, and its timestamp.</para>
/// <para>It reads with the node's rights. That reveals nothing new, because ListOffsets shows timestamps to every user
/// who may describe the topic.</para>
/// </remarks>
internal sealed class UnreadRecords(AdminServices services)
{
    private const int FetchBytes = 16 * 1024;
    private const int MaxFetches = 8;
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan GapLifetime = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<(string, int, long), Task<UnreadRecord?>> _found = new();

    // For each committed offset, the offset up to which the log is known to have no record. A quiet partition is then
    // read only once, and a long aborted transaction in several steps.
    private readonly ConcurrentDictionary<(Uuid, int, long), (long End, long UsedAt)> _gaps = new();
    private long _clearedAt = services.Time.GetTimestamp();

    /// <param name="end">The end offset of the partition, if the caller knows it.</param>
    /// <returns>Null if the partition's leader does not tell before the limit.</returns>
    public async Task<UnreadRecord?> FindAsync(
        string topic, int partition, long offset, long? end, CancellationToken limit)
    {
        if (services.Time.GetElapsedTime(Volatile.Read(ref _clearedAt)) > MaxAge)
        {
            Volatile.Write(ref _clearedAt, services.Time.GetTimestamp());
            _found.Clear();
            foreach (var unused in _gaps.Where(gap => services.Time.GetElapsedTime(gap.Value.UsedAt) > GapLifetime))
            {
                _gaps.TryRemove(unused);
            }
        }

        (Uuid, int, long) start = (services.Image.Topics.ByName.GetValueOrDefault(topic), partition, offset);
        if (_gaps.TryGetValue(start, out var known))
        {
            _gaps.TryUpdate(start, (known.End, services.Time.GetTimestamp()), known);
            offset = known.End;
        }

        if (offset >= end)
        {
            return new UnreadRecord(false, null);
        }

        if (limit.IsCancellationRequested)
        {
            return null;
        }

        Task<UnreadRecord?> read =
            _found.GetOrAdd((topic, partition, offset), _ => ReadAsync(topic, partition, offset, start));
        await ((Task)read).WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return read.IsCompleted ? await read : null;
    }

    private async Task<UnreadRecord?> ReadAsync(string topic, int partition, long offset, (Uuid, int, long) start)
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
                    budget, new(topic, partition), offset, onlyCommitted, TakeFirst,
                    FetchBytes << fetches);
                if (first is not null)
                {
                    return first;
                }

                _gaps[start] = (page.NextOffset, services.Time.GetTimestamp());
                if (page.NextOffset >= page.HighWatermark)
                {
                    return new UnreadRecord(false, null);
                }

                // At an open transaction, go on with uncommitted records, because the group has not read those either.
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
