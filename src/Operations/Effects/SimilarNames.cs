using System.Text.RegularExpressions;

namespace KRaftSharp.Operations.Effects;

/// <summary>Finds the names that a mistyped one may stand for.</summary>
internal static partial class SimilarNames
{
    // Only this many characters of a name are compared. A name can have 32,767, and the cost of a comparison is the
    // product of both lengths.
    private const int MaxLength = 250;

    // In a shorter word, another letter usually makes another name, as in orders-eu and orders-es.
    private const int MinMistypedLength = 4;

    /// <summary>Returns a question with a space before it, or an empty text if no name is similar.</summary>
    public static string Question(string wrong, IEnumerable<string> known) =>
        Of(wrong, known) is [_, ..] similar ? $" Did you mean '{string.Join("' or '", similar)}'?" : "";

    /// <summary>Returns the question as a remedy, or null if no name is similar.</summary>
    public static string? Hint(string wrong, IEnumerable<string> known) =>
        Of(wrong, known) is [_, ..] similar ? $"did you mean '{string.Join("' or '", similar)}'?" : null;

    /// <summary>Returns up to three similar names, the closest first.</summary>
    public static IReadOnlyList<string> Of(string wrong, IEnumerable<string> known)
    {
        int max = wrong.Length <= 3 ? 1 : Math.Max(Math.Min(wrong.Length, MaxLength) / 3, 2);
        return [.. known.Distinct().Select(name => (name, distance: Distance(wrong, name)))
            .Where(pair => pair.distance <= max || pair.name.StartsWith(wrong, StringComparison.OrdinalIgnoreCase)
                || pair.name.EndsWith($".{wrong}", StringComparison.OrdinalIgnoreCase))
            .OrderBy(pair => pair.distance).ThenBy(pair => pair.name, StringComparer.Ordinal)
            .Take(3).Select(pair => pair.name)];
    }

    /// <summary>Returns up to three names of which a new name is so likely a misspelling that a command may refuse it.
    /// They differ from it only in case and separators, or by one slip of a letter. A family of names, such as
    /// <c>worker-1</c> and <c>worker-2</c> or <c>billing</c> and <c>billing-v2</c>, is no misspelling.</summary>
    public static IReadOnlyList<string> Typos(string name, IEnumerable<string> known)
    {
        string[] words = WordsOf(name);
        return
        [
            .. known.Distinct().Where(one => one != name && IsTypo(words, WordsOf(one)))
                .Order(StringComparer.Ordinal).Take(3),
        ];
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

    private static string[] WordsOf(string name) =>
        [.. Word().Matches(name).Select(word => word.Value.ToLowerInvariant())];

    private static bool IsTypo(string[] words, string[] known) => string.Concat(words) == string.Concat(known)
        || (words.Length == known.Length
            && words.Zip(known).Where(pair => pair.First != pair.Second).ToArray() is [var (typed, meant)]
            && IsSlip(typed, meant));

    /// <summary>True if one letter is added, missing or replaced, or if two neighbouring letters are swapped.</summary>
    private static bool IsSlip(string typed, string meant)
    {
        if (Math.Max(typed.Length, meant.Length) < MinMistypedLength || char.IsDigit(typed[0]))
        {
            return false;
        }

        int same = typed.AsSpan().CommonPrefixLength(meant);
        return (typed[same..], meant[same..]) switch
        {
            ([_, .. var rest], var other) when rest == other => true,
            (var other, [_, .. var rest]) when rest == other => true,
            ([_, .. var one], [_, .. var other]) when one == other => true,
            ([var a, var b, .. var one], [var c, var d, .. var other]) => a == d && b == c && one == other,
            _ => false,
        };
    }

    // A number is one word together with its inner separators, so that v1.12 and v11.2 stay different.
    [GeneratedRegex(@"\p{Lu}*\p{Ll}+|\p{L}+|\d+(?:[._-]\d+)*|[^\p{L}\d\s._-]")]
    private static partial Regex Word();
}
