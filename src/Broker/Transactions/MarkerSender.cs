using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;

namespace KRaftSharp.Broker.Transactions;

/// <summary>The coordinator's side of ending a transaction: it sends the markers to the leaders of the transaction's
/// partitions.</summary>
/// <remarks>
/// <para>A marker is a control record that says whether the producer's records before it are committed or aborted.
/// Until it is there, read_committed consumers of that partition wait. For a transaction with three partitions on two
/// brokers, the sender makes one part for each broker, and <see cref="CallBatches{TCall,TKey}"/> puts it into a request
/// with the parts of other transactions. <see cref="MarkerWriter"/> is the receiving side.</para>
/// <para>The decision is already committed, so the sender never gives up: it retries a failed marker with the current
/// leader. It stops only if a newer coordinator or producer has taken over, or the job is cancelled. See "Decisions and
/// markers" in docs/internals/transactions.md.</para>
/// </remarks>
internal sealed class MarkerSender : ITransactionMarkers, IDisposable
{
    private const int RetryBackoffMs = 50;

    private static readonly ConditionKind Undelivered = new(
        "transaction-markers-failing", "Transactions cannot end, so read_committed consumers wait",
        "Check the leader and the replicas of that partition.")
    {
        LapseMs = ConditionKind.DemandMs,
    };

    private readonly MarkerSenderServices _services;
    private readonly Strand _strand;
    private readonly ITimer _timer;
    private readonly HashSet<Delivery> _deliveries = [];
    private readonly SortedDictionary<int, CallBatches<Part, long>> _waiting = [];
    private List<Part> _later = [];
    private bool _isTimerSet;
    private bool _isClosed;

