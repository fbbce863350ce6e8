using KRaftSharp.Client.Consumer;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>A group that has offsets in a topic which its members no longer read.</summary>
[Trait("Category", "Slow")]
public sealed class LeftTopicTests(AdminFixture admin) : IClassFixture<AdminFixture>
{
    [Fact]
    public async Task Metrics_OfAGroupThatHasLeftATopic_MarkOnlyThatLag()
    {
        await admin.CreateTopicAsync("old");
        await admin.CreateTopicAsync("new");
        foreach (string group in (string[])["moved", "stopped"])
        {
            await admin.PostAsync($"/v1/groups/{group}/offsets:reset", """{"to":"earliest","topics":["old","new"]}""");
        }

        await using KafkaConsumer member =
            KafkaConsumer.Create(new ConsumerOptions { BootstrapServers = admin.Bootstrap, GroupId = "moved" });
        member.Subscribe("new");

        string metrics = "";
        await Wait.UntilAsync(async () =>
        {
            (await member.PollAsync(TimeSpan.FromMilliseconds(50))).Dispose();
            metrics = await admin.Http.GetStringAsync("/metrics");
            return metrics.Contains("""unassigned_lag{consumergroup="moved",topic="old",partition="0"} 0""");
        });
        Assert.DoesNotContain("unassigned_lag{consumergroup=\"moved\",topic=\"new\"", metrics);
        Assert.DoesNotContain("unassigned_lag{consumergroup=\"stopped\"", metrics);
    }
}
