using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using KRaftSharp.Benchmarks.Greedy;

namespace KRaftSharp.Benchmarks.Http;

/// <summary>Measures a producer and a console, by turns on a calm node and beside the heaviest HTTP requests. The
/// console shares its address with the requests to the admin endpoint. Runs against a node of its own only.</summary>
internal sealed class HttpRun(CappedNode node, HttpClient admin, HttpFlood flood)
{
    private const int HeapMegabytes = 256;
    private const int Rounds = 3;
    private const int WarmUpSeconds = 10;

    private static readonly string[] ConsolePaths =
        ["/healthz", "/readyz", "/v1/overview", "/v1/lists/topics", "/v1/schema-registry/subjects"];

    private readonly List<double> _consoleMs = [];
    private int _consoleErrors;

    /// <summary>Returns 0 when the node is never fenced, and neither an allocation nor the console fails.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        HttpPattern[] all = HttpPattern.All();
        HttpPattern[] patterns = Array.FindAll(all, one => args.Length == 2 || args.Contains(one.Name));
        if (args.Length < 2 || !int.TryParse(args[1], out int seconds) || seconds is < Rounds or > 600
            || patterns.Length < args.Length - 2)
        {
            await Console.Error.WriteLineAsync($"usage: http 'COMMAND OF THE TOOL' SECONDS({Rounds}-600) [PATTERN...]\n"
                + "patterns: " + string.Join(' ', all.Select(static one => one.Name)));
            return 2;
        }

        using CappedNode node = new(HeapMegabytes);
        using HttpClient admin = new(new SocketsHttpHandler { UseProxy = false })
        {
            BaseAddress = new Uri($"http://127.0.0.1:{node.AdminPort}"),
        };
        try
        {
            await node.StartAsync(args[0].Split(' ', StringSplitOptions.RemoveEmptyEntries), servesHttp: true);
            await HttpData.FillAsync(node, admin);
            return new HttpRun(node, admin, new HttpFlood(node, patterns)).Compare((double)seconds / Rounds) ? 0 : 1;
        }
        catch (Exception error) when (error is IOException or SocketException or TimeoutException
            or HttpRequestException)
        {
            Console.WriteLine($"FAILED: {error.Message}");
            return 1;
        }
    }

    private bool Compare(double seconds)
    {
        Measure(WarmUpSeconds, isLoaded: true, hoards: false);
        _consoleMs.Clear();
        (List<double> allCalm, List<double> allLoaded) = ([], []);
        Console.WriteLine("       calm                            loaded                          node");
        Console.WriteLine("round  cores  p50 ms  p99 ms  max ms   cores  p50 ms  p99 ms  max ms   peak MB"
            + "  alloc MB/s   GC pauses  full GCs");
        for (int round = 1; round <= Rounds; round++)
        {
            node.WaitUntilIdle();
            var calm = Measure(seconds, isLoaded: false, hoards: false);
            (double pausedBefore, double allocatedBefore, double fullBefore) = ReadGarbage();
            var loaded = Measure(seconds, isLoaded: true, hoards: round == Rounds);
            (double paused, double allocated, double full) = ReadGarbage();
            allCalm.AddRange(calm.Ms);
            allLoaded.AddRange(loaded.Ms);
            Console.WriteLine($"{round,-6} {calm.Cores,5:F2}{ProducerProbe.Summary(calm.Ms)}   "
                + $"{loaded.Cores,5:F2}{ProducerProbe.Summary(loaded.Ms)}   {node.PeakMegabytes,7}"
                + $"{(allocated - allocatedBefore) / seconds / 1e6,12:F0}{(paused - pausedBefore) / seconds,12:P2}"
                + $"{full - fullBefore,10}");
        }

        Console.WriteLine($"{"all",-12}{ProducerProbe.Summary(allCalm)}        {ProducerProbe.Summary(allLoaded)}");
        foreach (var pattern in flood.Responses.GroupBy(one => one.Key.Pattern))
        {
            Console.WriteLine(
                $"{pattern.Key,-8} {string.Join(", ", pattern.Select(one => $"{one.Value} times {one.Key.Status}"))}");
        }

        double ratio = ProducerProbe.Percentile(allLoaded, 0.99) / ProducerProbe.Percentile(allCalm, 0.99);
        Console.WriteLine($"console under load, p50, p99 and max ms:{ProducerProbe.Summary(_consoleMs)}");
        Console.WriteLine(
            $"p99 ratio {ratio:F2}, failed allocations {node.FailedAllocations}, console errors {_consoleErrors}");
        return node.FailedAllocations + node.Fencings + _consoleErrors == 0;
    }

    private (List<double> Ms, double Cores) Measure(double seconds, bool isLoaded, bool hoards)
    {
        using Socket socket = node.Connect();
        using CancellationTokenSource stop = new();
        CancellationToken token = stop.Token;
        Task[] load = isLoaded
            ? [Task.Run(() => flood.Run(hoards, token), token), BrowseAsync(token)]
            : [];
        double cpuBefore = node.CpuSeconds;
        List<double> ms = ProducerProbe.Measure(socket, seconds);
        double cores = (node.CpuSeconds - cpuBefore) / seconds;
        stop.Cancel();
        Task.WhenAll(load).GetAwaiter().GetResult();
        return (ms, cores);
    }

    private (double PausedSeconds, double AllocatedBytes, double FullCollections) ReadGarbage()
    {
        // A monitoring system has an address of its own. That of the flood has used up its share of this route.
        using HttpClient monitor = new(new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectAsync });
        string[] lines = monitor.GetStringAsync($"{admin.BaseAddress}metrics").GetAwaiter().GetResult().Split('\n');
        return (Read("pause_time"), Read("heap_total_allocated"), Read("collections_total{generation=\"gen2"));

        double Read(string name) => double.Parse(
            lines.First(line => line.StartsWith($"dotnet_gc_{name}", StringComparison.Ordinal)).Split(' ')[^1],
            CultureInfo.InvariantCulture);

        static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken stop)
        {
            Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(new IPAddress([127, 0, 0, 3]), 0));
            await socket.ConnectAsync(IPAddress.Loopback, context.DnsEndPoint.Port, stop);
            return new NetworkStream(socket, ownsSocket: true);
        }
    }

    private async Task BrowseAsync(CancellationToken stop)
    {
        for (int i = 0; !stop.IsCancellationRequested; i++)
        {
            long start = Stopwatch.GetTimestamp();
            using var response = await admin.GetAsync(ConsolePaths[i % ConsolePaths.Length], CancellationToken.None);
            _consoleMs.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
            _consoleErrors += response.IsSuccessStatusCode ? 0 : 1;
            await Task.Delay(TimeSpan.FromMilliseconds(400), CancellationToken.None);
        }
    }
}
