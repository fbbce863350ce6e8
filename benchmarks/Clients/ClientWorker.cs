using System.Text.Json;
using KRaftSharp.Broker.Network.Requests;

namespace KRaftSharp.Benchmarks.Clients;

/// <summary>The process of one client library. It stays warm while the other libraries take their turns.</summary>
/// <remarks>Each input line is a <see cref="Workload"/>, and gets one line of <see cref="RunMeter"/> in response. The
/// clients stay open while the line repeats.</remarks>
internal static class ClientWorker
{
    public static async Task RunAsync(
        Func<Workload, IProduceClient> newProducer, Func<Workload, IConsumeClient> newConsumer)
    {
        string? next = Console.ReadLine();
        while (next is { } line)
        {
            Workload load = JsonSerializer.Deserialize<Workload>(line)!;
            await using IProduceClient? producer = load.Produce.Length > 0 ? newProducer(load) : null;
            await using IConsumeClient? consumer = load.Consume.Length > 0 ? newConsumer(load) : null;
            while (next == line)
            {
                await MeasureAsync(producer, consumer, load.Records);
                next = await Task.Run(Console.ReadLine); // not on a thread of the client
            }
        }
    }

    private static async Task MeasureAsync(IProduceClient? producer, IConsumeClient? consumer, int records)
    {
        LatencyHistogram latencies = new(LatencyHistogram.Fine);
        RunMeter meter = new();
        if (producer is null)
        {
            consumer?.Rewind();
        }
        else
        {
            await producer.RunAsync(latencies);
        }

        for (int read = 0; consumer is not null && read < records;)
        {
            read += await consumer.ReadAsync();
        }

        meter.Print(records, latencies);
    }
}
