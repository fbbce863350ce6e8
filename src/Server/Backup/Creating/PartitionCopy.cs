using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Server.Backup.Format;
using KRaftSharp.Server.Backup.Running;
using KRaftSharp.Server.Backup.Transactions;

namespace KRaftSharp.Server.Backup.Creating;

/// <summary>The reason why a copy has ended.</summary>
internal enum CopyEnd
{
    Complete,
    TopicDeleted,

    /// <summary>The log does not have the next offset: it was trimmed or truncated.</summary>
    OutOfRange,

    /// <summary>The log has other batches than those that were read before.</summary>
    Truncated,

    /// <summary>Compaction has removed records, perhaps with a tombstone that the backup needs.</summary>
    MissedTombstones,
}

/// <summary>One attempt to copy a partition by its plan.</summary>
internal sealed class PartitionCopy
{
    private readonly IBackupSource _source;
    private readonly BackupServices _services;
    private readonly OpenTransactions _open;
    private readonly TransactionWindow _window;

    // The epoch of the last batch that was read, also in the tail.
    private int _readEpoch;

    public PartitionCopy(PartitionPlan plan, IBackupSource source, PieceWriter pieces, BackupServices services)
    {
        (Plan, _source, Pieces, _services) = (plan, source, pieces, services);
        (Position, End) = (plan.From, Math.Max(plan.From, plan.End));
        SavedPartition? previous = plan.Continues ? plan.Previous : null;
        Epoch = _readEpoch = previous?.Epoch ?? RecordBatchLayout.NoPartitionLeaderEpoch;
        _open = OpenTransactions.After(previous);
        _window = TransactionWindow.After(previous, part => part.ReachesPast(End));
    }

    public PartitionPlan Plan { get; }

    public PieceWriter Pieces { get; }

    /// <summary>The next offset to read.</summary>
    public long Position { get; private set; }

    /// <summary>The end of the partition in the point.</summary>
    public long End { get; private set; }

    /// <summary>The leader epoch of the last batch before the end.</summary>
    public int Epoch { get; private set; }

    public IEnumerable<TransactionPart> Transactions => _window.Parts.Concat(_open.Parts);

    public async Task<CopyEnd> RunAsync(CancellationToken cancellation)
    {
        while (Position < Plan.TailEnd)
        {
            cancellation.ThrowIfCancellationRequested();
            using FetchedBatches fetched =
                await _source.FetchAsync(Plan.Topic, Plan.Partition.Partition, Position, cancellation);
            if (fetched.Error != ErrorCode.None)
            {
                return fetched.Error == ErrorCode.OffsetOutOfRange ? CopyEnd.OutOfRange : CopyEnd.TopicDeleted;
            }

            if (!RecordBatchView.TryParse(fetched.Bytes.Span, out RecordBatchView first))
            {
                // Nothing is skipped on a guess: the next point asks for this offset again.
                End = Math.Min(End, Position);
                break;
            }

            if (await CheckAsync(first.BaseOffset, first.PartitionLeaderEpoch, cancellation) is { } diverged)
            {
                return diverged;
            }

            if (await TakeAsync(fetched.Bytes) is { } interrupted)
            {
                return interrupted;
            }
        }

        Pieces.Finish();
        return CopyEnd.Complete;
    }

    /// <summary>Checks that a response continues the batches before it. It can be from another leader.</summary>
    private async Task<CopyEnd?> CheckAsync(long baseOffset, int epoch, CancellationToken cancellation)
    {
        if (Position > Plan.Start && (baseOffset < Position || epoch < _readEpoch))
        {
            return CopyEnd.Truncated;
        }

        if (_readEpoch < 0 || epoch == _readEpoch)
        {
            return null;
        }

        Dictionary<TopicPartition, int> asked = new() { [Plan.Partition] = _readEpoch };
        if (!(await _source.ReadEpochEndsAsync(asked, cancellation)).TryGetValue(Plan.Partition, out ListedOffset end))
        {
            return CopyEnd.TopicDeleted;
        }

        return PartitionPlan.IsTruncated(_readEpoch, Position, end) ? CopyEnd.Truncated : null;
    }

    private async Task<CopyEnd?> TakeAsync(ReadOnlyMemory<byte> bytes)
    {
        (long position, long size) = (Math.Min(Position, End), Pieces.Bytes);
        bool watchesGaps = Plan.Continues && _services.Time.WallClockMs() > Plan.TombstonesSafeUntilMs;
        while (Position < Plan.TailEnd && RecordBatchView.TryParse(bytes.Span, out RecordBatchView batch))
        {
            if (batch.NextOffset <= Position || (batch.BaseOffset < Position && Position > Plan.Start))
            {
                throw new KafkaException(
                    ErrorCode.InvalidRecord, $"the batches of {Plan.Partition} are out of order at offset {Position}");
            }

            if (watchesGaps && batch.NextOffset - Position > batch.RecordCount)
            {
                return CopyEnd.MissedTombstones;
            }

            if (batch.BaseOffset < End && Position < End && !Pieces.TryAdd(batch))
            {
                await Pieces.MakeRoomAsync(batch.SizeInBytes);
                continue;
            }

            Follow(batch);
            bytes = bytes[batch.SizeInBytes..];
        }

        _services.Progress.Add(Math.Min(Position, End) - position, Pieces.Bytes - size);
        return null;
    }

    private void Follow(RecordBatchView batch)
    {
        (Position, _readEpoch) = (batch.NextOffset, batch.PartitionLeaderEpoch);
        if (Pieces.To == Position)
        {
            (End, Epoch) = (Math.Max(End, Position), _readEpoch);
        }

        _window.Add(_open.Add(batch));
    }
}
