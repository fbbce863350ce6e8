using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log.Cleaning;

/// <summary>Compacts a node's logs with cleanup.policy=compact, the dirtiest first.</summary>
/// <remarks>
/// <para>A compacted log needs only the last record of each key. Its clean part was compacted before, and its dirty
/// part was written since. One <see cref="LogCleaning"/> makes two passes. The first reads the dirty part, and notes
/// the last offset of each key. The second rewrites the segments from the log start on, without the records that a
/// later offset replaces. So of a=1, b=2, a=3 at the offsets 0 to 2, the offsets 1 and 2 stay. No offset ever
/// changes.</para>
/// <para>The cleaner leaves alone the active segment, and all records that are not flushed or are beyond the last
/// stable offset. A tombstone, a record without a value, stays for delete.retention.ms after its first cleaning, so
/// that a slow reader still learns of the deletion. It stays longer while a replica needs it
/// (<see cref="IReplicaSet"/>).</para>
/// <para>Transactions add three rules. The records of an aborted transaction go at once. A marker stays while any batch
/// of its transaction remains, and then expires like a tombstone. A producer's last batch stays even if it is empty,
/// because it has the producer's sequence number. <see cref="BatchFilter"/> applies these rules.</para>
/// <para>Each of log.cleaner.threads is a loop that works in slices (see <see cref="SlicePacer"/>) and sleeps for
/// log.cleaner.backoff.ms when idle. Only one loop cleans a log at a time. Thread-safe. See
/// docs/internals/log.md.</para>
/// </remarks>
public sealed class LogCleaner
{
    private const long MaxPauseMs = 3_600_000;

    private static readonly ConditionKind Uncleanable = new(
        "compaction-failing", "The cleaner cannot compact a log, so that log keeps growing",
        "Run 'kraftsharp partitions verify' for the topic, and check the disk and the log.cleaner settings.")
    {
        PatienceMs = 0,
        ExplainedBy = [HealthCodes.DamagedLogs],
    };

    private readonly LogCleanerServices _services;
    private readonly Lock _lock = new();
    private readonly List<Worker> _workers = [];
    private readonly HashSet<PartitionLog> _inProgress = [];
    private readonly Dictionary<PartitionLog, Failure> _uncleanable = [];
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
            ForgetSettled();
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

    private static bool IsGone(PartitionLog log) => !log.Options.IsCompacted || log.IsOffline || log.IsClosed;

    private static bool NeedsCleaning(CleanerTarget target, CleanableRange range, long nowMs) =>
        HasRemovals(target, range, nowMs) || range.IsDue(target.Log.Options.MinCleanableDirtyRatio);

    /// <summary>True if a cleaning would remove tombstones or markers from the clean part.</summary>
    private static bool HasRemovals(CleanerTarget target, CleanableRange range, long nowMs)
    {
        LogState state = target.Log.State;
        if (state.NextExpiry is null && range.CleanBytes > 0)
        {
            // After a start, nobody knows if the clean part has tombstones. By this time they all have expired.
            state.NextExpiry = new RemovalLimit(
                range.FirstDirtyOffset, TimeExtensions.After(nowMs, state.Options.DeleteRetentionMs));
        }

        RemovalLimit removals = target.RemovalsAt(nowMs);
        return removals.Covers(state.HeldRemovals) || removals.Covers(state.NextExpiry);
    }

    /// <summary>Forgets the failures of logs that need no cleaning any more, as after a deletion of records.</summary>
    private void ForgetSettled()
    {
        long nowMs = _services.Time.ExpiryClockMs();
        List<PartitionLog> settled;
        lock (_lock)
        {
            settled =
            [
                .. _uncleanable.Keys.Where(log =>
                    IsGone(log) || !log.MeasureCleanable(nowMs).IsDue(log.Options.MinCleanableDirtyRatio)),
            ];
        }

        settled.ForEach(Forget);
    }

    private void Forget(PartitionLog log)
    {
        lock (_lock)
        {
            _uncleanable.Remove(log);
        }

        _services.Conditions.Clear(Uncleanable, log.TopicPartition);
    }

