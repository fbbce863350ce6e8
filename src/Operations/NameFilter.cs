namespace KRaftSharp.Operations;

/// <summary>The filter of a list in the CLI and the console. A name must contain each word, in any case, and a star in
/// a word stands for any text.</summary>
internal sealed class NameFilter(string? text)
{
    private readonly string[][] _words =
    [
        .. (text ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Distinct()
            .Select(word => word.Split('*', StringSplitOptions.RemoveEmptyEntries)),
    ];

    public bool Matches(string name) => Array.TrueForAll(_words, parts => HasInOrder(name, parts));

    private static bool HasInOrder(ReadOnlySpan<char> name, string[] parts)
    {
        foreach (string part in parts)
        {
            int at = name.IndexOf(part, StringComparison.OrdinalIgnoreCase);
            if (at < 0)
            {
                return false;
            }

            name = name[(at + part.Length)..];
        }

        return true;
    }
}
