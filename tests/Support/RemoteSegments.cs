using KRaftSharp.Log.Epochs;
using KRaftSharp.Log.Remote;
using KRaftSharp.Protocol;

namespace KRaftSharp.Tests;

/// <summary>Short forms of remote segments.</summary>
internal static class RemoteSegments
{
    public static RemotePartition Flights { get; } = new("flights", new Uuid(7, 7), 0);

    /// <summary>Returns a finished segment with ten bytes for each offset.</summary>
    /// <param name="epochs">None stands for epoch 0.</param>
    public static RemoteSegment Of(long id, long start, long end, params EpochEntry[] epochs) => new()
    {
        Partition = Flights,
        Id = new Uuid(1, id),
        StartOffset = start,
        EndOffset = end,
        MaxTimestampMs = end,
        SizeBytes = (int)(10 * (end - start + 1)),
        Epochs = epochs.Length > 0 ? epochs : [new EpochEntry(0, start)],
        State = RemoteSegmentState.CopyFinished,
    };

    public static RemoteSegment In(this RemoteSegment segment, RemoteSegmentState state) =>
        segment with { State = state };
}
