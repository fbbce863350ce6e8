using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Directories;

/// <summary>Decides when a log saves a resume point, and so bounds what a start after a crash must read.</summary>
/// <remarks>A point costs up to four flushes. So a log with few new records waits until the system has written them
/// anyway, and a disk saves one point at a time, the most valuable first. Called on one strand.</remarks>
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
            long bytes = target.Log.UnsavedBytes;
            (long before, int rounds) = _unsaved.GetValueOrDefault(target.Log);
            unsaved[target.Log] = (bytes, rounds + 1);
            bool isIdle = bytes > 0 && bytes == before;
            if (bytes >= UrgentBytes || (rounds + 1 >= WaitingRounds && (isIdle || bytes >= WorthwhileBytes)))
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

    private static async Task SaveAsync(List<CleanerTarget> targets)
    {
        foreach (CleanerTarget target in targets)
        {
            try
            {
                await await target.RunAsync(target.Log.SaveResumePointAsync);
            }
            catch (StorageException)
            {
                // The log is offline and has reported the failure.
            }
        }
    }
}
