using System.Globalization;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Segments;

/// <summary>The file that lists the closed segments of a log with their sizes. Without it, a lost segment looks like
/// the work of compaction or retention.</summary>
/// <remarks>A missing file or line is always safe. So a line is removed before its segment is.</remarks>
/// <param name="cleanedTo">Returns the end of the compacted range.</param>
internal sealed class SegmentManifest(IStorage storage, string directory, Func<long> cleanedTo)
{
    public const string FileName = "kraftsharp-segments";

    private const int FieldCount = 4;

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

    /// <summary>Returns the lines by base offset. There are none if Apache Kafka or an older release, which do not
    /// know this file, have compacted the log since.</summary>
    public SortedDictionary<long, (long Size, long? OffsetSum)> Read()
    {
        SortedDictionary<long, (long, long?)> lines = [];
        foreach (string[] fields in CheckpointText.TryRead(storage, Path, FieldCount) ?? [])
        {
            if (long.TryParse(fields[0], NumberStyles.None, CultureInfo.InvariantCulture, out long baseOffset)
                && long.TryParse(fields[1], NumberStyles.None, CultureInfo.InvariantCulture, out long size)
                && long.TryParse(fields[2], CultureInfo.InvariantCulture, out long cleaned) && cleaned >= cleanedTo())
            {
                lines[baseOffset] =
                    (size, long.TryParse(fields[3], CultureInfo.InvariantCulture, out long sum) ? sum : null);
            }
        }

        return lines;
    }

    /// <summary>Replaces the file durably, unless it lists exactly these segments.</summary>
    public void Update(LogSegment[] closed)
    {
        byte[] bytes = Format(closed);
        try
        {
            if (Exists ? !storage.ReadAllBytes(Path).AsSpan().SequenceEqual(bytes) : closed.Length > 0)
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

    private byte[] Format(LogSegment[] closed) => CheckpointSeal.Add(CheckpointText.Format(closed, (text, segment) =>
        text.Append(CultureInfo.InvariantCulture, $"{segment.BaseOffset} {segment.SizeBytes} {cleanedTo()} ")
            .Append(segment.OffsetSum?.ToString(CultureInfo.InvariantCulture) ?? "?")));
}
