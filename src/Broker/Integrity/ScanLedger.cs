using KRaftSharp.Log.Directories;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Broker.Integrity;

/// <summary>Keeps what a broker's scans have done and found. Thread-safe.</summary>
internal sealed partial class ScanLedger
{
    private readonly ScanServices _services;
    private readonly Lock _gate = new();
    private readonly Lock _writing = new();
    private readonly HashSet<TopicPartition> _damaged = [];
    private volatile ScanStatus _status = new();
    private volatile ScanCheckpoint _checkpoint = new(0, 0);

    public ScanLedger(ScanServices services)
    {
        _services = services;
        InFirstDirectory(path => _checkpoint = ScanCheckpoint.TryRead(services.Storage, path) ?? _checkpoint);
    }

    public ScanStatus Status => _status with
    {
        CompletedMs = _checkpoint.CompletedMs is > 0 and var ms ? ms : null,
        RepairedLogs = _services.Logs.RepairedCount,
    };

    public ScanCheckpoint Checkpoint => _checkpoint;

    public void AddBytes(int bytes) => Update(status => status with { ScannedBytes = status.ScannedBytes + bytes });

    public void SetProgress(double? part) => Update(status => status with { Progress = part });

    public void Add(Finding finding)
    {
        switch (finding.Kind)
        {
            case FindingKind.Damaged:
                // The partition's log reports its damage itself, so nothing is logged here. Each scan finds the damage
                // again until it is repaired, so each partition is counted only once.
                Update(status =>
                    _damaged.Add(finding.Partition) ? status with { DamagedLogs = status.DamagedLogs + 1 } : status);
                break;
            case FindingKind.Rebuilt:
                LogRebuilt(_services.Logger, finding.Description);
                Update(status => status with { RebuiltIndexes = status.RebuiltIndexes + 1 });
                break;
            default:
                LogUnverified(_services.Logger, finding.Partition, finding.Description);
                Update(status => status with { Failure = finding.Description });
                break;
        }
    }

    /// <summary>Notes that a log has no known damage, so that later damage counts as new.</summary>
    public void ForgetDamage(TopicPartition partition)
    {
        lock (_gate)
        {
            _damaged.Remove(partition);
        }
    }

    /// <summary>Notes that a scan has checked all logs.</summary>
    public void Complete()
    {
        Update(static status => status with { Failure = null });
        Save(checkpoint => checkpoint with { CompletedMs = _services.Time.WallClockMs() });
    }

    public void Save(Func<ScanCheckpoint, ScanCheckpoint> change)
    {
        lock (_writing)
        {
            _checkpoint = change(_checkpoint);
            InFirstDirectory(path => _checkpoint.Write(_services.Storage, path));
        }
    }

    private void Update(Func<ScanStatus, ScanStatus> change)
    {
        lock (_gate)
        {
            _status = change(_status);
        }
    }

    private void InFirstDirectory(Action<string> use)
    {
        try
        {
            if (_services.Logs.Directories.FirstOrDefault(static one => one.IsOnline) is LogDirectory directory)
            {
                use(directory.Path);
            }
        }
        catch (StorageException)
        {
            // The error is ignored, because without its checkpoint file a scan only starts from the beginning. The
            // partitions' logs report a disk that is full or has failed.
        }
    }

    [LoggerMessage(4560, LogLevel.Warning, "{Description} No records were lost. Check the disk.")]
    private static partial void LogRebuilt(ILogger logger, string description);

    [LoggerMessage(4561, LogLevel.Warning, "{Partition}: scrubbing has left out a file: {Cause}")]
    private static partial void LogUnverified(ILogger logger, TopicPartition partition, string cause);
}
