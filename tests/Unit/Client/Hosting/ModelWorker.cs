using System.Data.Common;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

/// <summary>Runs one partition of a worker without a cluster. Its records have no keys, and its clock jumps over
/// each wait.</summary>
/// <param name="batchSize">Null for a handler of single records.</param>
internal sealed class ModelWorker(int? batchSize) : TimeProvider
{
    private const int MaxCalls = 20_000;

    private long _nowMs;

    /// <summary>Returns the error of a call with these offsets, or null.</summary>
    public Func<int[], Exception?> Fail { get; set; } = _ => null;

    public Func<long, RecordErrorAction?> Choose { get; set; } = _ => null;

    public int Calls { get; private set; }

    public List<int> Stored { get; } = [];

    public List<int> Moved { get; } = [];

    public override long TimestampFrequency => 1000;

    public override long GetTimestamp() => Volatile.Read(ref _nowMs);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Interlocked.Add(ref _nowMs, (long)dueTime.TotalMilliseconds);
        return System.CreateTimer(callback, state, TimeSpan.Zero, period);
    }

    /// <summary>Returns when all records may be committed.</summary>
    /// <param name="count">A multiple of the batch size.</param>
    public async Task RunAsync(int count)
    {
        ResilientConsumerOptions options = new()
        {
            Consumer = new(),
            Topics = ["t"],
            MaxBatchSize = batchSize,
            MaxBatchWait = TimeSpan.FromHours(1),
        };
        RecordRunnerServices services = new(
            (record, _) => HandleAsync([record]), OnErrorAsync, MoveAsync, this, new(null!, NullLogger.Instance));
        using RecordRunner runner = new(options, services, TimeSpan.FromSeconds(1), CancellationToken.None)
        {
            Batching = batchSize is null ? null : new((records, _) => HandleAsync(records), options, System),
        };
        using PendingRecords pending = new(new(runner, 1, System), new("t", null, "retry", "dlq"), options);
        for (int offset = 0; offset < count; offset++)
        {
            pending.Add(new("t", 0, offset));
        }

        pending.Dispatch();
        await pending.WhenNotFull(maxBytes: 1).WaitAsync(runner.Halted)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        runner.ThrowIfFailed();
        Assert.Null(pending.FirstUnfinished);
    }

    private async ValueTask HandleAsync(IReadOnlyList<ConsumerRecord> records)
    {
        await Task.Yield();
        int[] offsets = [.. records.Select(record => (int)record.Offset)];
        Calls++;
        Interlocked.Increment(ref _nowMs);
        Stored.AddRange(Fail(offsets) is { } error ? throw error : offsets);
    }

    private ValueTask<RecordErrorAction> OnErrorAsync(
        ConsumerRecord record, Exception error, int attempt, CancellationToken aborted)
    {
        Assert.True(Calls < MaxCalls, $"offset {record.Offset} waits for ever");
        return new(Choose(record.Offset) ?? Outages.ActionFor(error, isOfBatch: batchSize is not null));
    }

    private Task<RetryStage?> MoveAsync(
        ConsumerRecord record, string topic, FailureNote note, CancellationToken aborted)
    {
        Assert.Equal(("retry", 1), (topic, note.Attempts)); // waiting uses up no attempt
        Moved.Add((int)record.Offset);
        return Task.FromResult<RetryStage?>(null);
    }

    public sealed class TransientError : DbException
    {
        public override bool IsTransient => true;
    }
}
