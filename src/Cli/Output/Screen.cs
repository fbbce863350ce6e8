using System.Text.Json;
using KRaftSharp.Operations;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace KRaftSharp.Cli.Output;

/// <summary>Prints command results: tables on a terminal, plain lines in a pipe, JSON or TSV on request.</summary>
internal sealed class Screen(ToolConfiguration configuration, OutputFormat format)
{
    public bool IsJson => format == OutputFormat.Json;

    public bool IsTsv => format == OutputFormat.Tsv;

    public bool IsTerminal => configuration.IsOutputTerminal;

    /// <summary>True for text on a terminal, which gets notes and wrapped lines that would disturb a script.</summary>
    public bool IsForPerson => IsTerminal && format == OutputFormat.Text;

    public void Show(Report report)
    {
        if (IsJson)
        {
            WriteJson(report.WriteTo);
        }
        else if (IsTsv)
        {
            report.WriteTo(configuration.Output);
        }
        else
        {
            Print(report);
        }
    }

    public void Show(Page page)
    {
        if (IsJson)
        {
            WriteJson(page.WriteTo);
        }
        else
        {
            Show([page]);
        }
    }

    public void Show(IReadOnlyCollection<Page> pages)
    {
        if (IsJson)
        {
            WriteJson(json =>
            {
                json.WriteStartArray();
                foreach (Page page in pages)
                {
                    page.WriteTo(json);
                }

                json.WriteEndArray();
            });
            return;
        }

        if (IsTsv)
        {
            foreach ((int index, Report table) in Page.ToTables(pages).Index()
                .Where(part => part.Index == 0 || part.Item.Rows.Count > 0))
            {
                configuration.Output.Write(index > 0 ? configuration.Output.NewLine : "");
                table.WriteTo(configuration.Output);
            }

            return;
        }

        foreach ((int index, Page page) in pages.Index())
        {
            if (index > 0 && IsTerminal)
            {
                configuration.Output.WriteLine();
            }

            Print(page);
        }
    }

    /// <summary>Prints a JSON document from a node, and keeps the names of its fields as they are.</summary>
    public void Show(JsonElement document) => WriteJson(document.WriteTo);

    public void Show(ChangeReport changes)
    {
        if (IsJson)
        {
            WriteJson(changes.WriteTo);
            return;
        }

        foreach (string line in changes.Lines)
        {
            configuration.Output.WriteLine(VisibleText.Line(line));
        }
    }

    /// <summary>Prints a note, in the text format only.</summary>
    public void PrintNote(string text)
    {
        if (format == OutputFormat.Text)
        {
            configuration.Output.WriteLine(VisibleText.Line(text));
        }
    }

    /// <summary>Breaks a sentence at its spaces for a person, and indents the further lines. A script gets one line.
    /// </summary>
    public IEnumerable<string> Wrap(string text)
    {
        const string Indent = "    ";
        string line = VisibleText.Line(text);
        return IsForPerson && line.Width() > configuration.Width
            ? Words.Wrap(line, configuration.Width - Indent.Length).Select((part, i) => i == 0 ? part : Indent + part)
            : [line];
    }

    /// <summary>Prints a text of several lines. In a pipe it stays exact.</summary>
    public void PrintDocument(string text) =>
        configuration.Output.WriteLine(IsTerminal ? VisibleText.Block(text) : text);

    private void WriteJson(Action<Utf8JsonWriter> write) =>
        configuration.Output.WriteLine(JsonText.Of(write, isIndented: true));

