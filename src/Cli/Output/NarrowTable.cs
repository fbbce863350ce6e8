using Spectre.Console;

namespace KRaftSharp.Cli.Output;

/// <summary>Lays out a table without borders, for a terminal that is too narrow for them. No word or number is cut, so
/// that each can be copied.</summary>
/// <remarks>If the table is still too wide, the columns in <c>Report.Heading</c> become a heading above the rows that
/// share their values. Then one column after the other moves into a line below each row: first those with long texts,
/// then those with only zeros, then the widest.</remarks>
internal sealed class NarrowTable(Report report, int width, Func<Tone, Style> styleOf)
{
    private const string Indent = "    ";
    private const int ShortText = 16;

    public Paragraph Draw()
    {
        List<int> kept = [.. Enumerable.Range(0, report.Columns.Count)];
        int[] widths = AlignedLines.WidthsOf(report);
        int[] heading = IsWiderThan(width)
            ? [.. report.Heading.SelectMany(name => kept.Where(i => report.Columns[i] == name))]
            : [];
        string margin = heading.Length > 0 ? AlignedLines.Gap : "";
        kept.RemoveAll(heading.Contains);
        while (kept.Count > 1 && IsWiderThan(width - margin.Length))
        {
            kept.Remove(kept.Skip(1).MaxBy(
                i => (widths[i] > ShortText, report.Rows.All(row => row[i].Text == "0"), widths[i], i)));
        }

        AlignedLines lines = new(report, kept, widths, margin);
        Paragraph page = lines.Page;
        lines.AddTitles();
        int[] moved = [.. Enumerable.Range(0, widths.Length).Except(kept).Except(heading)];
        foreach (var rows in report.Rows.GroupBy(row => string.Join(' ', heading.Select(i => row[i].Text))))
        {
            if (heading.Length > 0)
            {
                Words.Wrap(rows.Key, width).ForEach(line => page.Append($"{line}\n", AlignedLines.Bold));
            }

            rows.ToList().ForEach(AddRow);
        }

        return page;

        bool IsWiderThan(int room) => AlignedLines.WidthOf(kept, widths) > room;

        void AddRow(Cell[] row)
        {
            lines.Add(i => (row[i].Text, styleOf(row[i].Tone)));
            foreach (IGrouping<Tone, int> alike in moved.Where(i => row[i].Text != "-").GroupBy(i => row[i].Tone))
            {
                string text = string.Join("; ", alike.Select(i => $"{report.Columns[i]}: {row[i].Text}"));
                Words.Wrap(text, width - Indent.Length)
                    .ForEach(line => page.Append($"{Indent}{line}\n", styleOf(alike.Key)));
            }
        }
    }
}
