using System.Diagnostics;
using System.Globalization;
using KRaftSharp.Benchmarks.Report;
using KRaftSharp.Benchmarks.Tail;
using KRaftSharp.Client;

namespace KRaftSharp.Benchmarks.Cores;

/// <summary>Finds how many cores a node can use, for scripts/bench.sh cores. Prints Markdown tables.</summary>
internal sealed class CoresBench(ILookup<string, string> options)
{
    // A run without a collection would flatter the node, so it continues for up to this many times its duration.
    private const int MaxPeriods = 5;

    private readonly string _data = options["--data"].Single();
    private readonly string[] _tool = options["--tool"].Last().Split(' ', 2);
    private readonly string[] _loads = options["--loads"].LastOrDefault()?.Split(',') ?? CoreLoad.Names;

    private int Nodes => Number("--nodes", 3);

    private TimeSpan Duration => TimeSpan.FromSeconds(Number("--seconds", 10));

    public async Task<int> RunAsync()
    {
        try
        {
            await MeasureAsync();
            return 0;
        }
        catch (Exception error) when (
            error is ArgumentException or IOException or InvalidDataException or KafkaException)
        {
            await Console.Error.WriteLineAsync($"cores: {error.Message}");
            return error is ArgumentException ? 2 : 1;
        }
    }

    private static int Parse(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out int n) && n > 0
        ? n
        : throw new ArgumentException($"'{text}' is not a positive number");

    /// <summary>Returns the numbers of the cores on which this process may run.</summary>
    private static int[] AllowedCores() =>
    [
        .. from line in File.ReadLines("/proc/self/status")
           where line.StartsWith("Cpus_allowed_list:", StringComparison.Ordinal)
           from range in line.Split(':')[1].Split(',')
           let ends = Array.ConvertAll(range.Split('-'), end => int.Parse(end, CultureInfo.InvariantCulture))
           from core in Enumerable.Range(ends[0], ends[^1] - ends[0] + 1)
           select core,
    ];

    private static async Task PinAsync(int pid, IEnumerable<int> cores, int retries = 3)
    {
        try
        {
            await TailCluster.RunAsync("taskset", ["-a", "-c", "-p", string.Join(',', cores), $"{pid}"]);
        }
        catch (IOException) when (retries > 0)
        {
            await PinAsync(pid, cores, retries - 1); // taskset gives up when a thread ends meanwhile
        }
    }

    private async Task MeasureAsync()
    {
        if (_loads.Except(CoreLoad.Names).Any())
        {
            throw new ArgumentException($"the loads are {string.Join(", ", CoreLoad.Names)}");
        }

        if (options["--cores"].LastOrDefault() is { } wanted)
        {
            await MeasureRatesAsync(Array.ConvertAll(wanted.Split(','), Parse));
            return;
        }

        if (_tool is [var host, var assembly])
        {
            await EstimateAsync(host, assembly);
        }
        else
        {
            Console.WriteLine("\nNo estimate: it needs the assemblies, as in --tool 'dotnet DIR/kraftsharp.dll'.");
        }

        // The clients get at least as many cores as a node.
        int most = Environment.ProcessorCount / (Nodes + 1);
        if (most >= 2 || _tool.Length == 1)
        {
            await MeasureRatesAsync([.. Enumerable.Range(1, int.Log2(Math.Max(2, most))).Select(power => 1 << power)]);
        }
    }

