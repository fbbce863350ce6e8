using KRaftSharp.Broker.Peers;
using KRaftSharp.Mirror.State;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Mirror.Comparing;

/// <summary>Reads a log as a consumer with read_committed does. It repeats a request while its error can pass, and
/// then throws <see cref="MirrorException"/>. For one caller at a time.</summary>
internal sealed class CommittedReader(ILogReads log, ComparisonRun run) : IDisposable
{
    private FetchedPart? _part;

    /// <summary>The next offset to read.</summary>
    public long Offset { get; set; }

    /// <summary>The log start, if retention has overtaken the reader; otherwise 0.</summary>
    public long MovedStart { get; private set; }

    /// <summary>The last stable offset in the last response.</summary>
    public long StableEnd { get; private set; }

    public Task<long> FindOffsetAsync(long timestamp) => RetryAsync(() => log.FindOffsetAsync(timestamp));

    /// <summary>Moves on by one response, and waits for it at the end of the log.</summary>
    /// <param name="batches">Receives the committed batches. They are valid until the next call.</param>
    public Task ReadAsync(Queue<ReadOnlyMemory<byte>> batches) => RetryAsync(async () =>
    {
        Dispose();
        long before = Offset;
        _part = await log.FetchAsync(Offset, onlyCommitted: true);
        if (_part.Data.ErrorCode == ErrorCode.OffsetOutOfRange)
        {
            long start = await log.FindOffsetAsync(PeerMessages.Earliest);
            (Offset, MovedStart) = start > Offset ? (start, start) : (Offset, MovedStart);
        }
        else
        {
            Take(_part, batches);
        }

        return Offset > before ? Offset : throw new MirrorException(
            ErrorCode.OffsetNotAvailable, $"{log.Name} has no committed records from offset {Offset} on");
    });

    /// <summary>Hands on the committed batches, and tests a condition before each request.</summary>
    public async Task ReadWhileAsync(Func<bool> continues, Action<RecordBatchView> handle)
    {
        Queue<ReadOnlyMemory<byte>> batches = [];
        while (continues())
        {
            await ReadAsync(batches);
            while (batches.TryDequeue(out var bytes) && RecordBatchView.TryParse(bytes.Span, out var batch))
            {
                handle(batch);
            }
        }
    }

    public void Dispose()
    {
        _part?.Dispose();
        _part = null;
    }

    private void Take(FetchedPart part, Queue<ReadOnlyMemory<byte>> taken)
    {
        StableEnd = part.Data.LastStableOffset >= 0 ? part.Data.LastStableOffset : part.Data.HighWatermark;
        ReadOnlyMemory<byte> records = LegacyBatches.Upgrade(part.Data.Records ?? default);
        AbortedRanges aborted = new(part.Data.AbortedTransactions ?? []);
        for (RecordBatchEnumerator batches = new(records.Span); batches.MoveNext() && !batches.Current.IsLegacy;)
        {
            RecordBatchView batch = batches.Current;
            if (!aborted.IsAborted(batch) && batch is { IsControl: false, RecordCount: > 0 }
                && batch.LastOffset >= Offset)
            {
                taken.Enqueue(records[batches.Position..batches.BytesUsed]);
            }

            Offset = Math.Max(Offset, batch.NextOffset);
        }

        run.AddBytes(records.Length);
    }

    private async Task<long> RetryAsync(Func<Task<long>> attempt)
    {
        Backoff backoff = new(run.Time, firstMs: 20, maxMs: 500) { TimeoutMs = run.PatienceMs };
        while (true)
        {
            run.ThrowIfAbandoned();
            try
            {
                return await attempt();
            }
            catch (MirrorException error)
                when (ErrorJudge.CanPass(error.Error) && error.Error != ErrorCode.InconsistentTopicId)
            {
                if (!await backoff.WaitAsync())
                {
                    throw;
                }
            }
        }
    }
}
