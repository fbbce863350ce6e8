using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Cli.Output;

/// <summary>The plan of a mirror or a restore for programs.</summary>
internal static class PlanOutput
{
    public static Report ReportOf(IEnumerable<PlanItem> items) =>
        new Report("kind", "name", "result", "detail", "remedy").AddRange(
            items.Select(Cell[] (item) => [item.Kind, item.Name, item.Result, item.Detail, item.Remedy]));
}
