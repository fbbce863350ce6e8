using KRaftSharp.Broker.Coordination;
using KRaftSharp.Broker.Events;
using KRaftSharp.Protocol.Scheduling;

namespace KRaftSharp.Broker.Groups.Core;

/// <summary>Writes the events that show an operator why a group rebalances: who joined or left, how long each rebalance
/// took, and for which member it waited. It changes no group. Runs on the shard's strand.</summary>
/// <remarks>
/// <para>A group that keeps rebalancing usually has one bad member, and the protocol does not say which. So each change
/// gets an event such as "billing-1 was removed, because it sent no heartbeat within its session timeout". The
/// rebalance that follows ends with "rebalanced to 3 members", its duration and its cause.</para>
/// <para>The code that removes a member often does not know why. So an operation first notes its circumstances
/// (<see cref="NoteRequest"/>, <see cref="ExpectLate"/>), and they hold until the shard's next operation. Classic
/// groups call this class directly, and the other types through <see cref="ReplayEvents"/>.</para>
/// </remarks>
internal sealed class GroupEvents(GroupServices services, ShardTimers timers)
{
    // A rebalance that lasts longer than this gets an event while it still runs. The time is longer than the two
    // heartbeats that a rebalance of the consumer protocol takes.
    private const int SlowMs = 15_000;
    private const int NoticeableMs = 100;

    // A part of the reason that Java's consumer sends when it leaves because max.poll.interval.ms has passed.
    private const string PollTimeoutReason = "poll timeout";

    private static readonly EventPace MemberPace = new(perPeriod: 10, maxKeys: 300);
    private static readonly EventPace RebalancePace = new(perPeriod: 20, maxKeys: 300);

