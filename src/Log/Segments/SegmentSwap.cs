using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Segments;

/// <summary>Replaces segments by their cleaned copy, using Kafka's .cleaned and .swap files. A crash at any point
/// leaves either all old segments or enough to finish the swap.</summary>
/// <remarks>
/// A .cleaned file is incomplete and can be discarded. A .swap file is complete and durable. The .log.swap is created
/// last and commits the swap. The old segments are then deleted in offset order, so a crash leaves only the newest
/// ones, which cannot bring back outdated values. Finally the new files get their real names, the .log last.
/// </remarks>
internal static class SegmentSwap
{
    private static readonly string[] Companions =
        [SegmentFiles.OffsetIndex, SegmentFiles.TimeIndex, SegmentFiles.TransactionIndex];

    /// <summary>Renames the flushed .cleaned files to .swap.</summary>
    public static void MarkSwap(IStorage storage, string directory, long baseOffset) =>
        Rename(storage, directory, baseOffset, SegmentFiles.Cleaned, SegmentFiles.Swap);

    /// <summary>Gives the .swap files their final names. The old files must be gone durably.</summary>
    public static void Complete(IStorage storage, string directory, long baseOffset) =>
        Rename(storage, directory, baseOffset, SegmentFiles.Swap, "");

    /// <summary>Deletes the files of an aborted cleaning.</summary>
    public static void Abandon(IStorage storage, string directory, long baseOffset)
    {
        foreach (string suffix in (ReadOnlySpan<string>)[SegmentFiles.Log, .. Companions])
        {
            storage.Delete(SegmentFiles.Path(directory, baseOffset, suffix + SegmentFiles.Cleaned));
        }
    }

    /// <summary>Finishes interrupted swaps and deletes incomplete files. Returns the remaining file names.</summary>
    public static IReadOnlyList<string> Recover(IStorage storage, string directory, IReadOnlyList<string> names)
    {
        HashSet<long> unfinished = [];
        SortedSet<long> complete = [];
        foreach (string name in names)
        {
            if (name.EndsWith(SegmentFiles.Cleaned, StringComparison.Ordinal)
                && TryParse(name, SegmentFiles.Cleaned, out long cleaned))
            {
                unfinished.Add(cleaned);
            }
            else if (SegmentFiles.TryParse(name, SegmentFiles.Log + SegmentFiles.Swap, out long swapped))
            {
                complete.Add(swapped);
            }
        }

        if (unfinished.Count == 0 && !names.Any(static name => TryParse(name, SegmentFiles.Swap, out _)))
        {
            return names;
        }

        // Kafka can split one segment into several. They are valid only together, and the first is renamed last.
        complete.RemoveWhere(at => unfinished.Count > 0 && at >= unfinished.Min());
        foreach (string name in names)
        {
            if (TryParse(name, SegmentFiles.Cleaned, out _)
                || (TryParse(name, SegmentFiles.Swap, out long at) && !complete.Contains(at)))
            {
                storage.Delete(SegmentFiles.Path(directory, name));
            }
        }

        foreach (long baseOffset in complete)
        {
            DeleteReplaced(storage, directory, baseOffset, names);
            storage.SyncDirectory(directory);
            Complete(storage, directory, baseOffset);
            storage.SyncDirectory(directory);
        }

        return storage.ListFiles(directory);
    }

    private static void DeleteReplaced(
        IStorage storage, string directory, long baseOffset, IReadOnlyList<string> names)
    {
        long end = EndOf(storage, directory, baseOffset);
        foreach (string name in names)
        {
            if (SegmentFiles.TryParse(name, SegmentFiles.Log, out long old)
                && (old == baseOffset || (old > baseOffset && old < end)))
            {
                foreach (string path in SegmentFiles.PathsOf(directory, old))
                {
                    storage.Delete(path);
                }
            }
        }
    }

    /// <summary>Returns the end offset of a .log.swap file.</summary>
    private static long EndOf(IStorage storage, string directory, long baseOffset)
    {
        string path = SegmentFiles.Path(directory, baseOffset, SegmentFiles.Log + SegmentFiles.Swap);
        using IStorageFile file = storage.Open(path, StorageOpenMode.Read);
        using var scanner = new BatchScanner(file, 0, file.Length);
        long end = baseOffset;
        while (scanner.MoveNext())
        {
            end = scanner.LastOffset + 1;
        }

        return end;
    }

    private static bool TryParse(string name, string suffix, out long baseOffset)
    {
        foreach (string kind in (ReadOnlySpan<string>)[SegmentFiles.Log, .. Companions])
        {
            if (SegmentFiles.TryParse(name, kind + suffix, out baseOffset))
            {
                return true;
            }
        }

        baseOffset = 0;
        return false;
    }

    private static void Rename(IStorage storage, string directory, long baseOffset, string from, string to)
    {
        foreach (string suffix in (ReadOnlySpan<string>)[.. Companions, SegmentFiles.Log])
        {
            string path = SegmentFiles.Path(directory, baseOffset, suffix);
            if (storage.FileExists(path + from))
            {
                storage.Rename(path + from, path + to);
            }
        }
    }
}
