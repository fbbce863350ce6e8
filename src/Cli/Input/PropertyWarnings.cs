using System.Text.RegularExpressions;
using KRaftSharp.Operations;

namespace KRaftSharp.Cli.Input;

/// <summary>Finds the lines of a properties file that Java's rules read otherwise than their author probably meant.
/// </summary>
internal static partial class PropertyWarnings
{
    /// <summary>Returns the text of a file, after the warnings of <see cref="Check"/>.</summary>
    public static string Read(string path, Action<string> warn) =>
        Check(path, TextFile.ReadProperties(path), warn);

    /// <summary>Warns of each such line, without its value, which can be a secret. Returns the text.</summary>
    public static string Check(string path, string text, Action<string> warn)
    {
        using StringReader lines = new(text);
        for (int number = 1; lines.ReadLine() is { } line; number++)
        {
            if (line.TrimStart() is [not ('#' or '!'), ..] entry && Of(entry) is { } warning)
            {
                warn($"warning: {path}, line {number}: {warning}");
            }
        }

        return text;
    }

    /// <summary>Warns of each key that a later line sets to another value.</summary>
    /// <remarks>Scripts append lines to override a file, so a start does not warn of this.</remarks>
    public static void CheckRepeats(string path, string text, Action<string> warn)
    {
        Dictionary<string, (int Line, string Value)> seen = [];
        using StringReader lines = new(text);
        bool continues = false;
        for (int number = 1; lines.ReadLine() is { } line; number++)
        {
            bool isEntry = !continues && line.TrimStart() is [not ('#' or '!'), ..];
            continues = (isEntry || continues) && (line.Length - line.TrimEnd('\\').Length) % 2 == 1;
            if (isEntry && line.Split(['=', ':'], 2, StringSplitOptions.TrimEntries) is [var key, var value])
            {
                if (seen.TryGetValue(key, out var earlier) && earlier.Value != value)
                {
                    warn($"warning: {path}, line {number}: {key} is also set in line {earlier.Line}; the last counts");
                }

                seen[key] = (number, value);
            }
        }
    }

    private static string? Of(string line) => line.Split('=', 2, StringSplitOptions.TrimEntries) switch
    {
        _ when Comment().IsMatch(line) => "the # and the text after it are part of the value; a comment needs a line "
            + "of its own",
        _ when LostBackslash().IsMatch(line.Replace(@"\\", "/", StringComparison.Ordinal)) =>
            @"a single backslash is lost; write \\, or / in a path",
        [var key, var value] => OfUnit(key, value),
        _ => null,
    };

    private static string? OfUnit(string key, string value)
    {
        try
        {
            string number = ConfigUnits.Resolve(key, value);
            return number == value ? null : $"a properties file takes no units; write {key}={number}";
        }
        catch (FormatException)
        {
            return null; // the reader of the key reports the value
        }
    }

    [GeneratedRegex(@"[^=\s]\s+#")]
    private static partial Regex Comment();

    // Matches a backslash after a drive letter, or before a letter or digit with which it forms no escape.
    [GeneratedRegex(@"\b[A-Za-z]:\\.|\\[A-Za-z0-9-[tnrfu]]")]
    private static partial Regex LostBackslash();
}