    private async Task EstimateAsync(string host, string assembly)
    {
        string directory = Path.Combine(_data, "probed");
        EstimateTables tables = new(Number("--processors", 32), Number("--top", 4));
        string[] command = [host, ProbedTool.Copy(assembly, directory)];
        tables.PrintHead();

        // Each method is optimized at its first call, so that the compiler is idle after a short warm-up. The probe
        // sees only collections that run on the node's own threads, which those of the server collector do not.
        string[] variables = ["DOTNET_TieredCompilation=0", "DOTNET_gcServer=0"];
        await RunLoadsAsync([.. variables, .. command], tables.Cores, _ => Task.CompletedTask, EstimateLoadAsync);
        tables.PrintResources();

        async Task EstimateLoadAsync(string name, Side side, CoreLoad load)
        {
            ProbeReading[] start = await ReadAsync(side, isFirst: true);
            long before = load.Operations;
            ProbeReading[] nodes;
            int periods = 0;
            do
            {
                await load.RunAsync(Duration);
                nodes = [.. (await ReadAsync(side, isFirst: false)).Zip(start, (end, first) => end.Since(first))];
            }
            while (++periods < MaxPeriods && tables.Limiting(nodes).Collections == 0);
            tables.Add(name, load.Operations - before, nodes);
        }

        Task<ProbeReading[]> ReadAsync(Side side, bool isFirst) =>
            Task.WhenAll(side.Pids.Select(pid => ProbeReading.TakeAsync(directory, pid, isFirst)));
    }

    private async Task MeasureRatesAsync(int[] counts)
    {
        int[] cores = AllowedCores();
        Console.WriteLine("\n| measured | cores of a node | operations a second | used by the busiest node "
            + "| used by the clients |\n|---|--:|--:|--:|--:|");
        foreach (int count in counts)
        {
            bool isShared = Nodes * count >= cores.Length;
            int[] clientCores = isShared ? cores : cores[(Nodes * count)..];
            await RunLoadsAsync(_tool, count, PinAllAsync, async (name, side, load) =>
            {
                int[] pids = [.. side.Pids, Environment.ProcessId];
                (double[] start, long before) = (Array.ConvertAll(pids, IdleCpu.SecondsOf), load.Operations);
                Stopwatch watch = Stopwatch.StartNew();
                await load.RunAsync(Duration);
                (double seconds, long operations) = (watch.Elapsed.TotalSeconds, load.Operations - before);
                double[] used = [.. pids.Zip(start, (pid, first) => (IdleCpu.SecondsOf(pid) - first) / seconds)];
                Console.WriteLine($"| {name} | {count}{(isShared ? ", shared" : "")} | {operations / seconds:N0} "
                    + $"| {used.SkipLast(1).Max():F2} | {used[^1]:F2} |");
            });

            async Task PinAllAsync(Side side)
            {
                await PinAsync(Environment.ProcessId, clientCores);
                foreach ((int node, int pid) in side.Pids.Index())
                {
                    await PinAsync(pid, Enumerable.Range(node * count, count).Select(i => cores[i % cores.Length]));
                }
            }
        }
    }

    /// <summary>Starts one cluster for the plaintext loads and one for TLS, and measures each load once it is warm.
    /// </summary>
    /// <param name="command">The arguments of <c>env</c> that run the CLI.</param>
    private async Task RunLoadsAsync(
        string[] command, int processors, Func<Side, Task> prepare, Func<string, Side, CoreLoad, Task> measure)
    {
        foreach (IGrouping<bool, string> loads in _loads.GroupBy(name => name == "tls"))
        {
            Side side = new("cores", "env", Path.Combine(_data, "ours"), Number("--port", 0))
            {
                Prefix = [$"DOTNET_PROCESSOR_COUNT={processors}", .. command, "dev"],
            };
            string[] configs = [.. options["--set"]];
            string[] security = loads.Key ? ["--secure"] : [];
            await side.UpAsync(Nodes, configs, ["--script", "--timeout", "300", .. security]);
            await prepare(side);
            foreach (string name in loads.Distinct())
            {
                CoreLoad load = new(name, side);
                await load.StartAsync();
                await load.RunAsync(TimeSpan.FromSeconds(Number("--warmup", 5)));
                await measure(name, side, load);
                await load.StopAsync();
                if (name != loads.Last())
                {
                    await side.DeleteTopicAsync(name);
                }
            }

            await side.DownAsync();
        }
    }

    private int Number(string name, int otherwise) => Parse(options[name].LastOrDefault($"{otherwise}"));
}
