using KRaftSharp.Broker.SharePartitions;
using KRaftSharp.Broker.Topics;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests.Unit.Broker.SharePartitions;

/// <summary>The state of a share session between requests.</summary>
public sealed class ShareSessionTests
{
    private static readonly TopicIdPartition Zero = new(new Uuid(0, 1), 0);
    private static readonly TopicIdPartition One = new(new Uuid(0, 1), 1);
    private static readonly TopicIdPartition Two = new(new Uuid(0, 1), 2);

    [Fact]
    public void Update_AddsAndForgets()
    {
        ShareSession session = new("m", 1, [Zero, One]);

        session.Update([Two, Zero], [One]);

        Assert.Equal([Zero, Two], session.Active);
    }

    [Fact]
    public void MustRespond_OnlyWhatChanged()
    {
        ShareSession session = new("m", 1, [Zero]);
        session.Update([One], []);

        Assert.False(session.MustRespond(Zero, hasRecords: false, hasError: false));
        Assert.True(session.MustRespond(One, hasRecords: false, hasError: false));
        Assert.False(session.MustRespond(One, hasRecords: false, hasError: false));
    }

    [Fact]
    public void MustRespond_AfterAnError_TellsThatItIsOver()
    {
        ShareSession session = new("m", 1, [Zero]);

        Assert.True(session.MustRespond(Zero, hasRecords: false, hasError: true));
        Assert.True(session.MustRespond(Zero, hasRecords: false, hasError: false));
        Assert.False(session.MustRespond(Zero, hasRecords: false, hasError: false));
    }

    [Fact]
    public void MustRespond_WithRecords_PutsThePartitionLast()
    {
        ShareSession session = new("m", 1, [Zero, One, Two]);

        session.MustRespond(Zero, hasRecords: true, hasError: false);

        Assert.Equal([One, Two, Zero], session.Active);
    }

    [Fact]
    public void Table_Full_TakesNoMoreUntilOneLeaves()
    {
        ShareSessionTable table = new(1);

        Assert.True(table.TryEnter());
        Assert.False(table.TryEnter());
        table.Leave();
        Assert.True(table.TryEnter());
        Assert.Equal(1, table.Count);
    }
}
