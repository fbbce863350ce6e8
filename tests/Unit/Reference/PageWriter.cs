using System.Text.RegularExpressions;

namespace KRaftSharp.Tests.Unit.Reference;

/// <summary>Builds a generated page in GitHub's Markdown. The page lies one directory below docs.</summary>
internal sealed partial class PageWriter(string title, string introduction)
{
    private readonly List<string> _blocks = [];
    private readonly List<string> _sections = [];

    public string Text => string.Join("\n\n", (string[])
    [
        "<!-- Generated from the product. Do not edit: see \"Change the docs\" in CONTRIBUTING.md. -->",
        $"# {title}", introduction, string.Join(" · ", _sections.Select(one => Link(one, one))), .. _blocks,
    ]).ReplaceLineEndings("\n") + "\n";

    public static string Code(string text) => $"`{text}`";

    public static string Codes(IEnumerable<string> texts) => string.Join(", ", texts.Select(Code));

    public static string Link(string text, string heading, string page = "") =>
        $"[{text}]({page}#{new MarkdownPage("", $"# {heading}").Anchors.Single()})";

    /// <summary>Turns a plain text of the product into Markdown: commands, names and paths become code.</summary>
    public static string Prose(string text) => Literal().Replace(text, match => match switch
    {
        _ when match.Groups["command"] is { Success: true } command => Code(command.Value),
        _ when match.Groups["heading"] is { Success: true } heading =>
            Link(heading.Value, heading.Value, $"../{match.Groups["page"].Value}"),
        _ when match.Groups["page"] is { Success: true } page => $"[{page.Value}](../{page.Value})",
        _ => Code(match.Value),
    });

    public static string WithPeriod(string text) => text is "" or [.., '.'] ? text : $"{text}.";

    /// <summary>Adds a period, and a capital letter unless the text begins with a name such as log.dirs.</summary>
    public static string Sentence(string text) => WithPeriod(
        text.Split(' ')[0] is [var first, .. var rest] && rest.All(char.IsLetter)
            ? char.ToUpperInvariant(first) + text[1..]
            : text);

    /// <summary>Sorts items into the first subject whose pattern matches. The last one should match all.</summary>
    public static IEnumerable<IGrouping<string, T>> BySubject<T>(
        IEnumerable<T> items, Func<T, string> nameOf, (string Title, string Pattern)[] subjects) =>
        from item in items
        let subject = subjects.Index().First(one => Regex.IsMatch(nameOf(item), one.Item.Pattern))
        orderby subject.Index
        group item by subject.Item.Title;

    public void Section(string heading, string text = "")
    {
        _sections.Add(heading);
        Add($"## {heading}", text);
    }

    /// <summary>Adds paragraphs, and leaves out the empty ones.</summary>
    public void Add(params IEnumerable<string> blocks) => _blocks.AddRange(blocks.Where(block => block.Length > 0));

    public void List(IEnumerable<string> items) => Add(string.Join('\n', items.Select(item => $"- {item}")));

    public void Block(string language, IEnumerable<string> lines) =>
        Add(string.Join('\n', lines) is [_, ..] text ? $"```{language}\n{text}\n```" : "");

    /// <summary>Adds a table without its empty columns, or nothing if there are no rows.</summary>
    public void Table(string[] header, IEnumerable<string[]> rows)
    {
        string[][] all = [.. rows];
        int[] used = [.. Enumerable.Range(0, header.Length).Where(at => all.Any(row => row[at].Length > 0))];
        if (all.Length > 0)
        {
            Add(string.Join('\n', all.Select(Line).Prepend("|" + string.Concat(used.Select(_ => "---|")))
                .Prepend(Line(header))));
        }

        string Line(string[] row) => $"| {string.Join(" | ", used.Select(at => row[at].Replace("|", "\\|")))} |";
    }

    // A quoted command, a page, or a word that is an option, a dotted name, or has a sign that Markdown could read.
    [GeneratedRegex("""
        '(?<command>kraftsharp\ [^']+)' | ulimit\ -\w
        | (?:['"](?<heading>[\w\ ]+)['"]\ in\ )? docs/(?<page>[\w/-]+\.md)
        | (?<=^|[\s('"]) (?=--\w | -[a-z]\b | [a-z]{2,}\.[a-z] | [^\s'"(]*(?:[_<>*$\\{\[=@~]|://))
          [^\s'"(]+? (?=[.,;:)'"]*(?:\s|$))
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Literal();
}
