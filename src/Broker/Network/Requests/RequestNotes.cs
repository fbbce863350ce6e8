using System.Collections.Concurrent;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Acls;

namespace KRaftSharp.Broker.Network.Requests;

/// <summary>The details of a request's result for which Kafka's response has no field, such as the reason why a batch
/// was rejected. Handlers note them here, so that the node's events can show them to an operator.</summary>
internal sealed class RequestNotes
{
    public Dictionary<TopicPartition, string> Causes => field ??= [];

    /// <summary>The last operation that the ACLs have denied, for each type of resource. A fetch checks the topics of
    /// its session on other threads.</summary>
    public ConcurrentDictionary<AclResourceType, AclOperation> Denied => field ??= new(1, 1);

    /// <summary>The offsets that a group had before the request reset them.</summary>
    public Dictionary<(string Topic, int Partition), long>? OldOffsets { get; set; }

    /// <summary>The response that a producer with acks=0 does not get.</summary>
    public IApiMessage? Unsent { get; set; }
}
