using System.Collections.Immutable;
using KRaftSharp.Client.Consumer.Assignors;
using KRaftSharp.Client.Coordination;
using KRaftSharp.Client.Metadata;
using KRaftSharp.Client.Network;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;

namespace KRaftSharp.Client.Consumer.Groups;

/// <summary>Runs the actions of a membership one at a time, independently of polls.</summary>
/// <remarks>One lock guards the membership. It is held only during a membership call, and never with another
/// lock.</remarks>
internal sealed class GroupLoop
{
    public const string WaitSubject = "the group's coordinator";

    // A normal rebalance waits for a heartbeat of each member, and for the calls that workers still run.
    private const long LongRebalanceMs = 15_000;

    private readonly ClusterClient _cluster;
    private readonly IMembership _membership;
    private readonly CoordinatorLink _link;
    private readonly Action _wakeApplication;
    private readonly AsyncSignal _signal;
    private readonly Lock _gate = new();
    private Task _running = Task.CompletedTask;
    private long _joiningSinceMs = long.MaxValue;
    private bool _isRunning;
    private volatile bool _closed;
    private volatile Exception? _failure;

    /// <param name="membership">The state machine, which this loop now owns.</param>
    /// <param name="wakeApplication">Called when the application may have something to do.</param>
    public GroupLoop(ClusterClient cluster, IMembership membership, CoordinatorLink link, Action wakeApplication)
    {
        _cluster = cluster;
        _membership = membership;
        _link = link;
        _wakeApplication = wakeApplication;
        _signal = new AsyncSignal(cluster.Runtime);
    }

    /// <summary>The topics of all members, while this member leads a classic group.</summary>
    public IReadOnlyList<string> LeaderTopics { get; private set; } = [];

    /// <summary>The reason why the member waits, if a rebalance takes unusually long; otherwise null.</summary>
    public string? RebalanceWait => _cluster.Runtime.NowMs - LongRebalanceMs > Volatile.Read(ref _joiningSinceMs)
        ? "the group's rebalance: another member has not joined it. If that member has crashed, the wait ends with "
            + "its session.timeout.ms"
        : null;

    /// <summary>Calls the membership under the lock.</summary>
    public T Invoke<T>(Func<IMembership, T> call)
    {
        lock (_gate)
        {
            return call(_membership);
        }
    }

    /// <summary>Calls the membership under the lock, then starts or wakes the loop.</summary>
    public void InvokeAndWake(Action<IMembership> call)
    {
        bool starts;
        lock (_gate)
        {
            call(_membership);
            starts = !_isRunning && !_closed;
            _isRunning |= starts;
        }

        if (starts)
        {
            _running = _cluster.Runtime.Start(RunAsync);
        }

        _signal.Set();
    }

    /// <summary>Stops the loop. A request in flight ends when the connections are closed.</summary>
    public void Close()
    {
        _closed = true;
        _signal.Set();
    }

    public Task WhenEnded() => _running;

    /// <exception cref="InvalidOperationException">An unexpected exception has ended the heartbeats.</exception>
    public void ThrowIfStopped()
    {
        if (_failure is { } cause)
        {
            throw new InvalidOperationException(
                $"the group membership has stopped; close this consumer and create a new one: {cause.Message}", cause);
        }
    }

