using System.Collections.Concurrent;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Sharing;

/// <summary>Handles ShareFetch and ShareAcknowledge responses.</summary>
internal sealed class ShareResponseHandler
{
    private readonly ClusterClient _cluster;
    private readonly ShareConsumerOptions _options;
    private readonly ShareAssignment _assignment;
    private readonly HeldRecords _held;
    private readonly MetadataRefresher _metadata;
    private readonly ILogger _logger;
    private readonly Func<SharedPartition, long, AckRun?> _takeStaged;
    private readonly ConcurrentQueue<AcknowledgementOutcome> _results = [];
    private KafkaException? _failure;
    private bool _isRenewalRefused;

    /// <param name="takeStaged">Removes and returns the unsent acknowledgement of a record.</param>
    public ShareResponseHandler(
        ClusterClient cluster, ShareConsumerOptions options, ShareAssignment assignment, HeldRecords held,
        MetadataRefresher metadata, Func<SharedPartition, long, AckRun?> takeStaged)
    {
        (_cluster, _options, _assignment, _held, _metadata) = (cluster, options, assignment, held, metadata);
        _takeStaged = takeStaged;
        _logger = options.Loggers.CreateLogger(ClientLogMessages.ConsumerCategory);
    }

    /// <summary>The lock duration from the latest response; null before the first.</summary>
    public int? LockTimeoutMs { get; private set; }

    public bool TryTakeResult(out AcknowledgementOutcome? result) => _results.TryDequeue(out result);

    /// <summary>Throws and clears the pending error, if there is one.</summary>
    public void ThrowFailure()
    {
        if (Interlocked.Exchange(ref _failure, null) is { } failure)
        {
            throw failure;
        }
    }

    /// <summary>Fails all the given acknowledgements.</summary>
    public void Fail(Acknowledgements acks, ErrorCode error, string? message)
    {
        foreach (SharedPartition partition in acks.Partitions)
        {
            CompleteAcknowledgements(partition, acks, error, message);
        }
    }

    public void HandleFetched(ShareNode node, HashSet<SharedPartition> wanted, BrokerResponse response)
    {
        Acknowledgements acks = node.InFlight;
        (node.IsBusy, node.Reserved, node.InFlight) = (false, 0, new Acknowledgements());
        using (response)
        {
            ErrorCode error = response.Message is ShareFetchResponse given ? given.ErrorCode : response.TransportError;
            if (error != ErrorCode.None || response.Message is not ShareFetchResponse result)
            {
                string? reason = (response.Message as ShareFetchResponse)?.ErrorMessage ?? response.Reason;
                ConsumerLogMessages.FetchFailed(_logger, node.Id, error, reason);
                Fail(acks, error, reason);
                ResetSession(node, error, reason);
                foreach (SharedPartition partition in wanted)
                {
                    NoteWait(partition.Name, error, reason);
                }

                return;
            }

            long nowMs = _cluster.Runtime.NowMs;
            node.IsIdle = !result.Responses.Exists(
                topic => topic.Partitions.Exists(part => part.AcquiredRecords.Count > 0));
            AdvanceEpoch(node, result.AcquisitionLockTimeoutMs);
            foreach (ShareFetchResponse.ShareFetchableTopicResponse topic in result.Responses)
            {
                foreach (ShareFetchResponse.PartitionData part in topic.Partitions)
                {
                    if (Find(topic.TopicId, part.PartitionIndex, wanted, acks) is { } partition)
                    {
                        CompleteAcknowledgements(
                            partition, acks, (ErrorCode)part.AcknowledgeErrorCode, part.AcknowledgeErrorMessage);
                        Take(node, partition, part, result, response.ArrivedMs);
                    }
                }
            }

            _cluster.Waits.EndWhere(
                name => _assignment.RetryAtMs(name) <= nowMs && wanted.Any(partition => partition.Name == name));
            FailOmitted(acks, result.Responses.SelectMany(topic => topic.Partitions.Select(
                part => (topic.TopicId, part.PartitionIndex))));
        }
    }

