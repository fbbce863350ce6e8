using System.Collections.Concurrent;
using Confluent.Kafka;

namespace Samples.Testing;

/// <summary>A service on Confluent.Kafka: it charges each order, and writes a receipt for it.</summary>
public sealed class Billing(string servers)
{
    /// <summary>Stands for a database, which outlives a crash.</summary>
    public ConcurrentDictionary<string, int> Charges { get; } = new();

    /// <summary>Any error ends the service, and its orchestrator starts it again.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        using var producer = new ProducerBuilder<string, string>(
            new ProducerConfig { BootstrapServers = servers, EnableIdempotence = true }).Build();
        using var consumer = new ConsumerBuilder<string, string>(new ConsumerConfig
        {
            BootstrapServers = servers,
            GroupId = "billing",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
        }).Build();
        consumer.Subscribe("orders");
        try
        {
            while (true)
            {
                ConsumeResult<string, string> order = consumer.Consume(stopping);
                (string id, int amount) = (order.Message.Key, int.Parse(order.Message.Value, provider: null));
                Charges[id] = amount; // by its id, because an order can come twice
                await producer.ProduceAsync("receipts", new() { Key = id, Value = $"paid {amount}" }, stopping);
                consumer.Commit(order);
            }
        }
        finally
        {
            consumer.Close();
        }
    }
}
