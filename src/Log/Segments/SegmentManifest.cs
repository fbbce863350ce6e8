using System.Globalization;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Segments;

/// <summary>The file that says which segments a log consists of. Without it, a lost segment looks like the work of
/// compaction or retention, and one that a copy has brought back looks like a part of the log.</summary>
/// <remarks>A missing file is always safe. A segment is listed as leaving before it changes.</remarks>
/// <param name="cleanedTo">Returns the end of the compacted range.</param>
/// <param name="removedTo">Returns <see cref="ListedSegments.RemovedTo"/>. Only a writer needs it.</param>
internal sealed class SegmentManifest(
    IStorage storage, string directory, Func<long> cleanedTo, Func<long>? removedTo = null)
{
    public const string FileName = "kraftsharp-segments";

    private const int FieldCount = 4;
    private const string Leaving = "leaving";
    private const string Active = "active";
    private const string Removed = "removed";

    public bool Exists => storage.FileExists(Path);

    private string Path => SegmentFiles.Path(directory, FileName);

    /// <summary>Deletes the file of a log durably, if it has one.</summary>
    public static void Delete(IStorage storage, string directory)
    {
        string path = SegmentFiles.Path(directory, FileName);
        if (storage.FileExists(path))
        {
            storage.Delete(path);
            storage.SyncDirectory(directory);
        }
    }

    /// <summary>Reads the file. It has no lines if Apache Kafka or an older release, which do not know it, have
    /// compacted the log since.</summary>
    public ListedSegments Read()
    {
        ListedSegments listed = new();
        foreach (string[] fields in CheckpointText.TryRead(storage, Path, FieldCount) ?? [])
        {
            listed.HasLines = true;
            if (NumberOf(fields[1]) is not (>= 0 and long second) || !(NumberOf(fields[2]) >= cleanedTo()))
            {
                continue;
            }

            if (NumberOf(fields[0]) is >= 0 and long baseOffset)
            {
                listed.Closed[baseOffset] = (second, NumberOf(fields[3]));
            }
            else if (fields[0] == Leaving)
            {
                listed.Leaving.Add(second);
            }
            else if (fields[0] == Active)
            {
                listed.ActiveOffset = second;
            }
            else if (fields[0] == Removed)
            {
                listed.RemovedTo = second;
            }
        }

        return listed;
    }

    /// <summary>Replaces the file durably, unless it says exactly this.</summary>
    /// <param name="leaving">Those of the segments that are about to be deleted or replaced.</param>
    public void Update(LogSegment[] segments, LogSegment[] leaving)
    {
        LogSegment[] staying = [.. segments.Except(leaving)];
        byte[] bytes = Format(staying, leaving);
        try
        {
            bool isNeeded = staying.Length > 1 || leaving.Length > 0 || removedTo?.Invoke() > 0;
            if (Exists ? !storage.ReadAllBytes(Path).AsSpan().SequenceEqual(bytes) : isNeeded)
            {
                storage.WriteAtomically(Path, bytes);
            }
        }
        catch (StorageException error) when (error.Kind == StorageErrorKind.NoSpace)
        {
            // Retention must work on a full disk. The next change of the segments writes the file.
            Delete(storage, directory);
        }
    }

    private static long? NumberOf(string field) =>
        long.TryParse(field, CultureInfo.InvariantCulture, out long number) ? number : null;

    // Older releases skip the lines that begin with a word.
    private byte[] Format(LogSegment[] staying, LogSegment[] leaving)
    {
        List<(object First, long Second, object? Sum)> lines =
        [
            .. staying.SkipLast(1).Select(static (object, long, object?) (one) =>
                (one.BaseOffset, one.SizeBytes, one.OffsetSum)),
            .. leaving.Select(static (object, long, object?) (one) => (Leaving, one.BaseOffset, null)),
            .. staying.TakeLast(1).Select(static (object, long, object?) (one) => (Active, one.BaseOffset, null)),
        ];
        if (removedTo?.Invoke() is { } removed && (removed > 0 || cleanedTo() >= 0))
        {
            lines.Add((Removed, removed, null));
        }

        return CheckpointSeal.Add(CheckpointText.Format(lines, (text, line) =>
            text.Append(CultureInfo.InvariantCulture, $"{line.First} {line.Second} {cleanedTo()} {line.Sum ?? "?"}")));
    }
}
