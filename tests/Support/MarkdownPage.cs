using System.Text.RegularExpressions;

namespace KRaftSharp.Tests;

/// <summary>A page of the docs, with its path from the root of the repository.</summary>
internal sealed partial record MarkdownPage(string Name, string Text)
{
    /// <summary>The text without its code blocks.</summary>
    public string Prose => Block().Replace(Text, "");

    public IEnumerable<string> Links => Link().Matches(Prose).Select(link => link.Groups[1].Value);

    public IEnumerable<string> CodeSpans => Span().Matches(Prose).Select(span => span.Groups[1].Value);

    /// <summary>The anchors of the headings, as GitHub derives them.</summary>
    public IEnumerable<string> Anchors => Prose.Split('\n').Where(line => line.StartsWith('#'))
        .Select(line => Punctuation().Replace(line.Trim('#', ' '), "").Replace(' ', '-').ToLowerInvariant());

    public static MarkdownPage Read(string root, string name) =>
        new(name, File.ReadAllText(Path.Combine(root, name)).ReplaceLineEndings("\n"));

    public string[] Blocks(params string[] languages) =>
    [
        .. Block().Matches(Text).Where(block => languages.Contains(block.Groups[1].Value))
            .Select(block => block.Groups[2].Value),
    ];

    /// <summary>Returns the lines of the blocks, with continued lines joined.</summary>
    public IEnumerable<string> Lines(params string[] languages) => Blocks(languages)
        .SelectMany(block => block.Replace("\\\n", "").Split('\n', StringSplitOptions.RemoveEmptyEntries));

    [GeneratedRegex(@"```(\w*)\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Span();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();
}
