using KRaftSharp.Broker.Integrity.Comparing;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Space;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Broker.Integrity;

/// <summary>Carries out <see cref="RepairStep.CopyAgain"/>: a replica gives up its records from some offset on, and
/// fetches them again as any follower does.</summary>
/// <remarks>The danger is that the controller elects it for records that it no longer has. So the order matters. First
/// the replica leaves the ISR. Then the leader forgets how far it had copied, so that an old fetch cannot bring it back
/// in. Only then does it truncate its log. See "Renewal" in docs/internals/log.md.</remarks>
internal sealed class ReplicaRenewal(ReplicaInRepair replica, RepairStep.CopyAgain step)
{
    private readonly Partition _partition = replica.Partition;
    private readonly PartitionLog _log = replica.Partition.Log;
    private readonly RepairServices _services = replica.Services;

    private bool IsInElr => _services.Replicas.Image.Topics.Partition(_log.TopicId, _log.TopicPartition.Partition)
        ?.Elr.Contains(replica.BrokerId) != false;

    /// <summary>Returns the obstacle, or null.</summary>
    public async Task<string?> RunAsync()
    {
        long bytes = _log.LocalBytesFrom(Math.Max(step.From, _log.LocalStartOffset));
        bool keeps = _partition.Space.HasRoom(SpaceUse.NewData, 2 * bytes);
        if (!keeps && !_partition.View.IsMajority(step.Intact.Count))
        {
            return $"the disk lacks {2 * bytes} free bytes to keep this copy, and no majority has an intact one";
        }

        if (await LeaveAsync() is { } obstacle)
        {
            return obstacle;
        }

        await replica.ChangeAsync(state => state with { CommittedEnd = _log.HighWatermark });
        if (!await replica.RunAsync(() => TryGiveUp(keeps)))
        {
            return "the replica is in the ISR again";
        }

        _services.Logs.CountRepair();
        await replica.ResumeAsync();
        return null;
    }

    private async Task<string?> LeaveAsync()
    {
        await replica.StepBackAsync(StepBackCause.Renewing, step.Intact[0], asks: replica.IsInIsr || IsInElr);
        (ReplicaView view, bool isInElr) = (_partition.View, IsInElr);
        if (isInElr)
        {
            await replica.ResumeAsync();
        }

        if (isInElr || replica.IsInIsr || view.LeaderId < 0)
        {
            return $"too few other replicas are in sync for min.insync.replicas={_partition.MinIsr}";
        }

        CompareResultData result = await _services.Digests.SendAsync(
            view.LeaderId, _partition, CompareStep.Forget, new() { LeaderEpoch = view.LeaderEpoch });
        return result.Refusal == "" ? null : $"the leader has not released the replica: {result.Refusal}";
    }

    private bool TryGiveUp(bool keeps)
    {
        if (_partition.View.IsLeader || replica.IsInIsr || _log.IsClosed)
        {
            return false;
        }

        _log.GiveUp(step.From, new OwnCut(step.Reason, keeps));
        RepairLogMessages.Renews(_services.Replicas.Logger, _log.TopicPartition, _log.LogEndOffset, step.Reason);
        return true;
    }
}
