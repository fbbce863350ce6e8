using KRaftSharp.Protocol;

namespace KRaftSharp.Client.Admin;

/// <summary>The result of creating a topic.</summary>
/// <param name="Id">The topic id; zero if the broker does not report it.</param>
/// <param name="Partitions">The partition count; -1 for a default that the broker does not report.</param>
/// <param name="ReplicationFactor">The replication factor; -1 for a default that is not reported.</param>
public sealed record CreatedTopic(string Name, Uuid Id, int Partitions, short ReplicationFactor);
