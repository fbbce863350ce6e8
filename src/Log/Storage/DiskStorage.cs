using Microsoft.Win32.SafeHandles;

namespace KRaftSharp.Log.Storage;

/// <summary>The operating system's file system.</summary>
public sealed class DiskStorage : IStorage
{
    private const string TemporarySuffix = ".tmp";
    private const string LockFile = ".lock";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    // For the runtime, short-lived files and the sockets that are not counted.
    private const int SpareDescriptors = 512;

    private readonly OpenFiles _files;

    /// <summary>Uses up to half of the descriptor limit for files.</summary>
    public DiskStorage()
    {
        int limit = DescriptorLimit.Raise();
        _files = new OpenFiles(limit / 2, limit - Math.Min(SpareDescriptors, limit / 3));
    }

    /// <param name="maxOpenFiles">The number of open files beyond which idle ones are closed.</param>
    internal DiskStorage(int maxOpenFiles, int maxWithSockets = int.MaxValue) =>
        _files = new OpenFiles(maxOpenFiles, maxWithSockets);

    public bool IsRealDisk => true;

    public int MinSharedFlushFiles => SharedSync.IsSupported ? SharedSync.MinFiles : int.MaxValue;

    internal int OpenFileCount => _files.Count;

    /// <summary>Makes room for a socket. Returns false if too few descriptors would be left for the logs.</summary>
    public bool TryAddSocket() => _files.TryAddSocket();

    public void RemoveSocket() => _files.RemoveSocket();

    public IStorageFile Open(string path, StorageOpenMode mode) => Guard(path, () =>
    {
        (FileMode fileMode, FileAccess access) = mode switch
        {
            StorageOpenMode.Existing or StorageOpenMode.AtFirstUse => (FileMode.Open, FileAccess.ReadWrite),
            StorageOpenMode.OpenOrCreate => (FileMode.OpenOrCreate, FileAccess.ReadWrite),
            StorageOpenMode.CreateOrTruncate => (FileMode.Create, FileAccess.ReadWrite),
            StorageOpenMode.Read => (FileMode.Open, FileAccess.Read),
            _ => throw new ArgumentOutOfRangeException(nameof(mode)),
        };
        return new DiskFile(path, fileMode, access, _files, isClosed: mode == StorageOpenMode.AtFirstUse);
    });

    public bool FileExists(string path) => File.Exists(path);

    public bool DirectoryExists(string path) => Directory.Exists(path);

    public string? LinkTarget(string path) => Guard(path, () => new DirectoryInfo(path).LinkTarget);

    // The names differ between the versions of Windows, so the system decides. It turns aux.orders-0 into \\.\aux.
    public bool IsDeviceName(string name) =>
        OperatingSystem.IsWindows() && !Path.GetFullPath($"./{name}").EndsWith(name, StringComparison.Ordinal);

    public void CreateDirectory(string path) => Guard(path, () => Directory.CreateDirectory(path));

    public void CreatePrivateDirectory(string path) => Guard(path, () => OperatingSystem.IsWindows()
        ? Directory.CreateDirectory(path)
        : Directory.CreateDirectory(path, OwnerOnly | UnixFileMode.UserExecute));

    public IStorageFile CreatePrivate(string path) => Guard(path, () =>
    {
        FileStreamOptions options = new() { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = OwnerOnly;
        }

        new FileStream(path, options).Dispose();
        return Open(path, StorageOpenMode.Existing);
    });

    public (long Size, DateTimeOffset WrittenAt) InfoOf(string path) => Guard(path, () =>
    {
        FileInfo file = new(path);
        if (file.Exists && file.Attributes.HasFlag(FileAttributes.ReparsePoint))
        {
            file = file.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? file; // not the link's own size
        }

        return (file.Length, new DateTimeOffset(file.LastWriteTimeUtc));
    });

    public bool TryRename(string from, string to) => Guard(from, () => DiskMoves.TryMoveToNewName(from, to));

