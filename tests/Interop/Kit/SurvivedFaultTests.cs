using Confluent.Kafka;
using KRaftSharp.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Interop.Kit;

/// <summary>Each fault that leaves the service alive finds its bug, and passes the service without it.</summary>
[Trait("Category", "Waiting")]
public sealed class SurvivedFaultTests
{
    [Fact]
    public Task FailingStep_InAHost_FindsASwallowedException() => FindsAsync("fail-step-1", async (kafka, hasBug) =>
    {
        TaskCompletionSource<bool> stored = new(TaskCreationOptions.RunContinuationsAsynchronously);
        kafka.StartService(async stopping =>
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddHostedService(_ => new Storing(kafka, hasBug, stored));
            using IHost host = builder.Build();
            await host.StartAsync(stopping);
            await Task.Delay(Timeout.Infinite, stopping);
        });

        Assert.True(await stored.Task);
        Assert.Empty(kafka.ServiceFailures);
    });

    [Theory]
    [InlineData("rebalance-at-step-1", "partition.assignment.strategy", "range")]
    [InlineData("rebalance-at-step-1", "partition.assignment.strategy", "cooperative-sticky")]
    [InlineData("rebalance-at-step-1", "group.protocol", "consumer")]
    [InlineData("rebalance-at-read-1", "partition.assignment.strategy", "range")]
    public async Task Rebalance_BetweenCommits_DeliversAHeldRecordAgain(string name, string key, string value)
    {
        int runs = 0;
        FaultSweepResult result = await SweepAsync(name, async kafka =>
        {
            (int expected, int deliveries) = (++runs, 0);
            await kafka.Topic("jobs").ProduceAsync("a", "1");
            ConsumerConfig config = new(new Dictionary<string, string> { [key] = value })
            {
                BootstrapServers = kafka.BootstrapServers,
                GroupId = "g",
                AutoOffsetReset = AutoOffsetReset.Earliest,
                EnableAutoCommit = false,
                HeartbeatIntervalMs = value == "consumer" ? null : 100,
            };
            kafka.StartService(async stopping =>
            {
                using var consumer = new ConsumerBuilder<string, string>(config).SetLogHandler((_, _) => { })
                    .SetPartitionsRevokedHandler((_, _) => { }).Build();
                consumer.Subscribe("jobs");
                for (int held = 1; consumer.Consume(stopping) is not null; held++)
                {
                    await kafka.StepAsync("buffer");
                    Volatile.Write(ref deliveries, held);
                }
            });

            await Wait.UntilAsync(() => Volatile.Read(ref deliveries) == expected);
        });

        Assert.Equal([name], result.Passed);
    }

    [Fact]
    public Task RetriedWrite_WithAnotherInFlight_FindsAProducerThatIsNotIdempotent() =>
        FindsAsync("retry-write-1", async (kafka, hasBug) =>
        {
            using var producer = Producer(kafka, new() { EnableIdempotence = !hasBug, BatchNumMessages = 1 });

            await Task.WhenAll(WriteAsync(producer, "1"), WriteAsync(producer, "2"));

            Assert.Equal(["1", "2"], (await kafka.Topic("jobs").ReadAsync()).Select(one => one.Value));
        });

    [Fact]
    public Task RefusedWrite_Alone_FindsARetryAtTheEndOfTheQueue() =>
        FindsAsync("refuse-only-write-1", async (kafka, hasBug) =>
        {
            using var producer = Producer(kafka, new());
            for (List<string> queue = ["1", "2"]; queue is [var value, ..]; queue.RemoveAt(0))
            {
                if (await Record.ExceptionAsync(() => WriteAsync(producer, value)) is not null)
                {
                    queue.Insert(hasBug ? queue.Count : 1, value);
                }
            }

            Assert.Equal(["1", "2"], (await kafka.Topic("jobs").ReadAsync()).Select(one => one.Value));
        });

    [Fact]
    public Task Fence_BeforeACommit_FindsAnIgnoredFatalError() =>
        FindsAsync("fence-before-transaction-1", async (kafka, hasBug) =>
        {
            TaskCompletionSource<bool> committed = new(TaskCreationOptions.RunContinuationsAsynchronously);
            kafka.StartService(async stopping =>
            {
                using var producer = Producer(kafka, new() { TransactionalId = "t" });
                producer.InitTransactions(Wait.Timeout);
                producer.BeginTransaction();
                await WriteAsync(producer, "1");
                try
                {
                    producer.CommitTransaction();
                    committed.SetResult(true);
                }
                catch (KafkaException error) when (hasBug && error.Error.IsFatal)
                {
                    committed.SetResult(false);
                }

                await Task.Delay(Timeout.Infinite, stopping);
            });

            Assert.True(await committed.Task);
            Assert.Single(await kafka.Topic("jobs").WaitForAsync());
        });

    private static async Task FindsAsync(string name, Func<KafkaTestCluster, bool, Task> scenario)
    {
        Task<FaultSweepResult> right = SweepAsync(name, kafka => scenario(kafka, false));
        FaultSweepException failure =
            await Assert.ThrowsAsync<FaultSweepException>(() => SweepAsync(name, kafka => scenario(kafka, true)));

        Assert.Equal(name, failure.Case);
        Assert.Equal([name], (await right).Passed);
    }

    private static Task<FaultSweepResult> SweepAsync(string name, Func<KafkaTestCluster, Task> scenario) =>
        FaultSweep.RunAsync(
            async kafka =>
            {
                await kafka.AddTopicAsync("jobs");
                await scenario(kafka);
            },
            new() { Only = name, Cluster = new() });

    private static IProducer<string, string> Producer(KafkaTestCluster kafka, ProducerConfig config)
    {
        config.BootstrapServers = kafka.BootstrapServers;
        return new ProducerBuilder<string, string>(config).SetLogHandler((_, _) => { }).Build();
    }

    private static async Task WriteAsync(IProducer<string, string> producer, string value) =>
        await producer.ProduceAsync("jobs", new() { Value = value });

    private sealed class Storing(KafkaTestCluster kafka, bool swallows, TaskCompletionSource<bool> stored)
        : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            try
            {
                await kafka.StepAsync("store");
                stored.SetResult(true);
            }
            catch (TimeoutException) when (swallows)
            {
                stored.SetResult(false);
            }
        }
    }
}
