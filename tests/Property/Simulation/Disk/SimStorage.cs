using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Tests.Property.Simulation.Clock;

namespace KRaftSharp.Tests.Property.Simulation.Disk;

/// <summary>
/// A process's file system on its machine's simulated disk. Does nothing once the machine has no power.
/// </summary>
internal sealed class SimStorage(SimScheduler scheduler, SimContext life, SimDisk disk, Prng random) : IStorage
{
    private readonly HashSet<string> _locked = new(StringComparer.Ordinal);
    private readonly HashSet<SimFile> _unflushable = [];

    public SimDisk Disk => disk;

    /// <summary>Receives the path of each flush that holds up a strand.</summary>
    public Action<string> FlushedOnStrand { get; init; } =
        static path => throw new InvalidOperationException($"{path} is flushed on a strand");

    /// <summary>False if a caller outside a strand runs its flushes itself.</summary>
    public bool DefersAllFlushes { get; set; }

    private bool IsGone => life.IsFrozen || !life.IsAlive;

    public int MinSharedFlushFiles => disk.MinSharedFlushFiles;

    public IStorageFile Open(string path, StorageOpenMode mode)
    {
        RequireThere(path);
        string name = SimDisk.Tree.Normalize(path);
        if (!disk.Now.Files.TryGetValue(name, out SimFile? file))
        {
            if (mode is StorageOpenMode.Existing or StorageOpenMode.Read or StorageOpenMode.AtFirstUse
                || !disk.Now.Directories.Contains(SimDisk.Tree.Parent(name)))
            {
                throw new StorageException(StorageErrorKind.NotFound, path);
            }

            RequireSpace(path);
            file = new SimFile();
            SimFile created = file;
            Change(tree => tree.Files[name] = created, SimDisk.Tree.Parent(name));
        }
        else if (mode == StorageOpenMode.CreateOrTruncate && !IsGone)
        {
            file.Truncate(0);
            disk.CountWrite();
        }

        return new OpenFile(this, file, name, mode == StorageOpenMode.Read);
    }

    public bool FileExists(string path) => disk.Now.Files.ContainsKey(SimDisk.Tree.Normalize(path));

    public bool DirectoryExists(string path) => disk.Now.Directories.Contains(SimDisk.Tree.Normalize(path));

    public void CreateDirectory(string path)
    {
        RequireThere(path);
        string name = SimDisk.Tree.Normalize(path);
        if (!disk.Now.Directories.Contains(name))
        {
            RequireSpace(path);
            string parent = SimDisk.Tree.Parent(name);
            if (!disk.Now.Directories.Contains(parent))
            {
                CreateDirectory(parent);
            }

            Change(tree => tree.Directories.Add(name), parent);
        }
    }

    public IReadOnlyList<string> ListFiles(string directory) => [.. disk.Now.FilesIn(Existing(directory))];

    public IReadOnlyList<string> ListDirectories(string directory) => [.. disk.Now.DirectoriesIn(Existing(directory))];

    public void Rename(string from, string to)
    {
        RequireThere(from);
        string source = SimDisk.Tree.Normalize(from);
        string target = SimDisk.Tree.Normalize(to);
        if (!disk.Now.Files.ContainsKey(source) && !disk.Now.Directories.Contains(source))
        {
            throw new StorageException(StorageErrorKind.NotFound, from);
        }

        disk.Renaming?.Invoke(target);
        string[] moved = [.. disk.Now.Subtree(source)];
        Change(
            tree => tree.Rename(source, target),
            [
                SimDisk.Tree.Parent(source), SimDisk.Tree.Parent(target), .. moved,
                .. moved.Select(directory => target + directory[source.Length..]),
            ]);
    }

    public void Delete(string path)
    {
        RequireThere(path);
        string name = SimDisk.Tree.Normalize(path);
        if (disk.Now.Files.ContainsKey(name))
        {
            Change(tree => tree.Files.Remove(name), SimDisk.Tree.Parent(name));
        }
    }

    public void DeleteDirectory(string path)
    {
        RequireThere(path);
        string name = SimDisk.Tree.Normalize(path);
        if (disk.Now.Directories.Contains(name))
        {
            Change(tree => tree.DeleteDirectory(name), [SimDisk.Tree.Parent(name), .. disk.Now.Subtree(name)]);
        }
    }

    public void SyncDirectory(string directory)
    {
        WaitIfHanging(directory + "/", isFlush: true);
        RequireThere(directory);
        FailFlushIfDue(directory);
        if (!IsGone)
        {
            disk.SyncNames(SimDisk.Tree.Normalize(directory));
        }
    }

