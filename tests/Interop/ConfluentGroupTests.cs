using Confluent.Kafka;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop;

/// <summary>Live migration of a librdkafka group from the classic to the consumer protocol and back.</summary>
[Collection(ThreeNodesGroup.Name)]
[Trait("Category", "Waiting")]
public sealed class ConfluentGroupTests(ThreeNodes cluster)
{
    [Fact]
    public async Task Confluent_GroupIsUpgradedAndDowngradedLive_MembersShareThePartitions()
    {
        const string topic = "group-migration";
        await cluster.CreateTopicAsync(topic);
        using IConsumer<string, string> classic = Member(topic, GroupProtocol.Classic);
        await SettleAsync([classic], 6);
        using (IConsumer<string, string> consumer = Member(topic, GroupProtocol.Consumer))
        {
            await SettleAsync([classic, consumer], 3);
            using (IConsumer<string, string> third = Member(topic, GroupProtocol.Consumer))
            {
                await SettleAsync([classic, consumer, third], 2);
                third.Close();
            }

            await SettleAsync([classic, consumer], 3);
            consumer.Close();
        }

        await SettleAsync([classic], 6);
        classic.Close();
    }

    /// <summary>Polls until the members have disjoint assignments of the given size.</summary>
    private static Task SettleAsync(IConsumer<string, string>[] members, int each) => Wait.UntilAsync(
        () =>
        {
            foreach (IConsumer<string, string> member in members)
            {
                member.Consume(TimeSpan.Zero);
            }

            return members.All(member => member.Assignment.Count == each)
                && members.SelectMany(member => member.Assignment).Distinct().Count() == each * members.Length;
        },
        () => string.Join(", ", members.Select(member => member.Assignment.Count)));

    private IConsumer<string, string> Member(string topic, GroupProtocol protocol)
    {
        ConsumerConfig config = new()
        {
            BootstrapServers = cluster.Bootstrap,
            GroupId = "group-migration",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            GroupProtocol = protocol,
        };
        if (protocol == GroupProtocol.Classic)
        {
            config.HeartbeatIntervalMs = 500;
            config.PartitionAssignmentStrategy = PartitionAssignmentStrategy.CooperativeSticky;
        }

        IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(config).Build();
        consumer.Subscribe(topic);
        return consumer;
    }
}
