using System.Diagnostics.CodeAnalysis;
using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Log.Storage;

/// <summary>A file of the operating system, read and written at explicit positions.</summary>
/// <remarks><see cref="OpenFiles"/> may close an idle file. The next use reopens it.</remarks>
internal sealed class DiskFile : IStorageFile, IOsFile
{
    private const int Closed = -1;

    private readonly OpenFiles _files;
    private readonly FileAccess _access;
    private readonly Lock _flushing = new();
    private SafeFileHandle? _handle;
    private StorageException? _flushError;
    private volatile bool _isDirty;
    private int _users;
    private bool _wasUsed = true;
    private volatile bool _isDisposed;

    public DiskFile(string path, FileMode mode, FileAccess access, OpenFiles files, bool isClosed = false)
    {
        Path = path;
        CurrentPath = path;
        _access = access;
        _files = files;
        (_handle, _users) = isClosed ? (null, Closed) : (OpenHandle(path, mode, access), 0);
        files.Register(this, isClosed);
    }

    /// <summary>The path at the time of opening.</summary>
    public string Path { get; }

    /// <summary>The current path, or null after deletion or replacement. <see cref="OpenFiles"/> owns this and the next
    /// two properties.</summary>
    internal string? CurrentPath { get; set; }

    internal DiskFile? NextAtPath { get; set; }

    /// <summary>The index in the list of closable open files, or -1.</summary>
    internal int OpenIndex { get; set; } = -1;

    /// <inheritdoc cref="SharedSync.VolumeOf"/>
    internal long? Volume => field ??= Use(static (handle, _) => SharedSync.VolumeOf(handle), 0);

    public long Length => Use(static (handle, _) => RandomAccess.GetLength(handle), 0);

    public long WrittenMs =>
        Use(static (handle, _) => new DateTimeOffset(File.GetLastWriteTimeUtc(handle)).ToUnixTimeMilliseconds(), 0);

    public int Read(Span<byte> target, long position)
    {
        using DiskCall call = new();
        SafeFileHandle handle = Hold();
        try
        {
            int total = 0;
            while (total < target.Length)
            {
                int count = RandomAccess.Read(handle, target[total..], position + total);
                if (count == 0)
                {
                    break;
                }

                total += count;
            }

            return total;
        }
        catch (Exception error) when (DiskErrors.IsStorageError(error))
        {
            throw DiskErrors.Translate(error, Path);
        }
        finally
        {
            Release();
        }
    }

    public void Write(ReadOnlySpan<byte> bytes, long position)
    {
        using DiskCall call = new();
        SafeFileHandle handle = Hold();
        try
        {
            RandomAccess.Write(handle, bytes, position);
            _isDirty = true;
        }
        catch (Exception error) when (DiskErrors.IsStorageError(error))
        {
            throw DiskErrors.Translate(error, Path);
        }
        finally
        {
            Release();
        }
    }

    public void Write(IReadOnlyList<ReadOnlyMemory<byte>> buffers, long position)
    {
        using DiskCall call = new();
        SafeFileHandle handle = Hold();
        try
        {
            RandomAccess.Write(handle, buffers, position);
            _isDirty = true;
        }
        catch (Exception error) when (DiskErrors.IsStorageError(error))
        {
            throw DiskErrors.Translate(error, Path);
        }
        finally
        {
            Release();
        }
    }

    public void Truncate(long length) => Use(
        (handle, length) =>
        {
            RandomAccess.SetLength(handle, length);
            _isDirty = true;
            return length;
        },
        length);

    /// <remarks>The system reports a lost write to one fsync only, so the error is kept for all later ones.</remarks>
    public void Flush()
    {
        using DiskCall call = new();
        SafeFileHandle handle = Hold();
        try
        {
            Sync(handle);
        }
        finally
        {
            Release();
        }

        if (_flushError is { } error)
        {
            throw new StorageException(error.Kind, Path, error.InnerException);
        }
    }

    public ValueTask FlushAsync() => new(FlushThreads.Run(Flush));

    public void DropCache(long position) => Use(
        static (handle, position) =>
        {
            UncachedReads.Drop(handle, position);
            return 0;
        },
        position);

