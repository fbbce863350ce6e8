using System.Globalization;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Stack;
using static KRaftSharp.Tests.Interop.Migration.ChangingCluster;

namespace KRaftSharp.Tests.Interop.Migration;

/// <summary>Runs transactional producers of Java's client while nodes are killed, stopped and paused, and replicas move
/// between nodes and disks. After each fault, every producer must end further transactions.</summary>
/// <param name="thirdProgram">The program of node 3. Beside Apache Kafka, a transaction may fail by Kafka's own faults,
/// but none may hang. On our nodes alone, none may fail.</param>
internal sealed class TransactionRun(ChangingCluster cluster, string thirdProgram)
{
    private const string MainClass = "JavaTransactions";
    private const string Topic = "payments";
    private const int Partitions = 6;
    private const int Producers = 24;
    private const int MinTransactions = 10_000;
    private const int MinRounds = 3;

    private static readonly TopicPartition[] All =
    [
        .. Enumerable.Range(0, Partitions).Select(index => new TopicPartition(Topic, index)),
        .. from topic in (string[])["__consumer_offsets", "__transaction_state"]
           from index in Enumerable.Range(0, 2)
           select new TopicPartition(topic, index),
    ];

    private readonly Random _random = new();
    private readonly Jvm _jvm = new("client", cluster.PathOf(), cluster.Evidence);
    private int[] _ended = new int[Producers];

    public async Task<string> RunAsync()
    {
        await _jvm.UseJarsAsync($"client-{Newest}");
        await _jvm.CompileAsync(MainClass, "Migration");
        await cluster.StartWithKRaftAsync(
            id => id == 3 ? thirdProgram : Ours, id => $"log.dirs={string.Join(',', DisksOf(id))}");
        await using KafkaAdmin admin = KafkaAdmin.Create(new AdminOptions { BootstrapServers = cluster.Bootstrap });
        await admin.Topics.CreateAsync(new NewTopic(Topic) { Partitions = Partitions, ReplicationFactor = 3 });
        _jvm.Start(MainClass, cluster.Bootstrap, Topic, $"{Partitions}", $"{Producers}");
        try
        {
            int faults = await DisturbAsync(admin);
            string result = await AskAsync("finish");
            Assert.True(thirdProgram != Ours || result.Contains(" 0 failed", StringComparison.Ordinal), result);
            return $"{faults} faults; {result}";
        }
        finally
        {
            await _jvm.EndAsync("KILL");
        }
    }

    private async Task<int> DisturbAsync(KafkaAdmin admin)
    {
        (string Name, Func<int, Task> Inject)[] faults =
        [
            ("a kill", node => cluster.RestartAsync(node, kills: true, Seconds(4))),
            ("a reassignment", node => ReassignAsync(admin, node)),
            ("a stop", node => cluster.RestartAsync(node, kills: false, Seconds(2))),
            ("a move between disks", node => MoveBetweenDisksAsync(admin, node)),
            ("a pause", PauseAsync),
        ];
        await ExpectProgressAsync("the start");
        int count = 0;
        for (; count < MinRounds * faults.Length || _ended.Sum() < MinTransactions; count++)
        {
            // Five faults and three nodes: each node meets each fault within 15 steps.
            int node = Brokers[count % Brokers.Length];
            (string name, Func<int, Task> inject) = faults[count % faults.Length];
            await cluster.TellAsync($"{name} of node {node} begins");
            await inject(node);
            await cluster.TellAsync($"{name} of node {node} has ended");
            await cluster.WaitForReplicasAsync();
            await ExpectProgressAsync($"{name} of node {node}");
        }

        return count;
    }

    private string[] DisksOf(int node) => [cluster.PathOf($"{node}"), cluster.PathOf($"{node}-second")];

    private TimeSpan Seconds(int max) => TimeSpan.FromSeconds(max * _random.NextDouble());

    private async Task PauseAsync(int node)
    {
        await cluster.SignalAsync(node, "STOP");
        await Task.Delay(Seconds(6));
        await cluster.SignalAsync(node, "CONT");
    }

    /// <summary>Takes all replicas from a node, and gives them back in a new order, which also moves leaders.</summary>
    private async Task ReassignAsync(KafkaAdmin admin, int node)
    {
        foreach (int[] brokers in (int[][])[[.. Brokers.Where(id => id != node)], Brokers])
        {
            await admin.Partitions.ReassignAsync(All.ToDictionary(
                partition => partition, IReadOnlyList<int>? (_) => [.. brokers.OrderBy(_ => _random.Next())]));
            await Wait.UntilAsync(async () => (await admin.Partitions.ListReassignmentsAsync()).Count == 0);
        }

        await admin.Partitions.ElectLeadersAsync(ElectionType.Preferred);
    }

    private async Task MoveBetweenDisksAsync(KafkaAdmin admin, int node)
    {
        foreach (string path in DisksOf(node))
        {
            await admin.Logs.MoveToDirAsync(All.ToDictionary(one => new TopicPartitionReplica(one, node), _ => path));
            await Wait.UntilAsync(
                () => All.All(one => Directory.Exists(Path.Combine(path, $"{one.Topic}-{one.Partition}"))));
        }
    }

    /// <summary>Waits until each producer has ended two more transactions, and so a whole one after the fault.
    /// </summary>
    private async Task ExpectProgressAsync(string after)
    {
        int[] before = _ended = await CountAsync();
        await Wait.UntilAsync(
            async () =>
            {
                await Task.Delay(500);
                return (_ended = await CountAsync()).Zip(before).All(pair => pair.First >= pair.Second + 2);
            },
            () => $"their counts went from {string.Join(' ', before)} to {string.Join(' ', _ended)}",
            $"all producers to go on after {after}");
    }

    private async Task<int[]> CountAsync() => Array.ConvertAll(
        (await AskAsync("counts")).Trim('[', ']').Split(','), count => int.Parse(count, CultureInfo.InvariantCulture));

    private async Task<string> AskAsync(string line)
    {
        string answer = await _jvm.AskAsync(line);
        Assert.False(answer.StartsWith("failed", StringComparison.Ordinal), answer);
        return answer;
    }
}
