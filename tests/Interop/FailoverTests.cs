using System.Collections.Concurrent;
using System.Text.Json;
using Confluent.Kafka;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop;

/// <summary>Kills nodes while a client produces. Uses its own cluster.</summary>
public sealed class FailoverTests(ThreeNodes cluster) : IClassFixture<ThreeNodes>
{
    private static readonly TimeSpan BetweenLines = TimeSpan.FromMilliseconds(4);

    [Fact]
    [Trait("Category", "Smoke")]
    public async Task KillMinusNine_OfEachNodeInTurn_LosesNothingAcknowledgedAndKeepsOrder()
    {
        const string topic = "failover";
        await cluster.CreateTopicAsync(topic);
        ConcurrentBag<string> acknowledged = [];
        ConcurrentBag<Error> failures = [];

        Task killing = KillEachInTurnAsync();
        using (IProducer<string, string> producer = new ProducerBuilder<string, string>(new ProducerConfig
        {
            BootstrapServers = cluster.Bootstrap,
            Acks = Acks.All,
            EnableIdempotence = true,
            LingerMs = 1,
        }).Build())
        {
            foreach (string line in Flights.Lines)
            {
                producer.Produce(
                    topic,
                    new Message<string, string> { Key = Flights.KeyOf(line), Value = Flights.ValueOf(line) },
                    report =>
                    {
                        if (report.Error.IsError)
                        {
                            failures.Add(report.Error);
                        }
                        else
                        {
                            acknowledged.Add($"{report.Message.Key}\t{report.Message.Value}");
                        }
                    });
                await Task.Delay(BetweenLines);
            }

            await killing;
            Assert.Equal(0, producer.Flush(TimeSpan.FromSeconds(60)));
        }

        Assert.Empty(failures);
        Assert.Equal(Flights.Lines.Count, acknowledged.Count);
        List<string> found = await ReadAsync(topic);
        Assert.Empty(acknowledged.Except(found));
        Flights.AssertSame(found); // idempotent: no duplicates, ordered per key
        AssertCountsRise(found);
    }

    [Fact]
    public async Task NewDisk_BesideAStaleVoterWhileTheThirdIsDown_WaitsAndLosesNoTopic()
    {
        await cluster.KillAsync(3);
        await cluster.ToolAsync("topics", "create", "wiped", "--partitions", "3", "-r", "3");
        await cluster.ProduceAsync("wiped", Flights.Lines);
        await Task.WhenAll(cluster.KillAsync(1), cluster.KillAsync(2));
        Directory.Delete(cluster.PathOf("2"), recursive: true);

        Task starting = Task.WhenAll(cluster.StartAsync(2), cluster.StartAsync(3));
        using HttpClient http = new();
        Uri url = new($"http://{cluster.AdminAddressOf(3)}/v1/health");
        string health = "";
        await Wait.UntilAsync(
            async () => await Record.ExceptionAsync(async () => health = await http.GetStringAsync(url)) is null
                && health.Contains("The quorum waits for node 1", StringComparison.Ordinal),
            () => health);
        await Task.WhenAll(cluster.StartAsync(1), starting);

        await WaitUntilInSyncAsync("wiped");
        Flights.AssertSame(await ReadAsync("wiped"));
    }

    private async Task KillEachInTurnAsync()
    {
        // This includes the active controller.
        for (int node = 1; node <= ThreeNodes.Count; node++)
        {
            await cluster.KillAsync(node);
            await cluster.StartAsync(node);
            await WaitUntilInSyncAsync("failover");
        }
    }

    /// <summary>Waits for full ISRs, because the topic tolerates only one missing replica.</summary>
    private async Task WaitUntilInSyncAsync(string topic)
    {
        using IAdminClient admin = cluster.CreateAdmin();
        await Wait.UntilAsync(() =>
        {
            List<PartitionMetadata> partitions = admin.GetMetadata(topic, Wait.Timeout).Topics[0].Partitions;
            return partitions.Count > 0
                && partitions.TrueForAll(partition => partition.InSyncReplicas.Length == ThreeNodes.Count);
        });
    }

    private async Task<List<string>> ReadAsync(string topic)
    {
        string text = await cluster.ToolAsync(
            "consume", topic, "--from-beginning", "--until-end", "--format", "%k\\t%s\\n");
        return [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries)];
    }

    /// <summary>Asserts that field k numbers the lines of each key from 1.</summary>
    private static void AssertCountsRise(IEnumerable<string> lines)
    {
        Dictionary<string, int> last = [];
        foreach (string line in lines)
        {
            using JsonDocument value = JsonDocument.Parse(Flights.ValueOf(line));
            int k = value.RootElement.GetProperty("k").GetInt32();
            Assert.Equal(last.GetValueOrDefault(Flights.KeyOf(line)) + 1, k);
            last[Flights.KeyOf(line)] = k;
        }
    }
}