    public MarkerSender(MarkerSenderServices services)
    {
        _services = services;
        _strand = new Strand { OnFatalError = services.OnFatalError };
        _timer = services.Time.CreateTimer(
            _ => _strand.Post(Retry), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public void Send(MarkerJob job) => _strand.Post(() =>
    {
        var delivery = new Delivery(job, [.. job.Prepared.Partitions]);
        _deliveries.Add(delivery);
        Route(new Part(delivery, [.. job.Prepared.Partitions]));
        Pump();
    });

    public void Cancel(int coordinatorPartition, int coordinatorEpoch) => _strand.Post(() =>
        End(delivery => delivery.Job.CoordinatorPartition == coordinatorPartition
            && delivery.Job.CoordinatorEpoch <= coordinatorEpoch));

    public void Dispose()
    {
        _strand.Post(() =>
        {
            _isClosed = true;
            End(static _ => true);
        });
        _timer.Dispose();
    }

    /// <summary>Queues each partition for its leader. A deleted partition needs no marker.</summary>
    private void Route(Part part)
    {
        MetadataImage image = _services.Image();
        SortedDictionary<int, List<TopicPartition>> byLeader = [];
        foreach (TopicPartition partition in part.Partitions)
        {
            if (image.Topics.Partition(partition.Topic, partition.Partition) is not { } registration)
            {
                CompletePartition(part.Delivery, partition);
            }
            else
            {
                bool isAlive = image.Cluster.Broker(registration.Leader) is { IsFenced: false };
                int leader = isAlive ? registration.Leader : -1;
                if (!byLeader.TryGetValue(leader, out List<TopicPartition>? partitions))
                {
                    byLeader.Add(leader, partitions = []);
                }

                partitions.Add(partition);
            }
        }

        foreach ((int leader, List<TopicPartition> partitions) in byLeader)
        {
            var routed = new Part(part.Delivery, partitions);
            if (leader < 0)
            {
                partitions.ForEach(partition => Report(routed, partition, ErrorCode.LeaderNotAvailable));
                Postpone(routed);
                continue;
            }

            if (!_waiting.TryGetValue(leader, out CallBatches<Part, long>? batches))
            {
                _waiting.Add(leader, batches = new(static one => one.Delivery.Job.Prepared.ProducerId));
            }

            batches.Add(routed, CallSize.Of(partitions));
        }
    }

    private void Pump()
    {
        foreach ((int broker, CallBatches<Part, long> batches) in _waiting)
        {
            while (!_isClosed && batches.TryTake(out int connection, out List<Part>? parts))
            {
                RunOutside(() => _services.Send(
                    broker, connection, RequestOf(parts),
                    response => _strand.Post(() => OnResponse(broker, connection, parts, response))));
            }
        }
    }

    // All transactions of a node pass through this strand. A send to this node and the end of a job both append to a
    // log, so they run on spare cores while other transactions are waiting.
    private void RunOutside(Action work)
    {
        if (_services.Spread is { } spread && _deliveries.Count > Strand.InlineCompletions)
        {
            spread(work);
        }
        else
        {
            work();
        }
    }

    private static WriteTxnMarkersRequest RequestOf(List<Part> parts)
    {
        var request = new WriteTxnMarkersRequest();
        foreach (Part part in parts)
        {
            MarkerJob job = part.Delivery.Job;
            request.Markers.Add(new WriteTxnMarkersRequest.WritableTxnMarker
            {
                ProducerId = job.Prepared.ProducerId,
                ProducerEpoch = job.Prepared.ProducerEpoch,
                TransactionResult = job.IsCommit,
                CoordinatorEpoch = job.CoordinatorEpoch,
                TransactionVersion = (sbyte)job.Prepared.ClientVersion,
                Topics =
                [
                    .. part.Partitions.GroupBy(static partition => partition.Topic).Select(
                        static topic => new WriteTxnMarkersRequest.WritableTxnMarkerTopic
                        {
                            Name = topic.Key,
                            PartitionIndexes = [.. topic.Select(static partition => partition.Partition)],
                        }),
                ],
            });
        }

        return request;
    }

    /// <param name="response">Null if no response arrived. The result is then unknown, so all markers are sent
    /// again.</param>
    private void OnResponse(int broker, int connection, List<Part> parts, WriteTxnMarkersResponse? response)
    {
        parts.AddRange(_waiting[broker].Release(connection, hasResponse: response is not null));
        Dictionary<(long Producer, TopicPartition Partition), ErrorCode> errors = [];
        foreach (WriteTxnMarkersResponse.WritableTxnMarkerResult marker in response?.Markers ?? [])
        {
            foreach (WriteTxnMarkersResponse.WritableTxnMarkerTopicResult topic in marker.Topics)
            {
                foreach (WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult result in topic.Partitions)
                {
                    errors[(marker.ProducerId, new TopicPartition(topic.Name, result.PartitionIndex))] =
                        result.ErrorCode;
                }
            }
        }

        foreach (Part part in parts)
        {
            HandleResults(part, partition => errors.GetValueOrDefault(
                (part.Delivery.Job.Prepared.ProducerId, partition), ErrorCode.NetworkException));
        }

        Pump();
    }

    private void HandleResults(Part part, Func<TopicPartition, ErrorCode> errorOf)
    {
        List<TopicPartition> again = [];
        foreach (TopicPartition partition in part.Partitions)
        {
            ErrorCode error = errorOf(partition);
            if (MarkerErrors.IsDone(error))
            {
                CompletePartition(part.Delivery, partition);
            }
            else if (MarkerErrors.IsFenced(error))
            {
                MarkerJob job = part.Delivery.Job;
                TransactionLogMessages.MarkerFenced(
                    _services.Logger, job.Prepared.TransactionalId, job.Prepared.ProducerEpoch, partition, error);
                End(delivery => delivery == part.Delivery);
                return;
            }
            else
            {
                Report(part, partition, error);
                again.Add(partition);
            }
        }

        if (again.Count > 0)
        {
            bool isRefused = errorOf(again[0]) == ErrorCode.ClusterAuthorizationFailed;
            Postpone(new Part(part.Delivery, again), isRefused ? RequestFailures.RefusedPauseMs : RetryBackoffMs);
        }
    }

    private void Report(Part part, TopicPartition partition, ErrorCode error)
    {
        ConditionCause cause = RequestFailures.CauseOf($"The write of a marker to {partition} fails", error);
        _services.Conditions.Raise(Undelivered, $"{partition}", cause with { IsGone = () => part.Delivery.IsEnded });
    }

    private void End(Func<Delivery, bool> isEnded)
    {
        _deliveries.RemoveWhere(delivery => delivery.IsEnded = isEnded(delivery));
        foreach (CallBatches<Part, long> batches in _waiting.Values)
        {
            batches.RemoveAll(static part => part.Delivery.IsEnded);
        }
    }

    private void CompletePartition(Delivery delivery, TopicPartition partition)
    {
        _services.Conditions.Clear(Undelivered, partition);
        delivery.Open.Remove(partition);
        if (delivery.Open.Count == 0 && _deliveries.Remove(delivery))
        {
            RunOutside(delivery.Job.Finished);
        }
    }

    private void Postpone(Part part, int delayMs = RetryBackoffMs)
    {
        _later.Add(part);
        if (!_isTimerSet && !_isClosed)
        {
            _isTimerSet = true;
            _timer.Change(TimeSpan.FromMilliseconds(delayMs), Timeout.InfiniteTimeSpan);
        }
    }

    private void Retry()
    {
        _isTimerSet = false;
        List<Part> parts = _later;
        _later = [];
        foreach (Part part in parts)
        {
            if (_deliveries.Contains(part.Delivery))
            {
                Route(part);
            }
        }

        Pump();
    }

    /// <summary>A job, with the partitions that still lack their marker.</summary>
    private sealed class Delivery(MarkerJob job, HashSet<TopicPartition> open)
    {
        public MarkerJob Job => job;

        public HashSet<TopicPartition> Open => open;

        /// <summary>True if the job was given up.</summary>
        public bool IsEnded { get; set; }
    }

    private sealed record Part(Delivery Delivery, List<TopicPartition> Partitions);
}
