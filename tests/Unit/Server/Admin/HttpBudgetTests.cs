using System.Buffers;
using KRaftSharp.Server.Admin.Budget;

namespace KRaftSharp.Tests.Unit.Server.Admin;

public sealed class HttpBudgetTests
{
    private const int Megabyte = 1 << 20;
    private static readonly WorkKey Greedy = new("greedy", "pages");

    private readonly ManualTime _time = new(0);
    private readonly HttpBudget _budget;
    private bool _hasTraffic;
    private long _traffic;
    private (TimeSpan Paused, long Allocated) _collector;

    public HttpBudgetTests() => _budget = new(
        256 * Megabyte, new CpuShare(10, () => _traffic += _hasTraffic ? 1 : 0, _time), _time, () => _collector);

    [Fact]
    public void Leases_OfAGreedyCaller_LeaveRoomForOthersAndForItsOtherRoutes()
    {
        List<MemoryLease> held = [];
        foreach (int size in (int[])[4 * Megabyte, 16 * 1024])
        {
            while (new MemoryLease(_budget, Greedy) is var lease && lease.TryResize(size))
            {
                held.Add(lease);
            }
        }

        Assert.Equal((24 * Megabyte, 8 * Megabyte), (_budget.Memory.Used, _budget.Reserve.Used));
        BudgetException error = Assert.Throws<BudgetException>(() => Lease(Greedy, 16 * 1024));
        Assert.Equal(BudgetLimit.Memory, error.Limit);
        Assert.Contains("50331648 bytes of memory for HTTP requests", error.Message);
        held.AddRange(
            Lease(Greedy, MemoryLease.FreeBytes), Lease(Greedy with { Kind = "overview" }, Megabyte),
            Lease(Greedy with { Owner = "other" }, 12 * Megabyte));

        held.ForEach(lease => lease.Dispose());
        Assert.Equal((0, 0), (_budget.Memory.Used, _budget.Reserve.Used));
    }

    [Fact]
    public void Buffer_BeyondALease_IsRejectedForGoodUnlessItIsExempt()
    {
        byte[] bytes = new byte[25 * Megabyte];
        using (ResponseBuffer limited = new(new MemoryLease(_budget, Greedy)))
        {
            Assert.False(Assert.Throws<BudgetException>(() => limited.Write(bytes)).IsTemporary);
        }

        using ResponseBuffer exempt = new(new MemoryLease(_budget, Greedy) { IsExempt = true });
        exempt.Write(bytes);
        Assert.InRange(_budget.Memory.Used, bytes.Length, bytes.Length + Megabyte);
    }

