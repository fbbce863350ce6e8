using Spectre.Console;

namespace KRaftSharp.Cli.Output;

/// <summary>Lays out a list that can be long, with one line for each row. To fit, it shortens long texts and drops the
/// report's expendable columns. The name in the first column stays whole, so that it can be copied. If it leaves
/// no room for the other columns, they follow on a second line.</summary>
internal sealed class ListTable(Report report, int width, Func<Tone, Style> styleOf)
{
    private const int MinText = 22;
    private const int MinNames = 14;
    private const string Cut = "...";

    public Paragraph Draw()
    {
        int[] needed = AlignedLines.WidthsOf(report);
        int[] widths =
            [.. needed.Select((all, i) => Math.Min(all, report.Rows[0][i].Names is null ? MinText : MinNames))];
        List<int> kept = [.. Enumerable.Range(0, widths.Length)];
        int[] expendable = [.. report.Expendable!.SelectMany(name => kept.Where(i => report.Columns[i] == name))];

        // Size the first column for the names that can fit at all. A longer name gets a line of its own, and must not
        // cause columns to be dropped from the other rows.
        int room = width - AlignedLines.WidthOf(kept.Except(expendable), widths) + widths[0];
        int[] fitting = [.. report.Rows.Select(row => row[0].Text.Width()).Where(length => length <= room)];
        needed[0] = widths[0] = Math.Max(fitting.DefaultIfEmpty().Max(), report.Columns[0].Length);
        List<string> dropped = [];
        foreach (int i in expendable.TakeWhile(_ => Spare() < 0))
        {
            kept.Remove(i);
            dropped.Add(report.Columns[i]);
        }

        while (Spare() > 0 && kept.FindAll(i => widths[i] < needed[i]) is [_, ..] shortened)
        {
            widths[shortened.MinBy(i => widths[i])]++;
        }

        // Use the width that is left to widen columns whose titles would otherwise be wrapped.
        kept.ForEach(i => widths[i] += Math.Max(0, Math.Min(report.Columns[i].Length - widths[i], Spare())));
        AlignedLines lines = new(report, kept, widths);
        lines.AddTitles();
        foreach (Cell[] row in report.Rows)
        {
            string name = row[0].Text;
            if (name.Width() > widths[0])
            {
                lines.Page.Append($"{name}\n", styleOf(row[0].Tone));
                name = "";
            }

            lines.Add(i => (i == 0 ? name : Shorten(row[i], widths[i]), styleOf(row[i].Tone)));
        }

        dropped.AddRange(kept.Exists(i => widths[i] < needed[i]) ? ["the whole texts"] : []);
        if (dropped.Count > 0)
        {
            Words.Wrap($"--output tsv also shows: {string.Join(", ", dropped)}", width)
                .ForEach(line => lines.Page.Append($"{line}\n", styleOf(Tone.Dim)));
        }

        return lines.Page;

        int Spare() => width - AlignedLines.WidthOf(kept, widths);
    }

    private static string Shorten(Cell cell, int room)
    {
        if (cell.Text.Width() <= room)
        {
            return cell.Text;
        }

        if (cell.Names is not { } names)
        {
            return TextWidth.Start(cell.Text, room - Cut.Length) + Cut;
        }

        // A list of names shows its first name and the number of the others. Cut that name at its start, because long
        // names tend to differ at their end.
        string first = VisibleText.Line(names[0]) + (names.Count > 1 ? $" +{names.Count - 1}" : "");
        return first.Width() <= room ? first : Cut + TextWidth.End(first, room - Cut.Length);
    }
}
