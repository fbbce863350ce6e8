using KRaftSharp.Backup.Format;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Backup.Restoring;

/// <summary>Turns the saved batches of one partition into batches for a producer, for <see cref="NewOffsetsCopy"/>. It
/// keeps only the committed records, each with its timestamp, key, value and headers, and with the codec that it had.
/// </summary>
/// <param name="groupOffsets">The old offsets for which <see cref="NewOffsetOf"/> is called.</param>
internal sealed class Renumbering(
    RestoredPartition partition, IEnumerable<FetchResponse.AbortedTransaction> aborted, IEnumerable<long> groupOffsets,
    int maxBatchBytes)
{
    private readonly int _batchBytes = Math.Min(512 * 1024, maxBatchBytes / 2);
    private readonly AbortedRanges _aborted = new(aborted);
    private readonly Queue<long> _waiting = new(groupOffsets.Distinct().Order());
    private readonly Dictionary<long, long> _translated = [];

    /// <summary>The end of the new log. An earlier run has written the records before it, so they are only counted.
    /// </summary>
    public long End { get; set; }

    /// <summary>The number of committed records so far.</summary>
    public long Count { get; private set; }

    /// <summary>Returns the new offset of the first record at or after an old offset.</summary>
    public long NewOffsetOf(long offset) => _translated.GetValueOrDefault(offset, Count);

    public List<byte[]> Convert(ReadOnlySpan<byte> batches)
    {
        List<byte[]> built = [];
        using RecordBatchBuilder builder = new();
        CompressionCodec codec = CompressionCodec.None;
        foreach (RecordBatchView batch in new RecordBatchEnumerator(batches))
        {
            if (_aborted.IsAborted(batch) || batch.IsControl)
            {
                continue;
            }

            using RecordReader records = new(batch);
            while (records.MoveNext())
            {
                if (!CountRecord(records.Current.Offset))
                {
                    continue;
                }

                if (batch.Compression != codec || builder.UncompressedSize + records.Current.SizeInBytes > _batchBytes)
                {
                    Close(builder, codec = batch.Compression, built);
                }

                builder.AppendAt(builder.NextOffset, in records.Current);
            }

            if (records.Error != RecordErrorKind.None)
            {
                throw new BackupException(
                    $"the records of {partition.Source} at offset {batch.BaseOffset} cannot be read ({records.Error})",
                    "a restore with the same offsets does not read records");
            }
        }

        Close(builder, codec, built);
        return built;
    }

    private static void Close(RecordBatchBuilder builder, CompressionCodec next, List<byte[]> built)
    {
        if (builder.Count > 0)
        {
            built.Add(builder.Build().ToArray());
        }

        builder.Reset(new RecordBatchOptions { Compression = next });
    }

    /// <summary>Returns true if the record must be written.</summary>
    private bool CountRecord(long offset)
    {
        if (offset < partition.Saved.Start)
        {
            return false;
        }

        while (_waiting.TryPeek(out long wanted) && wanted <= offset)
        {
            _translated[_waiting.Dequeue()] = Count;
        }

        return ++Count > End;
    }
}