    /// <summary>Each attempt reads the log up to the bad batch, so the pauses grow.</summary>
    /// <param name="missingBytes">The room that ends the pause early.</param>
    private void Postpone(PartitionLog log, string reason, Exception? bug = null, long? missingBytes = null)
    {
        lock (_lock)
        {
            long pauseMs = Math.Clamp(2 * _uncleanable.GetValueOrDefault(log).PauseMs, 1000, MaxPauseMs);
            _uncleanable[log] = new(pauseMs, _services.Time.MonotonicMs() + pauseMs, missingBytes);
        }

        string name = $"{log.TopicPartition}";
        _services.Conditions.Raise(Uncleanable, name, new($"{name}: compaction failed: {reason}")
        {
            IsGone = () => IsGone(log),
            IsError = missingBytes is null,
            Remedy = missingBytes is null ? null : "Delete other data, or enlarge the disk. Compaction then resumes.",
            Error = bug,
        });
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
                if (IsGone(log) || log.State.IsMoving || _inProgress.Contains(log))
                {
                    continue;
                }

                // A damaged log is not cleaned. After a merge, readers would take lost records for a gap of the
                // compaction, and a running repair would have to start again.
                if (log.Damage.Any(static range => range.Kind != DamageKind.LostEnd))
                {
                    if (_uncleanable.ContainsKey(log))
                    {
                        _uncleanable[log] = new(0, long.MinValue, null); // The repair may remove the cause.
                    }

                    continue;
                }

                if (_uncleanable.TryGetValue(log, out Failure failed)
                    && _services.Time.MonotonicMs() < failed.RetryAtMs
                    && !(failed.MissingBytes is { } missing && log.HasRoom(missing)))
                {
                    continue;
                }

                CleanableRange range = log.MeasureCleanable(nowMs);
                if ((NeedsCleaning(target, range, nowMs) || log.IsRollOverdue(nowMs)) && range.DirtyRatio > bestRatio)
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

    /// <summary>Rolls a segment that is too old, and returns true if the log then needs no cleaning.</summary>
    /// <remarks>Normally an append rolls it. In a log that gets no more appends, the values that its last tombstones
    /// delete would stay permanently.</remarks>
    private async Task<bool> RollsOnlyAsync(CleanerTarget target)
    {
        PartitionLog log = target.Log;
        long nowMs = _services.Time.ExpiryClockMs();
        if (!log.IsRollOverdue(nowMs))
        {
            return false;
        }

        await await target.RunAsync(() => log.IsClosed ? Task.CompletedTask : log.RollAndFlushAsync());
        return !NeedsCleaning(target, log.MeasureCleanable(nowMs), nowMs);
    }

    /// <summary>Returns true if the cleaning completed, or the log only needed a roll.</summary>
    private async Task<bool> CleanAsync(
        CleanerTarget target, KeyOffsetMap map, SlicePacer pacer, CleanerOptions options)
    {
        PartitionLog log = target.Log;
        try
        {
            if (await RollsOnlyAsync(target))
            {
                return true;
            }

            var cleaning = new LogCleaning(target, map, pacer, _services.Time, CleanerBuffers.Of(options));
            if (await cleaning.RunAsync())
            {
                Forget(log);
                Finish(log, cleaning.Stats);
                return true;
            }

            if (cleaning.MissingBytes is { } bytes)
            {
                Postpone(log, $"the disk lacks free space for a cleaned segment of {bytes} bytes", missingBytes: bytes);
            }
        }
        catch (UncleanableLogException error)
        {
            Postpone(log, error.Message);
        }
        catch (StorageException error)
        {
            log.GoOffline(error);
        }
        catch (InvariantViolationException error)
        {
            _services.Failed(error);
        }
        catch (Exception error)
        {
            // For example, the memory lacks room for the offset map. The loop must live on for the other logs.
            Postpone(log, error.Message, error);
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

    private readonly record struct Failure(long PauseMs, long RetryAtMs, long? MissingBytes);

    private sealed class Worker(int index, SlicePacer pacer)
    {
        private int _starts;

        public int Index => index;

        public SlicePacer Pacer => pacer;

        public Task Loop { get; set; } = Task.CompletedTask;

        public bool TryStart() => Interlocked.Increment(ref _starts) == 1;
    }
}
