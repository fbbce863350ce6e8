using KRaftSharp.Log;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Replication;

/// <summary>The topic configuration that replicas need.</summary>
/// <param name="MinInsyncReplicas">min.insync.replicas.</param>
public sealed record TopicReplicaOptions(LogOptions Log, int MinInsyncReplicas)
{
    /// <summary>Turns retention off for a copy, whose log start is that of its original. When the original is gone,
    /// these may be the only records.</summary>
    internal TopicReplicaOptions For(string topic, MetadataImage image) =>
        image.ClosedCopy(topic) is null
            ? this
            : this with { Log = Log with { RetentionMs = -1, RetentionBytes = -1 } };
}
