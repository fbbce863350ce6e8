using System.Collections.Concurrent;
using KRaftSharp.Chaos.Threads;
using KRaftSharp.Client.Admin;
using KRaftSharp.History;

namespace KRaftSharp.Chaos;

/// <summary>Transactional producers on a topic of their own, whose transactions are open during nearly every fault.
/// None may fail, and each must have ended once the faults have healed.</summary>
internal sealed class OpenTransactions(string bootstrap, OperationHistory history, Random random)
{
    private const string Topic = "chaos-open";
    private const int Writers = 4;
    private static readonly PartitionId[] Partitions = [new(Topic, 0), new(Topic, 1), new(Topic, 2)];
    private readonly ConcurrentQueue<string> _violations = new();
    private readonly Coverage _coverage = new();

    public IReadOnlyCollection<string> Violations => _violations;

    public string Summary => $"transactions: {_coverage.CountOf(Covered.Commits)} committed, "
        + $"{_coverage.CountOf(Covered.Aborts)} aborted on purpose";

    public async Task RunAsync(CancellationToken stop)
    {
        await using (KafkaAdmin admin = KafkaAdmin.Create(new AdminOptions { BootstrapServers = bootstrap }))
        {
            await admin.Topics.CreateAsync(
                new NewTopic(Topic) { Partitions = Partitions.Length, ReplicationFactor = 3 },
                cancellation: CancellationToken.None);
        }

        await Task.WhenAll(Enumerable.Range(1, Writers).Select(number => StartWriter(number, stop)));
    }

    /// <summary>Reads the topic with read_committed, after the writers have stopped.</summary>
    public void ReadFinal()
    {
        using OldestReader reader = new("final", bootstrap, history, _coverage);
        foreach (PartitionId partition in Partitions.Where(partition => !reader.TryReadFinal(partition)))
        {
            _violations.Enqueue($"a transaction in {partition} has not ended");
        }
    }

    private Task StartWriter(int number, CancellationToken stop)
    {
        string name = $"transactional{number}";
        TransactionWriter writer = new(name, bootstrap, Partitions, history, _coverage, new Random(random.Next()))
        {
            Padding = [],
            OpenTime = TimeSpan.FromMilliseconds(20 * Math.Pow(number, 3)),
        };
        return Task.Factory.StartNew(
            Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        void Run()
        {
            try
            {
                writer.Run(stop);
            }
            catch (Confluent.Kafka.KafkaException error)
            {
                _violations.Enqueue($"{name} failed with {error.Error.Code}: {error.Message}");
            }
        }
    }
}
