using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Restoring;

namespace KRaftSharp.Tests.Unit.Server.Mirroring;

public sealed class RestoredApplicationsTests
{
    private static readonly RestoredPartition[] Orders =
        [new(new("orders", 0), new("renamed", 0), new SavedPartition(1, 0, End: 200, 0, 0, null, []))];

    [Theory]
    [InlineData(100, false, true)]
    [InlineData(100, true, false)]
    [InlineData(200, false, false)]
    public void Group_AtAPoint_IsNamedIfItRanAndWasBehind(int offset, bool isStopped, bool isNamed) =>
        Assert.Equal(isNamed ? ["shop"] : [], NamesOf(Shop(offset, isStopped), later: null));

    [Theory]
    [InlineData(100, 300, true)]
    [InlineData(null, 300, true)]
    [InlineData(100, null, true)]
    [InlineData(100, 100, false)]
    [InlineData(200, 300, false)]
    public void Group_BetweenPoints_IsNamedIfItMovedOverRestoredRecords(int? first, int? next, bool isNamed) =>
        Assert.Equal(isNamed ? ["shop"] : [], NamesOf(Shop(first, isStopped: true), Shop(next, isStopped: true)));

    [Fact]
    public void Group_OfAnotherTopic_IsNotNamed() => Assert.Empty(NamesOf([], [new("shop", [new("other", 0, 5, "")])]));

    private static SavedGroup[] Shop(int? offset, bool isStopped) =>
        offset is null ? [] : [new("shop", [new("orders", 0, offset.Value, "")], IsStopped: isStopped)];

    private static List<string> NamesOf(SavedGroup[] groups, SavedGroup[]? later) =>
        [.. RestoredApplications.GapsOf(Orders, groups, later).Select(item => item.Name)];
}
