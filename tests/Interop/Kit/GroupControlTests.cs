using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Interop.Kit;

/// <summary>What a test can do to a running group.</summary>
[Trait("Category", "Waiting")]
public sealed class GroupControlTests
{
    public static TheoryData<ClientKind> Kinds => AppClient.Kinds;

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Group_StartsAtTheEndAndIsRebalanced_MissesAndRepeatsNothing(ClientKind kind)
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        (OrderService service, TestTopic orders, TestGroup group) =
            await OrderService.StartAsync(kafka, kind, PlantedBug.None, "auto.offset.reset=latest");

        await group.AssignedAsync();
        await orders.ProduceAsync("a", null);
        await group.CaughtUpAsync();
        await group.RebalanceAsync();
        Assert.Equal((1, 2), (service.Client!.Revocations, service.Client.Assignments));
        await orders.ProduceAsync("b", null);
        await group.CaughtUpAsync();

        Assert.Equal(["a", "b"], service.Handled);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Group_RedeliveredAndExpired_GetsOnlyTheChosenRecordsAgain(ClientKind kind)
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        (OrderService service, TestTopic orders, TestGroup group) = await OrderService.StartAsync(kafka, kind);
        await orders.ProduceAsync("a", null);
        await orders.ProduceAsync("b", null);
        await group.CaughtUpAsync();

        await group.RedeliverAsync(orders, fromOffset: 1);
        await group.CaughtUpAsync();
        await group.ExpireMembersAsync("app");
        await group.AssignedAsync();

        Assert.Equal(["a", "b", "b"], service.Handled);
        Assert.Equal(2, service.Client!.Revocations);
        await Assert.ThrowsAsync<InvalidOperationException>(() => group.RedeliverAsync(orders, fromOffset: 2));
        await Assert.ThrowsAsync<InvalidOperationException>(() => group.ExpireMembersAsync("nobody"));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task LeaderAndCoordinator_Moved_TheServiceFollows(ClientKind kind)
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync(nodes: 3);
        (OrderService service, TestTopic orders, TestGroup group) = await OrderService.StartAsync(kafka, kind);
        await group.AssignedAsync();
        (TestNode leader, TestNode coordinator) = (await orders.LeaderAsync(), await group.CoordinatorAsync());

        Assert.Equal(await orders.MoveLeaderAsync(), await orders.LeaderAsync());
        Assert.Equal(await group.MoveCoordinatorAsync(), await group.CoordinatorAsync());
        await orders.ProduceAsync("a", null);
        await group.CaughtUpAsync();

        Assert.NotEqual(leader, await orders.LeaderAsync());
        Assert.NotEqual(coordinator, await group.CoordinatorAsync());
        Assert.Equal(1, service.Charges);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Service_CrashedDuringItsCommit_GetsTheRecordAgain(ClientKind kind)
    {
        await using KafkaTestCluster kafka = await KafkaTestCluster.StartAsync();
        (OrderService service, TestTopic orders, TestGroup group) = await OrderService.StartAsync(kafka, kind);

        using (TestFault commit = kafka.Faults.HoldCommits())
        {
            await orders.ProduceAsync("a", null);
            await commit.HitAsync();
            await kafka.CrashServicesAsync();
        }

        await group.CaughtUpAsync();
        Assert.Equal(["a", "a"], service.Handled);
        Assert.Empty(kafka.ServiceFailures);
    }
}
