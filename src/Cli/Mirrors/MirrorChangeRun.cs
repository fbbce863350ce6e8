using KRaftSharp.Cli.Output;
using KRaftSharp.Mirror.Commands;
using KRaftSharp.Operations.Copying;
using KRaftSharp.Protocol;

namespace KRaftSharp.Cli.Mirrors;

/// <summary>Runs one change of a mirror. It prints the plan before the broker writes anything, and afterwards only
/// what is new.</summary>
internal sealed class MirrorChangeRun(ToolContext context)
{
    private readonly HashSet<string> _printed = [];

    private bool IsText => !context.Screen.IsJson && !context.Screen.IsTsv;

    /// <param name="sentence">Words the result.</param>
    public async Task<int> RunAsync(
        MirrorCommand command, Func<ChangedMirror, string> sentence, CancellationToken cancellation)
    {
        await using MirrorCalls calls = new(context);
        if (!command.IsDryRun && command.Action != MirrorAction.Delete)
        {
            // First ask only for the plan, to print it. If the broker refuses that plan, still send the change: the
            // broker decides again then, with newer facts.
            MirrorCommand plan = command with { IsDryRun = true, IsPlanOnly = true };
            PrintPlan((await calls.RunAsync(plan, cancellation)).Change!, isEarly: true);
        }

        MirrorResult result = await calls.RunAsync(command, cancellation);
        bool isRefused = result.Error != ErrorCode.None && command.Action != MirrorAction.Failover;
        PrintPlan(result.Change!, isEarly: false);
        PrintResult(result.Change!, isRefused ? "nothing was changed" : sentence(result.Change!));
        return result.Error == ErrorCode.None ? 0 : throw new ToolException(result.Message ?? "", result.Error switch
        {
            ErrorCode.PolicyViolation when result.Change!.Plan?.Exists(item => item.Result == PlanResults.Lost) == true
                => "follow the remedy of the plan, or add --accept-loss",
            ErrorCode.RequestTimedOut when !isRefused =>
                "the command is safe to repeat, and then finishes the failover",
            _ => MirrorCalls.HintFor(command, result.Error),
        });
    }

    // JSON and TSV output is one document at the end. In those formats, the plan that precedes the change goes to
    // standard error.
    private void PrintPlan(ChangedMirror change, bool isEarly)
    {
        Action<string> print = isEarly && !IsText ? context.Warn : context.Screen.PrintNote;
        PlanText.Lines((change.Plan ?? []).Where(item => item.Result == PlanResults.Copied && IsNew(item)))
            .ForEach(print);
        change.Warnings.FindAll(_printed.Add).ForEach(warning => context.Warn($"warning: {warning}"));

        // The item about the cluster is printed only once. It names the free space, which changes all the time, so it
        // would always look new.
        bool IsNew(PlanItem item) => _printed.Add(item.Kind == PlanKinds.Cluster ? item.Kind : $"{item}");
    }

    private void PrintResult(ChangedMirror change, string sentence)
    {
        if (!IsText)
        {
            Report aborted = new Report("topic", "partition", "producer id", "first offset").AddRange(
                change.Aborted.Select(Cell[] (one) => [one.Topic, one.Partition, one.ProducerId, one.FirstOffset]));
            Page page = new Page("mirror", change.Mirror)
                .Add("topics", new Report("topic").AddRange(change.Topics.Select(Cell[] (topic) => [topic])))
                .Add("aborted", aborted);
            Report plan = PlanOutput.ReportOf(change.Plan ?? []);
            context.Screen.Show(context.Screen.IsJson ? page.Add("plan", plan) : page);
            return;
        }

        change.Aborted.ForEach(one => context.Screen.PrintNote($"aborted the transaction of producer {one.ProducerId} "
            + $"in {one.Topic}-{one.Partition}, open since offset {one.FirstOffset}"));
        context.Screen.PrintNote(sentence);
    }
}