    public bool TryDeleteEmpty(string directory)
    {
        try
        {
            // Deleting a link would cut off the files behind it.
            if (LinkTarget(directory) is not null)
            {
                return false;
            }

            Directory.Delete(directory);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    public IReadOnlyList<string> ListFiles(string directory) =>
        Guard(directory, () => Sorted(NamesIn(directory)));

    public IReadOnlyList<string> ListDirectories(string directory) =>
        Guard(directory, () => Sorted(
            Directory.EnumerateDirectories(directory).Select(static path => Path.GetFileName(path))));

    public void Rename(string from, string to) => Guard(from, () =>
    {
        if (Directory.Exists(from))
        {
            _files.Rename(
                [.. NamesIn(from).Select(name => ($"{from}/{name}", (string?)$"{to}/{name}"))],
                hasOpenFiles => DiskMoves.MoveDirectory(from, to, hasOpenFiles));
        }
        else
        {
            bool isTargetOpen = _files.Detach(to);
            _files.Rename([(from, to)], _ => DiskMoves.MoveFile(from, to, isTargetOpen));
        }

        return 0;
    });

    public void Delete(string path) => Guard(path, () =>
    {
        try
        {
            DiskMoves.DeleteFile(path, _files.Detach(path));
        }
        catch (DirectoryNotFoundException)
        {
        }

        return 0;
    });

    public void DeleteDirectory(string path) => Guard(path, () =>
    {
        try
        {
            foreach (string file in NamesIn(path).Select(name => $"{path}/{name}").Where(_files.Detach))
            {
                DiskMoves.DeleteFile(file, isOpen: true);
            }

            BusyFiles.DeleteTree(path);
        }
        catch (DirectoryNotFoundException)
        {
        }

        return 0;
    });

    public void SyncDirectory(string directory) => Guard(directory, () =>
    {
        DiskSync.FlushDirectory(directory);
        return 0;
    });

    public (long TotalBytes, long UsableBytes) SpaceOf(string directory) =>
        Guard(directory, () => DiskSpace.Of(directory));

    public (long Total, long Usable)? InodesOf(string directory) => DiskSpace.InodesOf(directory);

    public bool TryAllocate(string path, long bytes)
    {
        try
        {
            using SafeFileHandle handle =
                File.OpenHandle(path, FileMode.Create, FileAccess.Write, preallocationSize: bytes);
            DiskSpace.Occupy(handle, bytes);
            return true;
        }
        catch (Exception error) when (DiskErrors.IsStorageError(error))
        {
            Delete(path);
            return false;
        }
    }

    public byte[] ReadAllBytes(string path) => Guard(path, () => BusyFiles.ReadAllBytes(path));

    public void WriteAtomically(string path, ReadOnlySpan<byte> bytes, bool isDurable = true)
    {
        using DiskCall call = new();
        string temporary = path + TemporarySuffix;
        try
        {
            using (SafeFileHandle handle = DiskFile.OpenHandle(temporary, FileMode.Create, FileAccess.Write))
            {
                RandomAccess.Write(handle, bytes, 0);
                if (isDurable)
                {
                    DiskSync.Flush(handle);
                }
            }

            DiskMoves.MoveFile(temporary, path, _files.Detach(path));
        }
        catch (Exception error) when (DiskErrors.IsStorageError(error))
        {
            throw DiskErrors.Translate(error, path);
        }

        if (isDurable && Path.GetDirectoryName(Path.GetFullPath(path)) is { } parent)
        {
            SyncDirectory(parent);
        }
    }

    public Task RunFlushesAsync(Action flushes) => FlushThreads.Run(flushes);

    public ValueTask<bool> TryFlushTogetherAsync(IReadOnlyList<IStorageFile> files) =>
        SharedSync.IsSupported && files.Select(FileWrapper.OsFileOf).OfType<DiskFile>().ToList() is var own
        && own.Count == files.Count
            ? new(FlushThreads.Run(() => SharedSync.TryFlush(own)))
            : new(false);

    public IDisposable LockDirectory(string directory) =>
        Guard(directory, () => new DirectoryLock($"{directory}/{LockFile}"));

    private static IEnumerable<string> NamesIn(string directory) =>
        Directory.EnumerateFiles(directory).Select(static path => Path.GetFileName(path));

    private static List<string> Sorted(IEnumerable<string> names)
    {
        List<string> sorted = [.. names];
        sorted.Sort(StringComparer.Ordinal);
        return sorted;
    }

    private static T Guard<T>(string path, Func<T> action)
    {
        using DiskCall call = new();
        try
        {
            return action();
        }
        catch (Exception error) when (DiskErrors.IsStorageError(error))
        {
            throw DiskErrors.Translate(error, path);
        }
    }
}
