using System.Text.Json;

namespace KRaftSharp.Cli.Output;

/// <summary>The description of one resource: summary facts and detail tables. In JSON it is one object.</summary>
/// <param name="kind">The resource type, such as <c>topic</c>. Also the JSON key of the name.</param>
/// <param name="name">The resource name.</param>
internal sealed class Page(string kind, Cell name)
{
    private readonly List<(string Name, Cell Value)> _facts = [];
    private readonly List<(string Name, IReadOnlyList<KeyValuePair<string, string?>> Pairs)> _pairs = [];
    private readonly List<(string Name, Report Report)> _reports = [];

    /// <summary>A sentence that follows the tables, with its name in JSON.</summary>
    public (string Name, string Text)? Remark { get; private set; }

    public IReadOnlyList<(string Name, Report Report)> Reports => _reports;

    public IEnumerable<KeyValuePair<string, string?>> Pairs => _pairs.SelectMany(pairs => pairs.Pairs);

    /// <summary>
    /// Replaces the kind and the name at the start of the summary line, if those are meant only for programs.
    /// </summary>
    public string? Title { get; init; }

    /// <summary>The facts that a terminal leaves out if they are empty.</summary>
    public string[] Optional { get; init; } = [];

    /// <summary>
    /// The name of a fact whose value is a phrase, and which therefore gets a line of its own on a terminal.
    /// </summary>
    public string? Verdict { get; init; }

    /// <summary>All facts in one line.</summary>
    public string Line => LineOf([.. _facts]);

    public IEnumerable<string> TerminalLines()
    {
        var byVerdict = _facts.Where(fact => fact.Value.Text != "-" || !Optional.Contains(fact.Name))
            .ToLookup(fact => fact.Name == Verdict);
        return [LineOf([.. byVerdict[false]]), .. byVerdict[true].Select(fact => $"{fact.Name}: {fact.Value.Text}")];
    }

    /// <summary>Converts pages of one kind to tables whose first column names the page: a table for each part, or the
    /// table of facts if there are no parts.</summary>
    public static IEnumerable<Report> ToTables(IEnumerable<Page> pages) =>
        from page in pages
        from part in page.Tables()
        group part by string.Join('\t', part.Columns) into parts
        select new Report([.. parts.First().Columns]).AddRange(parts.SelectMany(part => part.Rows));

    public Page Fact(string factName, Cell value)
    {
        _facts.Add((factName, value));
        return this;
    }

    public Page Note(string noteName, string text)
    {
        Remark = (noteName, text);
        return this;
    }

    public Page Add(string partName, Report report)
    {
        _reports.Add((partName, report));
        return this;
    }

    /// <summary>Adds configs, which are displayed as <c>key=value</c> lines.</summary>
    public Page Add(string partName, IEnumerable<KeyValuePair<string, string?>> pairs)
    {
        _pairs.Add((partName, [.. pairs]));
        return this;
    }

    public void WriteTo(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        foreach ((string factName, Cell value) in _facts.Prepend((kind, name)))
        {
            value.WriteTo(json, factName);
        }

        foreach ((string partName, IReadOnlyList<KeyValuePair<string, string?>> pairs) in _pairs)
        {
            json.WriteStartObject(partName);
            foreach ((string key, string? value) in pairs)
            {
                json.WriteString(key, value);
            }

            json.WriteEndObject();
        }

        foreach ((string partName, Report report) in _reports)
        {
            json.WritePropertyName(partName);
            report.WriteTo(json);
        }

        if (Remark is var (noteName, text))
        {
            json.WriteString(noteName, text);
        }

        json.WriteEndObject();
    }

    private string LineOf((string Name, Cell Value)[] facts) => (Title ?? $"{kind} {name.Text}")
        + (facts is [] ? "" : ": " + string.Join(", ", facts.Select(fact => $"{fact.Name} {fact.Value.Text}")));

    private IEnumerable<Report> Tables() => _reports.Count > 0
        ? _reports.Select(part => new Report([kind, .. part.Report.Columns]).AddRange(
            part.Report.Rows.Select(Cell[] (row) => [name, .. row])))
        : [new Report([kind, .. _facts.Select(fact => fact.Name)]).AddRange(
            [[name, .. _facts.Select(fact => fact.Value)]])];
}
