using System.Text.RegularExpressions;
using KRaftSharp.Client.Consumer.Groups;
using KRaftSharp.Client.Coordination;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Consumer;

/// <summary>The application side of a group membership. Runs rebalance steps in polls. Owned by the consumer's
/// caller.</summary>
internal sealed class ConsumerGroupClient
{
    private readonly KafkaConsumer _consumer;
    private readonly ClusterClient _cluster;
    private readonly ConsumerOptions _options;
    private readonly Assignment _assignment;
    private readonly GroupCommits _commits;
    private readonly CoordinatorLink _heartbeatLink;
    private readonly GroupLoop _loop;
    private readonly MissingTopics _missing;
    private readonly ILogger _logger;
    private IRebalanceListener? _listener;
    private Regex? _pattern;
    private ClusterView? _seen;
    private ConsumerGroupMetadata? _identity;

    public ConsumerGroupClient(
        KafkaConsumer consumer, ClusterClient cluster, ConsumerOptions options, Assignment assignment, Inbox inbox)
    {
        _consumer = consumer;
        _cluster = cluster;
        _options = options;
        _assignment = assignment;
        _missing = new MissingTopics(cluster);
        _logger = options.Loggers.CreateLogger(ClientLogMessages.ConsumerCategory);
        MembershipOptions settings = options.ToMembership(cluster.Rng);
        IMembership membership = options.GroupProtocol == GroupProtocol.Classic
            ? new ClassicMemberStateMachine(settings)
            : new ConsumerMemberStateMachine(settings);
        _heartbeatLink = new CoordinatorLink(cluster, CoordinatorKind.Group, settings.GroupId, ChannelLane.Membership);
        _loop = new GroupLoop(cluster, membership, _heartbeatLink, inbox.Wake);
        _commits = new GroupCommits(this, cluster, options, assignment, inbox);
    }

    public GroupSubscription Subscription { get; private set; } = GroupSubscription.Nothing;

    public bool IsSubscribed => _pattern is not null || !Subscription.IsEmpty;

    /// <summary>True while the member gives up its partitions in order to leave the group.</summary>
    public bool IsLeaving { get; private set; }

    public string? MissingTopic => IsSubscribed ? _missing.Reason : null;

    /// <inheritdoc cref="GroupLoop.RebalanceWait"/>
    public string? RebalanceWait => _loop.RebalanceWait;

    public TopicIdentities TopicIds { get; private set; } = TopicIdentities.None;

    public ReadLoop Reading => _consumer.Loop;

    public GroupCommits Commits => _commits;

    public ConsumerGroupMetadata Metadata => _loop.Invoke(member => member.Metadata);

    /// <summary>The last valid identity of the member. A lost member keeps it, so that the coordinator rejects its
    /// transactional commits.</summary>
    public ConsumerGroupMetadata Identity
    {
        get
        {
            RememberIdentity();
            return _identity ?? Metadata;
        }
    }

    public void Subscribe(GroupSubscription subscription, Regex? pattern, IRebalanceListener? listener)
    {
        (_pattern, _listener, _seen) = (pattern, listener, null);
        if (pattern is not null)
        {
            _cluster.TrackAllTopics();
            _assignment.RequestRefresh();
        }

        SetTopics(subscription);
    }

    /// <summary>Records the start of a poll, which shows that the application is alive.</summary>
    public void OnPollStarted()
    {
        if (IsSubscribed && _loop.Invoke(member => member.OnPollStarted(_cluster.Runtime.NowMs)))
        {
            _loop.InvokeAndWake(static _ => { });
        }
    }

    public void OnPollEnded() => _loop.Invoke(member =>
    {
        member.OnPollEnded(_cluster.Runtime.NowMs);
        return true;
    });

    /// <summary>Runs the pending rebalance steps, and an automatic commit if one is due.</summary>
    /// <exception cref="KafkaException">The membership failed.</exception>
    public async ValueTask RunPendingStepsAsync(CancellationToken cancellation)
    {
        if (IsSubscribed)
        {
            _loop.ThrowIfStopped();
            if (_cluster.View is var view && !ReferenceEquals(view, _seen))
            {
                OnView(view);
                await RestartRecreatedTopicsAsync(view, cancellation).NoContext();
            }

            while (_loop.Invoke(static member => member.TakeStep()) is { } step)
            {
                await ExecuteAsync(step, cancellation).NoContext();
            }

            if (_loop.Invoke(static member => member.TakeFailure()) is { } failure)
            {
                ConsumerLogMessages.MembershipFailed(_logger, _options.GroupId!, failure.Code, failure.Message);
                throw failure;
            }

            RememberIdentity();
        }

        _commits.CommitWhenDue();
    }

    /// <summary>Requests metadata repeatedly while a subscribed topic is missing, because no broker tells the members
    /// of a classic group that a topic has been created.</summary>
    public void WatchMissingTopics(long nowMs, ref long nextMs)
    {
        if ((_pattern is not null || Subscription.Topics.Count > 0)
            && _missing.IsRefreshDue(Subscription.Topics, _loop.LeaderTopics, nowMs, ref nextMs))
        {
            _assignment.RequestRefresh();
        }
    }

