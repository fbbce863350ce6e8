using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Replication;

/// <summary>Tells the controller what this broker holds of each partition without a leader, so that the best log can be
/// elected (KIP-966).</summary>
/// <remarks>
/// <para>Say all three replicas of a partition have lost power, and come back with logs that end at 90, 100 and 100.
/// The metadata does not say which log is the longest. So each broker reports its offsets and its last leader epochs.
/// It repeats the report until there is a leader, because a new controller does not know the earlier reports.</para>
/// <para>The reports are a tagged field of an AssignReplicasToDirs request without directories, which has no effect on
/// Apache Kafka. See docs/internals/recovery.md.</para>
/// </remarks>
internal sealed class LogReporter : IDisposable
{
    private const int MaxReportsPerRequest = 2000;
    private const int MaxEpochs = 16;
    private const int RepeatMs = 1000;
    private const int ReportsPerRepeatMs = 10;
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    private readonly ReplicaManagerServices _services;
    private readonly ReplicaManager _replicas;
    private readonly Strand _strand;
    private readonly ITimer _repeat;
    private readonly SortedSet<(Uuid TopicId, int Index)> _leaderless = [];
    private readonly Queue<LogReportsData.Report> _unsent = new();
    private readonly HashSet<Partition> _reading = [];
    private bool _isRequestPending;
    private bool _isClosed;

    public LogReporter(ReplicaManagerServices services, ReplicaManager replicas)
    {
        _services = services;
        _replicas = replicas;
        _strand = new Strand { OnFatalError = services.OnStorageError };
        _repeat = services.Time.CreateTimer(
            _ => _strand.Post(Repeat), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Starts to report a replica if it has no leader. Call it after the replica got this state.</summary>
    public void OnAssigned(Uuid topicId, int index, PartitionRegistration state)
    {
        if (!NeedsReport(state))
        {
            return;
        }

        _strand.Post(() =>
        {
            if (!_isClosed && _leaderless.Add((topicId, index)) && _leaderless.Count == 1)
            {
                ScheduleRepeat();
            }

            Read(topicId, index);
        });
    }

    public void Dispose() => _strand.Post(() =>
    {
        _isClosed = true;
        _repeat.Dispose();
    });

    private bool NeedsReport(PartitionRegistration? state) => state is { HasLeader: false, Replicas.Length: > 1 }
        && state.Replicas.Contains(_services.Options.BrokerId);

    private void ScheduleRepeat() => _repeat.Change(
        TimeSpan.FromMilliseconds(Math.Max(RepeatMs, _leaderless.Count / ReportsPerRepeatMs)),
        Timeout.InfiniteTimeSpan);

    private void Repeat()
    {
        TopicsImage topics = _replicas.Image.Topics;
        _leaderless.RemoveWhere(key => !NeedsReport(topics.Partition(key.TopicId, key.Index)));
        if (_isClosed || _leaderless.Count == 0)
        {
            return;
        }

        ScheduleRepeat();
        if (_unsent.Count == 0)
        {
            foreach ((Uuid topicId, int index) in _leaderless)
            {
                Read(topicId, index);
            }
        }
    }

    /// <summary>Makes the report of one replica, on the replica's strand. With flush.messages the log is flushed first,
    /// because the records of an elected log count as being on its disk.</summary>
    private void Read(Uuid topicId, int index)
    {
        if (_isClosed || _replicas.Get(topicId, index) is not { } partition || !_reading.Add(partition))
        {
            return;
        }

        partition.Flush(isReadable =>
        {
            bool isAtRest = isReadable && partition.View.LeaderId < 0 && !partition.Log.IsFlushDue;
            LogReportsData.Report? report = isAtRest ? ReportOf(partition) : null;
            _strand.Post(() =>
            {
                _reading.Remove(partition);
                if (report is not null)
                {
                    _unsent.Enqueue(report);
                    Send();
                }
            });
        });
    }

    private static LogReportsData.Report ReportOf(Partition partition)
    {
        PartitionLog log = partition.Log;
        return new LogReportsData.Report
        {
            TopicId = partition.TopicId,
            PartitionIndex = partition.TopicPartition.Partition,
            LeaderEpoch = partition.View.LeaderEpoch,
            StartOffset = log.LogStartOffset,
            EndOffset = log.LogEndOffset,
            HighWatermark = log.HighWatermark,
            IsFlushed = log.FlushMarker.IsSet,
            IsDamaged = log.Damage.Any(static range => range.Kind != DamageKind.LostEnd),
            Epochs =
            [
                .. log.Epochs.Entries.Where(entry => entry.StartOffset < log.LogEndOffset).TakeLast(MaxEpochs).Select(
                    entry => new LogReportsData.EpochStart { Epoch = entry.Epoch, StartOffset = entry.StartOffset }),
            ],
        };
    }

    private void Send()
    {
        if (_isRequestPending || _isClosed || _unsent.Count == 0)
        {
            return;
        }

        LogReportsData data = new();
        while (data.Reports.Count < MaxReportsPerRequest && _unsent.TryDequeue(out LogReportsData.Report? report))
        {
            data.Reports.Add(report);
        }

        _isRequestPending = true;
        AssignReplicasToDirsRequest request = new()
        {
            BrokerId = _services.Options.BrokerId,
            BrokerEpoch = _services.BrokerEpoch(),
            UnknownTags = OwnMessages.LogReports.ToFields(data),
        };
        _services.Controller(request, AssignReplicasToDirsRequest.HighestVersion, s_timeout, result =>
        {
            // A failed request needs no retry, because the timer repeats the reports until there is a leader.
            result.Dispose();
            _strand.Post(() =>
            {
                _isRequestPending = false;
                Send();
            });
        });
    }
}
