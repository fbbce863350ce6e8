using KRaftSharp.Backup.Format;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Copying;
using Lack = KRaftSharp.Quorum.Metadata.Lack;

namespace KRaftSharp.Backup.Restoring;

/// <summary>The cluster that a restore writes. Each call is safe to repeat after a kill.</summary>
/// <remarks><c>SameOffsetsTarget</c> writes to KRaftSharp and keeps the offsets. <c>NewOffsetsTarget</c> writes to any
/// Kafka as a producer. A parameter <c>id</c> names the restore. It is the same in each run of one command, so a second
/// run finds the unfinished topics of the first.</remarks>
internal interface IRestoreTarget
{
    /// <summary>True if it takes batches with their offsets; false if it numbers the records itself.</summary>
    bool KeepsOffsets { get; }

    Task<IReadOnlyCollection<string>> ListTopicsAsync(CancellationToken cancellation);

    /// <summary>Returns the topics that a restore has created and not finished.</summary>
    Task<IReadOnlyCollection<string>> ListUnfinishedAsync(string id, CancellationToken cancellation);

    /// <summary>Reads the facts about this cluster, such as its defaults, that are needed to plan the
    /// restore.</summary>
    /// <param name="original">The topics that were chosen from the backup, with their groups and ACLs.</param>
    /// <param name="others">The topics of the cluster that do not belong to the restore.</param>
    Task<Destination> DescribeAsync(Original original, IReadOnlySet<string> others, CancellationToken cancellation);

    /// <summary>Asks the cluster whether it would create the topics, and returns them with the configs that it accepts.
    /// Throws if it would not create one, or if there are ACLs and it cannot take them.</summary>
    Task<AcceptedTopics> CheckAsync(
        string id, IReadOnlyList<NewTopic> topics, bool hasAcls, CancellationToken cancellation);

    /// <summary>Creates the topics that the restore does not have yet.</summary>
    Task BeginAsync(string id, IReadOnlyList<NewTopic> topics, CancellationToken cancellation);

    /// <summary>Returns the end of a log, or null if the last step of the restore has begun.</summary>
    /// <param name="start">The log start to set, if the target keeps offsets.</param>
    Task<long?> ReadEndAsync(TopicPartition partition, long start, CancellationToken cancellation);

    /// <summary>Appends batches, which it may change, and returns the new end. A target that does not keep offsets
    /// takes only one batch in each call.</summary>
    /// <param name="end">The end that the caller knows.</param>
    /// <exception cref="KafkaException">With OffsetOutOfRange: the log has lost records that it had.</exception>
    Task<long> AppendAsync(
        TopicPartition partition, long start, long end, Memory<byte> batches, CancellationToken cancellation);

    /// <summary>Commits the offsets of a group. Returns false if the group has members, or is of another type here.
    /// </summary>
    Task<bool> TryCommitAsync(
        SavedGroup group, Dictionary<TopicPartition, OffsetAndMetadata> offsets, CancellationToken cancellation);

    /// <summary>Sets configs. Returns the cluster's reason if it rejects them, and otherwise null.</summary>
    Task<string?> TrySetAsync(ConfigResource owner, Dictionary<string, string> configs, CancellationToken cancellation);

    Task AddRightsAsync(AclBinding[] acls, SavedQuota[] quotas, CancellationToken cancellation);

    /// <summary>Aborts the transactions that are still open in the restored logs, and then marks all topics as finished
    /// in one step, so that applications can use them.</summary>
    /// <param name="lacks">The notes on missing records that the topics inherit from the backup, if the cluster can
    /// store them.</param>
    Task FinishAsync(
        string id, IReadOnlyList<NewTopic> topics, ILookup<string, Lack> lacks, CancellationToken cancellation);
}

/// <summary>The result of <c>IRestoreTarget.CheckAsync</c>.</summary>
/// <param name="Topics">The topics without the configs that the cluster refuses.</param>
/// <param name="Gaps">The lines of the restore plan that tell the user which configs the cluster refuses.</param>
/// <param name="MaxBatchBytes">The size of the largest batch that the restore may write to the cluster.</param>
internal sealed record AcceptedTopics(
    IReadOnlyList<NewTopic> Topics, IReadOnlyList<PlanItem> Gaps, int MaxBatchBytes = int.MaxValue);