    /// <exception cref="StorageException">It was closed and cannot be opened again.</exception>
    public SafeFileHandle Hold()
    {
        while (true)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            int users = Volatile.Read(ref _users);
            if (users == Closed)
            {
                Reopen();
            }
            else if (Interlocked.CompareExchange(ref _users, users + 1, users) == users)
            {
                if (!_wasUsed)
                {
                    _wasUsed = true;
                }

                return _handle!;
            }
        }
    }

    public void Release() => Interlocked.Decrement(ref _users);

    public void Dispose()
    {
        if (!_isDisposed)
        {
            _isDisposed = true;
            _files.Unregister(this);
            _handle?.Dispose();
        }
    }

    /// <summary>Tests that the system has lost no write, without a flush. An error is kept as by <see cref="Flush"/>.
    /// </summary>
    internal bool HasNoWriteError() => Use(static (handle, file) => file.Sync(handle, DiskSync.CheckWrites), this);

    /// <summary>Like <see cref="Hold"/>, but returns false if the file is disposed or cannot be reopened.</summary>
    internal bool TryHold()
    {
        try
        {
            Hold();
            return true;
        }
        catch (Exception error) when (error is StorageException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Holds the file if it is open, not in use, and was not used since the last call.</summary>
    internal bool TryHoldIdle()
    {
        bool isIdle = !_wasUsed && Interlocked.CompareExchange(ref _users, 1, 0) == 0;
        _wasUsed = false;
        return isIdle;
    }

    /// <summary>Flushes a held file that has unflushed writes. The next <see cref="Flush"/> reports an error.</summary>
    internal void FlushIfDirty()
    {
        try
        {
            if (_isDirty)
            {
                Sync(_handle!);
            }
        }
        catch (ObjectDisposedException)
        {
            // The owner has closed the file.
        }
    }

    /// <summary>Ends the caller's hold, and hands over the handle unless the file is in use or dirty again.</summary>
    internal bool TrySuspend([NotNullWhen(true)] out SafeFileHandle? handle)
    {
        handle = null;
        if (Interlocked.CompareExchange(ref _users, Closed, 1) != 1)
        {
            Release();
            return false;
        }

        if (_isDirty)
        {
            Volatile.Write(ref _users, 0);
            return false;
        }

        handle = _handle!;
        _handle = null;
        return true;
    }

    /// <summary>Installs a new handle. Returns false if the file is already open or disposed.</summary>
    internal bool TryResume(SafeFileHandle handle)
    {
        if (_isDisposed || Volatile.Read(ref _users) != Closed)
        {
            return false;
        }

        _handle = handle;
        Volatile.Write(ref _users, 0);
        return true;
    }

    private void Sync(SafeFileHandle handle) => Sync(handle, held =>
    {
        _isDirty = false;
        DiskSync.Flush(held);
    });

    private bool Sync(SafeFileHandle handle, Action<SafeFileHandle> call)
    {
        lock (_flushing)
        {
            try
            {
                call(handle);
            }
            catch (Exception error) when (DiskErrors.IsStorageError(error))
            {
                _flushError ??= DiskErrors.Translate(error, Path);
            }

            return _flushError is null;
        }
    }

    private void Reopen()
    {
        string path = CurrentPath!;
        try
        {
            SafeFileHandle handle = OpenAgain(path);
            if (!_files.TryReopen(this, path, handle))
            {
                handle.Dispose();
            }
        }
        catch (Exception error) when (DiskErrors.IsStorageError(error))
        {
            // A concurrent rename opens the file first, so the error matters only if it is still closed.
            if (Volatile.Read(ref _users) == Closed)
            {
                throw DiskErrors.Translate(error, path);
            }
        }
    }

    /// <summary>Brings a segment that someone has removed back as an empty file. Its readers then find damage, which is
    /// repaired. An error would take the whole directory offline.</summary>
    private SafeFileHandle OpenAgain(string path)
    {
        try
        {
            return OpenHandle(path, FileMode.Open, _access);
        }
        catch (FileNotFoundException) when (_access == FileAccess.ReadWrite && !_isDisposed
            && Volatile.Read(ref _users) == Closed && path == CurrentPath
            && path.EndsWith(SegmentFiles.Log, StringComparison.Ordinal))
        {
            return OpenHandle(path, FileMode.OpenOrCreate, _access);
        }
    }

    internal TResult Use<T, TResult>(Func<SafeFileHandle, T, TResult> use, T argument)
    {
        using DiskCall call = new();
        SafeFileHandle handle = Hold();
        try
        {
            return use(handle, argument);
        }
        catch (Exception error) when (DiskErrors.IsStorageError(error))
        {
            throw DiskErrors.Translate(error, Path);
        }
        finally
        {
            Release();
        }
    }

    internal static SafeFileHandle OpenHandle(string path, FileMode mode, FileAccess access)
    {
        // FileMode.Create truncates even a new file, and ext4 then starts to write the file out when it is closed.
        FileMode used = mode == FileMode.Create && !File.Exists(path) ? FileMode.OpenOrCreate : mode;
        return BusyFiles.Retry(() => File.OpenHandle(path, used, access, FileShare.ReadWrite | FileShare.Delete));
    }
}
