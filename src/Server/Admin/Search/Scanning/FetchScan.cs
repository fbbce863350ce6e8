using KRaftSharp.Broker.Peers;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Server.Admin.Http;
using KRaftSharp.Server.Admin.Kafka;
using KRaftSharp.Server.Admin.Services;

namespace KRaftSharp.Server.Admin.Search.Scanning;

/// <summary>Runs one round of a search with Fetch requests, for a leader whose admin endpoint is unreachable.</summary>
internal sealed class FetchScan(
    AdminServices services, ScanPool pool, TopicImage topic, ScanOptions options, int leader, Func<bool> hasTime)
{
    private const int FirstFetchBytes = 64 * 1024;
    private const int MaxFetchBytes = 1024 * 1024;
    private const int MaxInFlight = 8;

    /// <summary>Returns the base offsets of the aborted batches.</summary>
    public static HashSet<long> AbortedIn(
        ReadOnlySpan<byte> records, IEnumerable<FetchResponse.AbortedTransaction> transactions)
    {
        AbortedRanges ranges = new(transactions);
        HashSet<long> aborted = [];
        foreach (RecordBatchView batch in new RecordBatchEnumerator(records))
        {
            if (ranges.IsAborted(batch))
            {
                aborted.Add(batch.BaseOffset);
            }
        }

        return aborted;
    }

    public async Task<ScanResult[]> RunAsync(ScanRange[] ranges, CancellationToken cancellation)
    {
        try
        {
            return await ScanAllAsync(ranges, cancellation);
        }
        catch (AdminHttpException error)
        {
            return Array.ConvertAll(ranges, range => new ScanResult(range.Partition) { Error = error.Message });
        }
    }

    private async Task<ScanResult[]> ScanAllAsync(ScanRange[] ranges, CancellationToken cancellation)
    {
        (string, int)[] keys = Array.ConvertAll(ranges, range => (topic.Name, range.Partition));
        var watermarks = options.IsCommitted && ranges.Any(range => range.IsFirst)
            ? await services.Offsets.ListAsync(keys, OffsetCalls.Latest).WaitAsync(cancellation)
            : null;
        var ends = await ListAsync(OffsetCalls.Latest);
        var starts = await ListAsync(options.StartMs ?? OffsetCalls.Earliest);
        var stops = options.EndMs is { } endMs ? await ListAsync(endMs) : ends;
        ScanResult[] results = new ScanResult[ranges.Length];
        long leased = ScanRange.CopiesOfRemoteHits * ranges.Sum(range => (long)range.MaxBytes);
        int inFlight = (int)Math.Clamp(leased / MaxFetchBytes, 1, MaxInFlight);
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = inFlight, CancellationToken = cancellation };
        await Parallel.ForAsync(0, ranges.Length, parallel, async (i, token) =>
        {
            try
            {
                results[i] = ends.TryGetValue(keys[i], out long end) && starts.TryGetValue(keys[i], out long start)
                    && stops.TryGetValue(keys[i], out long stop)
                    && (watermarks ?? ends).TryGetValue(keys[i], out long high)
                    ? (await ScanAsync(new(options, ranges[i], start < 0 ? end : start, stop < 0 ? end : stop), token))
                        .NoteUnread(ranges[i], end, high)
                    : new(ranges[i].Partition) { Error = $"Broker {leader} does not respond as the leader" };
            }
            catch (AdminHttpException error)
            {
                results[i] = new(ranges[i].Partition) { Error = error.Message };
            }
        });
        return results;

        Task<IReadOnlyDictionary<(string, int), long>> ListAsync(long timestamp) =>
            services.Offsets.ListAsync(keys, timestamp, isStable: options.IsCommitted).WaitAsync(cancellation);
    }

    private async Task<ScanResult> ScanAsync(PartitionScan scan, CancellationToken cancellation)
    {
        ScanResult result = scan.Result;
        long total = result.To - result.From;
        long window = 64;
        for (int bytes = FirstFetchBytes; !scan.IsDone && (hasTime() || result.To - result.From == total);)
        {
            // Fetch reads forward only. A backward scan guesses a start, and narrows it if the end is not reached.
            long start = options.IsBackward ? Math.Max(result.From, result.To - window) : result.From;
            Chunk chunk = await FetchAsync(result, start, bytes).WaitAsync(cancellation);
            bytes = Math.Min(2 * bytes, MaxFetchBytes);
            if (options.IsBackward && chunk.End < result.To)
            {
                window = Math.Min(result.To - chunk.End, chunk.End - start);
                continue;
            }

            await pool.RunAsync(
                options.Owner,
                thread =>
                {
                    scan.Scan(chunk.Batches, (_, offset) => chunk.Aborted.Contains(offset), thread);
                    return false;
                },
                cancellation);
            if (!scan.IsDone)
            {
                scan.Pass(start, chunk.End);
            }

            double offsetsPerByte = (chunk.End - start) / (chunk.Batches.Length + 1.0);
            window = (long)Math.Clamp(0.8 * bytes * offsetsPerByte, 1, total);
        }

        long left = result.To - result.From;
        result.RemainingBytes = (long)((double)result.ScannedBytes / Math.Max(1, total - left) * left);
        return result;
    }

    private Task<Chunk> FetchAsync(ScanResult range, long offset, int bytes)
    {
        FetchRequest request = PeerMessages.Fetch(topic, range.Partition, offset, bytes, options.IsCommitted);
        return services.Records.FetchAsync(leader, request, data =>
        {
            AdminHttpException.ThrowIf(data.ErrorCode);
            AdminHttpException.ThrowIf(data.HighWatermark < range.To ? ErrorCode.OffsetNotAvailable : ErrorCode.None);
            return Read(data, range.To);
        });
    }

    private static Chunk Read(FetchResponse.PartitionData data, long end)
    {
        ReadOnlySpan<byte> records = (data.Records ?? default).Span;
        RecordBatchEnumerator batches = new(records);
        while (batches.MoveNext())
        {
            end = batches.Current.NextOffset;
        }

        return batches.BytesUsed > 0 || records.IsEmpty
            ? new Chunk(records[..batches.BytesUsed].ToArray(), end, AbortedIn(records, data.AbortedTransactions ?? []))
            : throw AdminHttpException.Of(ErrorCode.CorruptMessage, null);
    }

    /// <param name="Aborted">The base offsets of aborted batches.</param>
    private sealed record Chunk(byte[] Batches, long End, HashSet<long> Aborted);
}
