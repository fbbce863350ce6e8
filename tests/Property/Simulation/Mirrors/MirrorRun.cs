using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Primitives;
using KRaftSharp.Protocol.Topics;
using KRaftSharp.Quorum.Metadata;
using KRaftSharp.Tests.Property.Simulation.Clients;
using KRaftSharp.Tests.Property.Simulation.Disk;
using KRaftSharp.Tests.Property.Simulation.Faults;
using KRaftSharp.Tests.Property.Simulation.World;

namespace KRaftSharp.Tests.Property.Simulation.Mirrors;

/// <summary>One run of two clusters and a mirror: work under faults, healing, and the final comparison.</summary>
internal sealed class MirrorRun
{
    private const int SampleMs = 400;
    private const int HealedMs = 90_000;

    /// <summary>Longer than a mirror needs to notice a change of its source.</summary>
    private const int SettledMs = 1500;

    private readonly SimWorld _world;
    private readonly MirrorPlan _plan;
    private readonly MirrorSites _sites;
    private readonly CopyChecker _checker;
    private readonly MirrorOperator _operator;
    private readonly List<SourceWriter> _writers = [];
    private int _creations;

    public MirrorRun(SimWorld world)
    {
        _world = world;
        _plan = MirrorPlan.Draw(world.Rng.Fork(), world.Scenario.DurationMs);
        world.Say("world", $"{_plan}");
        _sites = new MirrorSites(world, _plan);
        _checker = new CopyChecker(_sites, _plan, world.Violations);
        foreach (TopicPartition partition in CopyChecker.Partitions)
        {
            SimClient producer = _sites.NewClient(_sites.Source, out ClusterView leaders);
            _writers.Add(new SourceWriter(producer, leaders, partition));
            producer.Start(_writers[^1].RunAsync);
        }

        CreateAtSource(replaced: null);
        SimClient client = _sites.NewClient(_sites.Ours, out ClusterView view);
        _operator = new MirrorOperator(client, view, _sites, _plan, _writers);
        client.Start(_operator.RunAsync);
    }

    public int AcknowledgedCount => _writers.Sum(writer => writer.Acknowledged);

    /// <summary>True for the faults that <see cref="FaultInjector"/> does not know in this form.</summary>
    public static bool IsOwn(Fault fault) =>
        fault.Kind is FaultKind.CutGroups or FaultKind.Blackout or FaultKind.LoseFolder;

    public void Run(IEnumerable<Fault> ownFaults)
    {
        FaultInjector faults = new(_world, _sites);
        _sites.Machines.ToList().ForEach(machine => machine.Start());
        faults.Schedule();
        foreach (Fault fault in ownFaults)
        {
            _world.After(fault.AtMs, () => Strike(fault));
        }

        RunUntil(_world.Scenario.DurationMs, () => false);
        faults.HealAll();

        // A source that has lost records writes others at their offsets.
        RunUntil(_world.Scheduler.NowMs + (_plan.LosesRecords ? 20_000 : 0), _checker.IsSourceAhead);
        _writers.ForEach(writer => writer.IsStopping = true);
        long untilMs = _world.Scheduler.NowMs + HealedMs;
        RunUntil(untilMs, () => FindMissing() is null);
        RunUntil(_world.Scheduler.NowMs + SettledMs, () => false);
        RunUntil(untilMs, () => FindMissing() is null);
        if (_world.Violations.Found.Count > 0)
        {
            return;
        }

        if (FindMissing() is { } missing)
        {
            _world.Violations.Add("a healed mirror catches up or stops", missing);
            return;
        }

        foreach ((TopicPartition partition, SourceWriter writer) in CopyChecker.Partitions.Zip(_writers))
        {
            _checker.Conclude(partition, writer, _operator);
        }
    }

    private void RunUntil(long untilMs, Func<bool> isDone)
    {
        while (_world.Scheduler.NowMs < untilMs && _world.Violations.Found.Count == 0 && !isDone())
        {
            _world.RunUntil(Math.Min(untilMs, _world.Scheduler.NowMs + SampleMs));
            _checker.Sample();
        }
    }

    private string? FindMissing() => _operator switch
    {
        { IsDone: false } => $"the operator {_operator.State}",
        _ when _creations > 0 || _writers.Exists(writer => !writer.IsDone) => "the source's clients wait",
        _ => _sites.FindUnsettled() ?? _checker.FindBehind() ?? FindUnnoticed(),
    };

    private string? FindUnnoticed() => _checker.CopyOf(MirrorPlan.Plain) is { IsFollowing: true } copy
        && !_plan.IsOldSource && copy.SourceTopicId != SourceIdOf(MirrorPlan.Plain)
        ? "the mirror follows a topic that was created again"
        : null;

    private Uuid SourceIdOf(string topic) => MirrorSites.ImageOf(_sites.Source).Topics.ByName.GetValueOrDefault(topic);

    private void Strike(Fault fault)
    {
        var random = new Prng(_world.Scenario.Seed ^ ((ulong)fault.AtMs << 20));
        _world.Say("fault", $"{fault.Kind} for {fault.DurationMs} ms");
        _world.CountFault(fault.Kind);
        _sites.CutBetween(fault.DurationMs);
        if (fault.Kind == FaultKind.Blackout && _plan.LosesRecords)
        {
            foreach (SimMachine machine in _sites.Source)
            {
                machine.KillMachine((CrashLoss)random.Below(Enum.GetValues<CrashLoss>().Length));
                _world.After(random.Between(10, 300), machine.Start);
            }

            if (random.Below(4) > 0)
            {
                CutUntilSourceIsAhead();
            }
        }
        else if (fault.Kind == FaultKind.LoseFolder && _plan is { IsOldSource: false, Ending: MirrorEnding.None })
        {
            _checker.HasDeletion = true;
            CreateAtSource(replaced: SourceIdOf(MirrorPlan.Plain));
        }
    }

    /// <summary>Hides a loss, which a short log would give away.</summary>
    private void CutUntilSourceIsAhead()
    {
        if (!_writers[0].IsStopping && !_checker.IsSourceAhead())
        {
            _sites.CutBetween(2 * SampleMs);
            _world.After(SampleMs, CutUntilSourceIsAhead);
        }
    }

    private void CreateAtSource(Uuid? replaced)
    {
        SimClient admin = _sites.NewClient(_sites.Source, out ClusterView view);
        CreateTopicsRequest creation = new() { Topics = [.. MirrorPlan.Topics.Select(MirrorOperator.NewTopic)] };
        _creations++;
        admin.Start(async () =>
        {
            while (replaced is { IsZero: false } id && IsAtSource(topics => topics.ById.ContainsKey(id)) != false)
            {
                DeleteTopicsRequest deletion = new() { TimeoutMs = 1000, Topics = [new() { TopicId = id }] };
                await admin.CallAsync(view.AnyNode(), deletion, DeleteTopicsRequest.HighestVersion);
                await admin.WaitAsync(10, 100);
            }

            while (IsAtSource(topics => topics.Count == MirrorPlan.Topics.Count) != true)
            {
                await admin.CallAsync(view.AnyNode(), creation, CreateTopicsRequest.HighestVersion);
                await admin.WaitAsync(10, 100);
            }

            _creations--;
        });

        bool? IsAtSource(Func<TopicsImage, bool> test) =>
            Array.Exists(_sites.Source, machine => machine.HasStarted)
                ? test(MirrorSites.ImageOf(_sites.Source).Topics)
                : null;
    }
}