    private async Task RunAsync()
    {
        ITimer timer = _cluster.Runtime.Time.CreateTimer(
            static state => ((AsyncSignal)state!).Set(), _signal, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        try
        {
            while (!_closed)
            {
                GroupAction? action;
                long nowMs = _cluster.Runtime.NowMs;
                long nextMs;
                lock (_gate)
                {
                    action = _membership.Next(nowMs, out nextMs);
                }

                if (action is not null)
                {
                    await ExecuteAsync(action).NoContext();
                    _wakeApplication();
                    continue;
                }

                _wakeApplication(); // the member may have left or failed
                timer.Change(
                    nextMs == long.MaxValue
                        ? Timeout.InfiniteTimeSpan
                        : TimeSpan.FromMilliseconds(Math.Max(nextMs - nowMs, 1)),
                    Timeout.InfiniteTimeSpan);
                await _signal.WaitAsync().NoContext();
            }
        }
        catch (Exception error)
        {
            _failure = error; // only a poll throws it, so it is ignored after a close
            _wakeApplication();
        }
        finally
        {
            await timer.DisposeAsync().NoContext();
        }
    }

    private Task ExecuteAsync(GroupAction action) => action switch
    {
        GroupAction.Send send => SendAsync(send),
        GroupAction.Assign assign => AssignAsync(assign),
        GroupAction.Resolve resolve => ResolveAsync(resolve),
        _ => throw new InvalidOperationException($"unknown group action {action}"),
    };

    private async Task SendAsync(GroupAction.Send send)
    {
        Volatile.Write(ref _joiningSinceMs, send.Request is JoinGroupRequest ? _cluster.Runtime.NowMs : long.MaxValue);
        (ErrorCode error, string? reason, BrokerResponse? response) = await _link.SendAsync(
            send.Request, send.Versions, send.Timeout).NoContext();
        Volatile.Write(ref _joiningSinceMs, long.MaxValue);
        using (response)
        {
            LeaderTopics = send.Request is JoinGroupRequest ? [] : LeaderTopics;
            ErrorCode refusal = MemberResponses.ErrorOf(response?.Message);
            _link.InvalidateIfMoved(refusal);
            ReportWait(response is null ? error : refusal, reason);
            lock (_gate)
            {
                _membership.OnResponse(send, response?.Message, error, reason, _cluster.Runtime.NowMs);
            }
        }
    }

    private void ReportWait(ErrorCode error, string? reason)
    {
        if (ErrorRules.IsTransient(error))
        {
            _cluster.Waits.Note(WaitSubject, error, reason);
        }
        else
        {
            _cluster.Waits.End(WaitSubject);
        }
    }

    private async Task AssignAsync(GroupAction.Assign assign)
    {
        LeaderTopics = [.. assign.Members.SelectMany(member => member.Topics).Distinct()];
        foreach (string topic in LeaderTopics)
        {
            _cluster.TrackTopic(topic);
        }

        IReadOnlyDictionary<string, List<TopicPartition>>? assignment = null;
        string? reason = null;
        await TryRefreshAsync().NoContext();
        ClusterView view = _cluster.View;
        try
        {
            assignment = assign.Assignor.Assign(new AssignorInput(assign.Members, RacksOf(view)));
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            reason = $"the assignor {assign.Assignor.Name} failed: {exception.Message}"; // a custom assignor can throw
        }

        lock (_gate)
        {
            _membership.OnAssigned(assign, assignment, view, reason);
            _membership.OnView(_cluster.View); // it may have changed while the assignor ran
        }
    }

    private static Dictionary<string, IReadOnlyList<IReadOnlyCollection<string>>> RacksOf(ClusterView view)
    {
        ImmutableDictionary<int, BrokerNode> brokers = view.Brokers;
        return view.Topics.Values.Where(topic => topic.Partitions.Count > 0).ToDictionary(
            topic => topic.Name,
            topic => (IReadOnlyList<IReadOnlyCollection<string>>)
            [
                .. topic.Partitions.Select(partition => (IReadOnlyCollection<string>)
                [
                    .. partition.Replicas.Select(id => brokers.GetValueOrDefault(id)?.Rack).OfType<string>().Distinct(),
                ]),
            ]);
    }

    /// <summary>Resolves topic ids to names and starts tracking those topics.</summary>
    private async Task ResolveAsync(GroupAction.Resolve resolve)
    {
        if (resolve.TopicIds.Any(id => _cluster.View.NameOf(id) is null))
        {
            await TryRefreshAsync().NoContext();
        }

        List<Uuid> unknown = [.. resolve.TopicIds.Where(id => _cluster.View.NameOf(id) is null)];
        if (unknown.Count > 0)
        {
            MetadataRequest request = new()
            {
                Topics =
                [
                    .. unknown.Select(id => new MetadataRequest.MetadataRequestTopic { TopicId = id, Name = null }),
                ],
            };
            using BrokerResponse response = await _cluster.SendToAnyAsync(
                request, new VersionRange(12, short.MaxValue), _cluster.Options.RequestTimeout).NoContext();
            foreach (string? name in (response.Message as MetadataResponse)?.Topics.Select(topic => topic.Name) ?? [])
            {
                if (name is not null)
                {
                    _cluster.TrackTopic(name);
                }
            }

            await TryRefreshAsync().NoContext();
        }

        ClusterView view = _cluster.View;
        lock (_gate)
        {
            _membership.OnResolved(
                view, resolve.TopicIds.All(id => view.NameOf(id) is not null), _cluster.Runtime.NowMs);
        }
    }

    private async Task TryRefreshAsync()
    {
        try
        {
            await _cluster.RefreshAsync().NoContext();
        }
        catch (KafkaException)
        {
            // Use the cached metadata. The leader checks again when it changes.
        }
    }
}
