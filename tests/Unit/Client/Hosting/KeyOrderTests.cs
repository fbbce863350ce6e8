using System.Collections.Concurrent;
using System.Data.Common;
using System.Text;
using System.Threading.RateLimiting;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Client.Hosting;

/// <summary>One partition of a worker without a cluster. The key of a record such as "a1" is its letter, and a record
/// such as "-1" has none.</summary>
public sealed class KeyOrderTests : IDisposable
{
    private readonly SteppedTime _time = new();
    private readonly ConcurrentQueue<string> _handled = [];
    private readonly ConcurrentQueue<string> _moved = [];
    private readonly ServiceState _state = new(() => null, () => true, NullLogger.Instance);
    private Func<ConsumerRecord, CancellationToken, Task> _handle = (_, _) => Task.CompletedTask;
    private RecordErrorAction? _action;
    private int _calls;
    private RecordRunner? _runner;
    private PendingRecords _pending = null!;

    private TimeSpan Elapsed => _time.GetElapsedTime(0);

    public void Dispose()
    {
        _pending.Dispose();
        _runner!.Dispose();
    }

    [Theory]
    [InlineData(1, null, false)]
    [InlineData(1, null, true)]
    [InlineData(4, null, true)]
    [InlineData(1, 6, false)]
    [InlineData(1, 2, true)]
    public async Task Record_FailsOnce_OnlyItsKeyWaits(int concurrency, int? batchSize, bool looksLikeOutage)
    {
        Exception error = looksLikeOutage ? new TimeoutException() : new FormatException();
        _handle = (record, _) => Text(record) == "a1" && record.Call.Attempt == 1 ? throw error : Task.CompletedTask;

        Start("a1 a2 b1 a3 b2 -1", concurrency, batchSize);

        await UntilAsync(() => _handled.Count == 3);
        Assert.Equal(["-1", "b1", "b2"], _handled.Order(StringComparer.Ordinal));
        Assert.Equal((0, null), (_pending.FirstUnfinished!.Value.Offset, _state.WaitReason));
        Assert.Equal(TimeSpan.FromSeconds(5), await _time.FireNextAsync());
        await UntilFinishedAsync();
        Assert.Equal(["a1", "a2", "a3"], _handled.Skip(3));
        Assert.Empty(_moved);
    }

    [Fact]
    public async Task Record_AlwaysFails_IsADeadLetterAfterEachDelayAndOnlyThenOvertaken()
    {
        FailWith("a1", new FormatException("no"));

        Start("a1 a2");

        Assert.Equal(TimeSpan.FromSeconds(5), await _time.FireNextAsync());
        Assert.Equal(TimeSpan.FromMinutes(1), await _time.FireNextAsync());
        Assert.Contains("offset 0 cannot be handled: no", _state.WaitReason);
        Assert.Empty(_handled);
        Assert.Equal(TimeSpan.FromMinutes(10), await _time.FireNextAsync());
        await UntilFinishedAsync();
        Assert.Equal(("a1 to t.g.dlq after 4", "a2", null), (_moved.Single(), _handled.Single(), _state.WaitReason));
    }

    [Theory]
    [InlineData("-1", null, "t", "t.g.retry-1")]
    [InlineData("a1", RecordErrorAction.RetryLater, "t", "t.g.retry-1")]
    [InlineData("a1", null, "t.g.retry-1", "t.g.retry-2")]
    [InlineData("a1", null, "t.g.retry-4", "t.g.dlq")]
    public async Task Record_HasNoOrderToKeep_MovesToTheNextTopic(
        string record, RecordErrorAction? action, string topic, string next)
    {
        _action = action;
        _time.Pass(TimeSpan.FromHours(1));
        FailWith(record, new FormatException());

        Start($"{record} a2", topic: topic);

        await UntilFinishedAsync();
        Assert.Equal($"{record} to {next} after 1", Assert.Single(_moved));
    }

