using System.Buffers;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Primitives;

namespace KRaftSharp.Log.Remote.Stores;

/// <summary>The blocking file operations of a <see cref="FolderStore"/>, by relative path. Thread-safe.</summary>
/// <remarks>Several nodes share the folder, so any file and any empty folder can vanish at any moment.</remarks>
internal sealed class FolderFiles(IStorage storage, string root, Prng random)
{
    private const int MaxAttempts = 8;

    // One flush of a whole segment would hold up the logs on the same disk.
    private const int FlushBytes = 16 << 20;

    /// <summary>The folder with a slash at its end.</summary>
    public string Root { get; } = root.TrimEnd('/') + "/";

    public bool HasRoot => storage.DirectoryExists(Root);

    public bool IsEmpty => HasRoot && storage.ListDirectories(Root).Count == 0 && storage.ListFiles(Root).Count == 0;

    public void CreateRoot()
    {
        string parent = FolderKeys.FolderOf(Root) is { Length: > 0 } folder ? folder : ".";
        storage.CreateDirectory(parent);
        storage.CreatePrivateDirectory(Root);
        storage.SyncDirectory(parent);
    }

    /// <summary>Returns false if the file exists and may not be replaced.</summary>
    public bool Write(string path, IObjectContent content, bool replaces, CancellationToken cancellation)
    {
        string partial = Root + FolderKeys.PartialOf(path, random.NextBits());
        bool isPlaced = false;
        try
        {
            using (IStorageFile file = Create(FolderKeys.FolderOf(path), partial))
            {
                Copy(content, file, cancellation);
            }

            if (replaces)
            {
                storage.Rename(partial, Root + path);
            }

            isPlaced = replaces || storage.TryRename(partial, Root + path);
        }
        finally
        {
            if (!isPlaced)
            {
                TryDelete(partial);
            }
        }

        // Another writer may have made a folder of the path, and not flushed its name yet.
        for (string folder = path; folder.Length > 0;)
        {
            folder = FolderKeys.FolderOf(folder);
            SyncIfPresent(folder);
        }

        return isPlaced;
    }

    /// <summary>Returns null if there is no such file.</summary>
    public ObjectRead? Read(string path, long position, Memory<byte> buffer)
    {
        try
        {
            using IStorageFile file = storage.Open(Root + path, StorageOpenMode.Read);
            int done = 0;
            for (int count = WorkSlices.Bytes; count == WorkSlices.Bytes && done < buffer.Length; done += count)
            {
                count = file.Read(buffer.Span.Slice(done, Math.Min(count, buffer.Length - done)), position + done);
                WorkSlices.Pause();
            }

            return new ObjectRead(done, file.Length);
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.NotFound)
        {
            return null;
        }
    }

    /// <summary>Returns the files of a folder that match, and its folders. Links to folders are not followed.</summary>
    public (List<ObjectEntry> Files, List<string> Folders) List(string folder, Func<string, bool> matches)
    {
        (List<ObjectEntry> files, List<string> folders) = ([], []);
        IfPresent(() =>
        {
            foreach (string path in storage.ListFiles(Root + folder).Select(name => folder + name).Where(matches))
            {
                IfPresent(() =>
                {
                    (long size, DateTimeOffset writtenAt) = storage.InfoOf(Root + path);
                    files.Add(new ObjectEntry(path, size, writtenAt));
                });
            }

            folders.AddRange(storage.ListDirectories(Root + folder)
                .Where(name => storage.LinkTarget(Root + folder + name) is null).Select(name => $"{folder}{name}/"));
        });
        return (files, folders);
    }

    /// <summary>Deletes files, the cut-off writes of those that do not exist, and folders that become empty.</summary>
    public void Delete(IEnumerable<string> paths)
    {
        foreach (IGrouping<string, string> folder in paths.GroupBy(FolderKeys.FolderOf))
        {
            HashSet<string> absent = [.. folder.Where(path => !storage.FileExists(Root + path))];
            List<ObjectEntry> partial = absent.Count == 0
                ? []
                : List(folder.Key, path => FolderKeys.TargetOf(path) is { } target && absent.Contains(target)).Files;
            foreach (string path in folder.Concat(partial.Select(file => file.Key)))
            {
                storage.Delete(Root + path);
            }

            SyncIfPresent(folder.Key);
            string empty = folder.Key;
            while (empty.Length > 0 && storage.TryDeleteEmpty(Root + empty[..^1]))
            {
                empty = FolderKeys.FolderOf(empty);
            }
        }
    }

    private static void Copy(IObjectContent content, IStorageFile file, CancellationToken cancellation)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent((int)Math.Min(content.Length, WorkSlices.Bytes));
        try
        {
            for (long position = 0; position < content.Length; position += WorkSlices.Bytes)
            {
                cancellation.ThrowIfCancellationRequested();
                Span<byte> piece = buffer.AsSpan(0, (int)Math.Min(content.Length - position, WorkSlices.Bytes));
                WorkSlices.Read(content, position, piece);
                file.Write(piece, position);
                WorkSlices.Pause();
                if ((position + WorkSlices.Bytes) % FlushBytes == 0)
                {
                    file.Flush();
                }
            }

            file.Flush();
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private static void IfPresent(Action use)
    {
        try
        {
            use();
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.NotFound)
        {
            // Another caller has deleted it. The store then checks that its own folder is still there.
        }
    }

    private IStorageFile Create(string folder, string partial)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                for (int end = folder.IndexOf('/'); end > 0; end = folder.IndexOf('/', end + 1))
                {
                    storage.CreatePrivateDirectory(Root + folder[..end]);
                }

                return storage.CreatePrivate(partial);
            }
            catch (StorageException error) when (
                error.Kind is StorageErrorKind.NotFound or StorageErrorKind.Io && attempt < MaxAttempts && HasRoot)
            {
                // A deletion can remove a folder while it is still empty.
            }
        }
    }

    private void SyncIfPresent(string folder) => IfPresent(() => storage.SyncDirectory(Root + folder));

    private void TryDelete(string partial)
    {
        try
        {
            storage.Delete(partial);
        }
        catch (StorageException)
        {
            // The caller needs the first error. The file is removed like that of a crash.
        }
    }
}
