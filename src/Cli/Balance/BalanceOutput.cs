using KRaftSharp.Cli.Output;
using KRaftSharp.Cli.Partitions;
using KRaftSharp.Client;
using KRaftSharp.Operations;
using KRaftSharp.Operations.Balancing.Execution;
using KRaftSharp.Operations.Balancing.Planning;
using KRaftSharp.Quorum.Placement;

namespace KRaftSharp.Cli.Balance;

/// <summary>Prints a plan to standard output, and the progress of its run to standard error.</summary>
internal sealed class BalanceOutput(ToolContext context, PlanReport first) : IDisposable
{
    private const int MaxShownMoves = 12;

    private ProgressLine _progress = new(context.Configuration) { PrintLine = context.Warn };

    public static void Show(ToolContext context, PlanReport report, long rate)
    {
        Summarize(context, report, rate);
        BalancePlan plan = report.Plan;
        Report brokers = new(
            "broker", "state", "bytes before", "bytes after", "replicas before", "replicas after", "leaders before",
            "leaders after");
        var leaders = report.Survey.State.Partitions.ToDictionary(one => one.Key, one => one.Value.Leader);
        Dictionary<int, int> ledBefore = leaders.Values.CountBy(id => id).ToDictionary();
        report.Survey.State.Misled.ToList().ForEach(one => leaders[one.Id] = one.Replicas[0]);
        plan.Moves.ToList().ForEach(move => leaders[move.Partition] = move.Replicas[0]);
        Dictionary<int, int> ledAfter = leaders.Values.CountBy(id => id).ToDictionary();
        foreach ((BrokerLoad before, BrokerLoad after) in plan.Before.Zip(plan.After))
        {
            brokers.Add(
                before.Broker.Id, StateOf(before.Broker), Cell.Bytes(before.Bytes), Cell.Bytes(after.Bytes),
                before.Replicas, after.Replicas, ledBefore.GetValueOrDefault(before.Broker.Id),
                ledAfter.GetValueOrDefault(before.Broker.Id));
        }

        Page page = ReassignmentPlan.Show(
            plan.Moves.ToDictionary(KeyOf, move => move.Replicas),
            plan.Moves.ToDictionary(KeyOf, move => move.Current));
        if (!context.Configuration.IsOutputTerminal || context.Screen.IsJson || context.Screen.IsTsv)
        {
            context.Screen.Show(page.Add("brokers", brokers));
            return;
        }

        // A long list would push the summary off the screen.
        context.Screen.Show(brokers);
        if (plan.Moves.Count > MaxShownMoves)
        {
            context.Screen.PrintNote($"--output tsv lists the {Amounts.Of(plan.Moves.Count, "partition")}");
        }
        else if (plan.Moves.Count > 0)
        {
            context.Screen.Show(page.Reports[0].Report);
        }
    }

    private static void Summarize(ToolContext context, PlanReport report, long rate)
    {
        BalancePlan plan = report.Plan;
        long busiest = plan.After.Select(load => plan.Moves.Where(move => move.Adding.Contains(load.Broker.Id))
            .Sum(move => move.SizeBytes)).DefaultIfEmpty().Max();
        string time = Quantities.Duration(TimeSpan.FromSeconds(Math.Clamp((double)busiest / rate, 1, int.MaxValue)));
        context.Warn(report.Summary + (busiest == 0 ? "" : $", which takes about {time} at {Amounts.Bytes(rate)}/s"));
        if (report.Survey.State.Misled.Count() is > 0 and int misled)
        {
            context.Warn($"the preferred leader takes over {Amounts.Of(misled, "partition")}, which copies nothing");
        }

        foreach ((_, string text) in report.Notes())
        {
            context.Warn(text);
        }

        int unseen = report.Survey.Disks.Values.Sum(
            disks => disks.Sizes.Keys.Count(id => !report.Survey.State.Partitions.ContainsKey(id)));
        if (unseen > 0)
        {
            context.Warn($"the plan leaves out {Amounts.Of(unseen, "replica")} of topics that have just been created "
                + "or deleted, or that this user may not describe");
        }
    }

    public void Warn(string text)
    {
        _progress.Dispose();
        context.Warn(text);
    }

    public void Planned(PlanReport report)
    {
        if (report.Plan.Moves.Count > 0)
        {
            Warn($"new plan: {report.Summary}");
            _progress = new(context.Configuration) { PrintLine = context.Warn };
        }
    }

    public void Progressed(RunHead head, long copiedBytes)
    {
        // A run can take over moves that were already in progress. They are not part of its plan, so more can be left
        // than the plan has.
        long moves = Math.Max(head.Plan.Moves, head.MovesLeft), bytes = Math.Max(head.Plan.Bytes, head.BytesLeft);
        long done = bytes - head.BytesLeft + copiedBytes;
        string words = $"{moves - head.MovesLeft} of {Amounts.Of(moves, "partition")}, {Amounts.Bytes(done)} of "
            + Amounts.Bytes(bytes);
        _progress.Update(done, bytes, words);
    }

    /// <summary>Prints the result, with the findings that the first plan did not have.</summary>
    public void Finish(PlanReport result, int moves)
    {
        HashSet<string> said = [.. first.Notes().Select(note => note.Subject)];
        foreach ((_, string text) in result.Notes().Where(note => !said.Contains(note.Subject)))
        {
            Warn(text);
        }

        if (moves > 0)
        {
            Warn($"changed {Amounts.Of(moves, "partition")}, and elected the preferred leaders");
        }

        if (result.Plan.Moves.Count > 0)
        {
            Warn($"run it again, because {result.Summary}");
        }
    }

    public void Dispose() => _progress.Dispose();

    private static TopicPartition KeyOf(PlannedMove move) => new(move.Partition.Topic, move.Partition.Partition);

    private static Cell StateOf(PlacementBroker broker) => broker switch
    {
        { IsFenced: true } => ((Cell)"fenced").As(Tone.Bad),
        { IsCordoned: true } => ((Cell)"cordoned").As(Tone.Warning),
        _ => ((Cell)"active").As(Tone.Good),
    };
}
