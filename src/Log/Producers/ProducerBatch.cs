using System.Runtime.InteropServices;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Log.Producers;

/// <summary>A recent batch of a producer, kept to detect retries.</summary>
[StructLayout(LayoutKind.Auto)] // without padding
internal readonly record struct ProducerBatch(int LastSequence, long LastOffset, int OffsetDelta, long TimestampMs)
{
    public int FirstSequence => RecordBatchLayout.DecrementSequence(LastSequence, OffsetDelta);

    public long FirstOffset => LastOffset - OffsetDelta;
}
