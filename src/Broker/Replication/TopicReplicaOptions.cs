using KRaftSharp.Broker.Replication.Core;
using KRaftSharp.Log;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Replication;

/// <summary>The topic configuration that replicas need.</summary>
/// <param name="MinInsyncReplicas">min.insync.replicas.</param>
public sealed record TopicReplicaOptions(LogOptions Log, int MinInsyncReplicas)
{
    /// <summary>kraftsharp.acks.leader.only.</summary>
    public bool HasLeaderOnlyAcks { get; init; }

    internal AckRules Acks => new(MinInsyncReplicas, HasLeaderOnlyAcks);

    /// <summary>Turns retention off for a topic that only a mirror or a restore may write. Such a copy takes its log
    /// start from the original. If the original is lost, the copy may have the only records, so it must not delete any
    /// by itself.</summary>
    internal TopicReplicaOptions For(string topic, MetadataImage image) =>
        image.ClosedCopy(topic) is null
            ? this
            : this with { Log = Log with { RetentionMs = -1, RetentionBytes = -1 } };
}