    public (long TotalBytes, long UsableBytes) SpaceOf(string directory)
    {
        Existing(directory);
        return disk.Reported ?? (disk.TotalBytes, disk.ReportsNoSpace ? 0 : disk.FreeBytes);
    }

    public bool TryAllocate(string path, long bytes)
    {
        if (disk.Size is null || (disk.FreeBytes < bytes && !disk.IgnoresPreallocation))
        {
            return false;
        }

        using IStorageFile file = Open(path, StorageOpenMode.CreateOrTruncate);
        file.Truncate(disk.IgnoresPreallocation ? 0 : bytes);
        return true;
    }

    public byte[] ReadAllBytes(string path)
    {
        using IStorageFile file = Open(path, StorageOpenMode.Read);
        byte[] bytes = new byte[file.Length];
        file.Read(bytes, 0);
        return bytes;
    }

    public void WriteAtomically(string path, ReadOnlySpan<byte> bytes, bool isDurable = true)
    {
        WaitIfHanging(path, isDurable); // before the first step, which another call for this path could overtake
        string temporary = path + ".tmp";
        using (IStorageFile file = Open(temporary, StorageOpenMode.CreateOrTruncate))
        {
            file.Write(bytes, 0);
            if (isDurable)
            {
                file.Flush();
            }
        }

        Rename(temporary, path);
        if (isDurable && !IsNeverSynced(path))
        {
            SyncDirectory(SimDisk.Tree.Parent(SimDisk.Tree.Normalize(path)));
        }
    }

    /// <summary>Covers only the earlier writes to these files, which is the least that a real disk does. One call in
    /// eight is declined, as beside much other data.</summary>
    public ValueTask<bool> TryFlushTogetherAsync(IReadOnlyList<IStorageFile> files)
    {
        string[] paths = [.. files.Select(static file => file.Path)];
        var done = new TaskCompletionSource<bool>();
        if (random.Below(8) == 0 || disk.FailingFlushes > 0 || !Array.TrueForAll(paths, FileExists)
            || Array.Exists(paths, path => IsNeverSynced(path) || _unflushable.Contains(disk.Now.Files[path])))
        {
            return new(false);
        }

        FlushLater(Array.ConvertAll(paths, path => disk.Now.Files[path]), paths[0], () => done.SetResult(true));
        return new(done.Task);
    }

    /// <summary>Runs the flushes of a strand as a later event, so that its other callbacks can come between.</summary>
    public Task RunFlushesAsync(Action flushes)
    {
        if (!Strand.IsThreadShared && !DefersAllFlushes)
        {
            flushes();
            return Task.CompletedTask;
        }

        TaskCompletionSource due = new();
        scheduler.Schedule(life, TimeSpan.FromMicroseconds(random.Below(4000)), due.SetResult);
        return RunAsync();

        async Task RunAsync()
        {
            await due.Task;
            flushes();
        }
    }

    public IDisposable LockDirectory(string directory)
    {
        if (!_locked.Add(directory))
        {
            throw new StorageException(StorageErrorKind.Locked, directory);
        }

        return new Lock(_locked, directory);
    }

    private string Existing(string directory)
    {
        RequireThere(directory);
        string name = SimDisk.Tree.Normalize(directory);
        return disk.Now.Directories.Contains(name)
            ? name
            : throw new StorageException(StorageErrorKind.NotFound, directory);
    }

    private void Change(Action<SimDisk.Tree> change, params string[] directories)
    {
        if (!IsGone)
        {
            disk.Change(change, directories);
            disk.CountWrite();
        }
    }

    private void WaitIfHanging(string path, bool isFlush)
    {
        if (isFlush && Strand.IsThreadShared && !IsGone)
        {
            FlushedOnStrand(path);
        }

        if (disk.Hang is { } hang && hang.WaitMs(path, isFlush, scheduler.NowMs) is > 0 and long waitMs)
        {
            hang.RunUntil(scheduler.NowMs + waitMs);
        }
    }

    private bool IsNeverSynced(string path) =>
        disk.NeverSynced is { } part && path.Contains(part, StringComparison.Ordinal);

    private void RequireThere(string path)
    {
        if (disk.Missing is { } missing && !IsGone && path.StartsWith(missing, StringComparison.Ordinal)
            && (path.Length == missing.Length || path[missing.Length] == '/'))
        {
            disk.HasFailed = true;
            throw new StorageException(StorageErrorKind.Io, path);
        }
    }

