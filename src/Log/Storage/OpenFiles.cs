using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Log.Storage;

/// <summary>Limits the number of open file descriptors by closing idle files and reopening them on demand.</summary>
/// <remarks>
/// A node with 100,000 partitions needs no higher limit than one with ten. Renames are tracked, and a deleted or
/// replaced file stays open for its users. A file is flushed before it is closed, because Linux may forget a failed
/// write-back of a file that no process has open. Thread-safe. No lock is held while a file is opened, flushed or
/// closed.
/// </remarks>
/// <param name="maxWithSockets">The limit for files and sockets together.</param>
internal sealed class OpenFiles(int maxOpen, int maxWithSockets)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, DiskFile> _byPath = new(StringComparer.Ordinal);
    private readonly List<DiskFile> _open = [];
    private int _hand;
    private int _sockets;

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _open.Count;
            }
        }
    }

    /// <summary>Counts a socket, and closes a file for it if needed. Files keep a quarter of their limit.</summary>
    public bool TryAddSocket()
    {
        if (Interlocked.Increment(ref _sockets) > maxWithSockets - (maxOpen / 4))
        {
            RemoveSocket();
            return false;
        }

        CloseExcess(opened: null);
        return true;
    }

    public void RemoveSocket() => Interlocked.Decrement(ref _sockets);

    /// <summary>Starts tracking a file.</summary>
    public void Register(DiskFile file, bool isClosed)
    {
        lock (_gate)
        {
            Link(file);
            if (isClosed)
            {
                return;
            }

            Admit(file);
        }

        CloseExcess(file);
    }

    /// <summary>Installs a reopened handle. Returns false if another thread reopened or renamed the file
    /// first.</summary>
    /// <param name="path">The path that the handle was opened with.</param>
    public bool TryReopen(DiskFile file, string path, SafeFileHandle handle)
    {
        lock (_gate)
        {
            if (!ReferenceEquals(file.CurrentPath, path) || !file.TryResume(handle))
            {
                return false;
            }

            Admit(file);
        }

        CloseExcess(file);
        return true;
    }

    public void Unregister(DiskFile file)
    {
        lock (_gate)
        {
            Unlink(file);
            Remove(file);
        }
    }

    /// <summary>Keeps the file at a path open for its users before it is replaced or deleted. Returns false if
    /// it has none.</summary>
    public bool Detach(string path) => Rename([(path, null)], static _ => { });

    /// <summary>Runs a rename and updates the paths of the tracked files. Passes and returns true if there are any.
    /// </summary>
    public bool Rename(IReadOnlyList<(string From, string? To)> names, Action<bool> rename)
    {
        List<(DiskFile File, string? To)> files = [];
        lock (_gate)
        {
            foreach ((string from, string? to) in names)
            {
                for (DiskFile? file = _byPath.GetValueOrDefault(from); file is not null; file = file.NextAtPath)
                {
                    files.Add((file, to));
                }
            }
        }

        // Hold the files open, so that no thread reopens them under the old name.
        files.RemoveAll(static moved => !moved.File.TryHold());
        try
        {
            rename(files.Count > 0);
            lock (_gate)
            {
                files.ForEach(moved => Renamed(moved.File, moved.To));
            }

            return files.Count > 0;
        }
        finally
        {
            files.ForEach(static moved => moved.File.Release());
        }
    }

    private void Renamed(DiskFile file, string? to)
    {
        Unlink(file);
        file.CurrentPath = to;
        Link(file);
        if (to is null)
        {
            Remove(file); // cannot be reopened, so it stays open until its owner closes it
        }
    }

    private void Link(DiskFile file)
    {
        if (file.CurrentPath is { } path)
        {
            file.NextAtPath = _byPath.GetValueOrDefault(path);
            _byPath[path] = file;
        }
    }

    private void Unlink(DiskFile file)
    {
        if (file.CurrentPath is not { } path || !_byPath.TryGetValue(path, out DiskFile? first))
        {
            return;
        }

        if (first == file)
        {
            if (file.NextAtPath is { } next)
            {
                _byPath[path] = next;
            }
            else
            {
                _byPath.Remove(path);
            }
        }
        else
        {
            while (first is not null && first.NextAtPath != file)
            {
                first = first.NextAtPath;
            }

            first?.NextAtPath = file.NextAtPath;
        }

        file.NextAtPath = null;
    }

    private void Admit(DiskFile file)
    {
        file.OpenIndex = _open.Count;
        _open.Add(file);
    }

    private void CloseExcess(DiskFile? opened)
    {
        while (HoldIdle(opened) is { } file)
        {
            file.FlushIfDirty();
            SafeFileHandle? handle;
            lock (_gate)
            {
                if (file.OpenIndex < 0)
                {
                    file.Release(); // deleted during the flush: it could not be opened again
                    continue;
                }

                if (!file.TrySuspend(out handle))
                {
                    continue;
                }

                Remove(file);
            }

            handle.Dispose();
        }
    }

    /// <summary>Picks a file to close with the clock algorithm; null within the limit or when all are in use.</summary>
    private DiskFile? HoldIdle(DiskFile? except)
    {
        lock (_gate)
        {
            for (int i = 0; _open.Count > Math.Min(maxOpen, maxWithSockets - _sockets) && i < 2 * _open.Count; i++)
            {
                _hand = (_hand + 1) % _open.Count;
                if (_open[_hand] != except && _open[_hand].TryHoldIdle())
                {
                    return _open[_hand];
                }
            }

            return null;
        }
    }

    private void Remove(DiskFile file)
    {
        if (file.OpenIndex >= 0)
        {
            DiskFile last = _open[^1];
            _open[file.OpenIndex] = last;
            last.OpenIndex = file.OpenIndex;
            _open.RemoveAt(_open.Count - 1);
            file.OpenIndex = -1;
        }
    }
}
