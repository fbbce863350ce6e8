using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication.Stalls;

/// <summary>Measures how long a log directory takes to flush one byte. Belongs to the strand of the
/// <see cref="DiskMonitor"/>.</summary>
/// <remarks>The flushes of records cannot be compared between brokers, because their sizes differ. A directory is
/// tested only while somebody asks for it, so a node with good disks makes no such flush.</remarks>
internal sealed class FlushTimer(StallServices services, Strand strand)
{
    private const string FileName = ".flush-time";

    // An older result is from before the present series of questions.
    private const int CurrentMs = 5000;

    private readonly Dictionary<string, Test> _tests = new(StringComparer.Ordinal);

    /// <summary>Starts a test unless one is running. Returns the time of the last test, or the age of the running one
    /// if that is longer. Returns null until there is a current result.</summary>
    public long? Measure(string directory)
    {
        if (!_tests.TryGetValue(directory, out Test? test))
        {
            test = new Test();
            _tests.Add(directory, test);
        }

        long nowMs = services.Time.MonotonicMs();
        if (test.StartMs is { } startMs)
        {
            return test.TookMs is { } tookMs ? Math.Max(tookMs, nowMs - startMs) : null;
        }

        if (nowMs - test.EndMs > CurrentMs)
        {
            test.TookMs = null;
        }

        test.StartMs = nowMs;
        services.Spawn(() => RunAsync($"{directory}/{FileName}", test).OwnedBy(services.OnFatalError));
        return test.TookMs;
    }

    private async Task RunAsync(string path, Test test)
    {
        long? tookMs = await TimeFlushAsync(path);
        strand.Post(() =>
        {
            test.StartMs = null;
            test.TookMs = tookMs;
            test.EndMs = services.Time.MonotonicMs();
        });
    }

    /// <summary>Returns null after an error, which the next write of a log gets too, and reports.</summary>
    private async Task<long?> TimeFlushAsync(string path)
    {
        try
        {
            using ScratchFile scratch = new(services.Storage, path);
            scratch.Append([0]);
            TimeSpan took = await ScratchFile.TimeFlushAsync(services.Storage, [scratch], services.Time);
            return (long)took.TotalMilliseconds;
        }
        catch (StorageException)
        {
            return null;
        }
    }

    private sealed class Test
    {
        /// <summary>Null while no test is running.</summary>
        public long? StartMs { get; set; }

        public long? TookMs { get; set; }

        public long EndMs { get; set; }
    }
}
