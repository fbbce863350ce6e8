using System.Collections.Concurrent;
using System.Diagnostics;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Benchmarks.Clients;

/// <summary>Measures how well queue workers fill their slots, what a job costs, and how long it waits at an idle one.
/// </summary>
internal sealed class QueueBench(string servers, KafkaProducer producer, int jobMs)
{
    private const int Partitions = 12;

    private readonly string _name = $"queue-{Guid.NewGuid():N}";
    private readonly ConcurrentQueue<(long Sent, long Began)> _calls = [];

    private int JobMs => jobMs;

    /// <summary>The CPU time of this process for each measured job, with that of its send.</summary>
    private TimeSpan CpuTime { get; set; }

    public static async Task RunAsync(string servers)
    {
        await using KafkaProducer producer =
            KafkaProducer.Create(new() { BootstrapServers = servers, Linger = TimeSpan.Zero });
        Console.WriteLine($"| queue workers, {Partitions} partitions | result |\n|---|---|");
        var calls = await new QueueBench(servers, producer, jobMs: 100).MeasureAsync(3, slots: 8, 4800, pauseMs: 0);

        // Towards the end, some workers have emptied their partitions.
        (int first, int last) = (calls.Length / 10, calls.Length * 9 / 10);
        double rate = (last - first) / Stopwatch.GetElapsedTime(calls[first].Began, calls[last].Began).TotalSeconds;
        Console.WriteLine($"| three with 8 slots each, jobs of 100 ms | {rate:F0} of 240 jobs/s, {rate / 240:P0} |");
        QueueBench quick = new(servers, producer, jobMs: 0);
        await quick.MeasureAsync(1, slots: 64, 200_000, pauseMs: 0);
        Console.WriteLine($"| one with 64 slots and an empty handler | {quick.CpuTime.TotalMicroseconds:F0} CPU µs |");
        foreach (int slots in (int[])[1, 8])
        {
            calls = await new QueueBench(servers, producer, jobMs: 0).MeasureAsync(1, slots, 200, pauseMs: 100);
            double[] waits =
                [.. calls.Select(call => Stopwatch.GetElapsedTime(call.Sent, call.Began).TotalMilliseconds).Order()];
            Console.WriteLine($"| from the send to the handler of an idle one, MaxConcurrency {slots} "
                + $"| p50 {waits.Median():F0} ms, p99 {waits[waits.Length * 99 / 100]:F0} ms |");
        }
    }

    private async Task<(long Sent, long Began)[]> MeasureAsync(int workers, int slots, int jobs, int pauseMs)
    {
        await using KafkaAdmin admin = KafkaAdmin.Create(new() { BootstrapServers = servers });
        await admin.Configs.AlterAsync(
            ConfigResource.Group(_name), [ConfigChange.Set("share.auto.offset.reset", "earliest")]);
        await admin.Topics.CreateAsync(new NewTopic(_name) { Partitions = Partitions });
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:kafka"] = servers;
        builder.Configuration[$"Kafka:Workers:{_name}:MaxConcurrency"] = $"{slots}";
        builder.Services.AddKafka("kafka").AddSingleton(this);
        for (int i = 0; i < workers; i++)
        {
            builder.Services.AddKafkaQueueWorker<Working>(_name, _name);
        }

        using IHost host = builder.Build();
        await host.StartAsync();
        await WorkAsync(jobs: 1200, pauseMs: 0); // the members get their partitions, and the code warms up
        TimeSpan before = Environment.CpuUsage.TotalTime;
        await WorkAsync(jobs, pauseMs);
        CpuTime = (Environment.CpuUsage.TotalTime - before) / jobs;
        await host.StopAsync();
        return [.. _calls];
    }

    private async Task WorkAsync(int jobs, int pauseMs)
    {
        _calls.Clear();
        Random random = new(1);
        for (int job = 0; job < jobs; job++)
        {
            await Task.Delay(random.Next(2 * pauseMs));
            await producer.PostAsync(new()
            {
                Topic = _name,
                Partition = pauseMs == 0 ? job % Partitions : random.Next(Partitions),
                Value = BitConverter.GetBytes(Stopwatch.GetTimestamp()),
            });
        }

        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(3));
        while (_calls.Count < jobs)
        {
            await Task.Delay(100, limit.Token);
        }
    }

    private sealed class Working(QueueBench bench) : IKafkaHandler<byte[], byte[]>
    {
        public ValueTask HandleAsync(TypedRecord<byte[], byte[]> record, CancellationToken stopping)
        {
            bench._calls.Enqueue((BitConverter.ToInt64(record.Value), Stopwatch.GetTimestamp()));
            return new(Task.Delay(bench.JobMs, stopping));
        }
    }
}
