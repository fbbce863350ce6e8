using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication;

/// <summary>Periodic maintenance: checkpoints, resume points, retention and ISR checks.</summary>
/// <remarks>Each job runs on the thread of its timer, so one that waits for a disk delays no other.</remarks>
internal sealed class LogMaintenance : IDisposable
{
    private readonly ReplicaManagerServices _services;
    private readonly Func<IEnumerable<Partition>> _partitions;
    private readonly List<ITimer> _timers = [];
    private readonly ResumePoints _resumePoints = new();
    private readonly Dictionary<string, Task> _retentionByDisk = [];
    private readonly Dictionary<string, Task> _sizeLimitsByDisk = [];

    /// <param name="retry">Tries again to create the replicas that could not have their folder. It runs with each
    /// checkpoint.</param>
    /// <param name="expireCuts">Applies retention to the records that truncations have set aside. It runs with each
    /// check of the retention.</param>
    public LogMaintenance(
        ReplicaManagerServices settings, Func<IEnumerable<Partition>> partitions, Action retry, Action expireCuts)
    {
        _services = settings;
        _partitions = partitions;
        ReplicationOptions options = settings.Options;
        Every(options.CheckpointIntervalMs, Checkpoint + retry + SaveResumePoints);
        Every(options.RetentionCheckIntervalMs, ApplyRetention + expireCuts);
        Every(options.SizeCheckIntervalMs, ApplySizeLimits);
        Every(options.ProducerIdCheckIntervalMs, ExpireProducers);
        Every(Math.Max(1, options.ReplicaLagTimeMaxMs / 2), CheckReplicas);
    }

    public void Dispose() => _timers.ForEach(static timer => timer.Dispose());

    private void Every(long intervalMs, Action action)
    {
        if (intervalMs > int.MaxValue)
        {
            // An interval this long disables the task, and could overflow the timer.
            return;
        }

        TimeSpan interval = TimeSpan.FromMilliseconds(Math.Max(intervalMs, 1));
        bool isRunning = false;
        _timers.Add(_services.Time.CreateTimer(_ => RunUnlessRunning(), null, interval, interval));

        void RunUnlessRunning()
        {
            if (Interlocked.Exchange(ref isRunning, true))
            {
                return;
            }

            try
            {
                action();
            }
            catch (Exception error)
            {
                _services.OnStorageError(error);
            }

            Volatile.Write(ref isRunning, false);
        }
    }

    private void Checkpoint() => CheckpointAsync().OwnedBy(_services.OnStorageError);

    private async Task CheckpointAsync()
    {
        try
        {
            await _services.Logs.CheckpointAsync();
        }
        catch (StorageException error)
        {
            ReplicationLogMessages.CheckpointFailed(_services.Logger, error);
            _services.OnStorageError(error);
        }
    }

    private void SaveResumePoints() => _resumePoints.RunRound(
        from partition in _partitions()
        where partition.Log.UnsavedBytes > 0
        select new CleanerTarget(partition.Log, partition.Post));

    private void ApplyRetention() => ApplyRetention(_partitions(), _retentionByDisk);

    // Between two retention checks, a fast producer can write many times the size limit of its partition.
    private void ApplySizeLimits() => ApplyRetention(
        from partition in _partitions()
        let options = partition.Log.Options
        where options.LocalLimitBytes >= 0 && partition.Log.SizeBytes - options.RollBytes > options.LocalLimitBytes
        select partition,
        _sizeLimitsByDisk);

    /// <param name="running">The job's last run on each disk.</param>
    private void ApplyRetention(IEnumerable<Partition> partitions, Dictionary<string, Task> running)
    {
        foreach (IGrouping<string, Partition> disk in partitions.GroupBy(static one => one.LogDirectory))
        {
            if (running.GetValueOrDefault(disk.Key) is not { IsCompleted: false })
            {
                running[disk.Key] = ApplyRetentionAsync(disk);
                running[disk.Key].OwnedBy(_services.OnStorageError);
            }
        }
    }

    /// <summary>Applies retention to the logs of one disk. It takes one log at a time, because each deletion flushes
    /// the log's list of segments, and so holds a thread of the pool.</summary>
    private async Task ApplyRetentionAsync(IEnumerable<Partition> partitions)
    {
        foreach (Partition partition in partitions.TakeWhile(static one => !one.Services.Flushes.IsClosed))
        {
            PartitionLog log = partition.Log;
            log.ReadAges(_services.Time.ExpiryClockMs());
            partition.Post(() => log.ApplyRetention(
                _services.Time.ExpiryClockMs(), (first, last, reason) => BrokerLogMessages.RetentionDeleted(
                    _services.Logger, log.TopicPartition, "local offsets", first, last, reason)));
            await log.PendingRetention;
        }
    }

    // A producer's age comes from the timestamps of its records. So this job also forgets an active producer that
    // writes old timestamps. For that reason it has its own long interval, and does not run with the retention.
    private void ExpireProducers() => OnEach(log => log.RemoveExpiredProducers(_services.Time.ExpiryClockMs()));

    private void OnEach(Action<PartitionLog> action)
    {
        foreach (Partition partition in _partitions())
        {
            partition.Post(() => action(partition.Log));
        }
    }

    private void CheckReplicas()
    {
        foreach (Partition partition in _partitions())
        {
            partition.CheckReplicas();
        }
    }
}
