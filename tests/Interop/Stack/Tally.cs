namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>The difference between an output and the numbers from 1 on.</summary>
internal sealed record Tally(int Missing, int Repeated, int Unexpected)
{
    /// <param name="lines">Each word is a column, which must have all numbers. The worst column counts.</param>
    public static Tally Of(IEnumerable<string> lines, int last)
    {
        string[] due = [.. Enumerable.Range(1, last).Select(number => $"{number}")];
        string[][] columns =
        [
            .. lines.SelectMany(line => line.Trim('"').Split(' ').Index())
                .GroupBy(word => word.Index, word => word.Item).Select(column => column.ToArray()).DefaultIfEmpty([]),
        ];
        return new(
            columns.Max(column => due.Except(column).Count()),
            columns.Max(column => column.Length - column.Distinct().Count()),
            columns.Max(column => column.Except(due).Count()));
    }

    public bool IsRight(bool mayRepeat) => Missing + Unexpected == 0 && (mayRepeat || Repeated == 0);

    public override string ToString() => $"{Missing} missing, {Repeated} repeated, {Unexpected} unexpected";
}
