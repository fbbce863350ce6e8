using System.Buffers;
using KRaftSharp.Server.Admin.Budget;

namespace KRaftSharp.Tests.Unit.Server.Admin;

public sealed class HttpBudgetTests
{
    private const int Megabyte = 1 << 20;
    private const long BytesPerSecond = 500_000_000;
    private static readonly WorkKey Greedy = new("greedy", "pages");

    private readonly ManualTime _time = new(0);
    private readonly HttpBudget _budget;
    private bool _hasTraffic;
    private long _traffic;

    public HttpBudgetTests() => _budget = new(
        256 * Megabyte, new CpuShare(10, () => _traffic += _hasTraffic ? 1 : 0, _time), _time);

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
    public async Task Turns_AfterASecondOfWork_DelayOnlyThatRouteAndOnlyBesideTraffic(bool hasTraffic)
    {
        await WorkASecondAsync(hasTraffic);

        Task<int> next = _budget.ShortTurns.RunAsync(Greedy, () => 2, default);
        await _budget.ShortTurns.RunAsync(Greedy with { Kind = "overview" }, () => 1, default);
        if (hasTraffic)
        {
            Assert.False(next.IsCompleted);
            _time.Advance(5100); // ten seconds, less the burst
        }

        Assert.Equal(2, await next);
    }

    [Fact]
    public async Task Turns_ThatWaitTooLong_AreRejected()
    {
        TaskCompletionSource<int> response = new();
        Task<int>[] calls =
            [.. new int[9].Select(_ => _budget.ShortTurns.StartAsync(Greedy, () => response.Task, default))];
        await _budget.ShortTurns.RunAsync(Greedy, () => 0, default);

        _time.Advance(20_000);

        Assert.Equal(BudgetLimit.Cpu, (await Assert.ThrowsAsync<BudgetException>(() => calls[8])).Limit);
        response.SetResult(1);
        Assert.Equal((8, 0), ((await Task.WhenAll(calls[..8])).Sum(), _budget.ShortTurns.Count));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Admit_DelayAbove15Seconds_RejectsUntilItIsShorterOrTrafficEnds(bool keepsTraffic)
    {
        await WorkASecondAsync(hasTraffic: true);
        _budget.ShortTurns.Admit(Greedy);

        _budget.ShortTurns.Charge(Greedy, 2 * BytesPerSecond);

        Assert.Equal(BudgetLimit.Cpu, Assert.Throws<BudgetException>(() => _budget.ShortTurns.Admit(Greedy)).Limit);
        _budget.ShortTurns.Admit(Greedy with { Kind = "overview" });
        _hasTraffic = keepsTraffic;
        _time.Advance(keepsTraffic ? 10_100 : 1000); // 30 seconds, less the burst and the longest delay
        _budget.ShortTurns.Admit(Greedy);
    }

    [Theory]
    [InlineData(3, "", 25)]
    [InlineData(3, "other", 55)]
    [InlineData(3, "other other other", 55)]
    [InlineData(3, "other greedy", 115)]
    [InlineData(1000, "", 120)]
    public void Charge_BesideThrottledRoutes_DividesTheShareByCallerAndThenByRoute(
        int workSeconds, string throttledOwners, int throttleSeconds)
    {
        _hasTraffic = true;
        foreach ((int route, string owner) in throttledOwners.Split(' ', StringSplitOptions.RemoveEmptyEntries).Index())
        {
            _budget.ShortTurns.Charge(new WorkKey(owner, $"{route}"), BytesPerSecond);
        }

        _budget.ShortTurns.Charge(new WorkKey("console", "overview"), Megabyte);
        _budget.ShortTurns.Charge(Greedy, workSeconds * BytesPerSecond);

        _time.Advance(((throttleSeconds - 15) * 1000) - 100);
        Assert.Throws<BudgetException>(() => _budget.ShortTurns.Admit(Greedy));
        _time.Advance(200);
        _budget.ShortTurns.Admit(Greedy);
    }

    [Fact]
    public void Charge_WithoutTraffic_CostsNothingLater()
    {
        _budget.ShortTurns.Charge(Greedy, 1000 * BytesPerSecond);
        _hasTraffic = true;
        _time.Advance(50);

        Assert.Null(Record.Exception(() => _budget.ShortTurns.Admit(Greedy)));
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
                TurnMeter.Spend(BytesPerSecond);
                return 0;
            },
            default);
    }
}
