using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log.Cleaning;

/// <summary>Compacts a node's logs with cleanup.policy=compact, the dirtiest first.</summary>
/// <remarks>Each of log.cleaner.threads is a loop that works in slices (see <see cref="SlicePacer"/>) and sleeps for
/// log.cleaner.backoff.ms when idle. Only one loop cleans a log at a time. Thread-safe.</remarks>
public sealed class LogCleaner
{
    private readonly LogCleanerServices _services;
    private readonly Lock _lock = new();
    private readonly List<Worker> _workers = [];
    private readonly HashSet<PartitionLog> _inProgress = [];
    private readonly HashSet<PartitionLog> _uncleanable = [];
    private CleanerOptions _options;
    private bool _isStopped;

    public LogCleaner(LogCleanerServices services)
    {
        _services = services;
        _options = services.Options;
    }

    public CleanerOptions Options => Volatile.Read(ref _options);

    /// <summary>Starts the loops.</summary>
    public void Start() => Reconfigure(Options);

    /// <summary>Applies new options: the rate limit immediately, the others from each loop's next cleaning.</summary>
    public void Reconfigure(CleanerOptions options)
    {
        List<Worker> woken;
        lock (_lock)
        {
            if (_isStopped)
            {
                return;
            }

            Volatile.Write(ref _options, options);
            for (int i = 0; i < WorkerCount(options); i++)
            {
                if (!_workers.Exists(worker => worker.Index == i))
                {
                    _workers.Add(new Worker(i, new SlicePacer(_services.Time)));
                }
            }

            woken = [.. _workers];
        }

        foreach (Worker worker in woken)
        {
            worker.Pacer.MaxBytesPerSecond = options.MaxBytesPerSecond / Math.Max(1, options.Threads);
            if (worker.TryStart())
            {
                worker.Loop = RunAsync(worker);
            }
            else
            {
                worker.Pacer.Wake();
            }
        }
    }

    /// <summary>Aborts all cleanings. Completes when no loop accesses a log any more.</summary>
    public async Task StopAsync()
    {
        List<Worker> workers;
        lock (_lock)
        {
            _isStopped = true;
            workers = [.. _workers];
        }

        workers.ForEach(static worker => worker.Pacer.Stop());
        await Task.WhenAll(workers.Select(static worker => worker.Loop));
        workers.ForEach(static worker => worker.Pacer.Dispose());
    }

    private static int WorkerCount(CleanerOptions options) => options.IsEnabled ? options.Threads : 0;

    private async Task RunAsync(Worker worker)
    {
        // Leave the caller's thread.
        await worker.Pacer.WaitAsync(TimeSpan.Zero);
        var map = new KeyOffsetMap(_services.HashSecret);
        while (!worker.Pacer.IsStopped && !TryLeave(worker))
        {
            CleanerOptions options = Options;
            if (Choose() is { } target && await CleanAsync(target, map, worker.Pacer, options))
            {
                await worker.Pacer.NextSliceAsync(0);
            }
            else
            {
                map.Release();
                await worker.Pacer.WaitAsync(TimeExtensions.TimerDelay(options.BackoffMs));
            }
        }

        worker.Pacer.Dispose();
    }

    /// <summary>Removes the worker and returns true if it exceeds the configured thread count.</summary>
    private bool TryLeave(Worker worker)
    {
        lock (_lock)
        {
            return worker.Index >= WorkerCount(_options) && _workers.Remove(worker);
        }
    }

    /// <summary>Claims the dirtiest log that is due and not being cleaned.</summary>
    private CleanerTarget? Choose()
    {
        long nowMs = _services.Time.ExpiryClockMs();
        CleanerTarget? best = null;
        double bestRatio = -1;
        lock (_lock)
        {
            foreach (CleanerTarget target in _services.Targets())
            {
                PartitionLog log = target.Log;
                if (!log.Options.IsCompacted || log.IsOffline || log.IsClosed
                    || _inProgress.Contains(log) || _uncleanable.Contains(log) || !target.HasRoom())
                {
                    continue;
                }

                // In a merged segment, readers would take a hole for a gap. And a repair would have to start again.
                if (log.Damage.Any(static range => range.Kind != DamageKind.LostEnd))
                {
                    continue;
                }

                CleanableRange range = log.MeasureCleanable(nowMs);
                if (range.DirtyRatio > bestRatio && range.IsDue(log.Options.MinCleanableDirtyRatio))
                {
                    best = target;
                    bestRatio = range.DirtyRatio;
                }
            }

            if (best is not null)
            {
                _inProgress.Add(best.Log);
            }
        }

        return best;
    }

    /// <summary>Returns true if the cleaning completed.</summary>
    private async Task<bool> CleanAsync(
        CleanerTarget target, KeyOffsetMap map, SlicePacer pacer, CleanerOptions options)
    {
        PartitionLog log = target.Log;
        try
        {
            var cleaning = new LogCleaning(target, map, pacer, _services.Time, CleanerBuffers.Of(options));
            if (await cleaning.RunAsync())
            {
                Finish(log, cleaning.Stats);
                return true;
            }
        }
        catch (UncleanableLogException error)
        {
            lock (_lock)
            {
                _uncleanable.Add(log);
            }

            _services.Uncleanable?.Invoke(log, error.Message);
        }
        catch (StorageException error)
        {
            log.GoOffline(error);
        }
        finally
        {
            lock (_lock)
            {
                _inProgress.Remove(log);
            }
        }

        return false;
    }

    private void Finish(PartitionLog log, CleaningStats stats)
    {
        try
        {
            lock (_lock)
            {
                _services.WriteCheckpoint(log);
            }
        }
        catch (StorageException error)
        {
            _services.Failed(error);
            return;
        }

        _services.Cleaned?.Invoke(stats);
    }

    private sealed class Worker(int index, SlicePacer pacer)
    {
        private int _starts;

        public int Index => index;

        public SlicePacer Pacer => pacer;

        public Task Loop { get; set; } = Task.CompletedTask;

        public bool TryStart() => Interlocked.Increment(ref _starts) == 1;
    }
}
