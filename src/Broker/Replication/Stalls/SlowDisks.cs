using KRaftSharp.Broker.Replication.Partitions;
using KRaftSharp.Log.Conditions;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using static KRaftSharp.Broker.Replication.Stalls.HandoverSender;

namespace KRaftSharp.Broker.Replication.Stalls;

/// <summary>Takes the replicas of a disk that flushes far more slowly than those of other brokers out of their ISR.
/// Belongs to the strand of the <see cref="DiskMonitor"/>.</summary>
/// <remarks>
/// <para>A write waits for the flush of each in-sync replica. Say the volume of broker 3 has used up its credits, and
/// now needs 1.5 s for a flush. Nothing hangs and nothing lags, but in a cluster of three, every write takes seconds.
/// </para>
/// <para>So one slow flush of records makes the broker time that directory (<see cref="FlushTimer"/>). If it stays
/// slow, the broker sends its time to the other replicas in a <see cref="WriteCheck"/>, and they answer for which
/// partitions their own disk is much faster. If those are enough, the slow replica leaves. It keeps copying, so that it
/// can return at once if the ISR needs it. Its leaders keep it out for as long as its questions arrive. See "A slow
/// disk" in docs/internals/threads.md.</para>
/// </remarks>
internal sealed class SlowDisks(StallServices services, Strand strand, Withdrawals withdrawals)
{
    public static readonly ConditionKind DiskSlow = new(
        "disk-slow", "A disk flushes far more slowly than those of other brokers",
        "Check that disk, and the limits of its volume. Writes wait for it in each partition that needs it in the ISR.")
    {
        PatienceMs = 0,
        ExplainedBy = [FailureCodes.DiskHanging],
    };

    private const int FasterBy = 5;
    private const int TicksPerQuestion = 2;

    // A leader keeps a slow follower out for this long after each of its questions.
    private const int ExclusionMs = 5000;

    private readonly FlushTimer _timer = new(services, strand);
    private readonly SortedDictionary<string, Suspect> _suspects = new(StringComparer.Ordinal);

    public void OnTick(long tick)
    {
        foreach (string directory in services.TakeSlowDirectories())
        {
            _suspects.TryAdd(directory, new Suspect(directory));
            _suspects[directory].SlowRecordsTick = tick;
        }

        foreach (Suspect suspect in _suspects.Count == 0 ? [] : _suspects.Values.ToArray())
        {
            suspect.Note(suspect.NeedsTests(tick) ? _timer.Measure(suspect.Directory) : null);
            if (suspect.IsCleared)
            {
                _suspects.Remove(suspect.Directory);
                services.Spawn(() => services.Conditions.Clear(DiskSlow, suspect.Directory));
            }
            else if (suspect.IsSlow && tick % TicksPerQuestion == 0)
            {
                List<ReplicaSnapshot> replicas = ReplicasIn(suspect.Directory);
                Withdraw(suspect, replicas);
                Ask(suspect, replicas);
            }
        }
    }

    /// <summary>Returns the replicas of another broker's slow disk that are on a much faster disk here. Where this
    /// broker leads them, it keeps that follower out of the ISR once it has left.</summary>
    public List<Partition> Compare(SlowFlush other, List<Partition> asked)
    {
        List<Partition> faster =
        [
            .. from partition in asked
               group partition by partition.LogDirectory into directory
               where FlushMsOf(directory.Key) * FasterBy <= other.Ms
               from partition in directory
               select partition,
        ];
        long untilMs = services.Time.MonotonicMs() + ExclusionMs;
        faster.ForEach(partition => partition.View.Follower(other.BrokerId)?.SlowUntilMs = untilMs);
        return faster;
    }

    // A disk that all brokers share can be fast for a moment, so a recent slow flush counts too.
    private long? FlushMsOf(string directory) => _timer.Measure(directory) is { } ms
        ? Math.Max(ms, _suspects.GetValueOrDefault(directory)?.SlowMs ?? 0)
        : null;

    private List<ReplicaSnapshot> ReplicasIn(string directory) =>
    [
        .. from partition in services.Partitions()
           where partition.LogDirectory == directory && DiskProbes.NeedsFlushes(partition)
           select ReplicaSnapshot.Of(partition),
    ];

