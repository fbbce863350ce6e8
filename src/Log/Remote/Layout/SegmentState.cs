namespace KRaftSharp.Log.Remote.Layout;

/// <summary>The files that a replica needs to continue a log after a remote segment (KIP-1023).</summary>
public sealed record SegmentState(byte[] ProducerSnapshot, byte[] EpochFile);
