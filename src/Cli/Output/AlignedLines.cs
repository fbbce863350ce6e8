using Spectre.Console;

namespace KRaftSharp.Cli.Output;

/// <summary>Writes chosen columns of a report as a table without borders. Each row is one line, and its cells are
/// padded so that the columns line up.</summary>
/// <param name="widths">The width of each column of the report. A longer cell moves the rest of its line.</param>
/// <param name="kept">The indexes of the columns to write.</param>
internal sealed class AlignedLines(Report report, List<int> kept, int[] widths, string margin = "")
{
    public const string Gap = "  ";

    public static readonly Style Bold = new(decoration: Decoration.Bold);

    private readonly bool[] _isNumeric = [.. report.Columns.Select((_, i) => report.IsNumeric(i))];

    public Paragraph Page { get; } = new();

    /// <summary>Returns the width that each column needs, with its title broken at the spaces.</summary>
    public static int[] WidthsOf(Report report) => [.. report.Columns.Select(
        (name, i) => report.Rows.Select(row => row[i].Text).Concat(name.Split(' ')).Max(text => text.Width()))];

    public static int WidthOf(IEnumerable<int> columns, int[] widths) =>
        columns.Sum(i => widths[i] + Gap.Length) - Gap.Length;

    public void AddTitles()
    {
        List<string>[] titles = [.. report.Columns.Select((name, i) => Words.Wrap(name, widths[i]))];
        for (int line = 0; line < kept.Max(i => titles[i].Count); line++)
        {
            Add(i => (titles[i].ElementAtOrDefault(line) ?? "", Bold));
        }
    }

    public void Add(Func<int, (string Text, Style Style)> cellOf)
    {
        Page.Append(margin);
        int last = kept.FindLast(i => cellOf(i).Text.Length > 0);
        foreach (int i in kept.Where(i => i <= last))
        {
            (string text, Style style) = cellOf(i);
            bool isLast = i == last;
            int length = Math.Max(0, widths[i] - text.Width()) + text.Length;
            Page.Append(_isNumeric[i] ? text.PadLeft(length) : text.PadRight(isLast ? 0 : length), style);
            Page.Append(isLast ? "\n" : Gap);
        }
    }
}
