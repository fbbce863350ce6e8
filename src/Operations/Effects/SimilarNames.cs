namespace KRaftSharp.Operations.Effects;

/// <summary>Finds the names that a mistyped one may stand for.</summary>
internal static class SimilarNames
{
    // Only this many characters of a name are compared. A name can have 32,767, and the cost of a comparison is the
    // product of both lengths.
    private const int MaxLength = 250;

    /// <summary>Returns a question with a space before it, or an empty text if no name is similar.</summary>
    public static string Question(string wrong, IEnumerable<string> known) =>
        Of(wrong, known) is [_, ..] similar ? $" Did you mean '{string.Join("' or '", similar)}'?" : "";

    /// <summary>Returns the question as a remedy, or null if no name is similar.</summary>
    public static string? Hint(string wrong, IEnumerable<string> known) =>
        Of(wrong, known) is [_, ..] similar ? $"did you mean '{string.Join("' or '", similar)}'?" : null;

    /// <summary>Returns up to three similar names, the closest first.</summary>
    public static IReadOnlyList<string> Of(string wrong, IEnumerable<string> known)
    {
        int max = wrong.Length <= 3 ? 1 : Math.Max(wrong.Length / 3, 2);
        return [.. known.Distinct().Select(name => (name, distance: Distance(wrong, name)))
            .Where(pair => pair.distance <= max || pair.name.StartsWith(wrong, StringComparison.OrdinalIgnoreCase)
                || pair.name.EndsWith($".{wrong}", StringComparison.OrdinalIgnoreCase))
            .OrderBy(pair => pair.distance).ThenBy(pair => pair.name, StringComparer.Ordinal)
            .Take(3).Select(pair => pair.name)];
    }

    /// <summary>Returns the Levenshtein distance, ignoring case.</summary>
    public static int Distance(string one, string other)
    {
        int[] row = [.. Enumerable.Range(0, Math.Min(other.Length, MaxLength) + 1)];
        for (int i = 1; i <= Math.Min(one.Length, MaxLength); i++)
        {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j < row.Length; j++)
            {
                bool isSame = char.ToLowerInvariant(one[i - 1]) == char.ToLowerInvariant(other[j - 1]);
                int replaced = diagonal + (isSame ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.Min(replaced, Math.Min(row[j], row[j - 1]) + 1);
            }
        }

        return row[^1];
    }
}
