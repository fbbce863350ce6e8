using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using Microsoft.Extensions.Logging.Abstractions;

namespace KRaftSharp.Tests.Unit.Broker.Coordination;

public sealed class ShardThreadTests
{
    [Theory]
    [InlineData(10, false)]
    [InlineData(100, true)]
    public void JoinGroup_ByNumberOfWaitingMembers_LeavesThePostingThread(int members, bool isOffloaded)
    {
        int offloads = 0;
        ManualCluster cluster = new(NullLoggerFactory.Instance, [], work =>
        {
            offloads++;
            work();
        });
        int node = CoordinatorOf(cluster, "g");
        offloads = 0;

        var joins = Enumerable.Range(0, members)
            .Select(_ => cluster.Connect(node).Send<JoinGroupResponse>(Join(), version: 3)).ToList();

        Assert.Equal(isOffloaded, offloads > 0);
        Assert.Equal(members, joins.Max(join => join.Await().Members.Count));
    }

    private static int CoordinatorOf(ManualCluster cluster, string group)
    {
        FindCoordinatorRequest find = new() { Key = group };
        int node = -1;
        cluster.AdvanceUntil(() =>
            (node = cluster.Call<FindCoordinatorResponse>(find, version: 3).NodeId) > 0
            && cluster.Call<ListGroupsResponse>(new ListGroupsRequest(), node).ErrorCode == ErrorCode.None);
        return node;
    }

    private static JoinGroupRequest Join() => new()
    {
        GroupId = "g",
        SessionTimeoutMs = 30_000,
        RebalanceTimeoutMs = 30_000,
        ProtocolType = "test",
        Protocols = [new JoinGroupRequest.JoinGroupRequestProtocol { Name = "range" }],
    };
}
