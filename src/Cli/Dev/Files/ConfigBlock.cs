namespace KRaftSharp.Cli.Dev;

/// <summary>The lines of <c>--config</c> in a node's config. Two comments enclose them, so that they can be replaced
/// while the user's own edits stay.</summary>
internal static class ConfigBlock
{
    private const string Start = "# The lines of --config:\n";

    // If the block's last value ends with a backslash, it continues in the next line. The empty line ends that value
    // before the comment.
    private const string End = "\n\n# The end of --config.\n";

    /// <summary>Returns the config with these lines as its block. If the block is the same already, the config is
    /// unchanged. Otherwise the new block comes last, where it overrides all other lines.</summary>
    public static string Put(string config, string lines)
    {
        string text = config.ReplaceLineEndings("\n");
        string block = string.IsNullOrWhiteSpace(lines) ? "" : Start + Without(lines, Start, End).TrimEnd('\n') + End;
        int start = text.IndexOf(Start, StringComparison.Ordinal), end = text.IndexOf(End, StringComparison.Ordinal);
        string old = start >= 0 && end > start ? text[start..(end + End.Length)] : "";
        return old == block ? config : $"{Without(text, old, Start, End).TrimEnd('\n')}\n{block}";
    }

    private static string Without(string text, params string[] parts) => parts.Where(part => part.Length > 0)
        .Aggregate(text.ReplaceLineEndings("\n"), (rest, part) => rest.Replace(part, "\n", StringComparison.Ordinal));
}
