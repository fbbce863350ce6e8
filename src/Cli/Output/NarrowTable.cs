using Spectre.Console;

namespace KRaftSharp.Cli.Output;

/// <summary>Lays out a table that is too wide for its borders. If it still does not fit, it gets the report's headings.
/// Then one column after the other moves below each row: first long texts, then zeros, then the widest. No word or
/// number is cut, so that each can be copied.</summary>
internal sealed class NarrowTable(Report report, int width, Func<Tone, Style> styleOf)
{
    private const string Gap = "  ";
    private const string Indent = "    ";
    private const int ShortText = 16;

    private static readonly Style Bold = new(decoration: Decoration.Bold);

    public Paragraph Draw()
    {
        List<int> kept = [.. Enumerable.Range(0, report.Columns.Count)];
        int[] widths = [.. kept.Select(i => report.Rows.Select(row => row[i].Text)
            .Concat(report.Columns[i].Split(' ')).Max(text => text.Length))];
        int[] heading = IsWiderThan(width)
            ? [.. report.Heading.SelectMany(name => kept.Where(i => report.Columns[i] == name))]
            : [];
        string margin = heading.Length > 0 ? Gap : "";
        kept.RemoveAll(heading.Contains);
        while (kept.Count > 1 && IsWiderThan(width - margin.Length))
        {
            kept.Remove(kept.Skip(1).MaxBy(
                i => (widths[i] > ShortText, report.Rows.All(row => row[i].Text == "0"), widths[i], i)));
        }

        Paragraph page = new();
        List<string>[] titles = [.. report.Columns.Select((name, i) => Words.Wrap(name, widths[i]))];
        bool[] isNumeric = [.. report.Columns.Select((_, i) => report.IsNumeric(i))];
        for (int line = 0; line < kept.Max(i => titles[i].Count); line++)
        {
            AddLine(i => (titles[i].ElementAtOrDefault(line) ?? "", Bold));
        }

        int[] moved = [.. Enumerable.Range(0, widths.Length).Except(kept).Except(heading)];
        foreach (var rows in report.Rows.GroupBy(row => string.Join(' ', heading.Select(i => row[i].Text))))
        {
            if (heading.Length > 0)
            {
                Words.Wrap(rows.Key, width).ForEach(line => page.Append($"{line}\n", Bold));
            }

            rows.ToList().ForEach(AddRow);
        }

        return page;

        bool IsWiderThan(int room) => kept.Sum(i => widths[i] + Gap.Length) - Gap.Length > room;

        void AddRow(Cell[] row)
        {
            AddLine(i => (row[i].Text, styleOf(row[i].Tone)));
            foreach (IGrouping<Tone, int> alike in moved.Where(i => row[i].Text != "-").GroupBy(i => row[i].Tone))
            {
                string text = string.Join("; ", alike.Select(i => $"{report.Columns[i]}: {row[i].Text}"));
                Words.Wrap(text, width - Indent.Length)
                    .ForEach(line => page.Append($"{Indent}{line}\n", styleOf(alike.Key)));
            }
        }

        void AddLine(Func<int, (string Text, Style Style)> cellOf)
        {
            page.Append(margin);
            int last = kept.FindLast(i => cellOf(i).Text.Length > 0);
            foreach (int i in kept.Where(i => i <= last))
            {
                (string text, Style style) = cellOf(i);
                bool isLast = i == last;
                page.Append(isNumeric[i] ? text.PadLeft(widths[i]) : text.PadRight(isLast ? 0 : widths[i]), style);
                page.Append(isLast ? "\n" : Gap);
            }
        }
    }
}
