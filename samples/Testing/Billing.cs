using Confluent.Kafka;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

namespace Samples.Testing;

/// <summary>A service on Confluent.Kafka: it charges each order, and writes a receipt for it.</summary>
public sealed class Billing(IConfiguration settings, ILedger ledger) : BackgroundService
{
    /// <summary>Any error stops the host, and its orchestrator starts it again.</summary>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        string? servers = settings.GetConnectionString("kafka");
        using var producer = new ProducerBuilder<string, string>(
            new ProducerConfig { BootstrapServers = servers, EnableIdempotence = true }).Build();
        using var consumer = new ConsumerBuilder<string, string>(new ConsumerConfig
        {
            BootstrapServers = servers,
            GroupId = "billing",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
            HeartbeatIntervalMs = 500, // a rebalance waits for the next heartbeat
        }).Build();
        consumer.Subscribe("orders");
        try
        {
            while (true)
            {
                ConsumeResult<string, string> order = consumer.Consume(stoppingToken);
                (string id, int amount) = (order.Message.Key, int.Parse(order.Message.Value, provider: null));
                await ledger.ChargeAsync(id, amount);
                await producer.ProduceAsync("receipts", new() { Key = id, Value = $"paid {amount}" }, stoppingToken);
                consumer.Commit(order);
            }
        }
        finally
        {
            consumer.Close();
        }
    }
}
