using System.Diagnostics;
using Confluent.Kafka;
using KRaftSharp.Benchmarks.Greedy;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Benchmarks.Mirror;
using KRaftSharp.Client;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Benchmarks.Cloud;

/// <summary>A producer of librdkafka with acks=all, and a tool that lists all topics.</summary>
internal sealed class LiveTraffic : IDisposable
{
    public const string Topic = "live";

    private readonly IProducer<Null, byte[]> _producer = new ProducerBuilder<Null, byte[]>(new ProducerConfig
    {
        BootstrapServers = CloudCluster.Near,
        EnableIdempotence = true,
        SocketNagleDisable = true,
        LingerMs = 0,
    }).SetLogHandler(static (_, _) => { }).Build();

    public static Task<T> OnThread<T>(Func<T> work) =>
        Task.Factory.StartNew(work, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Runs both until other work has ended.</summary>
    /// <param name="pauseMs">The time between two records. A listing comes with every tenth.</param>
    public async Task<(double P99Ms, double ListingMs)> BesideAsync(Task work, int pauseMs = 10)
    {
        double[] results = await Task.WhenAll(
            OnThread(() => Produce(work, pauseMs)), OnThread(() => List(work, 10 * pauseMs)));
        await work;
        return (results[0], results[1]);
    }

    public void Dispose() => _producer.Dispose();

    private static double List(Task work, int pauseMs)
    {
        using LoadConnection connection = new(BrokerAddress.Parse(CloudCluster.Near));
        double slowestMs = 0;
        for (; !work.IsCompleted; Thread.Sleep(pauseMs))
        {
            long start = Stopwatch.GetTimestamp();
            connection.Call<MetadataResponse>(new MetadataRequest { Topics = null });
            slowestMs = Math.Max(slowestMs, Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }

        return slowestMs;
    }

    private double Produce(Task work, int pauseMs)
    {
        List<double> ms = [];
        string? failure = null;
        for (; !work.IsCompleted; Thread.Sleep(pauseMs))
        {
            long start = Stopwatch.GetTimestamp();
            _producer.Produce(Topic, new() { Value = Filler.Value }, report =>
            {
                lock (ms)
                {
                    ms.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
                    failure ??= report.Error.IsError ? report.Error.Reason : null;
                }
            });
        }

        _producer.Flush(CancellationToken.None);
        if (failure is not null)
        {
            throw new IOException($"a record has failed: {failure}");
        }

        return ms.Count > 0 ? ProducerProbe.Percentile(ms, 0.99) : double.NaN;
    }
}
