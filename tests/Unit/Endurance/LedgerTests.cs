using KRaftSharp.Chaos.Endurance.Judging;

namespace KRaftSharp.Tests.Unit.Endurance;

/// <summary>The count of records in <c>scripts/soak.sh endurance</c>.</summary>
public sealed class LedgerTests
{
    private readonly Findings _findings = new();
    private readonly Ledger _ledger;

    public LedgerTests() => _ledger = new Ledger("orders", partitions: 1, perSecond: 1, _findings);

    [Theory]
    [InlineData("AtLeastOnce", new[] { 0, 1, 0, 1, 2 }, 3, "")]
    [InlineData("AtLeastOnce", new[] { 0, 3, 4 }, 5, "reader: records 1 to 2 of partition 0 are lost")]
    [InlineData("ExactlyOnce", new[] { 0, 1, 1, 2 }, 3, "reader: record 1 of partition 0 is doubled")]
    [InlineData("ExactlyOnce", new[] { 1 }, 2, "reader: records 0 to 0 of partition 0 are lost")]
    [InlineData("AnyOrder", new[] { 2, 2, 0, 1, 0 }, 3, "")]
    [InlineData("AnyOrder", new[] { 0, 2, 3 }, 1, "")]
    public void Take_Numbers_AreJudgedByTheGuarantee(string delivery, int[] numbers, long next, string finding)
    {
        Cursor cursor = _ledger.Follow("reader", Enum.Parse<Delivery>(delivery));

        Array.ForEach(numbers, number => cursor.Take(0, number));

        Assert.Equal(next, cursor.Next(0));
        Assert.Equal(finding, string.Concat(_findings.All));
    }

    [Fact]
    public void Watch_OneJobNeverArrives_ReportsAStallAlthoughOthersDo()
    {
        Cursor cursor = _ledger.Follow("queue", Delivery.AnyOrder);
        cursor.Take(0, 0);
        cursor.Watch(TimeSpan.FromHours(1));
        cursor.Take(0, 2);
        cursor.Watch(TimeSpan.FromHours(1) + Cursor.StallLimit);
        Assert.Empty(_findings.All);

        cursor.Watch(TimeSpan.FromHours(2));

        Assert.Equal(["queue has stalled: record 1 of partition 0 does not arrive"], _findings.All);
    }

    [Fact]
    public void HasAdvancedSince_OnePartitionStalls_IsFalseUntilItAdvances()
    {
        Cursor cursor = new("group", partitions: 2, Delivery.AtLeastOnce, _findings);
        TimeSpan from = TimeSpan.FromSeconds(10);
        cursor.Take(0, 0);
        cursor.Watch(from);
        Assert.False(cursor.HasAdvancedSince(from));

        cursor.Take(1, 0);
        cursor.Watch(from + TimeSpan.FromSeconds(45));

        Assert.True(cursor.HasAdvancedSince(from));
    }

    [Theory]
    [InlineData(7, "")]
    [InlineData(-1, "")]
    [InlineData(4, "orders-0 has lost 3 records, as new offsets show")]
    [InlineData(9, "orders-0 has doubled 2 records, as new offsets show")]
    public void Acknowledge_AnOffset_MustBeTheNumber(long offset, string finding)
    {
        _ledger.Acknowledge(0, number: 7, offset);

        Assert.Equal(finding, string.Concat(_findings.All));
    }

    [Fact]
    public void TryNumber_SlowestReaderIsALeadBehind_WaitsForIt()
    {
        _ledger.Follow("fast", Delivery.AtLeastOnce).Take(0, 0);
        Cursor slow = _ledger.Follow("slow", Delivery.AtLeastOnce);
        Assert.All(Enumerable.Range(0, _ledger.Lead), number => Assert.Equal(number, _ledger.TryNumber(0)));
        Assert.Null(_ledger.TryNumber(0));

        slow.Take(0, 0);

        Assert.Equal(_ledger.Lead, _ledger.TryNumber(0));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(64)]
    [InlineData(5001)]
    public void LastNumbers_OfCompactedKeys_AreWhatAReaderFinds(int count) =>
        Assert.Equal(Read(count).Values.Order(), CompactedKeys.LastNumbers(count).Order());

    [Fact]
    public void Missing_CompactedKeys_AreLostValuesAndValuesThatOutliveTheirTombstones()
    {
        const int Count = 5000;
        Dictionary<string, long> read = Read(Count + 10);
        long[] tombstones = [.. CompactedKeys.LastNumbers(Count).Where(CompactedKeys.IsTombstone).Order()];
        read.Remove(CompactedKeys.KeyOf(tombstones[0]));
        Assert.Empty(CompactedKeys.Missing(Count, read));

        read.Remove(CompactedKeys.KeyOf(4095));
        read[CompactedKeys.KeyOf(tombstones[1])] = 0;

        Assert.Equal([tombstones[1], 4095], CompactedKeys.Missing(Count, read).Order());
    }

    private static Dictionary<string, long> Read(int count) => Enumerable.Range(0, count)
        .GroupBy(number => CompactedKeys.KeyOf(number)).ToDictionary(key => key.Key, key => (long)key.Max());
}
