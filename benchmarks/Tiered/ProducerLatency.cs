using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using KRaftSharp.Benchmarks.Greedy;
using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Client;

namespace KRaftSharp.Benchmarks.Tiered;

/// <summary>Measures a producer on a calm node, by turns with one that uploads a backlog and serves cold reads.
/// </summary>
/// <remarks>The store and the reader stand for other machines, so they get only the cores that the node leaves idle.
/// </remarks>
internal sealed class ProducerLatency(TieredCluster cluster, TieredTopic history, long historyEnd, TieredTopic backlog)
{
    private const double MaxGrowth = 2;
    private const string CopyLag = "remote.copy.lag.ms";
    private const string Headings = "   p50 ms  p99 ms  max ms";
    private const double RecordMegabytes = 1010 / 1e6;

    public static async Task<bool> RunAsync(TieredOptions options)
    {
        using TieredCluster cluster = new(options);
        await cluster.StartAsync();
        new TieredTopic(cluster, ProducerProbe.Topic).Create("remote.storage.enable=true");
        TieredTopic history = new(cluster, "history");
        long historyEnd = await history.CreateHistoryAsync(options);
        (string[] urls, _) = await new PlainDownload(cluster).ListAsync();
        TieredTopic backlog = new TieredTopic(cluster, "backlog").Create(
            "remote.storage.enable=true", $"{CopyLag}=-1", "retention.ms=-1", "segment.bytes=67108864");
        await backlog.FillAsync(options.Megabytes);
        if (options.Server is { } store)
        {
            Run("chrt", "--idle", "--all-tasks", "--pid", "0", $"{store.ProcessId}");
        }

        return new ProducerLatency(cluster, history, historyEnd, backlog)
            .Compare(options.Rounds, options.Number("--seconds", 5), options.Megabytes, urls);
    }

    private static void Run(string program, params string[] arguments)
    {
        using Process process = Process.Start(program, arguments);
        process.WaitForExit();
    }

    private static string Cells(params List<double>[] turns) => string.Join(' ', turns.Select(ProducerProbe.Summary));

    private bool Compare(int rounds, int seconds, int megabytes, string[] urls)
    {
        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Connect(IPAddress.Loopback, cluster.PortOf(1));
        Loaded(socket, seconds: 2);
        (List<double> allCalm, List<double> allPlain, List<double> allLoaded) = ([], [], []);
        Console.WriteLine("       calm                     beside curl              loaded");
        Console.WriteLine($"round{string.Concat(Enumerable.Repeat(Headings, 3))}  upload MB/s  read MB/s");
        for (int round = 1; round <= rounds; round++)
        {
            Refill(megabytes);
            WaitUntilIdle();
            List<double> calm = ProducerProbe.Measure(socket, seconds);
            List<double> plain = BesideDownloads(socket, seconds, urls);
            (List<double> loaded, double uploaded, double read) = Loaded(socket, seconds);
            allCalm.AddRange(calm);
            allPlain.AddRange(plain);
            allLoaded.AddRange(loaded);
            Console.WriteLine(
                $"{round,-6}{Cells(calm, plain, loaded)}{uploaded / seconds,13:F0}{read / seconds,11:F0}");
        }

        double growth = ProducerProbe.Percentile(allLoaded, 0.99) / ProducerProbe.Percentile(allCalm, 0.99);
        Console.WriteLine($"{"all",-6}{Cells(allCalm, allPlain, allLoaded)}"
            + $"  p99 times {growth:F1}{(growth > MaxGrowth ? "  MISSED" : "")}");
        return growth <= MaxGrowth;
    }

    /// <summary>Measures the machine's own part: another program downloads, and the node transfers nothing.</summary>
    private List<double> BesideDownloads(Socket socket, int seconds, string[] urls)
    {
        Task<List<double>> probe = Task.Factory.StartNew(
            () => ProducerProbe.Measure(socket, seconds), default, TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        while (!probe.IsCompleted)
        {
            new PlainDownload(cluster).RunAsync(urls).GetAwaiter().GetResult();
        }

        return probe.GetAwaiter().GetResult();
    }

    private (List<double> Ms, double UploadedMegabytes, double ReadMegabytes) Loaded(Socket socket, int seconds)
    {
        long tieredBefore = backlog.OffsetAt(TieredTopic.LastTiered);
        backlog.Set(CopyLag, "0");
        using CancellationTokenSource stop = new();
        Task<long> reader = Task.Factory.StartNew(
            () => Read(stop.Token), stop.Token, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        List<double> ms = ProducerProbe.Measure(socket, seconds);
        stop.Cancel();
        long uploaded = backlog.OffsetAt(TieredTopic.LastTiered) - tieredBefore;
        backlog.Set(CopyLag, "-1");
        return (ms, uploaded * RecordMegabytes, reader.GetAwaiter().GetResult() / 1e6);
    }

    private long Read(CancellationToken stop)
    {
        using LoadConnection connection = new(BrokerAddress.Parse(cluster.AddressOf(1)));
        Run("chrt", "--idle", "--pid", "0", Path.GetFileName(new FileInfo("/proc/thread-self").LinkTarget)!);
        long total = 0;
        for (long offset = 0; !stop.IsCancellationRequested;)
        {
            (long next, long bytes, _) = history.Fetch(connection, offset);
            (offset, total) = (next < historyEnd ? next : 0, total + bytes);
        }

        return total;
    }

    /// <summary>Brings the backlog back to its size, and to the disk.</summary>
    private void Refill(int megabytes)
    {
        long waiting = backlog.OffsetAt(TieredTopic.End) - backlog.OffsetAt(TieredTopic.LastTiered);
        backlog.FillAsync(Math.Max(1, megabytes - (int)(waiting * RecordMegabytes))).GetAwaiter().GetResult();
        Run("sync");
    }

    /// <summary>Keeps the last upload out of the calm turn.</summary>
    private void WaitUntilIdle()
    {
        double before = double.MinValue;
        for (int i = 0; i < 100 && cluster.ProcessOf(1).TotalProcessorTime.TotalSeconds - before > 0.03; i++)
        {
            before = cluster.ProcessOf(1).TotalProcessorTime.TotalSeconds;
            Thread.Sleep(500);
        }
    }
}
