using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Controller.State;

/// <summary>The replicas of a partition that neither the ISR nor the ELR can give a leader, and the rule for an
/// election among them (unclean recovery, KIP-966).</summary>
/// <remarks>
/// <para>Say brokers 1, 2 and 3 all lose power. Each may have lost unflushed records, so none is eligible. Brokers 1
/// and 2 return, and report logs that end at 90 and 100. Broker 3 may have 110, so the controller waits for it, and
/// then elects the best log (<see cref="LogRanking"/>).</para>
/// <para>It elects without broker 3 only if a reported log is proven to have all acknowledged records, or if a user
/// accepts a loss, through unclean.leader.election.enable or a forced election. See docs/internals/recovery.md.</para>
/// </remarks>
internal sealed class RecoveryCase
{
    /// <summary>The logs of the replicas that may lead and have reported.</summary>
    public List<ReplicaLog> Logs { get; } = [];

    /// <summary>Replicas that may lead, and whose report has not arrived.</summary>
    public List<int> Silent { get; } = [];

    /// <summary>Replicas that may lead, on brokers that cannot report: those of Apache Kafka.
    /// </summary>
    public List<int> Foreign { get; } = [];

    /// <summary>Replicas on a broker that is not active, or in a failed directory.</summary>
    public List<int> Absent { get; } = [];

    /// <summary>Replicas that were in sync when the high watermark last moved.</summary>
    public required IReadOnlyList<int> Members { get; init; }

    /// <summary>True until five seconds after the first report. For that long, an election waits for the other reports.
    /// </summary>
    public required bool IsPatient { get; init; }

    /// <summary>True if a broker of the partition has just started, so that the others may follow soon.</summary>
    public required bool IsStarting { get; init; }

    public bool AwaitsReports => IsPatient && Silent.Count > 0;

    /// <summary>The replicas whose logs are unknown.</summary>
    public IEnumerable<int> Unknown => Absent.Concat(Silent).Concat(Foreign).Order();

    /// <summary>True if no unknown log can hold an acknowledged record that the reported ones lack.</summary>
    public bool IsComplete => Logs.Count > 0 && (!Unknown.Any() || Logs.Exists(HasAllRecords));

    /// <summary>The replica whose election loses least, or <see cref="PartitionRegistration.NoLeader"/>. If the best
    /// reported log is empty, a replica that cannot report is the better guess.</summary>
    public int Best
    {
        get
        {
            ReplicaLog? best = LogRanking.Best(Logs, Members);
            bool prefersForeign = Foreign.Count > 0 && best is not { EndOffset: > 0 } && !IsComplete;
            return prefersForeign ? Foreign[0] : best?.BrokerId ?? PartitionRegistration.NoLeader;
        }
    }

    /// <summary>True if <see cref="Best"/> is to be elected now.</summary>
    public bool Permits(Election election) => !AwaitsReports && election switch
    {
        Election.Forced => true,
        Election.Unclean => IsComplete || !(IsPatient && IsStarting && Logs.Count > 0 && Absent.Count > 0),
        _ => IsComplete,
    };

    /// <summary>True if the log is proven to have all acknowledged records: its replica was in sync, and flushed each
    /// record before the acknowledgement.</summary>
    /// <remarks>A disk that was restored from a snapshot also says that it is flushed, but has fewer records. So a
    /// second flushed log must be present, and no log may know of more committed records.</remarks>
    private bool HasAllRecords(ReplicaLog log) =>
        log.IsFlushed && Members.Contains(log.BrokerId)
        && Logs.Exists(other => other.BrokerId != log.BrokerId && other.IsFlushed)
        && Logs.TrueForAll(other => other.HighWatermark <= log.EndOffset);
}