    /// <summary>Revokes the owned partitions and leaves the group.</summary>
    public async ValueTask LeaveAsync(bool isPermanent, bool notifiesCoordinator, CancellationToken cancellation)
    {
        try
        {
            if (_assignment.Partitions.Count > 0)
            {
                IsLeaving = true;
                Reading.OnLeaving(isDisposal: false);
                bool isLost = IsSubscribed && Metadata.GenerationId < 0;
                await ReleaseAsync([.. _assignment.Partitions], isLost, cancellation).NoContext();
            }
        }
        finally
        {
            IsLeaving = false;
            _assignment.Assign([]);
            GroupAction.Send? leaveRequest = _loop.Invoke(member => member.Leave(isPermanent));
            SetTopics(GroupSubscription.Nothing);
            _cluster.Waits.End(GroupLoop.WaitSubject);
            (_pattern, _listener, _identity, TopicIds) = (null, null, null, TopicIdentities.None);
            if (leaveRequest is not null && notifiesCoordinator)
            {
                // On the connection of the heartbeats, the leave would wait behind a join.
                _commits.Link.InvalidateUnlessSharedBy(_heartbeatLink);
                await _commits.Link.NotifyAsync(leaveRequest.Request, leaveRequest.Versions, cancellation).NoContext();
            }
        }
    }

    public void Close() => _loop.Close();

    public Task WhenEnded() => _loop.WhenEnded();

    /// <summary>Reports a rejected commit to the membership, because it can indicate a rebalance.</summary>
    public void OnCommitRejected(ErrorCode error, ConsumerGroupMetadata by) =>
        _loop.InvokeAndWake(member => member.OnCommitRejected(error, by));

    private void RememberIdentity()
    {
        if (Metadata is { GenerationId: >= 0 } now)
        {
            _identity = now;
        }
    }

    private void SetTopics(GroupSubscription subscription)
    {
        Subscription = subscription;
        foreach (string topic in subscription.Topics)
        {
            _cluster.TrackTopic(topic);
        }

        _loop.InvokeAndWake(member => member.Subscribe(subscription));
    }

    private void OnView(ClusterView view)
    {
        _seen = view;
        if (_pattern is { } pattern)
        {
            GroupSubscription matched = GroupSubscription.To(view.Topics.Values
                .Where(topic => !topic.IsInternal && topic.Partitions.Count > 0 && pattern.IsMatch(topic.Name))
                .Select(topic => topic.Name));
            if (!matched.IsSameAs(Subscription))
            {
                SetTopics(matched);
                OnPollStarted();
            }
        }

        _loop.InvokeAndWake(member => member.OnView(view));
    }

    /// <summary>Lets the application lose the partitions of a topic that was created again, and assigns them anew. The
    /// group itself need not rebalance, because the names of the partitions are the same.</summary>
    private async ValueTask RestartRecreatedTopicsAsync(ClusterView view, CancellationToken cancellation)
    {
        TopicPartition[] owned = [.. _assignment.Partitions];
        TopicPartition[] stale = Array.FindAll(owned, partition => TopicIds.IsRecreated(partition.Topic, view));
        if (stale.Length == 0)
        {
            TopicIds = TopicIds.Update(view, owned);
            return;
        }

        ConsumerLogMessages.TopicsRecreated(_logger, string.Join(", ", stale.Select(it => it.Topic).Distinct()));
        try
        {
            await ReleaseAsync(stale, isLost: true, cancellation).NoContext();
        }
        finally
        {
            _assignment.Assign(owned.Except(stale));
            _commits.Forget(_assignment.Partitions);
            TopicIds = TopicIds.Update(view, owned);
            _assignment.Assign(owned);
            Array.ForEach(stale, partition => _assignment[partition].IsNewerThanSubscription = true);
            await (_listener?.OnAssignedAsync(_consumer, stale) ?? default).NoContext();
        }
    }

    private async ValueTask ExecuteAsync(RebalanceStep step, CancellationToken cancellation)
    {
        ConsumerLogMessages.Rebalanced(_logger, _options.GroupId!, step.Kind, step.Partitions.Count, step.Owned.Count);
        ConsumerMetrics.Rebalanced(_options.TelemetryId, _options.GroupId!, step.Kind);
        try
        {
            if (step.Kind == RebalanceStepKind.Assign)
            {
                _assignment.Assign(step.Owned);
                foreach (TopicPartition partition in step.Partitions.GroupBy(partition => partition.Topic)
                    .Where(topic => _missing.TakeCreatedLater(topic.Key)).SelectMany(topic => topic))
                {
                    _assignment[partition].IsNewerThanSubscription = true;
                }

                if (_listener is not null)
                {
                    await _listener.OnAssignedAsync(_consumer, step.Partitions).NoContext();
                }
            }
            else
            {
                await ReleaseAsync(step.Partitions, step.Kind == RebalanceStepKind.Lose, cancellation).NoContext();
            }
        }
        finally
        {
            _assignment.Assign(step.Owned);
            _commits.Forget(step.Owned);
            _loop.InvokeAndWake(member => member.StepDone(step));
        }
    }

    private async ValueTask ReleaseAsync(
        IReadOnlyList<TopicPartition> partitions, bool isLost, CancellationToken cancellation)
    {
        try
        {
            if (!isLost)
            {
                await _commits.CommitBeforeReleaseAsync(cancellation).NoContext();
            }
        }
        finally
        {
            // The member gives up the partitions even if the commit is cancelled, so the listener must be told.
            if (_listener is not null)
            {
                await (isLost
                    ? _listener.OnLostAsync(_consumer, partitions)
                    : _listener.OnRevokedAsync(_consumer, partitions)).NoContext();
            }
        }
    }
}
