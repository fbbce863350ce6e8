namespace KRaftSharp.Operations.Copying;

/// <summary>Formats the items of a <see cref="CopyPlan"/> as lines for a terminal or a message.</summary>
internal static class PlanText
{
    private const int MaxNames = 20;

    /// <summary>Returns one line for all items that differ only in their name. Losses come first, with all names.
    /// </summary>
    public static List<string> Lines(IEnumerable<PlanItem> items) =>
    [
        .. items.GroupBy(item => item.Detail.Length > 0 ? item with { Name = "" } : item, item => item.Name)
            .OrderBy(same => same.Key.Result != PlanResults.Lost).Select(same => Line(same.Key, [.. same])),
    ];

    private static string Line(PlanItem item, string[] names)
    {
        int shown = item.Result == PlanResults.Lost ? names.Length : MaxNames;
        string subject = $"{item.Kind}{(names.Length > 1 ? "s" : "")} {string.Join(", ", names.Take(shown))}"
            + (names.Length > shown ? $" and {names.Length - shown} more" : "");
        return $"{item.Result}: {subject.TrimEnd()}" + (item.Detail.Length > 0 ? $": {item.Detail.TrimEnd('.')}" : "")
            + (item.Remedy is null ? "" : $". {item.Remedy}");
    }
}