    private void Ask(Suspect suspect, List<ReplicaSnapshot> replicas)
    {
        foreach (IGrouping<int, (Uuid, int)> peer in
            from replica in replicas
            from broker in replica.View.Replicas
            where broker != services.BrokerId
            group replica.Key by broker)
        {
            if (suspect.Asked.Add(peer.Key))
            {
                WriteCheck question = new(services.QuorumLeader(), [.. peer])
                {
                    Slow = new SlowFlush(services.BrokerId, suspect.SlowMs),
                };
                services.Ask(peer.Key, question, answer => strand.Post(() => OnAnswer(suspect, peer.Key, answer)));
            }
        }
    }

    private void OnAnswer(Suspect suspect, int broker, WriteCheck? answer)
    {
        suspect.Asked.Remove(broker);
        suspect.Faster[broker] = answer is { Slow: not null } ? [.. answer.Replicas] : [];
        if (suspect.Faster[broker].Count > 0)
        {
            ConditionCause cause = new(
                $"A flush in {suspect.Directory} takes {suspect.SlowMs} ms, at least {FasterBy} times as long as on "
                + $"broker {broker}")
            {
                IsGone = () => suspect.IsCleared,
            };
            services.Spawn(() => services.Conditions.Raise(DiskSlow, suspect.Directory, cause));
        }
    }

    private void Withdraw(Suspect suspect, List<ReplicaSnapshot> replicas)
    {
        if (services.TimeoutMs > 0)
        {
            withdrawals.Send(
                replicas.Select(replica => HandoverOf(suspect, replica)).OfType<Handover>(),
                left => suspect.LeftIn[left.Replica.Key] = left.Replica.View.PartitionEpoch);
        }
    }

    /// <summary>Returns null if the replica has left, or if the ISR needs it.</summary>
    private Handover? HandoverOf(Suspect suspect, ReplicaSnapshot replica)
    {
        // The metadata of this broker may be on the slow disk too, so its view can lack a handover for seconds.
        bool hasLeft = !replica.View.Isr.Contains(services.BrokerId)
            || suspect.LeftIn.GetValueOrDefault(replica.Key, -1) == replica.View.PartitionEpoch;
        List<int> successors =
            [.. replica.View.Isr.Where(id => suspect.Faster.GetValueOrDefault(id)?.Contains(replica.Key) == true)];
        return !hasLeft && successors.Count >= IsrRules.NeededWithoutSlow(replica.Partition!.MinIsr)
            ? new Handover(replica, new HandoverData { Writable = successors }) { Cause = StepBackCause.Slow }
            : null;
    }

    /// <summary>A directory that has had a slow flush.</summary>
    /// <remarks>Its score rises at each tick with a slow test, and falls at each other. So a disk counts as slow after
    /// 15 s of slow flushes, and as good after 30 s of fast ones. Single outliers change neither.</remarks>
    private sealed class Suspect(string directory)
    {
        // The first score lasts until the first test has ended, unless the disk hangs.
        private const int FirstScore = 5000 / DiskMonitor.TickMs;
        private const int SlowScore = FirstScore + (15_000 / DiskMonitor.TickMs);
        private const int MaxScore = 30_000 / DiskMonitor.TickMs;
        private const int IdleTicks = 30_000 / DiskMonitor.TickMs;

        private volatile int _score = FirstScore;

        public string Directory => directory;

        public bool IsSlow { get; private set; }

        /// <summary>Any thread.</summary>
        public bool IsCleared => _score == 0;

        /// <summary>The time of the last test that was slow.</summary>
        public long SlowMs { get; private set; }

        /// <summary>The tick of the last slow flush of records.</summary>
        public long SlowRecordsTick { get; set; }

        /// <summary>The brokers whose answer is outstanding.</summary>
        public HashSet<int> Asked { get; } = [];

        /// <summary>For each broker, the replicas that it has on a much faster disk.</summary>
        public Dictionary<int, HashSet<(Uuid, int)>> Faster { get; } = [];

        /// <summary>The partition epoch in which each replica has asked to leave, with success.</summary>
        public Dictionary<(Uuid, int), int> LeftIn { get; } = [];

        /// <summary>False if no record waits for this disk and no broker is faster, so that the tests would only keep
        /// an idle node busy.</summary>
        public bool NeedsTests(long tick) =>
            tick - SlowRecordsTick < IdleTicks || Faster.Values.Any(static replicas => replicas.Count > 0);

        public void Note(long? flushMs)
        {
            if (flushMs >= FlushSlots.SlowMs)
            {
                SlowMs = flushMs.Value;
                _score = Math.Min(MaxScore, _score + 1);
                IsSlow |= _score >= SlowScore;
            }
            else
            {
                _score--;
            }
        }
    }
}
