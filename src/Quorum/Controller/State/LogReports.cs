using KRaftSharp.Log.Epochs;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Quorum.Controller.State;

/// <summary>The latest reports of brokers on their logs of partitions without a leader, and the replicas that have got
/// a new directory. Both are only in this controller's memory. Brokers repeat their reports until there is a leader,
/// so the next controller gets them too. It does not get the list of those replicas.</summary>
/// <remarks>A report is valid for one leader epoch and one broker epoch, because a log can gain records under a leader,
/// and lose them at a restart. The reports on one partition in one leader epoch form a round.
/// <see cref="RecoveryCase"/> decides from them; see docs/internals/recovery.md.</remarks>
internal sealed class LogReports(Func<MetadataImage> image, Func<long> nowMs)
{
    /// <summary>The time for which an election waits for further reports, as in KIP-966.</summary>
    public const int PatienceMs = 5000;

    private readonly Dictionary<(Uuid TopicId, int Partition), Round> _rounds = [];
    private readonly Dictionary<int, long> _registeredAtMs = [];

    // The replicas that have started again in a new directory, and have not been in sync since.
    private readonly HashSet<(Uuid TopicId, int Partition, int BrokerId)> _replaced = [];

    public bool AreReceived { get; init; } = true;

    /// <summary>False if this controller takes no reports, or if one of the brokers is Apache Kafka or a release that
    /// sends none.</summary>
    public bool AreSentByAll(IEnumerable<int> brokerIds) => brokerIds.All(AreSentBy);

    public void Registered(int brokerId) => _registeredAtMs[brokerId] = nowMs();

    public void Add(BrokerRegistration broker, LogReportsData.Report report)
    {
        (Uuid, int) key = (report.TopicId, report.PartitionIndex);
        if (!_rounds.TryGetValue(key, out Round? round) || round.LeaderEpoch != report.LeaderEpoch)
        {
            _rounds[key] = round = new Round(report.LeaderEpoch, nowMs());
        }

        round.Logs[broker.Id] = (broker.Epoch, new ReplicaLog(
            broker.Id, report.StartOffset, report.EndOffset, report.HighWatermark, report.IsFlushed,
            report.Epochs.ConvertAll(start => new EpochEntry(start.Epoch, start.StartOffset)), report.IsDamaged));
    }

    /// <summary>Keeps track of the replicas with a new directory. Call it before each change of a partition.</summary>
    /// <param name="replaced">The broker whose replica starts again in this change, or null.</param>
    public void BeforeChange(Uuid topicId, int index, PartitionRegistration partition, int? replaced)
    {
        foreach (int member in partition.Isr)
        {
            _replaced.Remove((topicId, index, member));
        }

        if (replaced is { } broker)
        {
            _replaced.Add((topicId, index, broker));
        }
    }

    /// <summary>True if this controller has seen each of these replicas get a new directory, and none has been in sync
    /// since.</summary>
    public bool AreReplaced(Uuid topicId, int index, IEnumerable<int> brokerIds) =>
        brokerIds.All(broker => _replaced.Contains((topicId, index, broker)));

    /// <summary>Forgets the reports on partitions that have another leader epoch or are gone, and the replicas with a
    /// new directory that are in sync again or no longer assigned.</summary>
    public void RemoveOutdated()
    {
        _replaced.RemoveWhere(one => image().Topics.Partition(one.TopicId, one.Partition) is not { } partition
            || !partition.Replicas.Contains(one.BrokerId) || partition.Isr.Contains(one.BrokerId));
        foreach (((Uuid topicId, int index), Round round) in _rounds)
        {
            if (image().Topics.Partition(topicId, index)?.LeaderEpoch != round.LeaderEpoch)
            {
                _rounds.Remove((topicId, index));
            }
        }
    }

    /// <summary>Sorts the replicas of a partition by whether they may lead, and whether they have a valid report.
    /// </summary>
    public RecoveryCase CaseOf(Uuid topicId, int index, PartitionRegistration partition, Func<int, bool> mayLead)
    {
        Round? round = _rounds.GetValueOrDefault((topicId, index));
        round = round?.LeaderEpoch == partition.LeaderEpoch ? round : null;
        RecoveryCase found = new()
        {
            Members = partition.LastKnownElr,
            IsPatient = round is null || IsRecent(round.BeganAtMs),
            IsStarting = partition.Replicas.Any(id => _registeredAtMs.TryGetValue(id, out long at) && IsRecent(at)),
        };
        foreach (int replica in partition.Replicas)
        {
            if (!mayLead(replica))
            {
                found.Absent.Add(replica);
            }
            else if (round is not null && round.Logs.TryGetValue(replica, out var report)
                && report.BrokerEpoch == image().Cluster.Broker(replica)?.Epoch)
            {
                found.Logs.Add(report.Log);
            }
            else
            {
                (AreSentBy(replica) ? found.Silent : found.Foreign).Add(replica);
            }
        }

        return found;
    }

    private bool AreSentBy(int brokerId) =>
        AreReceived && (image().Cluster.Broker(brokerId)?.Features.ContainsKey(KnownFeatures.LogReports) ?? true);

    private bool IsRecent(long atMs) => nowMs() - atMs < PatienceMs;

    private sealed record Round(int LeaderEpoch, long BeganAtMs)
    {
        public Dictionary<int, (long BrokerEpoch, ReplicaLog Log)> Logs { get; } = [];
    }
}
