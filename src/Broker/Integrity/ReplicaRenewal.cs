using KRaftSharp.Broker.Integrity.Comparing;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Cleaning;
using KRaftSharp.Log.Integrity.Comparing;
using KRaftSharp.Log.Space;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Integrity;

/// <summary>The repair that always has a way: a replica gives up its copy, and fetches it again as any follower does.
/// It serves a log that differs from the others, and damage that no rewrite can mend.</summary>
/// <remarks>Each attempt first has the in-sync replicas read their whole logs. So it gives up nothing for a copy that
/// is not proven intact, and a false alarm ends there.</remarks>
internal sealed class ReplicaRenewal(Partition partition, RepairServices services, SlicePacer pacer)
{
    private const int StepBytes = 8 << 20;

    private readonly PartitionLog _log = partition.Log;
    private readonly DigestClient _client = services.Digests;
    private bool _hasOwnRecords = true;

    /// <summary>The high watermark before the copy was given up. Below it, the replica must not be in the ISR.
    /// </summary>
    public long CommittedEnd { get; private set; }

    /// <summary>The time for which comparisons have read logs.</summary>
    public long ReadingMs { get; private set; }

    private int BrokerId => _client.BrokerId;

    private DamagedRange? Difference => _log.Damage.FirstOrDefault(static range => range.Kind == DamageKind.Differs);

    private string TooFewInSync => $"too few other replicas are in sync for min.insync.replicas={partition.MinIsr}";

    private bool IsInElr => services.Replicas.Image.Topics.Partition(partition.TopicId, _log.TopicPartition.Partition)
        ?.Elr.Contains(BrokerId) != false;

    /// <summary>Clears or confirms a doubt or a difference. Returns the obstacle, or null.</summary>
    /// <param name="yieldsToLeader">True if an operator has decided a dispute for the leader's copy.</param>
    public async Task<string?> DecideAsync(bool yieldsToLeader)
    {
        ReplicaView view = partition.View;
        if (view.Replicas.Count == 1 ? Difference is null || yieldsToLeader : yieldsToLeader && view.IsLeader)
        {
            return Clear();
        }

        // The usual doubt needs only the leader. All replicas then confirm a difference.
        if (Difference is null && view is { IsLeader: false, LeaderId: >= 0 }
            && await CompareAsync([BrokerId, view.LeaderId]) is { Refusals.Count: 0 } first)
        {
            if (!IsConclusive(first))
            {
                return CatchUp();
            }

            if (first.Agreeing(BrokerId).Count > 1)
            {
                return Clear();
            }
        }

        return await JudgeAsync(view, await CompareAsync([.. view.Isr.Append(BrokerId).Distinct()]), yieldsToLeader);
    }

    /// <summary>Gives up a damaged copy if the in-sync replicas are intact. Returns false if it stays.</summary>
    public async Task<bool> ReplaceDamagedAsync()
    {
        ReplicaView view = partition.View;
        int[] others = [.. view.Isr.Where(id => id != BrokerId)];

        // It needs the room that its copy frees, and so must be within the part of the reserve that it may use.
        if (others.Length == 0 || !partition.Space.HasRoom(SpaceUse.Upkeep)
            || _log.Damage.FirstOrDefault(static range => range.IsOfSegment) is not { } damage)
        {
            return false;
        }

        Comparison proof = await CompareAsync(others);
        return proof.Sums.ContainsKey(others[0]) && proof.Agreeing(others[0]).Count == others.Length
            && await RenewAsync(proof, others, damage.FirstOffset, "no rewrite could repair them") is null;
    }

    private async Task<string?> JudgeAsync(ReplicaView view, Comparison all, bool yieldsToLeader)
    {
        int[] others = [.. all.Sums.Keys.Where(id => id != BrokerId)];
        if (others.Length == 0 || !all.Sums.ContainsKey(BrokerId))
        {
            return WithoutComparison(all);
        }

        if (all.DifferenceOf(BrokerId) is not (long first, long end))
        {
            if (!IsConclusive(all))
            {
                return CatchUp();
            }

            return Difference is null || view.IsMajority(all.Sums.Count) ? Clear() : "too few replicas are in sync";
        }

        List<int> confirmed = all.Confirmed(view);
        if (confirmed.Contains(BrokerId))
        {
            return Clear();
        }

        _log.NoteDifference(first, end);
        if (confirmed.Count > 0 && !view.IsLeader && !confirmed.Contains(view.LeaderId))
        {
            Release();
            return "the leader differs too, and is repaired first";
        }

        int rival = yieldsToLeader && others.Contains(view.LeaderId)
            ? view.LeaderId
            : others.MaxBy(id => all.Agreeing(id).Count);
        List<int> rivals = confirmed.Count > 0 ? confirmed : all.Agreeing(rival);

        // A replica that has a reason of its own to doubt its copy needs no majority against it.
        bool isOverruled = confirmed.Count > 0 || (yieldsToLeader && rivals.Contains(view.LeaderId))
            || (_log.Doubt is not null && rivals.Count == others.Length);
        if (isOverruled && !rivals.Contains(BrokerId))
        {
            return await RenewAsync(all, rivals, first, $"they differ from those of broker {rivals[0]}");
        }

        if (yieldsToLeader && rivals.Contains(BrokerId))
        {
            return Clear();
        }

        Release();
        return $"the replicas differ among offsets {first} to {end - 1}, and no majority agrees";
    }

