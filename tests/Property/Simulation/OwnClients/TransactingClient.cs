using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.History;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Tests.Property.Simulation.Clients;

namespace KRaftSharp.Tests.Property.Simulation.OwnClients;

/// <summary>A transactional producer that writes new records, or copies a group's input exactly once.</summary>
/// <param name="copies">The options of the input consumer; null to write new records.</param>
/// <param name="input">The topic that is copied.</param>
internal sealed class TransactingClient(
    SimClient machine, ClientHistory history, string bootstrap, string transactionalId,
    IReadOnlyList<PartitionId> outputs,
    ConsumerOptions? copies, string input) : OwnClient(machine)
{
    private const int TimeoutMs = 3000;

    private int _count;

    protected override async Task<bool> LiveAsync(SimConnector connector)
    {
        KafkaProducer producer = NewProducer(connector, new ProducerOptions
        {
            BootstrapServers = bootstrap,
            TransactionalId = transactionalId,
            TransactionTimeout = TimeSpan.FromMilliseconds(TimeoutMs),
        });
        KafkaConsumer? consumer = copies is null ? null : KafkaConsumer.Create(copies, connector.Runtime);
        consumer?.Subscribe(input);
        bool isCommitted = false;
        try
        {
            Doing = "initializes";
            await RepeatAsync(() => producer.InitTransactionsAsync());
            while (Rng.Below(30) > 0 && !(isCommitted && IsDraining && consumer is null))
            {
                isCommitted = await TransactAsync(producer, consumer) && IsDraining;
                if (Rng.Below(2) == 0)
                {
                    await WaitAsync(0, Rng.Below(6) == 0 ? 1500 : 300);
                }
            }
        }
        catch (KafkaException error) when (error.IsFatal)
        {
            Say($"is fenced: {error.Code}");
            CheckCause(error);
            await WaitAsync(200, 3000);
        }

        Doing = "closes";
        if (Rng.Below(3) == 0)
        {
            connector.Kill();
        }

        if (consumer is not null)
        {
            await consumer.DisposeAsync();
        }

        await producer.CloseAsync(TimeSpan.FromSeconds(4));
        return isCommitted && consumer is null;
    }

    /// <summary>A timeout, a rebalance or another producer can fail a transaction. A broker that has lost track of the
    /// producer must not.</summary>
    private void CheckCause(KafkaException error)
    {
        if (error.Code is ErrorCode.OutOfOrderSequenceNumber or ErrorCode.UnknownProducerId
            or ErrorCode.OperationNotAttempted or ErrorCode.UnknownServerError)
        {
            history.Anomalies.Add($"{transactionalId} of {Name} fails with {error.Code}: {error.Message}");
        }
    }

    /// <summary>Retries a call until its result is definite.</summary>
    private async Task RepeatAsync(Func<Task> call)
    {
        while (true)
        {
            try
            {
                await call();
                return;
            }
            catch (KafkaException error) when (!error.IsFatal && !error.IsAbortable)
            {
                Say($"asks again after {error.Code}: {error.Message}");
                await WaitAsync(10, 200);
            }
        }
    }

    /// <returns>True if the transaction was committed.</returns>
    private async Task<bool> TransactAsync(KafkaProducer producer, KafkaConsumer? consumer)
    {
        Doing = consumer is null ? "begins" : "reads";
        using FetchedRecords? fetched = consumer is null
            ? null
            : await consumer.PollAsync(TimeSpan.FromMilliseconds(Rng.Between(1, 200)));
        if (fetched is { Partitions.Count: 0 })
        {
            return false;
        }

        string attempt = $"{transactionalId}/{Name}/{_count++}";
        SentTransaction transaction = history.Operations.Begin(Name, attempt);
        producer.BeginTransaction();
        try
        {
            Doing = $"writes {attempt}";
            await WriteAsync(producer, transaction, Contents(attempt, fetched));
            await SendOffsetsAsync(producer, consumer, transaction, fetched);
            if (!IsDraining && Rng.Below(25) == 0)
            {
                await WaitAsync(TimeoutMs, TimeoutMs + 1500); // the coordinator aborts it meanwhile
            }

            if (!IsDraining && Rng.Below(6) == 0)
            {
                await AbortAsync(producer, transaction, fetched);
                return false;
            }

            Doing = $"commits {attempt}";
            transaction.RequestCommit();
            await RepeatAsync(() => producer.CommitTransactionAsync());
            transaction.Commit();
            return true;
        }
        catch (KafkaException error) when (!error.IsFatal)
        {
            Say($"aborts {attempt} after {error.Code}: {error.Message}");
            CheckCause(error);
            await AbortAsync(producer, transaction, fetched);
            return false;
        }
        catch (KafkaException error) when (error.IsFatal && !transaction.IsCommitRequested)
        {
            transaction.Abort();
            throw;
        }
    }

    private async Task AbortAsync(KafkaProducer producer, SentTransaction transaction, FetchedRecords? fetched)
    {
        Doing = $"aborts {transaction}";
        await RepeatAsync(() => producer.AbortTransactionAsync());
        transaction.Abort();
        fetched?.Rewind();
    }

    private IEnumerable<string> Contents(string attempt, FetchedRecords? fetched)
    {
        if (fetched is null)
        {
            return [.. Enumerable.Range(0, Rng.Between(1, 6)).Select(index => $"{attempt}-{index}")];
        }

        List<string> copied = [];
        foreach (PartitionRecords part in fetched.Partitions)
        {
            foreach (RecordView record in part)
            {
                // A non-idempotent input can be duplicated, so its offset identifies the copy.
                string from = $"{attempt}@{part.Partition.Partition}-{record.Offset}";
                copied.Add($"{copies!.GroupId}:{from}<{Encoding.UTF8.GetString(record.Value)}");
            }
        }

        return copied;
    }

    private async Task WriteAsync(KafkaProducer producer, SentTransaction transaction, IEnumerable<string> values)
    {
        foreach (string value in values)
        {
            PartitionId partition = outputs[Rng.Below(outputs.Count)];
            Sent sent = history.Operations.Send(Name, partition, value, transaction: transaction);
            ProducerRecord record = new()
            {
                Topic = partition.Topic,
                Partition = partition.Partition,
                Value = Encoding.UTF8.GetBytes(value),
            };
            await producer.PostAsync(record, (where, error) =>
            {
                if (error is null)
                {
                    sent.Acknowledge(where.Offset);
                }
            });
        }
    }

    private async Task SendOffsetsAsync(
        KafkaProducer producer, KafkaConsumer? consumer, SentTransaction transaction, FetchedRecords? fetched)
    {
        if (consumer is null || fetched is null)
        {
            return;
        }

        Dictionary<TopicPartition, OffsetAndMetadata> offsets = [];
        foreach (IGrouping<TopicPartition, PartitionRecords> parts in fetched.Partitions.GroupBy(
            part => part.Partition))
        {
            long nextOffset = parts.Last().NextOffset; // a poll may bring several pieces of a partition, in order
            transaction.Consume(new Consumed(
                copies!.GroupId!, new PartitionId(parts.Key.Topic, parts.Key.Partition), parts.First().FirstOffset,
                nextOffset));
            offsets[parts.Key] = new OffsetAndMetadata(nextOffset);
        }

        await RepeatAsync(() => producer.SendOffsetsToTransactionAsync(offsets, consumer.GroupMetadata));
    }
}
