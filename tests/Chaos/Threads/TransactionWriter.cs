using Confluent.Kafka;
using KRaftSharp.History;

namespace KRaftSharp.Chaos.Threads;

/// <summary>A librdkafka producer that commits half of its transactions and aborts the others.</summary>
/// <remarks>It makes no mistake, and its timeouts outlast every fault. So any error that reaches it is a violation,
/// although a failed transaction loses nothing.</remarks>
internal sealed class TransactionWriter(
    string name, string bootstrap, PartitionId[] partitions, OperationHistory history, Coverage coverage, Random random)
{
    private const int RepeatedKeys = 8;
    private const double UniqueKeyShare = 0.1;
    private const int PauseMs = 5;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private int _transactions;

    /// <summary>A header of each record. It fills segments, and the history need not keep it.</summary>
    public required byte[] Padding { get; init; }

    /// <summary>The time for which each transaction stays open after its writes.</summary>
    public TimeSpan OpenTime { get; init; }

    /// <exception cref="KafkaException">A transaction has failed, or did not end in time.</exception>
    public void Run(CancellationToken stop)
    {
        using IProducer<string, string> producer = new ProducerBuilder<string, string>(new ProducerConfig
        {
            BootstrapServers = bootstrap,
            ClientId = name,
            TransactionalId = name,
            TransactionTimeoutMs = (int)Limit.TotalMilliseconds,
            LingerMs = 0,
            RetryBackoffMs = 10,
            RetryBackoffMaxMs = 200,
            ReconnectBackoffMaxMs = 500,
        }).SetLogHandler((_, _) => { }).Build();
        producer.InitTransactions(Limit);
        while (!stop.WaitHandle.WaitOne(PauseMs))
        {
            SentTransaction transaction = history.Begin(name, $"{++_transactions}");
            bool commits = random.Next(2) == 0;
            producer.BeginTransaction();

            // An abort discards the records that are still in the client, so they must reach the log first.
            Task.WhenAll(partitions.Select(one => SendAsync(producer, transaction, one, commits)))
                .GetAwaiter().GetResult();
            stop.WaitHandle.WaitOne(OpenTime);
            if (commits)
            {
                transaction.RequestCommit();
                producer.CommitTransaction(Limit);
                transaction.Commit();
            }
            else
            {
                producer.AbortTransaction(Limit);
                transaction.Abort();
            }

            coverage.Count(commits ? Covered.Commits : Covered.Aborts);
        }
    }

    private async Task SendAsync(
        IProducer<string, string> producer, SentTransaction transaction, PartitionId partition, bool commits)
    {
        // The cleaner must keep a record with a unique key, so a reader that skips a segment misses one.
        string value = $"{name}-{transaction.Id}-{partition}";
        string key = random.NextDouble() < UniqueKeyShare ? value : $"{random.Next(RepeatedKeys)}";

        // The checker excuses a missing record if a later one has its key. An aborted record must be no such excuse.
        Sent sent = history.Send(name, partition, value, transaction: transaction, key: commits ? key : null);
        DeliveryResult<string, string> result = await producer.ProduceAsync(
            new TopicPartition(partition.Topic, partition.Partition),
            new Message<string, string> { Key = key, Value = value, Headers = [new Header("padding", Padding)] });
        sent.Acknowledge(result.Offset.Value);
    }
}