    private void RequireSpace(string path, long bytes = 1)
    {
        if (disk.Size is not null && !IsGone && disk.FreeBytes < bytes)
        {
            // Not marked as failed: the node must survive this.
            throw new StorageException(StorageErrorKind.NoSpace, path);
        }

        if (disk.IsFull && !IsGone)
        {
            disk.HasFailed = true;
            throw new StorageException(StorageErrorKind.NoSpace, path);
        }
    }

    private void FailFlushIfDue(string path)
    {
        if (disk.FailingFlushes > 0 && !IsGone)
        {
            disk.FailingFlushes--;
            disk.HasFailed = true;
            throw new StorageException(StorageErrorKind.Io, path);
        }
    }

    /// <summary>Tests if a flush of a file fails. Like <c>DiskFile</c>, this process then fails all later ones.
    /// </summary>
    private bool FailsToFlush(SimFile file)
    {
        if (disk.FailingFlushes > 0 && !IsGone)
        {
            disk.FailingFlushes--;
            disk.HasFailed = true;
            file.FailFlush();
            _unflushable.Add(file);
        }

        return _unflushable.Contains(file);
    }

    private sealed class Lock(HashSet<string> locked, string directory) : IDisposable
    {
        public void Dispose() => locked.Remove(directory);
    }

    private sealed class OpenFile(SimStorage storage, SimFile file, string path, bool isReadOnly) : IStorageFile
    {
        public string Path => path;

        public long Length => file.Length;

        public int Read(Span<byte> target, long position)
        {
            storage.RequireThere(path);
            return file.BadByte >= position && file.BadByte < position + target.Length
                ? throw new StorageException(StorageErrorKind.Io, path)
                : file.Read(target, position);
        }

        public void Write(ReadOnlySpan<byte> bytes, long position)
        {
            storage.WaitIfHanging(path, isFlush: false);
            RequireWritable();
            storage.RequireSpace(path, position + bytes.Length - file.Length);
            if (!storage.IsGone)
            {
                file.Write(bytes, position);
                storage.TraceWrite(bytes);
            }
        }

        public void Write(IReadOnlyList<ReadOnlyMemory<byte>> buffers, long position)
        {
            byte[] all = new byte[buffers.Sum(buffer => buffer.Length)];
            int at = 0;
            foreach (ReadOnlyMemory<byte> buffer in buffers)
            {
                buffer.Span.CopyTo(all.AsSpan(at));
                at += buffer.Length;
            }

            Write(all, position);
        }

        public void Truncate(long length)
        {
            RequireWritable();
            if (!storage.IsGone)
            {
                file.Truncate(length);
                storage.Disk.CountWrite();
            }
        }

        public void Flush()
        {
            storage.WaitIfHanging(path, isFlush: true);
            storage.RequireThere(path);
            if (storage.FailsToFlush(file))
            {
                throw new StorageException(StorageErrorKind.Io, path);
            }

            if (!storage.IsGone && !storage.IsNeverSynced(path))
            {
                file.CompleteFlush(file.BeginFlush());
            }
        }

        public ValueTask FlushAsync()
        {
            if (storage.FailsToFlush(file))
            {
                return ValueTask.FromException(new StorageException(StorageErrorKind.Io, path));
            }

            var done = new TaskCompletionSource();
            storage.FlushLater(storage.IsNeverSynced(path) ? [] : [file], path, done.SetResult);
            return new ValueTask(done.Task);
        }

        public void DropCache(long position)
        {
            if (!storage.IsGone)
            {
                file.DropCache(position);
            }
        }

        public void Dispose()
        {
        }

        private void RequireWritable()
        {
            storage.RequireThere(path);
            if (isReadOnly)
            {
                throw new StorageException(StorageErrorKind.AccessDenied, path);
            }
        }
    }

    private void TraceWrite(ReadOnlySpan<byte> bytes)
    {
        scheduler.Trace.Mix(bytes);
        disk.CountWrite();
    }

    /// <summary>Schedules a sync. It completes even if the process pauses or dies.</summary>
    private void FlushLater(SimFile[] files, string path, Action done)
    {
        if (IsGone)
        {
            return;
        }

        (SimFile File, long Mark)[] marks = Array.ConvertAll(files, static file => (file, file.BeginFlush()));
        int delayUs = random.Between(disk.FlushDelay.MinMs * 1000, disk.FlushDelay.MaxMs * 1000);
        delayUs += (int)(disk.Hang?.WaitMs(path, isFlush: true, scheduler.NowMs) ?? 0) * 1000;
        scheduler.Schedule(scheduler.World, TimeSpan.FromMicroseconds(delayUs), () =>
        {
            Array.ForEach(marks, static one => one.File.CompleteFlush(one.Mark));
            scheduler.Schedule(life, TimeSpan.Zero, done);
        });
    }
}
