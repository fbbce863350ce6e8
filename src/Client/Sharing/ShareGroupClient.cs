using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Consumer.Groups;
using KRaftSharp.Client.Coordination;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using Microsoft.Extensions.Logging;

namespace KRaftSharp.Client.Sharing;

/// <summary>The application's side of a membership in a share group. Owned by the caller of the consumer.</summary>
internal sealed class ShareGroupClient
{
    private readonly ClusterClient _cluster;
    private readonly ShareConsumerOptions _options;
    private readonly ShareAssignment _assignment;
    private readonly GroupLoop _loop;
    private readonly CoordinatorLink _link;
    private readonly ILogger _logger;

    public ShareGroupClient(
        ClusterClient cluster, ShareConsumerOptions options, ShareAssignment assignment, Inbox inbox)
    {
        (_cluster, _options, _assignment) = (cluster, options, assignment);
        _logger = options.Loggers.CreateLogger(ClientLogMessages.ConsumerCategory);
        ShareMemberStateMachine membership = new(options, cluster.Rng);
        MemberId = membership.MemberId;
        _link = new CoordinatorLink(cluster, CoordinatorKind.Group, options.GroupId, ChannelLane.Membership);
        _loop = new GroupLoop(cluster, membership, _link, inbox.Wake);
    }

    public string MemberId { get; }

    public GroupSubscription Subscription { get; private set; } = GroupSubscription.Nothing;

    public void Subscribe(GroupSubscription subscription)
    {
        Subscription = subscription;
        foreach (string topic in subscription.Topics)
        {
            _cluster.TrackTopic(topic);
        }

        _loop.InvokeAndWake(member => member.Subscribe(subscription));
    }

    /// <summary>Records the start of a poll, which shows that the application is alive.</summary>
    public void OnPollStarted()
    {
        if (!Subscription.IsEmpty && _loop.Invoke(member => member.OnPollStarted(_cluster.Runtime.NowMs)))
        {
            _loop.InvokeAndWake(static _ => { });
        }
    }

    public void OnPollEnded() => _loop.Invoke(member =>
    {
        member.OnPollEnded(_cluster.Runtime.NowMs);
        return true;
    });

    /// <summary>Applies the coordinator's assignment.</summary>
    /// <exception cref="KafkaException">The membership failed.</exception>
    public void ApplyAssignment()
    {
        _loop.ThrowIfStopped();
        while (_loop.Invoke(static member => member.TakeStep()) is { } step)
        {
            _assignment.Assign(step.Owned);
            _cluster.Waits.EndWhere(partition => !step.Owned.Contains(partition));
            ConsumerLogMessages.Rebalanced(
                _logger, _options.GroupId, step.Kind, step.Partitions.Count, step.Owned.Count);
            ConsumerMetrics.Rebalanced(_options.TelemetryId, _options.GroupId, step.Kind);
            _loop.InvokeAndWake(member => member.StepDone(step));
        }

        if (_loop.Invoke(static member => member.TakeFailure()) is { } failure)
        {
            ConsumerLogMessages.MembershipFailed(_logger, _options.GroupId, failure.Code, failure.Message);
            throw failure;
        }
    }

    /// <summary>Leaves the group. If the request fails, the session timeout removes the member.</summary>
    public async ValueTask LeaveAsync()
    {
        _assignment.Assign([]);
        GroupAction.Send? leaveRequest = _loop.Invoke(member => member.Leave(isPermanent: true));
        Subscribe(GroupSubscription.Nothing);
        if (leaveRequest is not null)
        {
            await _link.NotifyAsync(leaveRequest.Request, leaveRequest.Versions, CancellationToken.None).NoContext();
        }
    }

    public void Close() => _loop.Close();

    public Task WhenEnded() => _loop.WhenEnded();
}
