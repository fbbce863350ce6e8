using KRaftSharp.Operations.Copying;

namespace KRaftSharp.Cli.Output;

/// <summary>Turns the plan of a mirror or a restore into a table with one row for each item, for scripts to
/// read.</summary>
internal static class PlanOutput
{
    public static Report ReportOf(IEnumerable<PlanItem> items) =>
        new Report("kind", "name", "result", "detail", "remedy").AddRange(
            items.Select(Cell[] (item) => [item.Kind, item.Name, item.Result, item.Detail, item.Remedy]));
}
