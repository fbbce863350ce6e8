using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Admin.Calls;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Tests.Unit.Client.Admin;

public sealed class OutageTests
{
    private static readonly byte[] Report = Encoding.UTF8.GetBytes("""
        {"outage":{"message":"No majority","is_majority_lost":true,"metadata_time_ms":5},"unreachable":[{"node":2}]}
        """);

    [Fact]
    public void Of_Report_FindsTheAddressesOfLostBrokers()
    {
        Outage outage = Read(Report)!;

        Assert.Equal(("No majority", true, 5), (outage.Message, outage.IsMajorityLost, outage.MetadataTimeMs));
        Assert.Equal([new BrokerAddress("two", 9092)], outage.LostBrokers);
    }

    [Fact]
    public void Of_DamagedReports_NeverThrows()
    {
        Prng random = new(1);
        byte[] letters = [.. "{}[]\":,0e-.tn\\ "u8, 0xff];
        for (int round = 0; round < 3000; round++)
        {
            byte[] damaged = [.. Report];
            damaged[random.Below(damaged.Length)] = letters[random.Below(letters.Length)];

            Assert.Null(Record.Exception(() => Read(damaged)));
        }
    }

    [Fact]
    public async Task Observe_DuringAnElection_EndsWithAChangeButNotWithARead()
    {
        byte[] election = [.. """{"outage":{"message":"m","is_majority_lost":false,"metadata_time_ms":5}}"""u8];
        ModelCluster cluster = new(1, 1, faulty: false)
        {
            Respond = (_, request) => request is DescribeClusterRequest
                ? new DescribeClusterResponse { UnknownTags = OwnMessages.Outage.Response.ToFields(election) }
                : null,
        };
        Outage? seen = null;
        await using KafkaAdmin admin = KafkaAdmin.Create(
            new AdminOptions { BootstrapServers = "broker:1", Outages = new(outage => seen = outage, 1) },
            cluster.Runtime with { Time = new ManualTime() });

        await admin.Topics.DescribeAsync(ModelCluster.Topic);
        Assert.NotNull(seen);
        await admin.Topics.CreatePartitionsAsync(ModelCluster.Topic, 2);
        Assert.Null(seen);
    }

    private static Outage? Read(byte[] json) => Outage.Of(new DescribeClusterResponse
    {
        Brokers =
            [new() { BrokerId = 1, Host = "one", Port = 9092 }, new() { BrokerId = 2, Host = "two", Port = 9092 }],
        UnknownTags = OwnMessages.Outage.Response.ToFields(json),
    });
}
