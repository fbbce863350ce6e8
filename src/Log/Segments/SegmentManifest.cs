using System.Globalization;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Segments;

/// <summary>The file that lists the segments of a log, so that a start notices a segment that is missing or does not
/// belong there.</summary>
/// <remarks>
/// <para>Say a log has segments at the offsets 0, 1000 and 2000, and the second file is deleted while the node is down.
/// Compaction leaves gaps too, so the remaining files do not show the loss. Likewise, an old segment that a copy of the
/// directory has brought back looks like a part of the log.</para>
/// <para>Retention and the cleaner must therefore list a segment as leaving, and flush this file, before they change
/// the segment. A missing manifest is always safe: the start then only notices less. See docs/internals/log.md.</para>
/// </remarks>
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
