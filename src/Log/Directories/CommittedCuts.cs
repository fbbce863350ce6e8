using System.Globalization;
using KRaftSharp.Log.Checkpoints;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Log.Segments;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Topics;

namespace KRaftSharp.Log.Directories;

/// <summary>Raises the health code records-cut while a stray log has committed records that its partition lacks.
/// <c>CutKeeper</c> makes such a log when a replica truncates below its high watermark. Any thread.</summary>
/// <remarks>A file in the stray log keeps the finding over restarts. The finding ends when the stray log is deleted, or
/// when the log has the last of those committed batches again.</remarks>
internal sealed class CommittedCuts(IStorage storage, ConditionBoard? conditions)
{
    private const string FileName = "kraftsharp-committed";
    private const int FieldCount = 3;

    private static readonly ConditionKind Lost = new(
        "records-cut", "A replica has truncated committed records that its leader lacks",
        $"Readers may have seen them, and only the stray log has them now. {StrayLog.Advice}")
    {
        PatienceMs = 0,
    };

    private readonly Lock _gate = new();
    private readonly List<Cut> _cuts = [];

    public void Add(string stray, TopicPartition partition, long firstOffset, (long EndOffset, long Digest) last)
    {
        Cut cut = new(stray, partition, firstOffset, last.EndOffset, last.Digest);
        storage.WriteAtomically(SegmentFiles.Path(stray, FileName), CheckpointText.Format([cut], static (text, one) =>
            text.Append(CultureInfo.InvariantCulture, $"{one.FirstOffset} {one.EndOffset} {one.Digest}")));
        Show(cut);
    }

    public void Load(string stray, TopicPartition partition)
    {
        if (CheckpointText.TryRead(storage, SegmentFiles.Path(stray, FileName), FieldCount) is [var fields]
            && long.TryParse(fields[0], CultureInfo.InvariantCulture, out long first)
            && long.TryParse(fields[1], CultureInfo.InvariantCulture, out long end)
            && long.TryParse(fields[2], CultureInfo.InvariantCulture, out long digest))
        {
            Show(new Cut(stray, partition, first, end, digest));
        }
    }

    /// <summary>Ends the conditions that no longer hold.</summary>
    public void Review(Func<TopicPartition, PartitionLog?> find)
    {
        Cut[] cuts;
        lock (_gate)
        {
            cuts = [.. _cuts];
        }

        foreach (Cut cut in cuts.Where(cut => !storage.DirectoryExists(cut.Stray) || IsBack(cut, find(cut.Partition))))
        {
            storage.Delete(SegmentFiles.Path(cut.Stray, FileName));
            conditions?.Clear(Lost, cut.Stray);
            lock (_gate)
            {
                _cuts.Remove(cut);
            }
        }
    }

    // True if the log has the last committed batch again. While the truncation still runs, the log has the old batch,
    // which must not count.
    private static bool IsBack(Cut cut, PartitionLog? log) => log is { IsOffline: false, State.IsCutting: false }
        && SegmentReader.DigestAt(log.Segments, cut.EndOffset - 1) == cut.Digest;

    private void Show(Cut cut)
    {
        lock (_gate)
        {
            _cuts.Add(cut);
        }

        conditions?.Raise(Lost, cut.Stray, new(
            $"{cut.Partition}: the offsets {cut.FirstOffset} to {cut.EndOffset - 1} are kept in {cut.Stray}"));
    }

    private sealed record Cut(string Stray, TopicPartition Partition, long FirstOffset, long EndOffset, long Digest);
}
