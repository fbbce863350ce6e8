using System.Runtime.InteropServices;
using KRaftSharp.Operations.ForeignLogs;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Mirror.Fetching;

/// <summary>One partition's part of a response of the source.</summary>
internal sealed class SourceBatches(MirroredPartition partition, ForeignRead read)
{
    public MirroredPartition Partition => partition;

    public ForeignRead Read => read;

    public Memory<byte> Batches => MemoryMarshal.AsMemory(read.Batches);

    public bool MayLackTombstones { get; set; }

    // The source's epoch is stored only if its metadata has epochs to check it against.
    private int Epoch => Math.Min(read.Epoch, partition.SourceEpoch);

    /// <summary>True if a fact must be stored at the controller before these batches are appended, because the next
    /// leader needs it (<c>FetchedWriter</c>).</summary>
    public bool NeedsRecord => Partition.Stored is not { } stored || Epoch > stored.SourceEpoch
        || Partition.SkipTo > Partition.EndOffset || MayLackTombstones || Partition.HasNewOrigin;

    public MirrorChangeData.Progress ToProgress() => new()
    {
        TopicId = Partition.Topic.TopicId,
        PartitionIndex = Partition.Name.Partition,
        LeaderEpoch = Partition.LeaderEpoch,
        SourceEpoch = Epoch,
        SkippedFrom = Partition.EndOffset,
        SkippedTo = Partition.SkipTo > Partition.EndOffset ? Partition.SkipTo : 0,
        MayLackTombstones = MayLackTombstones || Partition.Upstream is { MayLackTombstones: true },
        SourceTopicId = Partition.RepeatsLastBatch ? default : Partition.FetchId,
        Upstream = Partition.Upstream?.Clusters ?? [],
        UpstreamLost = Partition.Upstream?.Lost ?? 0,
    };
}
