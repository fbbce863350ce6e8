using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Space;

/// <summary>Frees the blocks of one directory's deleted files in steps, with pauses. Thread-safe.</summary>
/// <remarks>While a disk frees a large file at once, the flushes of all other files wait. So the file loses its name at
/// once, but the pacer keeps it open, and shortens it by 8 MiB at a time. A segment of 1 GiB thus goes in 128 steps,
/// and other flushes pass between them. When the disk is short of space, files are freed at once. See
/// docs/internals/log.md.</remarks>
public sealed class DeletionPacer : IDisposable
{
    internal const long StepBytes = 8 << 20;

    private const int MaxPinned = 16;

    // The pause after a full step, beyond the time that the step took. A file system with a journal returns at once and
    // frees the blocks at its next commit, so that time alone is too short.
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(10);

    // Long enough for a fetch in flight. All later deletions wait meanwhile.
    private static readonly TimeSpan ReaderPatience = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly Queue<(PinnedFile File, long Since)> _pinned = new();
    private readonly Queue<Action> _waiting = new();
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private volatile bool _hasSpace;
    private bool _isRunning;
    private bool _isDisposed;

    private DeletionPacer(TimeProvider time)
    {
        _time = time;
        _timer = time.CreateTimer(_ => Run(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>While this is false, all deletions free their space at once, also those that have begun.</summary>
    internal bool HasSpace
    {
        get => _hasSpace;
        set => _hasSpace = value;
    }

    /// <summary>Returns null where deletions cannot be paced.</summary>
    public static DeletionPacer? For(IStorage storage, TimeProvider time) =>
        storage.IsRealDisk && FileStatus.IsSupported ? new DeletionPacer(time) : null;

    /// <summary>Drops the deletions that wait. Their files have names, which the next start finds.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            (_isDisposed, HasSpace) = (true, false);
            _waiting.Clear();
        }
    }

    /// <summary>Lists the files whose deletion would be paced: the one at a path, or those in a directory.</summary>
    internal string[] LargeFilesAt(string path) => HasSpace ? PinnedFile.LargeFilesAt(path) : [];

    /// <summary>Runs a call that takes a file's name away, and frees the file later.</summary>
    internal void Unlink(string path, Action unlink)
    {
        PinnedFile? file = HasSpace ? PinnedFile.TryOpen(path) : null;
        try
        {
            unlink();
            lock (_lock)
            {
                if (file is not null && _pinned.Count < MaxPinned && !_isDisposed)
                {
                    _pinned.Enqueue((file, _time.GetTimestamp()));
                    file = null;
                    Wake();
                }
            }
        }
        finally
        {
            file?.Dispose();
        }
    }

    /// <summary>Runs a deletion when the files of earlier ones are freed. That keeps the number of deleted but open
    /// files small, which matters because a killed process exits only after the system has freed them.</summary>
    internal void InTurn(Action deletion)
    {
        lock (_lock)
        {
            if (!_isDisposed)
            {
                _waiting.Enqueue(deletion);
                Wake();
            }
        }
    }

    private void Wake()
    {
        if (!_isRunning)
        {
            _isRunning = true;
            _timer.Change(TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        }
    }

    private void Run()
    {
        while (Next() is { } step)
        {
            if (step() is { } pause)
            {
                _timer.Change(pause, Timeout.InfiniteTimeSpan);
                return;
            }
        }
    }

    /// <summary>Returns the next piece of work, which returns the pause after it.</summary>
    private Func<TimeSpan?>? Next()
    {
        lock (_lock)
        {
            if (_pinned.TryPeek(out (PinnedFile File, long Since) first))
            {
                return () => Shorten(first.File, first.Since);
            }

            _isRunning = _waiting.TryDequeue(out Action? deletion);
            return deletion is null ? null : () =>
            {
                deletion();
                return null;
            };
        }
    }

    private TimeSpan? Shorten(PinnedFile file, long since)
    {
        long start = _time.GetTimestamp();
        if (HasSpace && file.IsNameless)
        {
            if (file.MayHaveReaders)
            {
                // A reader that stays gets the file, and frees it with its close.
                return _time.GetElapsedTime(since) < ReaderPatience ? MinPause : Release(file);
            }

            if (file.Shorten(StepBytes) is > 0 and long freed)
            {
                // The disk is free for half of the time, and so a slow one gets longer pauses.
                return _time.GetElapsedTime(start) + (MinPause * freed / StepBytes);
            }
        }

        return Release(file);
    }

    private TimeSpan? Release(PinnedFile file)
    {
        file.Dispose();
        lock (_lock)
        {
            _pinned.Dequeue();
            return null;
        }
    }
}
