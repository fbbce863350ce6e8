using KRaftSharp.Protocol.Records;
using KRaftSharp.Tests.Property.Simulation.Clients;

namespace KRaftSharp.Tests.Property.Simulation.Tiering;

/// <summary>A batch that some replica has had.</summary>
/// <param name="ProducerId">The producer of a transaction's batch or marker; otherwise -1.</param>
internal sealed record WrittenBatch(
    long BaseOffset, long LastOffset, int Epoch, uint Crc, int SizeBytes, long TimestampMs, long ProducerId)
{
    public required ControlRecordType? Marker { get; init; }

    public required IReadOnlyList<(long Offset, string Value)> Records { get; init; }

    public static WrittenBatch Of(RecordBatchView batch) => new(
        batch.BaseOffset, batch.LastOffset, batch.PartitionLeaderEpoch, batch.Crc, batch.SizeInBytes,
        batch.MaxTimestamp, batch.IsTransactional ? batch.ProducerId : -1)
    {
        Marker = RecordTexts.MarkerOf(batch),
        Records = RecordTexts.Of(batch),
    };

    /// <summary>Returns the whole, intact batches at the start of some bytes.</summary>
    public static List<WrittenBatch> AllOf(ReadOnlySpan<byte> bytes)
    {
        List<WrittenBatch> found = [];
        for (RecordBatchEnumerator batches = new(bytes); batches.MoveNext() && batches.Current.IsCrcValid();)
        {
            found.Add(Of(batches.Current));
        }

        return found;
    }

    public bool IsSameAs(WrittenBatch? other) =>
        (BaseOffset, Epoch, Crc) == (other?.BaseOffset, other?.Epoch, other?.Crc);

    public override string ToString() => $"offsets {BaseOffset} to {LastOffset} of epoch {Epoch}";
}
