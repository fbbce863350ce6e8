namespace KRaftSharp.Mirror.State;

/// <summary>The part of a transaction that a failover has aborted in one partition.</summary>
/// <param name="ProducerId">The id that the producer has at the source.</param>
internal sealed record AbortedTransactionPart(string Topic, int Partition, long ProducerId, long FirstOffset);
