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

    private ErrorCode Commit(long offset, TaggedFields? tags) => Call<OffsetCommitResponse>(new OffsetCommitRequest
    {
        GroupId = "g",
        Topics = [new() { Name = Orders.Name, Partitions = [new() { CommittedOffset = offset }] }],
        UnknownTags = tags,
    }).Topics[0].Partitions[0].ErrorCode;

    private T Call<T>(IApiMessage request)
        where T : class, IApiMessage => _cluster.Call<T>(request, _cluster.Coordinator("g"), 9);
}
