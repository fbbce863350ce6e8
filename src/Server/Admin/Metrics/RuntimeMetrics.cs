using System.Diagnostics;
using System.IO.Enumeration;

namespace KRaftSharp.Server.Admin.Metrics;

/// <summary>Metrics of the process and the .NET runtime.</summary>
internal sealed class RuntimeMetrics : IMetricsSource
{
    private static readonly double StartedAt = ReadStart();

    public void Write(MetricsSink sink)
    {
        sink.Counter(
            "process_cpu_seconds_total", "CPU time of this process.", Environment.CpuUsage.TotalTime.TotalSeconds);
        sink.Gauge("process_resident_memory_bytes", "Resident memory of this process.", Environment.WorkingSet);
        sink.Gauge(
            "process_start_time_seconds", "The process start time in seconds since the Unix epoch.", StartedAt);
        sink.Counter("dotnet_gc_heap_total_allocated_bytes_total", "Bytes allocated so far.",
            GC.GetTotalAllocatedBytes());
        sink.Gauge("dotnet_gc_last_collection_heap_size_bytes", "The managed heap after the last collection.",
            GC.GetGCMemoryInfo().HeapSizeBytes);
        MetricFamily collections =
            sink.Begin("dotnet_gc_collections_total", "counter", "Garbage collections.", "generation");
        for (int generation = 0; generation <= GC.MaxGeneration; generation++)
        {
            collections.Add(GC.CollectionCount(generation), $"gen{generation}");
        }

        sink.Counter("dotnet_gc_pause_time_seconds_total", "Total garbage collection pause time.",
            GC.GetTotalPauseDuration().TotalSeconds);
        sink.Gauge("dotnet_thread_pool_threads", "Thread pool threads.", ThreadPool.ThreadCount);
        sink.Gauge("dotnet_thread_pool_queue_length", "Queued work items.", ThreadPool.PendingWorkItemCount);
        sink.Counter("dotnet_monitor_lock_contentions_total", "Contended lock acquisitions.",
            Monitor.LockContentionCount);
        sink.Gauge("process_open_fds", "Open file descriptors or handles.", CountOpenFiles());
        sink.Gauge("process_max_fds", "The limit of open files.", ProcFiles.Number("limits", "Max open files"));
        sink.Gauge("kafka_server_kafkaserver_linux_disk_read_bytes", "Bytes that this process has read from disks.",
            ProcFiles.Number("io", "\nread_bytes:"));
        sink.Gauge("kafka_server_kafkaserver_linux_disk_write_bytes", "Bytes that this process has written to disks.",
            ProcFiles.Number("io", "\nwrite_bytes:"));
    }

    private static int? CountOpenFiles()
    {
        if (OperatingSystem.IsWindows())
        {
            using Process process = Process.GetCurrentProcess();
            return process.HandleCount;
        }

        try
        {
            // On Linux, list fdinfo. The entries of /proc/self/fd are links, which would cost a system call each.
            return new FileSystemEnumerable<bool>(
                OperatingSystem.IsLinux() ? "/proc/self/fdinfo" : "/dev/fd", static (ref _) => true,
                new EnumerationOptions { AttributesToSkip = 0 }).Count();
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static double ReadStart()
    {
        using Process process = Process.GetCurrentProcess();
        return new DateTimeOffset(process.StartTime.ToUniversalTime()).ToUnixTimeMilliseconds() / 1000.0;
    }
}
