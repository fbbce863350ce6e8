namespace KRaftSharp.Broker.Replication.Sessions;

/// <summary>The properties of a request and its sender that decide the result for a partition. If they differ from
/// those of the session's last request, as after a change of the ACLs, the session reads all partitions
/// again.</summary>
/// <param name="Rack">Null unless the consumer may be sent to a replica in its rack.</param>
/// <param name="Access">See <c>RequestContext.TopicFilterBasis</c>.</param>
internal readonly record struct FetchTerms(
    int ReplicaId, bool IsReadCommitted, bool MayReadFollower, string? Rack, object? Access);
