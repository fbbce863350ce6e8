using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Mirror.Writing;

/// <summary>A piece of another log, to be appended with its offsets.</summary>
/// <param name="LeaderEpoch">Our leader epoch, in which alone it may be appended.</param>
/// <param name="FromOffset">The other log has only these batches from here on. Our log must reach it.</param>
/// <param name="LogStartOffset">The start of the other log. A log that ends below it restarts there.</param>
/// <param name="Batches">Changed in place. Those below the log end are skipped.</param>
internal sealed record CopyAppend(
    CopyOwner Owner, int LeaderEpoch, long FromOffset, long LogStartOffset, Memory<byte> Batches);
