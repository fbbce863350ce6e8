using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Chaos.Cluster;

/// <summary>Adds a fourth broker, and later kills the active controller for good. Only the balancer's keys are set.
/// </summary>
internal sealed class Growth(ChaosCluster cluster, ChaosOptions options, Action<string> say)
{
    private const double Tolerance = 0.1;
    private const string Ballast = "ballast";
    private const int BallastPartitions = 24;

    public async Task RunAsync(CancellationToken cancellation)
    {
        await using KafkaAdmin admin = KafkaAdmin.Create(new AdminOptions { BootstrapServers = cluster.Bootstrap });
        await FillAsync(admin, cancellation);
        await admin.Configs.AlterAsync(
            ConfigResource.AllBrokers,
            [
                ConfigChange.Set("kraftsharp.balance.enable", "true"),
                ConfigChange.Set("kraftsharp.balance.interval.ms", "2000"),
                ConfigChange.Set("kraftsharp.balance.heal.after.ms", "5000"),
            ],
            cancellation: cancellation);
        say("node 4 joins");
        cluster.AddBroker();
        await UntilEvenAsync(admin, [1, 2, 3, 4], cancellation);

        int controller = (await admin.Quorum.DescribeAsync(cancellation)).LeaderId;
        say($"node {controller}, the active controller, is killed for good");
        cluster.Nodes[controller - 1].Kill();
        await UntilEvenAsync(admin, [.. Enumerable.Range(1, 4).Where(id => id != controller)], cancellation);
    }

    private static bool IsEven(double[] loads, double slack) =>
        loads.All(load => Math.Abs(load - loads.Average()) <= Math.Max(slack, Tolerance * loads.Average()));

    /// <summary>Writes older data. Without it, the two partitions with the groups' commits are too large a part of
    /// all bytes for any plan to be even.</summary>
    private async Task FillAsync(KafkaAdmin admin, CancellationToken cancellation)
    {
        await admin.Topics.CreateAsync(
            new NewTopic(Ballast) { Assignments = [.. Enumerable.Repeat<int[]>([1, 2, 3], BallastPartitions)] },
            cancellation: cancellation);
        await using KafkaProducer producer = KafkaProducer.Create(new() { BootstrapServers = cluster.Bootstrap });
        await Task.WhenAll(Enumerable.Range(0, BallastPartitions).Select(async index => await producer.SendAsync(
            new ProducerRecord { Topic = Ballast, Partition = index, Value = new byte[300_000 + (index * 25_000)] },
            cancellation)));
    }

    private async Task UntilEvenAsync(KafkaAdmin admin, int[] brokers, CancellationToken cancellation)
    {
        string state = "some replicas are missing";
        for (long endMs = cluster.NowMs + (long)(options.Minutes * 60_000); cluster.NowMs < endMs;)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), cancellation);
            PartitionView[] partitions =
                [.. (await admin.Topics.ListAsync(true, cancellation)).SelectMany(topic => topic.Partitions)];
            if (!partitions.All(one => one is { Replicas.Count: 3, Isr.Count: 3 }
                && one.Replicas.All(brokers.Contains)))
            {
                continue;
            }

            var dirs = await admin.Logs.DescribeDirsAsync(brokers, cancellation);
            double[] bytes = Loads(id => dirs[id].IsOk
                ? dirs[id].Value.SelectMany(dir => dir.Replicas).Sum(one => one.SizeBytes)
                : 0);
            double[] replicas = Loads(id => partitions.Count(one => one.Replicas.Contains(id)));
            double[] leaders = Loads(id => partitions.Count(one => one.LeaderId == id));
            state = $"bytes {string.Join(", ", bytes)}; replicas {string.Join(", ", replicas)}; "
                + $"leaders {string.Join(", ", leaders)}";
            if (IsEven(bytes, 0) && IsEven(replicas, 1) && IsEven(leaders, 1))
            {
                say($"all replicas are in sync, and even: {state}");
                return;
            }
        }

        cluster.Errors.Add($"brokers {string.Join(", ", brokers)} did not become even: {state}");

        double[] Loads(Func<int, double> loadOf) => [.. brokers.Select(loadOf)];
    }
}
