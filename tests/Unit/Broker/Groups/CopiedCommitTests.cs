using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Tests.Unit.Broker.Groups;

/// <summary>The commits with which a mirror copies the offsets of another cluster.</summary>
public sealed class CopiedCommitTests
{
    private readonly ManualCluster _cluster = new ManualCluster().WithOrders();

    [Fact]
    public void Copy_UntilTheGroupCommitsHere_MovesInBothDirections()
    {
        Assert.Equal(ErrorCode.None, Commit(50, OwnMessages.OffsetCopy.ToFields(true)));
        Assert.Equal(ErrorCode.None, Commit(20, OwnMessages.OffsetCopy.ToFields(true)));

        // The same offset, as a consumer commits it that has found no new record.
        Assert.Equal(ErrorCode.None, Commit(20, tags: null));

        Assert.Equal(ErrorCode.PolicyViolation, Commit(90, OwnMessages.OffsetCopy.ToFields(true)));
        OffsetFetchRequest fetch = new() { Groups = [new() { GroupId = "g", Topics = null }] };
        Assert.Equal(20, Call<OffsetFetchResponse>(fetch).Groups[0].Topics[0].Partitions[0].CommittedOffset);
    }

    [Fact]
    public void CopyOfNoOffset_UntilTheGroupCommitsHere_RemovesTheOffset()
    {
        Commit(50, OwnMessages.OffsetCopy.ToFields(true));
        Assert.Equal(1, CountTopics(OwnMessages.CopiesOnly.ToFields(true)));
        Assert.Equal(ErrorCode.None, Commit(-1, OwnMessages.OffsetCopy.ToFields(true)));
        Assert.Equal(0, CountTopics(tags: null));

        Commit(20, tags: null);

        Assert.Equal(ErrorCode.PolicyViolation, Commit(-1, OwnMessages.OffsetCopy.ToFields(true)));
        Assert.Equal((1, 0), (CountTopics(tags: null), CountTopics(OwnMessages.CopiesOnly.ToFields(true))));
    }

    private int CountTopics(TaggedFields? tags) => Call<OffsetFetchResponse>(
        new OffsetFetchRequest { Groups = [new() { GroupId = "g", Topics = null }], UnknownTags = tags })
        .Groups[0].Topics.Count;

    private ErrorCode Commit(long offset, TaggedFields? tags) => Call<OffsetCommitResponse>(new OffsetCommitRequest
    {
        GroupId = "g",
        Topics = [new() { Name = Orders.Name, Partitions = [new() { CommittedOffset = offset }] }],
        UnknownTags = tags,
    }).Topics[0].Partitions[0].ErrorCode;

    private T Call<T>(IApiMessage request)
        where T : class, IApiMessage => _cluster.Call<T>(request, _cluster.Coordinator("g"), 9);
}
