using KRaftSharp.Tests.Growth;

namespace KRaftSharp.Tests.Unit.Log;

/// <summary>With ten times the history, a step costs the same, and a whole pass ten times as much.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Long")]
public sealed class LogGrowthTests
{
    private const int Same = 2;
    private const int TenTimes = 14;

    /// <param name="heapEach">The heap that each one may keep.</param>
    /// <param name="passes">The steps besides a start that grow, as docs/internals/log.md lists them.</param>
    [Theory]
    [InlineData(Growing.Bytes, 0)]
    [InlineData(Growing.Keys, 0)]
    [InlineData(Growing.Segments, 1500, "look-up by time", "resume point")]
    [InlineData(Growing.Transactions, 25, "truncation")]
    [InlineData(Growing.Producers, 260, "truncation", "resume point", "roll")]
    [InlineData(Growing.Epochs, 25, "truncation", "resume point", "roll")]
    [InlineData(Growing.Partitions, 6000, "truncation")]
    public void Steps_WithTenTimesTheHistory_CostTheSame(Growing kind, int heapEach, params string[] passes)
    {
        using GrownLogs few = new(kind, times: 1), many = new(kind, times: 10);
        var (before, after) = (few.Measure(), many.Measure());

        Assert.All(before.Keys, step =>
        {
            bool isPass = step == "new replica" || passes.Contains(step)
                || (heapEach > 0 && step.StartsWith("start", StringComparison.Ordinal));
            (StepCost small, StepCost large, int factor) = (before[step], after[step], isPass ? TenTimes : Same);

            // The margins are a few pages of an index, and a buffer that the shared pool has dropped.
            Assert.True(
                large.Reads <= (factor * small.Reads) + 8
                && large.ReadBytes <= (factor * small.ReadBytes) + 16_384
                && large.WrittenBytes <= (factor * small.WrittenBytes) + 16_384
                && large.AllocatedBytes <= (factor * small.AllocatedBytes) + 100_000,
                $"{small} became {large}");
        });
        Assert.InRange(many.HeapBytes, 1, few.HeapBytes + (heapEach * (many.Amount - few.Amount)) + 16_384);
    }
}
