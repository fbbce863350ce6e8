using KRaftSharp.Backup.Creating;
using KRaftSharp.Protocol.Scheduling;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Cluster;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Chains;

/// <summary>One chain of copies. Each step copies the last cluster into a new one. If the commands succeed and do not
/// name a topic, a reader of its copy must see what a reader of the original saw.</summary>
internal sealed class ChainRun
{
    private const string Complete = "a copy has all records, or a command has named what it lacks";
    private const string Faithful = "a copy shows no record that the original hides";
    private const string Continues = "a group continues in a copy where it was in the original";
    private const string Calm = "a comparison finds a difference only in a topic that has another cause for one";
    private const string Quiet = "a promotion fails while its source is written to";
    private const string Damaged = "journal";
    private const int MaxSteps = 3;
    private const int ToolId = 100;

    // The lag of a mirror that a copy of it need not mention.
    private const int UsualLagMs = 1000;
    private const int UsualGroupLagMs = 10_000;

    private readonly SimWorld _world;
    private readonly SimClient _client;
    private readonly ChainTool _tool;
    private readonly OriginalTopic[] _topics;
    private readonly List<ChainSite> _sites = [];
    private readonly List<ChainWriter> _writers = [];
    private long _completeUntilMs = long.MaxValue;
    private long _groupsUntilMs = long.MaxValue;
    private bool _hadStandby;
    private int _followers;
    private int _cuts;

    public ChainRun(SimWorld world)
    {
        _world = world;
        _client = new SimClient(world, ToolId, ClusterSetup.BrokerPort);
        _tool = new ChainTool(_client, Name);
        _topics =
        [
            new("ledger") { IsTiered = true },
            new("clicks") { Expires = true, IsTiered = world.Rng.Below(2) == 0 },
            new("__prices") { IsCompacted = true },
            .. world.Rng.Below(2) == 0 ? [new(Damaged)] : Array.Empty<OriginalTopic>(),
        ];
        foreach (Fault fault in world.Scenario.Faults)
        {
            world.After(fault.AtMs, () => Cut(fault));
        }

        _client.Start(RunAsync);
    }

    private enum Step
    {
        Backup,
        Promotion,
        Tier,

        /// <summary>A mirror that keeps running, so that the next step copies a copy that can lag.</summary>
        Standby,
    }

    public bool IsDone { get; private set; }

    public int PromisedCount { get; private set; }

    public string Story { get; private set; } = "original";

    private async Task RunAsync()
    {
        ChainSite first = await AddSiteAsync();
        foreach (OriginalTopic topic in _topics)
        {
            SimClient producer = new(_world, ToolId + 1 + _writers.Count, ClusterSetup.BrokerPort);
            _writers.Add(new ChainWriter(producer, first, topic));
            producer.Start(_writers[^1].RunAsync);
        }

        await _client.WaitAsync(2000, 7000);
        bool hasCopy = true;
        for (int left = _client.Rng.Between(1, MaxSteps); left > 0 && hasCopy; left--)
        {
            bool follows = left > 1 && _client.Rng.Below(2) == 0;
            Step step = follows ? Step.Standby : (Step)_client.Rng.Below((int)Step.Standby);
            _client.Say(Story += $" > {step}");
            try
            {
                hasCopy = await StepAsync(step, _sites[^1], await AddSiteAsync());
            }
            catch (NoPointException refusal)
            {
                _client.Say($"is refused: {refusal.Message}");
                break;
            }
        }

        IsDone = true;
    }

    /// <summary>Returns false if a command has refused.</summary>
    private async Task<bool> StepAsync(Step step, ChainSite from, ChainSite to)
    {
        if (from.ReplicaOf(Damaged) is not null && _client.Rng.Below(2) == 0)
        {
            await StopWritersAsync();
            await from.DamageAsync(_client, Damaged);
        }

        if (step == Step.Standby)
        {
            await _tool.FollowAsync(from, to);
            _followers++;
            _hadStandby = true;
            return true;
        }

        (long? copiedAtMs, bool isFinished) = step switch
        {
            Step.Backup => await _tool.BackUpAndRestoreAsync(from, to),
            Step.Tier => (await LoseAndRestoreAsync(from, to), true),
            _ => (await MigrateAsync(from, to), true),
        };
        if (copiedAtMs is not { } atMs)
        {
            return false;
        }

        // The restore from a tier says that it has no groups, and an unfinished one has not come to them.
        bool hasGroups = step != Step.Tier && isFinished;
        _groupsUntilMs = Math.Min(_groupsUntilMs, !hasGroups ? -1 : atMs - (_followers * UsualGroupLagMs));
        (_completeUntilMs, _followers) = (Math.Min(_completeUntilMs, atMs - (_followers * UsualLagMs)), 0);
        await StopWritersAsync();

        // Nobody has promised anything for an unfinished restore, but the next copy must name it.
        foreach (OriginalTopic topic in _topics.Where(_ => isFinished))
        {
            if (to.ReplicaOf(topic.Name) is null && topic.NamedFrom == 0)
            {
                topic.Positions.Clear();
            }

            Check(topic, await ChainReader.ReadAsync(_client, to, topic.Name), to);
            CheckGroup(topic, await ChainReader.PositionAsync(_client, to, topic.Group), to);
        }

        return true;
    }