    [Fact]
    public async Task WaitingKey_HasManyRecords_OnlyTheMemoryLimitsThePartition()
    {
        FailWith("a0", new FormatException());

        Start(string.Join(' ', Enumerable.Range(0, 1500).Select(number => $"a{number}").Append("b1")));

        await UntilAsync(() => _handled.Contains("b1"));
        Assert.Equal((false, true), (_pending.IsFull(long.MaxValue), _pending.IsFull(maxBytes: 1000)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task WaitingKey_NeedsProofFromOtherKeys_DoesNotFillThePartition(int concurrency)
    {
        _handle = (record, _) => Text(record) == "a0" && record.Call.Attempt == 1 ? throw new FormatException()
            : Text(record) == "a1" ? throw new DatabaseError() : Task.CompletedTask;
        Start(string.Join(' ', Enumerable.Range(0, 1500).Select(number => $"a{number}").Append("b1")), concurrency);
        await UntilAsync(() => _handled.Contains("b1"));

        await _time.FireNextAsync();

        await UntilAsync(() => _state.WaitReason?.Contains("offset 1 ", StringComparison.Ordinal) == true);
        Assert.False(_pending.IsFull(long.MaxValue));
    }

    [Theory]
    [InlineData(null, "a", false)]
    [InlineData(100, "a", false)]
    [InlineData(null, "abcdefgh", true)]
    public async Task FirstFailure_NeedsProof_OnlyOtherKeysFillThePartition(int? batchSize, string keys, bool isFull)
    {
        _handle = (_, _) => throw new DatabaseError();

        Start(string.Join(' ', Enumerable.Range(0, 1500).Select(it => $"{keys[it % keys.Length]}{it}")), 1, batchSize);

        await UntilAsync(() => _state.WaitReason is not null);
        Assert.Equal(isFull, _pending.IsFull(long.MaxValue));
    }

    [Fact]
    public async Task FirstFailure_IsProvedByALaterKey_RecordsOfItsKeyCountAgainAfterTheRetry()
    {
        _handle = (record, _) => Text(record) == "a0" && record.Call.Attempt == 1 ? throw new DatabaseError()
            : Task.CompletedTask;
        Start("a0 a1 a2");
        await UntilAsync(() => _state.WaitReason is not null);

        _pending.Add(RecordOf("b3", 3));
        await _time.FireNextAsync();
        await _time.FireNextAsync();

        await UntilFinishedAsync();
        Assert.Equal(["b3", "a0", "a1", "a2"], _handled);
        Assert.False(_pending.HasDelayedKey);
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(4, null)]
    [InlineData(1, 6)]
    public async Task EachKey_BeginsWithABadRecord_ItsLaterRecordsGiveTheProof(int concurrency, int? batchSize)
    {
        _handle = (record, _) => Text(record) is "a0" or "b0" ? throw new DatabaseError() : Task.CompletedTask;

        Start("a0 b0 a1 b1 a2 b2", concurrency, batchSize);
        await UntilAsync(() => _time.TimerCount == Math.Min(concurrency, 2));

        await _time.FireUntilAsync(() => _pending.FirstUnfinished is null, lateBy: TimeSpan.FromMinutes(5));
        Assert.Equal(["a0 to t.g.dlq", "b0 to t.g.dlq"], _moved.Select(it => it[..13]).Order(StringComparer.Ordinal));
        Assert.Equal(["a1", "a2", "b1", "b2"], _handled.OrderBy(it => it[0]));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task EachKey_HasATransientErrorForHours_NoLaterRecordIsTriedAndHealthHasTheCause(int concurrency)
    {
        _handle = (record, _) =>
            Text(record) is "a0" or "b0" ? throw new DatabaseError(isTransient: true) : Task.CompletedTask;
        Start("a0 b0 a1 b1", concurrency);
        await UntilAsync(() => _time.TimerCount == Math.Min(concurrency, 2));

        await _time.FireUntilAsync(() => _calls >= 16, lateBy: TimeSpan.FromHours(1));

        Assert.Empty(_handled);
        Assert.Empty(_moved);
        Assert.EndsWith("offset 0 cannot be handled: the query has failed", _state.WaitReason);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task BadKeys_HaveWaitedForHours_AGoodKeyThatArrivesEndsTheirWaitAtOnce(bool isTransient)
    {
        _handle = (record, _) => Text(record) == "d3" ? Task.CompletedTask : throw new DatabaseError(isTransient);
        Start("a0 b1 c2");
        await _time.FireUntilAsync(() => Elapsed >= TimeSpan.FromHours(9), lateBy: TimeSpan.FromHours(1));
        await UntilAsync(() => _time.TimerCount == 1);

        _pending.Add(RecordOf("d3", 3));
        await _time.FireNextAsync(lateBy: TimeSpan.FromSeconds(30));

        await UntilAsync(() => _handled.Contains("d3"));
        await _time.FireUntilAsync(() => _moved.Count >= 3, lateBy: TimeSpan.FromMinutes(5));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    public async Task Outage_LastsAnHourWithAnErrorThatIsNotTransient_FewCallsRiskADeadLetter(int concurrency)
    {
        const string Keys = "abcdefgh";
        int laterRecords = 0;
        _handle = (record, _) =>
        {
            Interlocked.Add(ref laterRecords, record.Offset < Keys.Length ? 0 : 1);
            throw new DatabaseError();
        };
        Start(string.Join(' ', Enumerable.Range(0, 400).Select(it => $"{Keys[it % Keys.Length]}{it}")), concurrency);

        await _time.FireUntilAsync(() => Elapsed >= TimeSpan.FromHours(1), lateBy: TimeSpan.FromMinutes(1));

        Assert.InRange(laterRecords, 0, 35);
        Assert.Empty(_moved);
    }

    [Fact]
    public async Task WaitingKey_InABatchWorker_ItAndTheOthersStillGetBatches()
    {
        _handle = (record, _) =>
            Text(record) == "a0" && _time.GetTimestamp() == 0 ? throw new FormatException() : Task.CompletedTask;
        _action = RecordErrorAction.RetryInOrder;
        string[] records = [.. Enumerable.Range(0, 4000).Select(number => $"{"ab"[number % 2]}{number}")];

        Start(string.Join(' ', records), batchSize: 100);
        await UntilAsync(() => _handled.Count == 2000 && _pending.HasDelayedKey);
        Assert.False(_pending.IsFull(long.MaxValue));
        await _time.FireNextAsync();

        await UntilFinishedAsync();
        Assert.Equal(records.OrderByDescending(text => text[0]), _handled);
        Assert.InRange(_calls, 40, 150);
    }

    [Fact]
    public async Task WaitingKey_HasThousandsOfGaps_NextOwnerSkipsExactlyTheOtherKeys()
    {
        FailWith("a0", new FormatException());
        string[] records = [.. Enumerable.Range(0, 9000).Select(number => $"{"abc"[number % 3]}{number}")];
        Start(string.Join(' ', records));
        await UntilAsync(() => _handled.Count == 6000);

        await _pending.DrainAsync(isLost: false);

        Handover next = new();
        next.Inherit(FinishedOffsets.Parse(new(0, _pending.FinishedAbove(0)!.Format(0, 4096)))!, commit: 0, epoch: 0);
        Assert.Equal(_handled, records.Where((text, offset) => next.Skips(RecordOf(text, offset))));
    }

    [Fact]
    public async Task DatabaseError_OnlyItsKeyFollows_WaitsForAllDelaysAndIsThenADeadLetter()
    {
        _handle = (record, _) => Text(record) is "a1" or "a2" ? throw new DatabaseError() : Task.CompletedTask;
        Start("a1 a2 a3 a4");

        await _time.FireNextAsync(lateBy: TimeSpan.FromMinutes(11));
        await _time.FireNextAsync(lateBy: TimeSpan.FromMinutes(1));

        await UntilFinishedAsync();
        Assert.Equal(["a1 to t.g.dlq after 1", "a2 to t.g.dlq after 1"], _moved);
        Assert.Equal(["a3", "a4"], _handled);
    }

    [Theory]
    [InlineData(1, null, 5)]
    [InlineData(90, null, 90)]
    [InlineData(90, RecordErrorAction.Retry, 90)]
    [InlineData(90, RecordErrorAction.Pause, 90)]
    public async Task Handler_AsksForALeastDelay_LongerDelayApplies(int asked, RecordErrorAction? action, int seconds)
    {
        _action = action;
        FailWith("a1", new AggregateException(new RetryAfterException(TimeSpan.FromSeconds(asked))));

        Start("a1");

        Assert.Equal(TimeSpan.FromSeconds(seconds), await _time.FireNextAsync());
    }

    [Fact]
    public async Task Batch_AsksForALeastDelay_ItsPartsWaitForIt()
    {
        _handle = (_, _) => _time.GetTimestamp() == 0
            ? throw new RetryAfterException(TimeSpan.FromSeconds(90))
            : Task.CompletedTask;

        Start("-1 -2", batchSize: 2);

        Assert.Equal(TimeSpan.FromSeconds(90), await _time.FireNextAsync());
        await UntilFinishedAsync();
        Assert.Empty(_moved);
    }

    [Fact]
    public async Task Copy_HasALeastDelay_WaitsForItWithoutBlockingOtherRetries()
    {
        FailureNote note = new(new RetryAfterException(TimeSpan.FromSeconds(90)), Attempts: 1);
        RecordHeader[] headers =
            [.. note.OptionalHeaders().Select(it => new RecordHeader(it.Name, Encoding.UTF8.GetBytes($"{it.Value}")))];
        _time.Pass(TimeSpan.FromSeconds(10));

        Start("-1 -2", topic: "t.g.retry-1", firstHeaders: headers);

        await UntilAsync(() => _handled.Contains("-2"));
        Assert.Equal(TimeSpan.FromSeconds(80), await _time.FireNextAsync());
        await UntilFinishedAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Call_ReachesItsDeadline_IsCancelledAndCountsAsAFailure(bool throws)
    {
        DateTimeOffset? deadline = null;
        _action = RecordErrorAction.DeadLetter;
        _handle = async (record, cancellation) =>
        {
            deadline = record.Call.Deadline;
            await new TaskCompletionSource().Task.WaitAsync(cancellation)
                .ConfigureAwait(throws ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.SuppressThrowing);
        };

        Start("a1", timeout: TimeSpan.FromSeconds(30));

        Assert.Equal(TimeSpan.FromSeconds(30), await _time.FireNextAsync());
        await UntilFinishedAsync();
        Assert.Equal(("a1 to t.g.dlq after 1", _time.GetUtcNow()), (_moved.Single(), deadline));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public async Task RateLimiter_HasNoPermit_CallsWaitAndReturnTheirPermits(int queueLimit)
    {
        using ConcurrencyLimiter limiter = new(new() { PermitLimit = 1, QueueLimit = queueLimit });
        using (limiter.AttemptAcquire())
        {
            Start("a1 b1", concurrency: 2, limiter: limiter);
            await UntilAsync(() => limiter.GetStatistics() is { TotalFailedLeases: > 1 } or { CurrentQueuedCount: 2 });
            Assert.Empty(_handled);
        }

        await UntilFinishedAsync();
        Assert.Equal((2, 1), (_handled.Count, limiter.GetStatistics()!.CurrentAvailablePermits));
    }

    private static string Text(ConsumerRecord record) => Encoding.UTF8.GetString(record.Value!.Value.Span);

    private static ConsumerRecord RecordOf(string text, int offset, string topic = "t", RecordHeader[]? headers = null)
    {
        byte[] value = Encoding.UTF8.GetBytes(text);
        ReadOnlyMemory<byte>? key = text[0] == '-' ? null : (ReadOnlyMemory<byte>?)value.AsMemory(..1);
        return new(topic, 0, offset, key, value, headers);
    }

    private void FailWith(string text, Exception error) =>
        _handle = (record, _) => Text(record) == text ? throw error : Task.CompletedTask;

    private Task UntilFinishedAsync() => UntilAsync(() => _pending.FirstUnfinished is null);

    private Task UntilAsync(Func<bool> holds) =>
        Wait.UntilAsync(holds, () => $"handled {string.Join(' ', _handled)}; moved {string.Join(", ", _moved)}");

    private void Start(
        string records, int concurrency = 1, int? batchSize = null, string topic = "t", TimeSpan? timeout = null,
        RateLimiter? limiter = null, RecordHeader[]? firstHeaders = null)
    {
        ResilientConsumerOptions options = new()
        {
            Consumer = new() { GroupId = "g" },
            Topics = ["t"],
            MaxConcurrency = concurrency,
            MaxBatchSize = batchSize,
            HandlerTimeout = timeout,
            RateLimiter = limiter,
        };
        RecordRunnerServices services =
            new((record, stopping) => HandleAsync([record], stopping), OnErrorAsync, MoveAsync, _time, _state);
        _runner = new(options, services, TimeSpan.FromSeconds(1), CancellationToken.None)
        {
            Batching = batchSize is null ? null : new(HandleAsync, options, TimeProvider.System),
        };
        _pending = new(new(_runner, concurrency, TimeProvider.System), new RetryTopics(options).Stages[topic], options);
        foreach ((int offset, string text) in records.Split(' ').Index())
        {
            _pending.Add(RecordOf(text, offset, topic, offset == 0 ? firstHeaders : null));
        }

        _pending.Dispatch();
    }

    private async ValueTask HandleAsync(IReadOnlyList<ConsumerRecord> records, CancellationToken stopping)
    {
        Interlocked.Increment(ref _calls);
        foreach (ConsumerRecord record in records)
        {
            await _handle(record, stopping);
        }

        records.Select(Text).ToList().ForEach(_handled.Enqueue);
    }

    private ValueTask<RecordErrorAction> OnErrorAsync(
        ConsumerRecord record, Exception error, int attempt, CancellationToken stopping) =>
        new(_action ?? Outages.ActionFor(error, isOfBatch: _runner!.Batching is not null));

    private Task<RetryStage?> MoveAsync(
        ConsumerRecord record, string topic, FailureNote note, CancellationToken aborted)
    {
        _moved.Enqueue($"{Text(record)} to {topic} after {note.Attempts}");
        return Task.FromResult<RetryStage?>(null);
    }

    private sealed class DatabaseError(bool isTransient = false) : DbException("the query has failed")
    {
        public override bool IsTransient => isTransient;
    }
}