    [Fact]
    public void Buffer_RandomWritesAndTruncations_EqualsAList()
    {
        Random random = new(1);
        List<byte> model = [];
        using (ResponseBuffer buffer = new(new MemoryLease(_budget, Greedy)))
        {
            for (int i = 0; i < 200; i++)
            {
                byte[] bytes = new byte[random.Next(1 << random.Next(18))];
                random.NextBytes(bytes);
                bytes.CopyTo(buffer.GetSpan(bytes.Length));
                buffer.Advance(bytes.Length);
                model.AddRange(bytes);
                int length = random.Next(4) == 0 ? random.Next(model.Count + 1) : model.Count;
                buffer.Truncate(length);
                model.RemoveRange(length, model.Count - length);
                Assert.True(model.SequenceEqual(buffer.Chunks.SelectMany(chunk => chunk.ToArray())));
            }
        }

        Assert.Equal(0, _budget.Memory.Used);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Turns_AfterASecondOfWork_RestOnlyThatLineAndOnlyBesideTraffic(bool hasTraffic)
    {
        await WorkASecondAsync(hasTraffic);

        Task<int> next = _budget.ShortTurns.RunAsync(Greedy, () => 2, default);
        await _budget.ShortTurns.RunAsync(Greedy with { Kind = "overview" }, () => 1, default);
        if (hasTraffic)
        {
            Assert.False(next.IsCompleted);
            _time.Advance(4100); // nine seconds, less the credit
        }

        Assert.Equal(2, await next);
    }

    [Fact]
    public async Task Turns_ThatWouldWaitTooLong_AreRejectedAtOnce()
    {
        await WorkASecondAsync(hasTraffic: true);
        using CancellationTokenSource caller = new();
        Task[] turns = [.. new int[7].Select(_ => _budget.ShortTurns.RunAsync(Greedy, () => 0, caller.Token))];

        Assert.Equal(BudgetLimit.Cpu, (await Assert.ThrowsAsync<BudgetException>(() => turns[6])).Limit);
        await caller.CancelAsync();
        await Task.WhenAll(turns).ContinueWith(_ => { }, TaskScheduler.Default);
        Assert.Equal((true, 0), (turns[0].IsCanceled, _budget.ShortTurns.Count));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Admit_LineThatOwesMoreThanOneRest_RejectsUntilItHasPaidOrTrafficEnds(bool keepsTraffic)
    {
        await WorkASecondAsync(hasTraffic: true);
        _budget.ShortTurns.Admit(Greedy);

        _budget.ShortTurns.Charge(Greedy, allocated: 0, processed: 1_000_000_000);

        Assert.Equal(BudgetLimit.Cpu, Assert.Throws<BudgetException>(() => _budget.ShortTurns.Admit(Greedy)).Limit);
        _budget.ShortTurns.Admit(Greedy with { Kind = "overview" });
        _hasTraffic = keepsTraffic;
        _time.Advance(keepsTraffic ? 7100 : 1000); // 27 seconds, less the credit and one rest
        _budget.ShortTurns.Admit(Greedy);
    }

    [Theory]
    [InlineData(true, 200, 0, true)]
    [InlineData(true, 50, 0, false)] // one full collection
    [InlineData(true, 200, 100, false)] // the garbage of Kafka clients
    [InlineData(false, 200, 0, false)]
    public async Task Admit_AfterPausesForACallersGarbage_RejectsOnlyItsHeavyLines(
        bool hasTraffic, int pausedMs, long otherGigabytes, bool isRejected)
    {
        await WorkASecondAsync(hasTraffic);
        WorkKey schemas = Greedy with { Kind = "schemas" };

        _collector = (TimeSpan.FromMilliseconds(pausedMs), (100 * Megabyte) + (otherGigabytes << 30));
        _budget.ShortTurns.Charge(schemas, allocated: 100 * Megabyte);
        _hasTraffic = true;
        _time.Advance(50);

        Assert.Equal([isRejected, isRejected], [Rejects(Greedy), Rejects(schemas)]);
        _budget.ShortTurns.Charge(Greedy with { Kind = "overview" }, allocated: Megabyte);
        Assert.False(Rejects(Greedy with { Kind = "overview" }));
        _time.Advance(81_000); // 140 seconds, less the credit
        Assert.False(Rejects(Greedy));

        bool Rejects(WorkKey key) => Record.Exception(() => _budget.ShortTurns.Admit(key)) is BudgetException;
    }

    [Fact]
    public async Task Turn_WhoseCallerIsGone_Ends()
    {
        using CancellationTokenSource caller = new();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _budget.LongTurns.RunAsync(
            Greedy,
            () =>
            {
                caller.Cancel();
                TurnMeter.Spend(Megabyte);
                return 0;
            },
            caller.Token));
    }

    private MemoryLease Lease(WorkKey key, int bytes)
    {
        MemoryLease lease = new(_budget, key);
        lease.Resize(bytes);
        return lease;
    }

    private async Task WorkASecondAsync(bool hasTraffic)
    {
        _hasTraffic = hasTraffic;
        _ = _budget.Share.HasTraffic;
        _time.Advance(50);
        await _budget.ShortTurns.RunAsync(
            Greedy,
            () =>
            {
                TurnMeter.Spend(500_000_000);
                return 0;
            },
            default);
    }
}
