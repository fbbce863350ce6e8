// Copies each record to another topic exactly once, with its value in upper case. You can kill and restart the program
// at any time, or run several instances with different names. See README.md in this folder.
using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;

if (args is not [string servers, string input, string output, string name])
{
    Console.Error.WriteLine("usage: ExactlyOnce HOST:PORT INPUT OUTPUT NAME");
    return 2;
}

while (true)
{
    try
    {
        await CopyAsync();
    }
    catch (KafkaException error)
    {
        Console.Error.WriteLine($"restarting after an error: {error.Message}"); // from the committed offsets
        await Task.Delay(TimeSpan.FromSeconds(1));
    }
}

async Task CopyAsync()
{
    await using KafkaProducer producer = KafkaProducer.Create(new()
    {
        BootstrapServers = servers,
        TransactionalId = $"exactly-once-{name}", // a restart fences the old instance and ends its transaction
    });
    await producer.InitTransactionsAsync();
    await using KafkaConsumer consumer = KafkaConsumer.Create(new()
    {
        BootstrapServers = servers,
        GroupId = "exactly-once",
        EnableAutoCommit = false, // the transaction commits offsets and outputs together
        SessionTimeout = TimeSpan.FromSeconds(6), // then the partitions of a killed instance move
    });
    consumer.Subscribe(input);
    await foreach (FetchedRecords fetched in consumer.ReadBatchesAsync())
    {
        producer.BeginTransaction();
        List<Task> posted = [];
        foreach (PartitionRecords partition in fetched.Partitions)
        {
            foreach (var record in partition)
            {
                byte[] loud = Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(record.Value).ToUpperInvariant());
                ProducerRecord copy = new()
                {
                    Topic = output,
                    Key = record.HasKey ? record.Key.ToArray() : null,
                    Value = record.HasValue ? loud : null, // a tombstone stays one
                };
                posted.Add(producer.PostAsync(copy).AsTask());
            }
        }

        await Task.WhenAll(posted);
        // The metadata holds the member's generation. After a rebalance the call fails and nothing is committed.
        await producer.SendOffsetsToTransactionAsync(consumer.Positions(), consumer.GroupMetadata);
        await producer.CommitTransactionAsync();
    }
}
