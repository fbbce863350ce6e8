using System.Diagnostics;

namespace KRaftSharp.Benchmarks.Counts;

/// <summary>The process of one node, and its counter.</summary>
internal sealed class CountedNode : IDisposable
{
    private readonly Process _process;
    private readonly string _log;

    /// <param name="config">The node's server.properties. Its server log goes beside that file.</param>
    public CountedNode(string binary, string config, ICounter counter)
    {
        (_log, Counter) = (Path.ChangeExtension(config, "log"), counter);
        const string Script = """
            exec >"$0" 2>&1; "$1" storage format -t Y291bnRlZC1jbHVzdGVyLg -c "$2" && shift 2 && exec "$@"
            """;
        ProcessStartInfo start = new(
            "sh", ["-c", Script, _log, binary, config, .. counter.Command, binary, "server", "-c", config]);

        // Valgrind lacks the address space for a heap without a limit. The other two values would follow the machine.
        start.Environment["DOTNET_GCHeapHardLimit"] = $"{1 << 30:x}";
        start.Environment["DOTNET_GCgen0size"] = $"{4 << 20:x}";
        start.Environment["DOTNET_PROCESSOR_COUNT"] = "2";

        // Valgrind counts a string instruction once for each byte, although a processor moves many bytes at a time. So
        // memset and memcpy are told to use their vector loops.
        start.Environment["GLIBC_TUNABLES"] =
            "glibc.cpu.x86_rep_stosb_threshold=0x10000000:glibc.cpu.x86_rep_movsb_threshold=0x10000000";
        _process = Process.Start(start)!;
        Threads = new NodeThreads(_process.Id);
    }

    public ICounter Counter { get; }

    public NodeThreads Threads { get; }

    public async Task WaitUntilStartedAsync()
    {
        Stopwatch time = Stopwatch.StartNew();
        while (!Log().Contains("Kafka Server started", StringComparison.Ordinal))
        {
            if (_process.HasExited || time.Elapsed > ICounter.Patience)
            {
                throw new IOException($"a node has not started. Its log:\n{Log()}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100));
        }

        string Log() => File.Exists(_log) ? File.ReadAllText(_log) : "";
    }

    public Task<List<Count>> ReadAsync() => Counter.ReadAsync(Threads);

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        Threads.Dispose();
    }
}
