using KRaftSharp.Backup.Format;
using KRaftSharp.Backup.Running;
using KRaftSharp.Client;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Backup.Restoring;

/// <summary>Writes the batches of a restore with their original offsets.</summary>
/// <remarks>The target's logs are the only record of the progress. If a log already ends at 700, because an earlier run
/// was killed, the copy skips the pieces before that offset.</remarks>
internal sealed class SameOffsetsCopy(RestoredRecords records, IRestoreTarget target)
{
    private const int Width = 16;
    private const int MaxRounds = 10;

    private readonly Dictionary<RestoredPartition, Position> _positions =
        records.Partitions.ToDictionary(partition => partition, _ => new Position());

    public async Task RunAsync(CancellationToken cancellation)
    {
        // A log can lose its end in an unclean election, so the ends are read again until all are right.
        for (int round = 1; await ReadEndsAsync(cancellation); round++)
        {
            if (round > MaxRounds)
            {
                throw new BackupException(
                    "the cluster keeps losing restored records", "run the command again when the cluster is Green");
            }

            try
            {
                await records.ReadAsync(
                    (one, piece) => piece.Contents.To > _positions[one].End, WriteAsync, null, cancellation);
                await TaskGroup.ForEachAsync(records.Partitions, Width, FillGapAsync, cancellation);
            }
            catch (KafkaException error) when (error.Code == ErrorCode.OffsetOutOfRange)
            {
                // The next round continues at the new end.
            }
        }
    }

    /// <summary>Returns true if a log is not complete.</summary>
    private async Task<bool> ReadEndsAsync(CancellationToken cancellation)
    {
        await TaskGroup.ForEachAsync(
            records.Partitions, Width,
            async (partition, token) => _positions[partition].End =
                await target.ReadEndAsync(partition.Target, partition.Saved.Start, token) ?? partition.End,
            cancellation);
        return Array.Exists(records.Partitions, partition => _positions[partition].End < partition.End);
    }

    private async Task WriteAsync(RestoredPartition partition, Memory<byte> batches, CancellationToken cancellation)
    {
        Position position = _positions[partition];
        batches = batches[BytesBelow(position.End, batches.Span)..];
        if (!batches.IsEmpty)
        {
            position.End = await target.AppendAsync(
                partition.Target, partition.Saved.Start, position.End, batches, cancellation);
        }
    }

    private static int BytesBelow(long offset, ReadOnlySpan<byte> bytes)
    {
        int size = 0;
        RecordBatchEnumerator batches = new(bytes);
        while (batches.MoveNext() && batches.Current.NextOffset <= offset)
        {
            size = batches.BytesUsed;
        }

        return size;
    }

    /// <summary>Appends an empty batch to a log whose last records were removed by compaction, so that it ends at the
    /// saved offset.</summary>
    private async Task FillGapAsync(RestoredPartition partition, CancellationToken cancellation)
    {
        if (_positions[partition].End < partition.End)
        {
            long last = partition.End - 1;
            using RecordBatchBuilder empty = new(new RecordBatchOptions { BaseOffset = last, LastOffset = last });
            await WriteAsync(partition, empty.Build(), cancellation);
        }
    }

    private sealed class Position
    {
        public long End { get; set; }
    }
}
