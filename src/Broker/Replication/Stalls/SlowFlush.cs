namespace KRaftSharp.Broker.Replication.Stalls;

/// <summary>The time that a broker's slow disk takes to flush one byte.</summary>
internal readonly record struct SlowFlush(int BrokerId, long Ms);
