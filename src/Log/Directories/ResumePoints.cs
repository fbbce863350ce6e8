using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Producers;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Directories;

/// <summary>Decides when a log saves a resume point: a flush that also writes the indexes and a producer snapshot. A
/// start after a crash reads only the records after the last such point.</summary>
/// <remarks>A point costs up to four flushes. So a log with few new records waits until the system has written them
/// anyway, and a disk saves one point at a time, the most valuable first. A point also writes all producers of the log:
/// 330 KB for 7,200 of them, even after one record of 70 bytes. So a log gets a point only when its new records are
/// larger than that snapshot. Until then it is only flushed when it becomes idle. Called on one strand.</remarks>
public sealed class ResumePoints
{
    internal const long UrgentBytes = 64 << 20;
    internal const long WorthwhileBytes = 4 << 20;
    internal const int WaitingRounds = 6;
    internal const int MaxPerRound = 32;

    private readonly Dictionary<string, Task> _savingByDisk = [];
    private Dictionary<PartitionLog, (long Bytes, int Rounds)> _unsaved = [];

    /// <summary>Starts to save the logs that are due. A round comes with each checkpoint, every five seconds.</summary>
    /// <param name="targets">At least the logs that have <see cref="PartitionLog.UnsavedBytes"/>.</param>
    public void RunRound(IEnumerable<CleanerTarget> targets)
    {
        Dictionary<PartitionLog, (long Bytes, int Rounds)> unsaved = [];
        List<CleanerTarget> due = [];
        foreach (CleanerTarget target in targets)
        {
            bool isWorthASnapshot = IsWorthASnapshot(target.Log);
            if (!isWorthASnapshot && target.Log.RecoveryPoint >= target.Log.LogEndOffset)
            {
                continue;
            }

            long bytes = target.Log.UnsavedBytes;
            (long before, int rounds) = _unsaved.GetValueOrDefault(target.Log);
            unsaved[target.Log] = (bytes, rounds + 1);
            bool isIdle = bytes > 0 && bytes == before;
            bool hasWaited = rounds + 1 >= WaitingRounds;
            if ((hasWaited && isIdle) || (isWorthASnapshot && bytes >= (hasWaited ? WorthwhileBytes : UrgentBytes)))
            {
                due.Add(target);
            }
        }

        _unsaved = unsaved;
        foreach (var disk in due.GroupBy(static target => LogManager.ParentOf(target.Log)))
        {
            Task saving = _savingByDisk.GetValueOrDefault(disk.Key, Task.CompletedTask);
            if (saving.IsCompleted)
            {
                saving.GetAwaiter().GetResult(); // a bug must not end the saving in silence
                List<CleanerTarget> chosen =
                    [.. disk.OrderByDescending(target => unsaved[target.Log].Bytes).Take(MaxPerRound)];
                chosen.ForEach(target => unsaved.Remove(target.Log));
                _savingByDisk[disk.Key] = SaveAsync(chosen);
            }
        }
    }

    // The exact size would take a pass over all producers on the log's strand. Any thread can read their number.
    private static bool IsWorthASnapshot(PartitionLog log) =>
        log.UnsavedBytes > ProducerSnapshotFile.MaxSizeOf(log.State.Producers.Count);

    private static async Task SaveAsync(List<CleanerTarget> targets)
    {
        foreach (CleanerTarget target in targets)
        {
            try
            {
                await await target.RunAsync(() =>
                    IsWorthASnapshot(target.Log) ? target.Log.SaveResumePointAsync() : target.Log.FlushIdleAsync());
            }
            catch (StorageException)
            {
                // The log is offline and has reported the failure.
            }
        }
    }
}
