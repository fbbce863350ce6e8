using KRaftSharp.Backup.Format;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Operations.Copying;
using Lack = KRaftSharp.Quorum.Metadata.Lack;

namespace KRaftSharp.Backup.Restoring;

/// <summary>The cluster that a restore writes. Each call is safe to repeat after a kill.</summary>
/// <remarks>An id names a restore, and is the same in each run of it.</remarks>
internal interface IRestoreTarget
{
    /// <summary>True if it takes batches with their offsets; false if it numbers the records itself.</summary>
    bool KeepsOffsets { get; }

    Task<IReadOnlyCollection<string>> ListTopicsAsync(CancellationToken cancellation);

    /// <summary>Returns the topics that a restore has created and not finished.</summary>
    Task<IReadOnlyCollection<string>> ListUnfinishedAsync(string id, CancellationToken cancellation);

    /// <param name="others">The topics of the cluster that do not belong to the restore.</param>
    Task<Destination> DescribeAsync(Original original, IReadOnlySet<string> others, CancellationToken cancellation);

    /// <summary>Returns the topics as the cluster would create them. Throws if it would not, or not take ACLs.
    /// </summary>
    Task<AcceptedTopics> CheckAsync(
        string id, IReadOnlyList<NewTopic> topics, bool hasAcls, CancellationToken cancellation);

    /// <summary>Creates the topics that the restore does not have yet.</summary>
    Task BeginAsync(string id, IReadOnlyList<NewTopic> topics, CancellationToken cancellation);

    /// <summary>Returns the end of a log, or null if the last step of the restore has begun.</summary>
    /// <param name="start">The log start to set, if the target keeps offsets.</param>
    Task<long?> ReadEndAsync(TopicPartition partition, long start, CancellationToken cancellation);

    /// <summary>Appends batches, which it may change, and returns the new end. Without offsets it takes one batch.
    /// </summary>
    /// <param name="end">The end that the caller knows.</param>
    /// <exception cref="KafkaException">With OffsetOutOfRange: the log has lost records that it had.</exception>
    Task<long> AppendAsync(
        TopicPartition partition, long start, long end, Memory<byte> batches, CancellationToken cancellation);

    /// <summary>Returns false if the group is in use.</summary>
    Task<bool> TryCommitAsync(
        SavedGroup group, Dictionary<TopicPartition, OffsetAndMetadata> offsets, CancellationToken cancellation);

    /// <summary>Returns the cluster's reason if it refuses the configs.</summary>
    Task<string?> TrySetAsync(string group, Dictionary<string, string> configs, CancellationToken cancellation);

    Task AddRightsAsync(AclBinding[] acls, SavedQuota[] quotas, CancellationToken cancellation);

    /// <summary>Aborts the open transactions, and then makes all topics ordinary ones in one step.</summary>
    /// <param name="lacks">The entries that the topics inherit, if the cluster keeps such a record.</param>
    Task FinishAsync(
        string id, IReadOnlyList<NewTopic> topics, ILookup<string, Lack> lacks, CancellationToken cancellation);
}

/// <param name="Topics">The topics without the configs that the cluster refuses.</param>
/// <param name="Gaps">The items that name those configs.</param>
internal sealed record AcceptedTopics(
    IReadOnlyList<NewTopic> Topics, IReadOnlyList<PlanItem> Gaps, int MaxBatchBytes = int.MaxValue);