    public void HandleAcknowledged(ShareNode node, Acknowledgements acks, BrokerResponse response)
    {
        (node.IsBusy, node.InFlight) = (false, new Acknowledgements());
        using (response)
        {
            ErrorCode error =
                response.Message is ShareAcknowledgeResponse given ? given.ErrorCode : response.TransportError;
            if (error != ErrorCode.None || response.Message is not ShareAcknowledgeResponse result)
            {
                string? reason = (response.Message as ShareAcknowledgeResponse)?.ErrorMessage ?? response.Reason;
                Fail(acks, error, reason);
                if (response.Status == ResponseStatus.UnsupportedVersion)
                {
                    WarnOfRefusedRenewal(acks, error);
                }
                else
                {
                    ResetSession(node, error, reason);
                }

                return;
            }

            if (node.Session.IsOpen)
            {
                AdvanceEpoch(node, result.AcquisitionLockTimeoutMs);
            }

            foreach (ShareAcknowledgeResponse.ShareAcknowledgeTopicResponse topic in result.Responses)
            {
                foreach (ShareAcknowledgeResponse.PartitionData part in topic.Partitions)
                {
                    if (Find(topic.TopicId, part.PartitionIndex, [], acks) is not { } partition)
                    {
                        continue;
                    }

                    CompleteAcknowledgements(partition, acks, part.ErrorCode, part.ErrorMessage);
                    if (part.ErrorCode == ErrorCode.None)
                    {
                        ExtendLocks(partition, acks, response.ArrivedMs);
                    }
                    else if (part.ErrorCode is ErrorCode.NotLeaderOrFollower or ErrorCode.FencedLeaderEpoch)
                    {
                        _held.LoseLocks(node.Id, partition);
                        _metadata.RequestRefresh();
                    }
                    else if (part.ErrorCode == ErrorCode.InvalidRecordState)
                    {
                        WarnOfRefusedRenewal(acks, part.ErrorCode);
                    }
                }
            }

            FailOmitted(acks, result.Responses.SelectMany(topic => topic.Partitions.Select(
                part => (topic.TopicId, part.PartitionIndex))));
        }
    }

    private static SharedPartition? Find(
        Uuid topicId, int index, HashSet<SharedPartition> wanted, Acknowledgements acks)
    {
        if (wanted.TryGetValue(SharedPartition.KeyOf(topicId, index), out SharedPartition found))
        {
            return found;
        }

        foreach (SharedPartition partition in acks.Partitions)
        {
            if (partition.TopicId == topicId && partition.Name.Partition == index)
            {
                return partition;
            }
        }

        return null;
    }

    /// <summary>Fails the acknowledgements of partitions that the response omits.</summary>
    private void FailOmitted(Acknowledgements acks, IEnumerable<(Uuid TopicId, int Index)> responded)
    {
        HashSet<(Uuid, int)> known = [.. responded];
        foreach (SharedPartition partition in acks.Partitions.Where(
            partition => !known.Contains((partition.TopicId, partition.Name.Partition))))
        {
            CompleteAcknowledgements(partition, acks, ErrorCode.UnknownServerError, "the response omits the partition");
        }
    }

    private void CompleteAcknowledgements(
        SharedPartition partition, Acknowledgements acks, ErrorCode error, string? message)
    {
        IReadOnlyList<long> offsets = acks.OffsetsOf(partition);
        if (offsets.Count == 0)
        {
            return;
        }

        KafkaException? failure = error == ErrorCode.None ? null : new KafkaException(error, message);
        ConsumerMetrics.Acknowledged(
            _options.TelemetryId, partition.Name.Topic, offsets.Count,
            failure is null ? null : ErrorCodes.KafkaName(error));
        if (failure is not null)
        {
            ConsumerLogMessages.AcknowledgementFailed(_logger, partition.Name, offsets.Count, error, failure.Message);
        }

        _results.Enqueue(new AcknowledgementOutcome(partition.Name, offsets, failure));
    }

    // The consumer repeats a renewal several times for each lock, so only the first refusal after a success is logged.
    private void WarnOfRefusedRenewal(Acknowledgements acks, ErrorCode error)
    {
        if (acks.HasRenewals && !_isRenewalRefused)
        {
            _isRenewalRefused = true;
            ConsumerLogMessages.RenewalRefused(_logger, _options.GroupId, error, LockTimeoutMs ?? 0);
        }
    }

    private void ExtendLocks(SharedPartition partition, Acknowledgements acks, long arrivedMs)
    {
        long untilMs = arrivedMs + (LockTimeoutMs ?? 0);
        foreach (AckRun run in acks.RunsOf(partition).Where(run => run.Type == (sbyte)AcknowledgeType.Renew))
        {
            _isRenewalRefused = false;
            for (long offset = run.First; offset <= run.Last; offset++)
            {
                if (_held.Find(partition.Name, offset) is { } held)
                {
                    held.LockedUntilMs = untilMs;
                }
            }
        }
    }

    private void AdvanceEpoch(ShareNode node, int lockTimeoutMs)
    {
        node.Session.AdvanceEpoch();
        node.Failures = 0;
        LockTimeoutMs = lockTimeoutMs > 0 ? lockTimeoutMs : LockTimeoutMs;
    }

