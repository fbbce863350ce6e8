using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Share;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Tests.Unit.Broker.Groups;

public sealed class ShareGroupTests
{
    /// <summary>In Kafka 4.4, altering offsets creates a group that has only its state record.</summary>
    [Fact]
    public void Group_WithOffsetsButNoMemberYet_IsDescribedInItsFirstEpochs()
    {
        ShareGroup group = new("group");
        CoordinatorRecord states = ShareRecords.States(group.Id, group.States);
        ShareRecords.Replay(group, states.Key, states.Value, 0);

        ShareGroupDescribeResponse.DescribedGroup described = ShareDescriptions.Of(group, TopicsImage.Empty);

        Assert.Equal(("Empty", 1, 1), (described.GroupState, described.GroupEpoch, described.AssignmentEpoch));
    }

    [Fact]
    public void Replay_CompactedLogHasTheAssignmentFirst_KeepsIt()
    {
        ShareGroup group = new("group");
        ShareMember member = new("m") { Epoch = 5, ClientHost = "/moved" };
        CoordinatorRecord[] log = [ShareRecords.Current(group.Id, member), ShareRecords.Member(group.Id, member)];

        foreach (CoordinatorRecord record in log)
        {
            ShareRecords.Replay(group, record.Key, record.Value, 0);
        }

        Assert.Equal((5, "/moved"), (group.Members["m"].Epoch, group.Members["m"].ClientHost));
    }

    [Fact]
    public void DescribeOffsets_NoShareCoordinator_IsAnError()
    {
        ManualCluster cluster = new ManualCluster("share.coordinator.state.topic.replication.factor=4").WithOrders();
        DescribeShareGroupOffsetsRequest request = new()
        {
            Groups = [new() { GroupId = "g", Topics = [new() { TopicName = Orders.Name, Partitions = [0] }] }],
        };

        var response = cluster.Call<DescribeShareGroupOffsetsResponse>(request, cluster.Coordinator("g"));

        Assert.Equal(ErrorCode.CoordinatorNotAvailable, response.Groups[0].Topics[0].Partitions[0].ErrorCode);
    }
}