    private void Print(Page page)
    {
        configuration.Output.WriteLine(IsTerminal
            ? string.Join('\n', page.TerminalLines().Select(line => WrapAtCommas(line, configuration.Width)))
            : page.Line);
        foreach ((string key, string? value) in page.Pairs)
        {
            string words = IsTerminal && ConfigUnits.InWords(key, value) is { } amount ? $" ({amount})" : "";
            configuration.Output.WriteLine(VisibleText.Line($"  {key}={value}{words}"));
        }

        foreach ((string name, Report report) in page.Reports.Where(part => part.Report.Rows.Count > 0))
        {
            if (page.Reports.Count > 1 && IsTerminal)
            {
                configuration.Output.WriteLine($"{report.Title ?? name}:");
            }

            if (IsTerminal && report.Prose is { } lines)
            {
                lines.SelectMany(line => Wrap($"  {line}")).ToList().ForEach(PrintNote);
            }
            else
            {
                Print(report);
            }
        }

        if (page.Remark is var (noteName, text))
        {
            PrintNote($"{noteName}: {text}");
        }
    }

    // Wraps at commas, because the terminal could wrap inside a number.
    private static string WrapAtCommas(string line, int width)
    {
        string[] parts = line.Split(", ");
        List<string> lines = [parts[0]];
        foreach (string part in parts.Skip(1))
        {
            if (lines[^1].Width() + part.Width() + 3 > width) // 3 for the separators
            {
                lines.Add($"  {part}");
            }
            else
            {
                lines[^1] += $", {part}";
            }
        }

        return string.Join(",\n", lines);
    }

    private void Print(Report report)
    {
        if (!IsTerminal)
        {
            foreach (Cell[] row in report.Rows)
            {
                configuration.Output.WriteLine(string.Join('\t', row.Select(cell => cell.Text)));
            }

            return;
        }

        if (report.Rows.Count == 0)
        {
            configuration.Output.WriteLine(VisibleText.Line(report.Empty));
            return;
        }

        report = report.WithoutMinor();
        bool hasRoom = WidthOf(report.Columns, report) <= configuration.Width;
        string[] columns = [.. report.Columns.Select(column => hasRoom ? column : column.Replace(' ', '\n'))];
        IAnsiConsole console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(configuration.Output),
            Ansi = configuration.HasColors ? AnsiSupport.Yes : AnsiSupport.No,
            ColorSystem = configuration.HasColors ? ColorSystemSupport.Standard : ColorSystemSupport.NoColors,
            Interactive = InteractionSupport.No,
        });
        bool hasBorders = report.Expendable is null && WidthOf(columns, report) <= configuration.Width;
        console.Profile.Width = hasBorders ? configuration.Width : int.MaxValue; // the library would cut long words
        console.Write(report switch
        {
            _ when hasBorders => (IRenderable)ToTable(columns, report),
            { Expendable: null } => new NarrowTable(report, configuration.Width, StyleOf).Draw(),
            _ => new ListTable(report, configuration.Width, StyleOf).Draw(),
        });
    }

    // Returns the width that a table with borders needs. In less width, the library would break cells within words and
    // numbers.
    private static int WidthOf(IEnumerable<string> columns, Report report) => 1 + columns.Select(
        (column, i) => 3 + Math.Max(
            column.Split('\n').Max(word => word.Width()), report.Rows.Max(row => row[i].Text.Width()))).Sum();

    private static Table ToTable(IReadOnlyList<string> columns, Report report)
    {
        Table table = new() { Border = TableBorder.Rounded, BorderStyle = new Style(Color.Grey) };
        for (int i = 0; i < columns.Count; i++)
        {
            table.AddColumn(new TableColumn(new Text(columns[i], new Style(decoration: Decoration.Bold)))
            {
                Alignment = report.IsNumeric(i) ? Justify.Right : Justify.Left,
            });
        }

        foreach (Cell[] row in report.Rows)
        {
            table.AddRow([.. row.Select(cell => new Text(cell.Text, StyleOf(cell.Tone)))]);
        }

        return table;
    }

    private static Style StyleOf(Tone tone) => tone switch
    {
        Tone.Good => new Style(Color.Green),
        Tone.Warning => new Style(Color.Yellow),
        Tone.Bad => new Style(Color.Red),
        Tone.Dim => new Style(Color.Grey),
        _ => Style.Plain,
    };
}