    /// <summary>Handles a request-level error. The session ends, and the broker releases its records.</summary>
    private void ResetSession(ShareNode node, ErrorCode error, string? reason)
    {
        ConsumerLogMessages.SessionLost(_logger, node.Id, error);
        node.Session.ResetSession();
        node.Staged.MarkLate();
        _held.LoseLocks(node.Id);
        _metadata.RequestRefresh();
        if (error is not (ErrorCode.ShareSessionNotFound or ErrorCode.InvalidShareSessionEpoch) || node.Failures > 0)
        {
            node.RetryAtMs = _cluster.Runtime.NowMs + BackoffMs(node.Failures + 1);
        }

        node.Failures++;
        if (!ErrorRules.RepeatsRead(error))
        {
            _failure ??= new KafkaException(error, reason);
        }
    }

    private void Take(
        ShareNode node, SharedPartition partition, ShareFetchResponse.PartitionData part, ShareFetchResponse response,
        long arrivedMs)
    {
        if (part.ErrorCode == ErrorCode.None)
        {
            _assignment.Succeeded(partition.Name);
            TakeRecords(node, partition, part, arrivedMs);
            return;
        }

        ConsumerLogMessages.FetchRejected(_logger, partition.Name, part.ErrorCode);
        _assignment.Failed(partition.Name, BackoffMs, _cluster.Runtime.NowMs);
        NoteWait(partition.Name, part.ErrorCode, part.ErrorMessage);
        _metadata.RequestRefresh();
        if (part.ErrorCode is ErrorCode.NotLeaderOrFollower or ErrorCode.FencedLeaderEpoch)
        {
            _held.LoseLocks(node.Id, partition);
            LearnLeader(partition.Name, part, response);
        }
        else if (!ErrorRules.RepeatsRead(part.ErrorCode) && part.ErrorCode != ErrorCode.OffsetOutOfRange)
        {
            // The broker keeps the offsets of a share group, so a member can only wait if they are beyond the log.
            _failure ??= new KafkaException(
                part.ErrorCode, $"{partition.Name}: {part.ErrorMessage ?? ErrorCodes.Message(part.ErrorCode)}");
        }
    }

    private void NoteWait(TopicPartition partition, ErrorCode error, string? reason)
    {
        if (_assignment.Partitions.Contains(partition))
        {
            _cluster.Waits.Note(partition, error, reason);
        }
    }

    private void TakeRecords(
        ShareNode node, SharedPartition partition, ShareFetchResponse.PartitionData part, long arrivedMs)
    {
        AcquiredRecords acquired = new(partition, part, _options.CheckCrcs);
        long untilMs = LockTimeoutMs is { } lockMs ? arrivedMs + lockMs : long.MaxValue;
        foreach (ConsumerRecord record in acquired.Records)
        {
            // An unsent acknowledgement still applies after the record is reacquired, even from another leader.
            AckRun? acks = _takeStaged(partition, record.Offset);

            // After an unclean election, the offset can belong to a new record, which that acknowledgement would skip.
            acks = acks?.LeaderEpoch == record.LeaderEpoch ? acks : null;
            if (acks is { } run)
            {
                node.Staged.Add(partition, run with { IsLate = false });
            }

            if (acks is null or { Type: (sbyte)AcknowledgeType.Renew })
            {
                _held.Acquire(partition, record, node.Id, untilMs);
            }
        }

        foreach (AckRun run in acquired.WithoutRecord)
        {
            node.Staged.Add(partition, run);
        }

        ConsumerMetrics.Received(
            _options.TelemetryId, partition.Name.Topic, part.Records.Length);
        if (acquired.CorruptAt is { } offset)
        {
            _failure ??= new KafkaException(
                ErrorCode.CorruptMessage, $"{partition.Name}: the batch at offset {offset} cannot be read; its "
                    + "records are rejected");
        }
    }

    private void LearnLeader(
        TopicPartition partition, ShareFetchResponse.PartitionData part, ShareFetchResponse response)
    {
        if (part.CurrentLeader is { LeaderId: >= 0 } leader)
        {
            ShareFetchResponse.NodeEndpoint? endpoint =
                response.NodeEndpoints.Find(node => node.NodeId == leader.LeaderId);
            _cluster.LearnLeader(
                partition, leader.LeaderId, leader.LeaderEpoch,
                endpoint is null ? null : new BrokerNode(endpoint.NodeId, endpoint.Host, endpoint.Port, endpoint.Rack));
        }
    }

    private long BackoffMs(int failures) => (long)_cluster.Rng.Backoff(
        _options.RetryBackoff, _options.RetryBackoffMax, failures).TotalMilliseconds;
}
