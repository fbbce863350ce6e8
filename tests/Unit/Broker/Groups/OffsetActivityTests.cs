using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Groups;

/// <summary>Five commits of a group without members, each 100 offsets after the one before.</summary>
public sealed class OffsetActivityTests
{
    private readonly ManualCluster _cluster = new ManualCluster().WithOrders();

    [Theory]
    [InlineData("reader", false, 0, 1000, 400)]
    [InlineData("reader", false, -1, 1000, 200)]
    [InlineData("reader", false, -1, 61_000, 0)]
    [InlineData("adminclient-1", false, -1, 1000, 0)]
    [InlineData("tool", true, 0, 1000, 0)]
    [Trait("Category", "Slow")]
    public void Consumed_BySenderAndPause_LeavesOutResets(
        string clientId, bool isFlagged, int leaderEpoch, int pauseMs, long expected)
    {
        ManualConnection connection = _cluster.Connect(_cluster.Coordinator("g"));
        connection.ClientId = clientId;
        for (int offset = 0; offset <= 400; offset += 100)
        {
            OffsetCommitRequest commit =
                new() { GroupId = "g", UnknownTags = isFlagged ? OwnMessages.OffsetReset.ToFields(true) : null };
            commit.Topics.Add(new()
            {
                Name = Orders.Name,
                Partitions = [new() { CommittedOffset = offset, CommittedLeaderEpoch = leaderEpoch }],
            });
            _cluster.Advance(pauseMs);
            Assert.Equal(
                ErrorCode.None,
                connection.Send<OffsetCommitResponse>(commit, 9).Await().Topics[0].Partitions[0].ErrorCode);
        }

        TaggedFields? fetched = Fetch(OwnMessages.CommitActivity.ToFields(true));
        Assert.Equal(expected, OwnMessages.CommitActivity.Response.Read(fetched)!.Value.Consumed);
        Assert.Null(Fetch(null));

        TaggedFields? Fetch(TaggedFields? tags) => connection.Send<OffsetFetchResponse>(
            new OffsetFetchRequest { Groups = [new() { GroupId = "g", Topics = null }], UnknownTags = tags }, 9)
            .Await().Groups[0].Topics[0].Partitions[0].UnknownTags;
    }
}
