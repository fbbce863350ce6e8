using System.Diagnostics;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>One transaction of the relay. It waits for as long as Kafka keeps acknowledging its records.</summary>
/// <param name="patience">How long a partition may answer with errors while nothing is acknowledged.</param>
internal sealed class RelayTransaction(KafkaProducer producer, PausedPartitions partitions, TimeSpan patience)
{
    // How long a transaction may go without any acknowledgement or error. A quota or a slow link also delays responses,
    // so this is longer than the patience with errors, and grows with the size of the records.
    private const double SilentSeconds = 10;
    private const double SlowBytesPerSecond = 25_000;

    private int _acknowledged;

    /// <param name="bytes">The size of the records.</param>
    /// <returns>The time until all records were acknowledged.</returns>
    /// <exception cref="StalledTransactionException">The partitions that are at fault have been paused.</exception>
    public async Task<TimeSpan> CommitAsync(
        IEnumerable<ProducerRecord> records, long bytes, CancellationToken cancellation)
    {
        long start = Stopwatch.GetTimestamp();
        Action<RecordMetadata, KafkaException?> onDone = (_, _) => Interlocked.Increment(ref _acknowledged);
        producer.BeginTransaction();
        Task written = WriteAsync();
        TimeSpan silence = TimeSpan.FromSeconds(Math.Min(
            SilentSeconds + (bytes / SlowBytesPerSecond), producer.Options.TransactionTimeout.TotalSeconds / 2));
        for ((int seen, long since) = (0, start); !await written.EndsWithinAsync();)
        {
            (seen, since) = _acknowledged == seen ? (seen, since) : (_acknowledged, Stopwatch.GetTimestamp());
            TimeSpan idle = Stopwatch.GetElapsedTime(since);
            if (idle > silence || (idle > patience && IsFailing()))
            {
                PauseCulprits(isSilent: idle > silence);
                throw new StalledTransactionException();
            }
        }

        await written;
        TimeSpan time = Stopwatch.GetElapsedTime(start);
        await producer.CommitTransactionAsync(cancellation);
        return time;

        async Task WriteAsync()
        {
            foreach (ProducerRecord record in records)
            {
                using Activity? span = OutboxRecords.ContinueTrace(record);
                await producer.PostAsync(record, onDone, cancellation);
            }

            await producer.FlushAsync(cancellation);
        }
    }

    private IEnumerable<PartitionQueue> Pending() =>
        producer.Queues.Where(queue => queue.Count + queue.Unacknowledged.Count > 0);

    // True if a partition is failing now. A queue keeps its last error while the retry is in flight, and that retry may
    // only be slow. So an error counts only while its batch waits for the backoff.
    private bool IsFailing() => producer.CoordinatorError == ErrorCode.ConcurrentTransactions
        || Pending().Any(queue => HasNoLeader(queue)
            || (queue.LastError != ErrorCode.None && queue.First?.RetryAtMs > producer.Cluster.Runtime.NowMs));

    private bool HasNoLeader(PartitionQueue queue) =>
        producer.Cluster.View.Find(queue.Partition) is not { LeaderId: >= 0 };

    private void PauseCulprits(bool isSilent)
    {
        foreach (PartitionQueue queue in Pending())
        {
            // CONCURRENT_TRANSACTIONS means that the previous transaction has not ended, which is not this partition's
            // fault.
            string? cause = queue.LastError switch
            {
                _ when HasNoLeader(queue) => RelaySession.NoLeader,
                ErrorCode.ConcurrentTransactions => null,
                ErrorCode.None => isSilent ? "its leader does not respond" : null,
                var error => queue.LastMessage ?? ErrorCodes.Message(error),
            };
            if (cause is not null && producer.Cluster.View.Topics.GetValueOrDefault(queue.Partition.Topic) is { } topic)
            {
                partitions.Add(topic, queue.Partition.Partition, cause);
            }
        }
    }
}
