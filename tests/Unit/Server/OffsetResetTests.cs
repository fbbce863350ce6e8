using KRaftSharp.Operations;

namespace KRaftSharp.Tests.Unit.Server;

public sealed class OffsetResetTests
{
    private static readonly Dictionary<string, long> Committed = new() { ["a"] = 15, ["b"] = 15 };
    private static readonly Dictionary<string, long> Starts = new() { ["a"] = 10, ["b"] = 10 };
    private static readonly Dictionary<string, long> Ends = new() { ["a"] = 20, ["b"] = 20 };
    private static readonly Dictionary<string, long> OnlyA = new() { ["a"] = 12 };

    [Theory]
    [InlineData(ResetKind.Earliest, 0, 10)]
    [InlineData(ResetKind.Latest, 0, 20)]
    [InlineData(ResetKind.Offset, 12, 12)]
    [InlineData(ResetKind.Offset, -1, 10)]
    [InlineData(ResetKind.Offset, 21, 20)]
    [InlineData(ResetKind.Shift, 0, 15)]
    [InlineData(ResetKind.Shift, -2, 13)]
    [InlineData(ResetKind.Shift, long.MaxValue, 20)]
    [InlineData(ResetKind.Shift, long.MinValue, 10)]
    public void Plan_AnyTarget_StaysInsideTheLog(ResetKind kind, long value, long expected)
    {
        ResetPlan<string> plan = OffsetReset.Plan(Both(kind, value), Committed, Starts, Ends, atTime: null);

        Assert.Equal([expected, expected], plan.Offsets.Values.Select(one => one.Offset));
    }

    [Fact]
    public void Plan_NoRecordAfterTheTime_TakesTheEnd()
    {
        Dictionary<string, long> atTime = new() { ["a"] = 12, ["b"] = -1 };

        ResetPlan<string> plan = OffsetReset.Plan(Both(ResetKind.Time), Committed, Starts, Ends, atTime);

        Assert.Equal([12, 20], plan.Offsets.Values.Select(one => one.Offset));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Plan_OneLookupLacksAPartition_NamesItAndChangesNothing(int lacking)
    {
        Dictionary<string, long>[] lookups = [Starts, Ends, Ends];
        lookups[lacking] = OnlyA;

        ResetPlan<string> plan = OffsetReset.Plan(Both(ResetKind.Time), Committed, lookups[0], lookups[1], lookups[2]);

        Assert.Equal(["b"], plan.Leaderless);
        Assert.Empty(plan.Offsets);
    }

    [Fact]
    public void Plan_ShiftWithoutCommittedOffset_NamesItAndChangesNothing()
    {
        ResetPlan<string> plan = OffsetReset.Plan(Both(ResetKind.Shift, 1), OnlyA, Starts, Ends, atTime: null);

        Assert.Equal(["b"], plan.Uncommitted);
        Assert.Empty(plan.Offsets);
    }

    [Fact]
    public void Timestamp_OfAnyDuration_IsAnOrdinaryTime()
    {
        DateTimeOffset now = DateTimeOffset.FromUnixTimeMilliseconds(5000);

        Assert.Equal(3000, ResetTarget.At(now, minus: TimeSpan.FromSeconds(2)).Timestamp);
        Assert.Equal(0, ResetTarget.At(now, minus: TimeSpan.FromMilliseconds(5001)).Timestamp);
        Assert.Equal(0, ResetTarget.At(now, minus: TimeSpan.MaxValue).Timestamp);
        Assert.True(
            ResetTarget.At(now, minus: TimeSpan.MinValue).Timestamp > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());
    }

    private static Dictionary<string, ResetTarget> Both(ResetKind kind, long value = 0) =>
        new() { ["a"] = new(kind, value), ["b"] = new(kind, value) };
}
