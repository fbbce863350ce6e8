using System.Collections.Concurrent;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Log.Segments;

/// <summary>Deletes files after a delay of at most 49 days, and repeats a deletion that fails. The next start deletes
/// any that remain at shutdown.</summary>
internal sealed class DelayedDeletion(IStorage storage, TimeProvider time, ConditionBoard? conditions) : IDisposable
{
    private const long RetryMs = 15_000;

    private static readonly ConditionKind Undeleted = new(
        "deletion-failing", "Files of deleted records stay on a disk",
        "Check the disk, and the permissions of the files and their directory.")
    {
        PatienceMs = RetryMs,
        ExplainedBy = [HealthCodes.OfflineDirs],
    };

    private ConcurrentDictionary<long, ITimer>? _timers; // most logs never delete anything
    private long _nextId;
    private volatile bool _isDisposed;

    /// <param name="paths">Files or directories. The first one names them all in a report.</param>
    public void Schedule(IReadOnlyList<string> paths, Action<IStorage, string> delete, long delayMs)
    {
        if (delayMs <= 0)
        {
            Run(paths, delete);
            return;
        }

        long id = Interlocked.Increment(ref _nextId);
        ITimer timer = time.CreateTimer(
            _ => Fire(id, paths, delete), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        ConcurrentDictionary<long, ITimer> timers = Volatile.Read(ref _timers)
            ?? Interlocked.CompareExchange(ref _timers, new ConcurrentDictionary<long, ITimer>(), null) ?? _timers;
        timers[id] = timer;
        timer.Change(TimeExtensions.TimerDelay(delayMs), Timeout.InfiniteTimeSpan);
    }

    public void Dispose()
    {
        _isDisposed = true;
        foreach (ITimer timer in _timers?.Values ?? [])
        {
            timer.Dispose();
        }

        _timers?.Clear();
    }

    private void Fire(long id, IReadOnlyList<string> paths, Action<IStorage, string> delete)
    {
        if (_timers!.TryRemove(id, out ITimer? timer))
        {
            timer.Dispose();
        }

        if (!_isDisposed)
        {
            Run(paths, delete);
        }
    }

    private void Run(IReadOnlyList<string> paths, Action<IStorage, string> delete) =>
        storage.DeleteAtLeisure(paths, () => DeleteNow(paths, delete));

    private void DeleteNow(IReadOnlyList<string> paths, Action<IStorage, string> delete)
    {
        string path = paths[0];
        try
        {
            foreach (string each in paths)
            {
                delete(storage, each);
            }

            conditions?.Clear(Undeleted, path);
        }
        catch (StorageException error)
        {
            conditions?.Raise(
                Undeleted, path, new($"Cannot delete {path}: {error.Message}") { IsGone = () => _isDisposed });
            if (!_isDisposed)
            {
                Schedule(paths, delete, RetryMs);
            }
        }
    }
}