    private async Task<long?> MigrateAsync(ChainSite from, ChainSite to)
    {
        await _tool.FollowAsync(from, to);
        foreach (string topic in _client.Rng.Below(2) == 0 ? await _tool.VerifyAsync(to) : [])
        {
            bool hasCause = to.LacksOf(topic).Any(lack => lack.Kind != LackKind.Differs);
            _world.Violations.Require(hasCause, Calm, () => $"{Story}: {topic} differs");
        }

        await StopWritersAsync();
        if (from == _sites[0] && _client.Rng.Below(2) == 0)
        {
            Task<bool> early = _tool.PromoteAsync(to);
            int writer = _client.Rng.Below(_topics.Count(topic => topic.Name != Damaged));
            await _writers[writer].TrickleAsync(early);
            _world.Violations.Require(!await early, Quiet, () => $"{Story}: {_topics[writer].Name} has a producer");
        }

        long stoppedAtMs = _world.Scheduler.NowMs;
        return await _tool.PromoteAsync(to) ? stoppedAtMs : null;
    }

    private async Task<long?> LoseAndRestoreAsync(ChainSite from, ChainSite to)
    {
        await _client.WaitAsync(1000, 4000);
        await StopWritersAsync();

        // This restore always says that it lacks the records that were only on the brokers.
        foreach (OriginalTopic topic in _topics)
        {
            topic.NamedFrom = Math.Min(topic.NamedFrom, from.ReplicaOf(topic.Name)?.Log.HighestTieredOffset + 1 ?? 0);
        }

        from.Kill();
        return await _tool.RestoreTierAsync(from, to) ? _world.Scheduler.NowMs : null;
    }

    private void Check(OriginalTopic topic, List<ReadRecord> seen, ChainSite copy)
    {
        List<ReadRecord> promised = topic.Promised(_completeUntilMs, _client.Time.WallClockMs());
        PromisedCount += promised.Count;
        ReadRecord? missing = topic.FindMissing(promised, seen, copy.ReplicaOf(topic.Name)?.Log.LogEndOffset ?? 0);
        ReadRecord? foreign = topic.FindForeign(seen, topic.NamedFrom == long.MaxValue ? _completeUntilMs : -1);
        _world.Violations.Require(missing is null, Complete, () => $"{Story}: {topic.Name} lacks {missing}");
        _world.Violations.Require(foreign is null, Faithful, () => $"{Story}: {topic.Name} has {foreign}");
    }

    private void CheckGroup(OriginalTopic topic, long offset, ChainSite copy)
    {
        long end = copy.ReplicaOf(topic.Name)?.Log.LogEndOffset ?? 0;

        // A standby limits an offset to its end of that moment, so a group can repeat records, but never skips one.
        bool fits = topic.HadPosition(offset, _groupsUntilMs, end) || (_hadStandby
            && (offset >= 0 || topic.NamedFrom == 0) && topic.Positions.Exists(one => offset <= one.Offset));
        _world.Violations.Require(fits, Continues, () => $"{Story}: the group of {topic.Name} is at {offset}");
    }

    private void Name(string line)
    {
        _client.Say($"is told: {line}");
        foreach (OriginalTopic topic in _topics.Where(topic => line.Contains(topic.Name)))
        {
            topic.NamedFrom = 0;
        }
    }

    private async Task<ChainSite> AddSiteAsync()
    {
        _sites.Add(new ChainSite(_world, _sites.Count));
        await UntilAsync(() => _sites[^1].HasStarted);
        return _sites[^1];
    }

    private Task StopWritersAsync()
    {
        _writers.ForEach(writer => writer.IsStopping = true);
        return UntilAsync(() => _writers.TrueForAll(writer => writer.IsDone));
    }

    private async Task UntilAsync(Func<bool> condition)
    {
        while (!condition())
        {
            await _client.WaitAsync(20, 20);
        }
    }

    private void Cut(Fault fault)
    {
        _world.CountFault(fault.Kind);
        _world.Say("fault", $"{fault}");
        Block(++_cuts > 0);
        _world.After(fault.DurationMs, () => Block(--_cuts > 0));

        void Block(bool isBlocked)
        {
            for (int id = 0; id < MaxSteps; id++)
            {
                _world.Network.Link(id, id + 1).IsBlocked = _world.Network.Link(id + 1, id).IsBlocked = isBlocked;
            }
        }
    }
}
