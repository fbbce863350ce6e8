namespace KRaftSharp.Broker.Coordination;

/// <summary>A decision that waits for its append or its commit.</summary>
/// <param name="Response">Null for the work of a timer or a cleanup.</param>
internal readonly record struct PendingWrite(CoordinatorDecision Decision, IDeferredResponse? Response);
