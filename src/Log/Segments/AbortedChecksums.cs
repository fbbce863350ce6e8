using System.Globalization;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Storage;

namespace KRaftSharp.Log.Segments;

/// <summary>The file that lists the transaction indexes of a log, with their checksums.</summary>
/// <remarks>In Kafka's format a segment without aborts has no such index, so a lost one would go unnoticed. An outdated
/// line costs only a rebuild of that index.</remarks>
internal sealed class AbortedChecksums(IStorage storage, string directory)
{
    public const string FileName = "kraftsharp-aborts";

    private readonly ILookup<string, string> _stored =
        (CheckpointText.TryRead(storage, SegmentFiles.Path(directory, FileName), fieldCount: 2) ?? [])
        .ToLookup(static fields => fields[0], static fields => fields[1]);

    public bool Contradicts(LogSegment segment) => _stored[NameOf(segment)].Any(sum => sum != ChecksumOf(segment));

    /// <summary>Writes the file if it differs from the indexes as they were written.</summary>
    public void Update(IEnumerable<LogSegment> segments)
    {
        List<string[]> lines =
        [
            .. from segment in segments
               where segment.Aborted.Checksum is not null
               select new[] { NameOf(segment), ChecksumOf(segment) },
        ];
        if (lines.Count != _stored.Count || lines.Exists(line => !_stored[line[0]].Contains(line[1])))
        {
            storage.WriteAtomically(
                SegmentFiles.Path(directory, FileName),
                CheckpointText.Format(lines, static (text, line) => text.AppendJoin(' ', line)));
        }
    }

    private static string NameOf(LogSegment segment) => segment.BaseOffset.ToString(CultureInfo.InvariantCulture);

    private static string ChecksumOf(LogSegment segment) =>
        (segment.Aborted.Checksum ?? 0).ToString(CultureInfo.InvariantCulture);
}