    private readonly Dictionary<string, Rebalance> _open = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Group, string Member), string> _users = [];
    private Operation _now;

    /// <summary>The first change of a member in this operation. Consumer, share and streams groups change by replaying
    /// records, and the record of a new epoch does not say what caused it. So the replay of the member's record, which
    /// comes first, notes the cause here.</summary>
    public RebalanceCause? NotedCause => _now.Cause;

    /// <summary>Forgets what was noted for the previous operation of the shard.</summary>
    public void NextOperation() => _now = default;

    /// <summary>Notes that the current operation serves a member's request, and is not that of a timer.</summary>
    /// <param name="reason">The reason that the client has sent (KIP-800).</param>
    public void NoteRequest(string? user, string? reason = null) =>
        _now = _now with { IsRequest = true, User = user, Reason = string.IsNullOrEmpty(reason) ? null : reason };

    /// <summary>Notes a request to leave, which a tool can send for any member.</summary>
    public void NoteLeave(Actor sender, string? reason)
    {
        NoteRequest(sender.User, reason);
        _now.Remover = sender;
    }

    /// <summary>Notes that the operation removes members which are too slow for a rebalance.</summary>
    public void ExpectLate(bool isLate = true) => _now.IsLate = isLate;

    /// <summary>Notes that the operation converts the group to the other protocol. Its classic members are then removed
    /// and added again in the records, which must not be reported as leaves and joins.</summary>
    public void ExpectConversion() => _now.IsConversion = true;

    public RebalanceCause Joined(Group group, MemberFacts member)
    {
        if (_now.User is { } user)
        {
            _users[(group.Id, member.Id)] = user;
        }

        return Tell(group, member, GroupCauses.Joined, "joined");
    }

    /// <summary>Reports that a static member has come back under a new id.</summary>
    public RebalanceCause Replaced(Group group, MemberFacts old, MemberFacts member)
    {
        _users.Remove((group.Id, old.Id));
        Progressed(group, member);
        return Joined(group, member);
    }

    public RebalanceCause Removed(Group group, MemberFacts member)
    {
        (string cause, string what) = _now switch
        {
            { IsLate: true } => (GroupCauses.RebalanceTimeout,
                "was removed, because it did not take part in a rebalance within max.poll.interval.ms"),
            { IsRequest: false } =>
                (GroupCauses.SessionTimeout, "was removed, because it sent no heartbeat within its session timeout"),
            { Remover: { } remover } when remover.Client != member.ClientId =>
                (GroupCauses.Left, "was removed at the request of another client"),
            _ when _now.Reason?.Contains(PollTimeoutReason, StringComparison.Ordinal) == true =>
                (GroupCauses.PollTimeout, "left, because it did not poll within max.poll.interval.ms"),
            _ => (GroupCauses.Left, "left"),
        };
        Progressed(group, member);
        RebalanceCause removal = Tell(group, member, cause, what);
        _users.Remove((group.Id, member.Id));
        return removal;
    }

    /// <summary>Describes an act of a member, with the reason that its client has sent.</summary>
    public RebalanceCause CauseOf(Group group, MemberFacts member, string code, string what) =>
        new(code, $"{EventLog.Cut(member.Name)} {what}{Quoted()}", ActorOf(group, member));

    /// <summary>Sets <see cref="NotedCause"/>, unless this operation has one already.</summary>
    public void NoteCause(RebalanceCause cause) => _now.Cause ??= cause;

    /// <summary>Begins the rebalance of a consumer, share or streams group at the record of its new epoch.</summary>
    public void BeginEpoch(Group group)
    {
        // The conversion from a classic group writes the current epoch once more, before the record of the member whose
        // join causes the conversion. That epoch record begins no rebalance.
        if (_now is not { IsConversion: true, Cause: null })
        {
            Begin(group, NotedCause ?? new(GroupCauses.Topics, $"the partitions to assign have changed{Quoted()}"));
        }
    }

    /// <summary>Begins a rebalance, or adds a cause to the one that runs.</summary>
    public void Begin(Group group, RebalanceCause cause)
    {
        Count(group, isEnd: false);
        if (_open.TryGetValue(group.Id, out Rebalance? running))
        {
            running.FurtherCauses++;
            return;
        }

        Rebalance rebalance = _open[group.Id] = new Rebalance(cause, services.Time.MonotonicMs());
        timers.Set(TimerOf(group.Id), SlowMs, () =>
        {
            TellSlow(rebalance, group);
            return CoordinatorDecision.Nothing;
        });
    }

    /// <summary>Notes a step of a rebalance. The longest pause before a step shows for whom the group has waited.
    /// </summary>
    /// <param name="member">Null for a step that has waited for nobody.</param>
    public void Progressed(Group group, MemberFacts? member)
    {
        if (member is not { IsWaiting: true } && _open.TryGetValue(group.Id, out Rebalance? rebalance))
        {
            long nowMs = services.Time.MonotonicMs();
            long waitMs = nowMs - rebalance.StepMs + (member?.Id == rebalance.Slowest?.Id ? rebalance.WaitMs : 0);
            if (member is not null && waitMs > rebalance.WaitMs)
            {
                (rebalance.Slowest, rebalance.WaitMs) = (member, waitMs);
            }

            rebalance.StepMs = nowMs;
        }
    }

    public void End(Group group)
    {
        if (!_open.Remove(group.Id, out Rebalance? done))
        {
            return;
        }

        timers.Cancel(TimerOf(group.Id));
        Count(group, isEnd: true);

        // If the group is empty now, the event names the removal of the last member, whatever began the rebalance.
        done = group.MemberCount == 0 && NotedCause is { } last ? new Rebalance(last, done.StartMs) : done;
        NodeEvent told = done.EventOf(group, "became empty") with { Cause = done.Trigger.Code };
        if (group.MemberCount > 0)
        {
            long tookMs = services.Time.MonotonicMs() - done.StartMs;
            string wait = done.Slowest is { } one ? $", {EventText.Seconds(done.WaitMs)} of it for {one.Name}" : "";
            told = told with
            {
                What = $"rebalanced to {EventText.Count(group.MemberCount, "member")} in {EventText.Seconds(tookMs)}"
                    + wait,
                DurationMs = tookMs,
                WaitedFor = done.Slowest?.Name,
            };
        }

        services.Events.Add(told, RebalancePace, group.Id);
    }

    private static string TimerOf(string groupId) => $"slow rebalance {groupId}";

    // Counts rebalances as Kafka's metrics do: for a classic group when a rebalance ends with members, and for the
    // other types at each new epoch.
    private void Count(Group group, bool isEnd)
    {
        if (group.Type == "classic" ? isEnd && !group.IsEmpty : !isEnd)
        {
            services.Rebalances.Add(group.Type);
        }
    }

    private string Quoted() => _now.Reason is { } reason ? $" (reason: \"{EventLog.Cut(reason)}\")" : "";

    private Actor ActorOf(Group group, MemberFacts member) => _now.Remover
        ?? new(_users.GetValueOrDefault((group.Id, member.Id)), member.Host.TrimStart('/'), member.ClientId);

    private RebalanceCause Tell(Group group, MemberFacts member, string code, string what)
    {
        RebalanceCause cause = CauseOf(group, member, code, what);
        if (!(_now.IsConversion && member.IsClassic))
        {
            NoteCause(cause);
            NodeEvent told = NodeEvent.OfGroup(EventKinds.Group, group.Id, cause.Text);
            services.Events.Add(told.By(cause.Author) with { Cause = code }, MemberPace, $"{code} {group.Id}");
        }

        return cause;
    }

    private void TellSlow(Rebalance rebalance, Group group)
    {
        if (group.Awaited is { } member)
        {
            string what = $"has been rebalancing for {EventText.Seconds(SlowMs)}, and waits for {member.Name}";
            services.Events.Add(
                rebalance.EventOf(group, what) with { WaitedFor = member.Name }, RebalancePace, group.Id);
        }
    }

    private record struct Operation(
        bool IsRequest, bool IsLate, bool IsConversion, string? User, string? Reason, Actor? Remover,
        RebalanceCause? Cause);

    private sealed record Rebalance(RebalanceCause Trigger, long StartMs)
    {
        public int FurtherCauses { get; set; }

        public long StepMs { get; set; } = StartMs;

        public long WaitMs { get; set; } = NoticeableMs;

        public MemberFacts? Slowest { get; set; }

        public NodeEvent EventOf(Group group, string what) =>
            NodeEvent.OfGroup(EventKinds.Rebalance, group.Id, what).By(Trigger.Author) with
            {
                Why = Trigger.Text
                    + (FurtherCauses > 0 ? $", and {EventText.Count(FurtherCauses, "later cause")}" : ""),
            };
    }
}
