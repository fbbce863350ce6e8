using System.Buffers.Binary;
using System.Diagnostics;
using System.Net.Sockets;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Benchmarks.Greedy;

/// <summary>A producer on a blocking socket, which measures its latency.</summary>
internal static class ProducerProbe
{
    public const string Topic = "probe";
    private const int ProbesPerSecond = 200;

    /// <summary>Produces at a fixed rate. A late probe counts from the time when it was due.</summary>
    /// <param name="beforeWait">Runs while the probe is ahead of its schedule, with the seconds so far.</param>
    public static List<double> Measure(Socket socket, double seconds, Action<double>? beforeWait = null)
    {
        byte[] probe = GreedyPattern.Produce(Topic, 0, GreedyPattern.Batch(1000));
        Stopwatch clock = Stopwatch.StartNew();
        List<double> ms = [];
        for (double dueMs = 0; dueMs < seconds * 1000; dueMs += 1000.0 / ProbesPerSecond)
        {
            double startMs = dueMs;
            if (dueMs - clock.Elapsed.TotalMilliseconds is > 0 and double waitMs)
            {
                beforeWait?.Invoke(clock.Elapsed.TotalSeconds);
                Thread.Sleep((int)waitMs);
                startMs = clock.Elapsed.TotalMilliseconds;
            }

            if (Produce(socket, probe) is not ErrorCode.None and var error)
            {
                throw new IOException($"a probe failed with {error}");
            }

            ms.Add(clock.Elapsed.TotalMilliseconds - startMs);
        }

        return ms;
    }

    /// <summary>Returns p50, p99 and the maximum as columns.</summary>
    public static string Summary(List<double> ms) =>
        $"{Percentile(ms, 0.5),8:F2}{Percentile(ms, 0.99),8:F2}{ms.Max(),8:F1}";

    public static double Percentile(List<double> ms, double part) => ms.Order().ElementAt((int)(ms.Count * part));

    /// <summary>Writes a batch, and waits for a new partition.</summary>
    public static void Fill(Socket socket, string topic, int partition, byte[] batch)
    {
        byte[] request = GreedyPattern.Produce(topic, partition, batch);
        for (int attempt = 0; Produce(socket, request) is not ErrorCode.None and var error; attempt++)
        {
            Thread.Sleep(attempt < 600 ? 100 : throw new IOException($"producing to {topic} failed with {error}"));
        }
    }

    private static ErrorCode Produce(Socket socket, byte[] request) =>
        ResponseFrame.TryDecode(Call(socket, request, new byte[256]), ApiKey.Produce, 7, out _, out var body, out _)
            ? ((ProduceResponse)body!).Responses[0].PartitionResponses[0].ErrorCode
            : ErrorCode.CorruptMessage;

    public static Memory<byte> Call(Socket socket, byte[] request, byte[] buffer)
    {
        using NetworkStream stream = new(socket);
        stream.Write(request);
        stream.ReadExactly(buffer, 0, sizeof(int));
        Memory<byte> response = buffer.AsMemory(0, BinaryPrimitives.ReadInt32BigEndian(buffer));
        stream.ReadExactly(response.Span);
        return response;
    }
}
