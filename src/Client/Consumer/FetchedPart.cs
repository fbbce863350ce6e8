using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.Consumer;

/// <summary>The data of one partition in a fetch response. Polls return it in one or more slices.</summary>
internal sealed class FetchedPart
{
    public FetchedPart(AssignedPartitionState state, ReadOnlyMemory<byte> bytes, long firstOffset, bool checkCrcs)
    {
        State = state;
        Version = state.Version;

        // Once, because each slice enumerates the batches again.
        Bytes = LegacyBatches.Upgrade(bytes);
        CheckCrcs = checkCrcs;
        NextOffset = firstOffset;
        LastEpoch = RecordBatchLayout.NoPartitionLeaderEpoch;
        RecordBatchEnumerator batches = new(Bytes.Span);
        while (batches.MoveNext())
        {
            NextOffset = Math.Max(NextOffset, batches.Current.NextOffset);
            LastEpoch = batches.Current.PartitionLeaderEpoch;
        }
    }

    public AssignedPartitionState State { get; }

    /// <summary>The version of the partition state at the time of the fetch.</summary>
    public int Version { get; }

    public ReadOnlyMemory<byte> Bytes { get; }

    public bool CheckCrcs { get; }

    /// <summary>The offset after the last complete batch.</summary>
    public long NextOffset { get; }

    public int LastEpoch { get; }

    public long HighWatermark { get; init; }

    public IReadOnlyList<FetchResponse.AbortedTransaction>? Aborted { get; init; }

    /// <summary>Replaced as a whole, because several threads can enumerate slices.</summary>
    public BatchBookmark? Bookmark { get; set; }

    /// <summary>The buffer that holds the bytes.</summary>
    public FetchBuffer? Buffer { get; set; }

    /// <summary>Returns the next whole batches within the record limit, or a part of the first if it is
    /// larger.</summary>
    public (PartitionRecords Records, int Count) Slice(int maxRecords)
    {
        long from = State.Position;
        long next = from;
        int epoch = LastEpoch;
        int count = 0;
        RecordBatchEnumerator batches = new(Bytes.Span);
        while (batches.MoveNext())
        {
            RecordBatchView batch = batches.Current;
            if (batch.NextOffset <= from)
            {
                continue;
            }

            long first = Math.Max(from, batch.BaseOffset);
            long records = batch.IsControl ? 0 : Math.Clamp(batch.RecordCount, 0, batch.NextOffset - first);
            if (count + records > maxRecords)
            {
                if (count == 0)
                {
                    (next, epoch, count) = (first + maxRecords, batch.PartitionLeaderEpoch, maxRecords);
                }

                break;
            }

            (next, epoch, count) = (batch.NextOffset, batch.PartitionLeaderEpoch, count + (int)records);
        }

        return (new PartitionRecords(this, from, next, epoch, count), count);
    }
}
