using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Groups.Core;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Groups.Offsets;

/// <summary>Builds the records of all offset commits, transactional or not.</summary>
internal sealed class OffsetCommits(GroupServices services)
{
    /// <param name="commits">Commits for existing partitions only.</param>
    /// <param name="retentionMs">-1 uses the broker's retention.</param>
    public CoordinatorDecision Commit(
        string groupId, IReadOnlyList<PartitionCommit> commits, long retentionMs,
        CommitTransaction? transaction, DeferredResponse<OffsetWriteResult> deferred, bool isCopy = false)
    {
        long now = services.WallClockMs;
        List<CoordinatorRecord> records = new(commits.Count);
        ErrorCode[] errors = new ErrorCode[commits.Count];
        for (int i = 0; i < commits.Count; i++)
        {
            PartitionCommit commit = commits[i];
            if (commit.Metadata.Length > services.Options.OffsetMetadataMaxBytes)
            {
                errors[i] = ErrorCode.OffsetMetadataTooLarge;
                continue;
            }

            if (isCopy && commit.Offset < 0)
            {
                records.Add(OffsetStore.Tombstone(groupId, commit.Partition));
                continue;
            }

            records.Add(OffsetStore.Record(groupId, commit.Partition, new OffsetCommitValue
            {
                Offset = commit.Offset,
                LeaderEpoch = commit.LeaderEpoch,
                Metadata = commit.Metadata,
                CommitTimestamp = now,
                ExpireTimestamp = retentionMs >= 0 ? TimeExtensions.After(now, retentionMs) : -1,
                TopicId = commit.TopicId,
                UnknownTags = isCopy ? OwnMessages.OffsetCopy.ToFields(true) : null,
            }));
        }

        CoordinatorDecision decision = deferred.After(records, new OffsetWriteResult(errors));
        return transaction is { } open
            ? decision with { Producer = open.Producer, Verification = open.Verification }
            : decision;
    }
}