    private string? WithoutComparison(Comparison all)
    {
        if (all.IsBehind)
        {
            return CatchUp();
        }

        // Where nobody can be compared, a follower joins as in Kafka. A later scan compares it.
        (int broker, CompareResultData? refused) = all.Refusals.FirstOrDefault();
        if (refused is not null && !all.Refusals.Values.Any(static one => one.IsPassing))
        {
            Release();
        }

        return (Difference, refused) switch
        {
            (null, _) => null,
            (_, null) => "no other replica is in sync",
            _ => $"broker {broker} cannot be compared: {refused.Refusal}",
        };
    }

    private async Task<string?> RenewAsync(Comparison proof, IReadOnlyList<int> intact, long offset, string reason)
    {
        // In a compacted log, the earlier records depend on the later ones.
        long from = proof.IsByKey ? 0 : offset;
        long bytes = _log.LocalBytesFrom(Math.Max(from, _log.LocalStartOffset));
        bool keeps = _hasOwnRecords && partition.Space.HasRoom(SpaceUse.NewData, 2 * bytes);
        if (_hasOwnRecords && !keeps && !partition.View.IsMajority(intact.Count))
        {
            return $"the disk lacks {2 * bytes} free bytes to keep this copy, and no majority has an intact one";
        }

        partition.Fitness.SetDamage(StepBackCause.Renewing, intact[0]);
        if ((partition.View.Isr.Contains(BrokerId) || IsInElr) && await services.WithdrawAsync(partition))
        {
            await pacer.WaitAsync(ReplicaRepair.MetadataDelay);
        }

        if (await LeaveAsync() is { } obstacle)
        {
            return obstacle;
        }

        CommittedEnd = _log.HighWatermark;
        bool isDone = await new CleanerTarget(_log, partition.Post).RunAsync(() =>
        {
            bool isFree = partition.View is { IsLeader: false } now && !now.Isr.Contains(BrokerId) && !_log.IsClosed;
            if (isFree)
            {
                _log.GiveUp(from, new OwnCut(reason, keeps));
                RepairLogMessages.Renews(services.Replicas.Logger, _log.TopicPartition, _log.LogEndOffset, reason);
            }

            return isFree;
        });
        if (isDone)
        {
            _hasOwnRecords = from > 0;
            services.Logs.CountRepair();
            FetchOn(isProven: false);
        }

        return isDone ? null : "the replica is in the ISR again";
    }

    /// <summary>Makes sure that no election can choose this replica for its old records. Returns the obstacle, or null.
    /// </summary>
    private async Task<string?> LeaveAsync()
    {
        ReplicaView view = partition.View;
        if (IsInElr)
        {
            Release();
            return TooFewInSync;
        }

        if (view.Isr.Contains(BrokerId) || view.LeaderId < 0)
        {
            return TooFewInSync;
        }

        CompareResultData result = await _client.SendAsync(
            view.LeaderId, partition, CompareStep.Forget, new() { LeaderEpoch = view.LeaderEpoch });
        return result.Refusal == "" ? null : $"the leader has not released the replica: {result.Refusal}";
    }

    private async Task<Comparison> CompareAsync(int[] brokers)
    {
        // The batches of a doubt cannot be compared if a replica has compacted them under an earlier policy.
        Comparison usual = await CompareAsync(brokers, _log.Options.IsCompacted);
        return !usual.IsByKey && usual.Range?.From > _log.Doubt?.FirstOffset
            ? await CompareAsync(brokers, isByKey: true)
            : usual;
    }

    private async Task<Comparison> CompareAsync(int[] brokers, bool isByKey)
    {
        // Batches are compared without their transactions. So a doubt needs only its own offsets, and no commit.
        Comparison comparison = new(_client, partition, brokers, DigestRange.MaxParts)
        {
            IsByKey = isByKey,
            MinReplicas = brokers.Contains(BrokerId) ? 2 : brokers.Length,
            OwnBounds = own => !isByKey && Difference is null && _log.Doubt is { } doubt
                ? new(Math.Max(own.StartOffset, doubt.FirstOffset), doubt.EndOffset, doubt.EndOffset)
                : own,
        };
        while (!comparison.IsDone && !pacer.IsStopped)
        {
            long startMs = _client.Time.MonotonicMs();
            int bytes = await comparison.StepAsync(StepBytes);
            ReadingMs += bytes > 0 ? _client.Time.MonotonicMs() - startMs : 0;
            await pacer.NextSliceAsync(bytes);
        }

        return comparison;
    }

    /// <summary>True if the comparison has covered the first offset that is in doubt.</summary>
    private bool IsConclusive(Comparison done) => done.Sums.ContainsKey(BrokerId)
        && done.Range!.To > Math.Max(_log.Doubt?.FirstOffset ?? -1, Difference?.FirstOffset ?? -1);

    private string? CatchUp()
    {
        FetchOn(isProven: false);
        return null;
    }

    private string? Clear()
    {
        _log.Forget(DamageKind.Differs);
        Release();
        return null;
    }

    /// <summary>Lets the replica join the ISR as it is.</summary>
    private void Release()
    {
        _log.Forget(DamageKind.Unproven);
        FetchOn(isProven: true);
    }

    private void FetchOn(bool isProven)
    {
        partition.Fitness.SetDamage(null);
        partition.Fitness.EndProof(isProven);
    }
}
