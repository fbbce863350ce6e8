using KRaftSharp.Broker.Integrity.Comparing;
using KRaftSharp.Broker.Replication;
using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Log.Integrity;
using KRaftSharp.Log.Integrity.Comparing;
using KRaftSharp.Log.Space;
using KRaftSharp.Log.Storage;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Topics;
using static KRaftSharp.Broker.Integrity.RepairStep;

namespace KRaftSharp.Broker.Integrity;

/// <summary>Makes the attempts to repair one replica. It asks <see cref="RepairRules"/> for each step, carries it out,
/// and posts the result to the partition's <see cref="RepairState"/>.</summary>
internal sealed class ReplicaRepair(ReplicaInRepair replica)
{
    private const int FirstPauseMs = 500;
    private const int MaxPauseMs = 10_000;
    private const int CompareStepBytes = 8 << 20;

    // After a failed attempt, the pause is at least this many times as long as the attempt has spent reading for
    // comparisons. A comparison can read whole logs on several brokers.
    private const int PausePerWork = 10;

    private readonly ReplicaManager _replicas = replica.Services.Replicas;
    private readonly PartitionLog _log = replica.Partition.Log;
    private long _readingMs;

    public bool IsDue => _replicas.Time.MonotonicMs() >= replica.State.NextAttemptMs || replica.HasNewDamage
        || Describe(acceptsLoss: false).HasJoinedTooEarly;

    /// <summary>The offsets that the last attempt has given up.</summary>
    public List<(long First, long End)> GivenUp { get; private set; } = [];

    private ReplicaRewrite Rewriting => field ??= new ReplicaRewrite(replica, ReportLoss);

    public async Task AttemptAsync(bool acceptsLoss)
    {
        IReadOnlyList<DamagedRange> damage = _log.Damage;
        RepairObstacle? obstacle;
        (GivenUp, _readingMs) = ([], 0);
        try
        {
            if (acceptsLoss)
            {
                ReportLoss(damage.Where(static range => range.Kind == DamageKind.LostEnd)
                    .Select(static range => (range.FirstOffset, range.EndOffset)));
                _log.Forget(DamageKind.LostEnd);
            }

            obstacle = await RunAsync(Describe(acceptsLoss));
        }
        catch (StorageException error)
        {
            // The error need not be passed on: either the log is unchanged, or it has reported its failure itself. The
            // cause can be harmless, as when the partition's directory has just been deleted.
            obstacle = new($"the copy cannot be written: {error.Message}");
        }

        if (obstacle is not null && obstacle.Reason != replica.State.Obstacle?.Reason && !replica.Pacer.IsStopped)
        {
            RepairLogMessages.Waits(_replicas.Logger, _log.TopicPartition, obstacle.Reason);
        }

        int pauseMs = obstacle is null ? 0 : Math.Clamp(2 * replica.State.PauseMs, FirstPauseMs, MaxPauseMs);
        long delayMs = obstacle is null ? _readingMs : Math.Max(pauseMs, PausePerWork * _readingMs);
        await replica.ChangeAsync(state => state with
        {
            Obstacle = obstacle,
            Tried = damage,
            Unavailable = _log.Damage.Any(static range => range.IsOfSegment) ? state.Unavailable : null,
            PauseMs = pauseMs,
            NextAttemptMs = _replicas.Time.MonotonicMs() + delayMs,
        });
    }

    private RepairCase Describe(bool acceptsLoss) =>
        new(replica.BrokerId, replica.State, _log.Damage, replica.Partition.View, acceptsLoss)
        {
            LogStartOffset = _log.LogStartOffset,
            LogEndOffset = _log.LogEndOffset,
            HasRoom = replica.Partition.Space.HasRoom(SpaceUse.Upkeep),

            // The start of a compacted log, or of __remote_log_metadata, never moves past lost records. In these logs
            // the oldest records are still a part of the present state.
            RemovedStartEnd = _log.Options.IsCompacted || _log.TopicPartition.Topic == TopicNames.RemoteLogMetadata
                ? 0
                : _log.RemovedStartEnd(),
        };

    private async Task<RepairObstacle?> RunAsync(RepairCase known)
    {
        switch (RepairRules.Next(known))
        {
            case Rewrite:
                known = known with { Rewritten = await Rewriting.RunAsync(known.AcceptsLoss) };
                return await RunAsync(known with { State = replica.State, View = replica.Partition.View });
            case Compare step:
                return await RunAsync(known with { Compared = await CompareAsync(step.Brokers) });
            case CopyAgain step:
                return await new ReplicaRenewal(replica, step).RunAsync() is { } reason
                    ? known.Rewritten?.Obstacle ?? new RepairObstacle(reason)
                    : null;
            case MoveStart step when await replica.RunAsync(() => _log.AdvanceLogStartOffset(step.Offset)):
                RepairLogMessages.MovedStart(
                    _replicas.Logger, _log.TopicPartition, known.LogStartOffset, step.Offset - 1);
                return null;
            case Clear:
                _log.Forget(DamageKind.Differs);
                await replica.ResumeAsync();
                return null;
            case Fetch step:
                if (step.LeavesIsrFirst)
                {
                    await replica.StepBackAsync(StepBackCause.UnreadableEnd);
                }

                await replica.ResumeAsync();
                return step.Obstacle;
            default:
                return known.Rewritten?.Obstacle;
        }
    }

    private async Task<ComparisonResult> CompareAsync(int[] brokers)
    {
        Comparison comparison = new(replica.Services.Digests, replica.Partition, brokers, DigestRange.MaxParts)
        {
            MinReplicas = brokers.Contains(replica.BrokerId) ? 2 : brokers.Length,
        };
        while (!comparison.IsDone && !replica.Pacer.IsStopped)
        {
            long startMs = _replicas.Time.MonotonicMs();
            int bytes = await comparison.StepAsync(CompareStepBytes);
            _readingMs += bytes > 0 ? _replicas.Time.MonotonicMs() - startMs : 0;
            await replica.Pacer.NextSliceAsync(bytes);
        }

        return comparison.Result;
    }

    private void ReportLoss(IEnumerable<(long First, long End)> lost)
    {
        foreach ((long first, long end) in lost)
        {
            GivenUp.Add((first, end));
            RepairLogMessages.GaveUp(_replicas.Logger, _log.TopicPartition, first, end - 1);
        }
    }
}
