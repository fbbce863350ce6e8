using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Replication;

/// <summary>Periodic maintenance: checkpoints, resume points, retention, flushes and ISR checks.</summary>
internal sealed class LogMaintenance : IDisposable
{
    private readonly ReplicaManagerServices _services;
    private readonly Func<IEnumerable<Partition>> _partitions;
    private readonly List<ITimer> _timers = [];
    private readonly ResumePoints _resumePoints = new();
    private readonly Strand _strand;
    private bool _isWriting;

    /// <param name="retry">Runs with each checkpoint.</param>
    /// <param name="expireCuts">Runs with each check of the retention.</param>
    public LogMaintenance(
        ReplicaManagerServices settings, Func<IEnumerable<Partition>> partitions, Action retry, Action expireCuts)
    {
        _services = settings;
        _partitions = partitions;
        _strand = new Strand { OnFatalError = settings.OnStorageError };
        ReplicationOptions options = settings.Options;
        Every(options.CheckpointIntervalMs, Checkpoint + retry + SaveResumePoints);
        Every(options.RetentionCheckIntervalMs, ApplyRetention + expireCuts);
        Every(options.ProducerIdCheckIntervalMs, ExpireProducers);
        Every(options.FlushCheckIntervalMs, Flush);
        Every(Math.Max(1, options.ReplicaLagTimeMaxMs / 2), CheckReplicas);
    }

    public void Dispose() => _strand.Post(() =>
    {
        foreach (ITimer timer in _timers)
        {
            timer.Dispose();
        }
    });

    private void Every(long intervalMs, Action action)
    {
        if (intervalMs > int.MaxValue)
        {
            // An interval this long disables the task, and could overflow the timer.
            return;
        }

        TimeSpan interval = TimeSpan.FromMilliseconds(Math.Max(intervalMs, 1));
        _timers.Add(_services.Time.CreateTimer(_ => _strand.Post(action), null, interval, interval));
    }

    private void Checkpoint()
    {
        if (!_isWriting)
        {
            _isWriting = true;
            CheckpointAsync().OwnedBy(_services.OnStorageError);
        }
    }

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
        finally
        {
            _strand.Post(() => _isWriting = false);
        }
    }

    private void SaveResumePoints() => _resumePoints.RunRound(
        from partition in _partitions()
        where partition.Log.UnsavedBytes > 0
        select new CleanerTarget(partition.Log, partition.Post));

    private void ApplyRetention() => OnEach(log => log.ApplyRetention(
        _services.Time.ExpiryClockMs(), (first, last, reason) => BrokerLogMessages.RetentionDeleted(
            _services.Logger, log.TopicPartition, "local offsets", first, last, reason)));

    // This also forgets live producers whose records carry old timestamps, so it has its own, long interval.
    private void ExpireProducers() => OnEach(log => log.RemoveExpiredProducers(_services.Time.ExpiryClockMs()));

    private void Flush() => OnEach(log =>
    {
        // flush.ms counts from the last flush, whatever caused that.
        if (log.RecoveryPoint < log.LogEndOffset
            && _services.Time.WallClockMs() - log.LastFlushMs >= log.Options.FlushMs)
        {
            log.FlushAsync().AsTask().OwnedBy(_services.OnStorageError);
        }
    });

    private void OnEach(Action<PartitionLog> action)
    {
        foreach (Partition partition in _partitions())
        {
            partition.Post(() =>
            {
                try
                {
                    action(partition.Log);
                }
                catch (StorageException error)
                {
                    _services.OnStorageError(error);
                }
            });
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
