using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Backup.Transactions;
using KRaftSharp.Log.Remote;
using KRaftSharp.Log.Remote.Layout;
using KRaftSharp.Log.Remote.Reading;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Backup.Tier;

/// <summary>A range of batches that a restore takes, and its position in a remote segment.</summary>
internal sealed record SegmentPiece(StoredSegment Segment, int Position, Piece Piece);

/// <summary>Offsets that were tiered, and that the store cannot give.</summary>
/// <param name="To">The offset after them. Null if it is unknown.</param>
/// <param name="Open">The transactions that were open before them.</param>
internal sealed record TierHole(long From, long? To, string Cause, TransactionPart[] Open);

/// <summary>Reads all remote segments of one partition for <see cref="TierBackup"/>, and checks each batch. The result
/// is the ranges of sound batches (pieces), and the ranges of offsets that are lost (holes).</summary>
/// <remarks>It follows the lineage, which is the leader epochs of the last leader, and so skips records that an unclean
/// election has replaced. If a segment is damaged, it looks for the same offsets in a segment of another leader, and
/// otherwise continues after the damage.</remarks>
internal sealed class LogPieces
{
    private readonly BackupServices _services;
    private readonly Retries _retries;
    private readonly List<TierHole> _knownHoles;
    private OpenTransactions _open = new();
    private RemoteSegmentList _usable;
    private string? _damage;

    private LogPieces(LogSurvey survey, BackupServices services, Retries retries, List<TierHole> knownHoles)
    {
        (Survey, _services, _retries, _knownHoles, End) = (survey, services, retries, knownHoles, survey.Start);
        _usable = RemoteSegmentList.Of([.. survey.Segments.Select(one => one.Segment).DistinctBy(one => one.Id)]);
    }

    public LogSurvey Survey { get; }

    public List<SegmentPiece> Pieces { get; } = [];

    public List<TierHole> Holes { get; } = [];

    /// <summary>The offset after the last one that was read or given up.</summary>
    public long End { get; private set; }

    /// <summary>The transactions whose marker comes after the end.</summary>
    public IEnumerable<TransactionPart> Open => _open.Parts;

    private RemoteHistory History => _usable.In(Survey.Epochs, long.MaxValue);

    public static async Task<LogPieces> FindAsync(
        LogSurvey survey, BackupServices services, Retries retries, byte[] buffer, CancellationToken cancellation)
    {
        LogPieces found = new(survey, services, retries, []);
        await found.ReadAsync(buffer, cancellation);
        if (found.Holes.Exists(hole => hole.Open.Length > 0))
        {
            // A hole can hide the abort marker of a transaction that was open before it. The producer's next commit
            // marker would then commit those records. So a second pass leaves them out.
            found = new LogPieces(survey, services, retries, found.Holes);
            await found.ReadAsync(buffer, cancellation);
        }

        return found;
    }

    private async Task ReadAsync(byte[] buffer, CancellationToken cancellation)
    {
        var stored = Survey.Segments.ToLookup(one => one.Segment.Id);
        long tieredEnd = Math.Max(Survey.Description?.TieredEnd ?? 0, History.HighestOffset + 1);
        while (History.From(End).FirstOrDefault() is { Segment: { } segment } range)
        {
            _usable = _usable.With(segment with { State = RemoteSegmentState.DeleteStarted });
            GiveUpTo(range.StartOffset);
            _damage = null;
            await ReadAsync(stored[segment.Id].First(), range.EndOffset + 1, buffer, cancellation);
        }

        GiveUpTo(tieredEnd);

        // Without the log's description, the store does not tell where the log ends. An unreadable segment that no
        // readable one follows then leaves a hole whose end is unknown.
        long sure = Survey.Description is null && Pieces is [.., var last] ? last.Segment.Segment.StartOffset : End;
        if (Survey.Unreadable.FirstOrDefault(one => one.Key >= sure).Value is { } cause)
        {
            Holes.Add(new TierHole(End, null, cause, []));
        }
    }

    private async Task ReadAsync(StoredSegment segment, long end, byte[] buffer, CancellationToken cancellation)
    {
        RemoteWalk walk = new(segment, end, buffer);
        while (!walk.IsAtEnd)
        {
            try
            {
                _services.BeforeFile();
                ReadOnlyMemory<byte> bytes = await _retries.RunAsync(() => walk.NextAsync(cancellation), cancellation);
                Take(segment, walk.Position - bytes.Length, bytes.Span);
                _services.Progress.Add(_knownHoles.Count == 0 ? bytes.Length : 0, bytes.Length);
            }
            catch (ObjectStoreException error) when (LogSurvey.IsLoss(error))
            {
                // If an undamaged segment of another leader has the rest of these offsets, the caller continues with
                // that one. Otherwise the walk tries to continue after the damage.
                _damage ??= error.Message;
                if (History.ReadableEnd(End) >= end || !walk.TrySkipDamage())
                {
                    return;
                }
            }
        }

        // The segment's last offsets can have no batch, because compaction removed them before the upload. They are no
        // hole, unless the segment was damaged.
        End = _damage is null ? Math.Max(End, end) : End;
    }

    private void Take(StoredSegment segment, int position, ReadOnlySpan<byte> bytes)
    {
        int from = 0;
        RecordBatchEnumerator batches = new(bytes);
        while (batches.MoveNext())
        {
            if (!Follow(batches.Current))
            {
                AddPiece(segment, position + from, bytes[from..batches.Position]);
                from = batches.BytesUsed;
            }
        }

        AddPiece(segment, position + from, bytes[from..]);
    }

    /// <summary>Returns true if the batch is restored.</summary>
    private bool Follow(RecordBatchView batch)
    {
        if (_damage is not null)
        {
            GiveUpTo(batch.BaseOffset);
            _damage = null;
        }

        if (batch.NextOffset <= End)
        {
            return false;
        }

        End = batch.NextOffset;
        _open.Add(batch);
        return !batch.IsTransactional || _knownHoles.Count == 0 || !IsOpenAtHole(batch.ProducerId, batch.BaseOffset);
    }

    private bool IsOpenAtHole(long producer, long offset) => _knownHoles.Exists(hole =>
        offset < hole.From && Array.Exists(hole.Open, part => part.Producer == producer && part.FirstOffset <= offset));

    private void GiveUpTo(long offset)
    {
        if (offset > End)
        {
            string cause = _damage ?? Survey.Unreadable.GetValueOrDefault(End, "the store has no segment with them");
            Holes.Add(new TierHole(End, offset, cause, [.. _open.Parts]));
            (End, _open) = (offset, new OpenTransactions());
        }
    }

    private void AddPiece(StoredSegment segment, int position, ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return;
        }

        (long to, long oldest, long newest, bool hasTransactions) = (0, long.MaxValue, -1, false);
        foreach (RecordBatchView batch in new RecordBatchEnumerator(bytes))
        {
            (to, newest) = (batch.NextOffset, Math.Max(newest, batch.MaxTimestamp));
            oldest = batch.MaxTimestamp >= 0 ? Math.Min(oldest, batch.MaxTimestamp) : oldest;
            hasTransactions |= batch.IsTransactional;
        }

        long from = Pieces is [.., var last] ? last.Piece.Contents.To : Survey.Start;
        PieceContents contents = new(from, to, Math.Min(oldest, newest), newest, hasTransactions);
        Pieces.Add(new SegmentPiece(segment, position, new Piece(0, 0, bytes.Length, Crc32C.Compute(bytes), contents)));
    }
}
