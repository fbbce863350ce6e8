using System.Text.RegularExpressions;
using KRaftSharp.Tests.Interop.Docs;

namespace KRaftSharp.Tests.Interop.Upgrade;

/// <summary>The result of one command, as a script sees it.</summary>
internal sealed partial record Outcome(string Output, string ExitCode)
{
    /// <summary>The kinds of piped rows. Numbers, ids and paths differ between any two clusters.</summary>
    private string[] Rows =>
    [
        .. Output.Split('\n').Where(line => line.Contains('\t')).Select(row => Varying().Replace(row, "#") + '\t')
            .Distinct(),
    ];

    /// <summary>Names what a script of the release would miss. A row may gain columns at its end.</summary>
    /// <param name="step">The command, and the output that the release's manual shows.</param>
    public IEnumerable<string> BreaksOf(Outcome released, string[] step)
    {
        // A loop that waits for a state prints the states before it too, and those depend on the machine's speed.
        bool waits = step[0].StartsWith("until ", StringComparison.Ordinal);
        (string[] now, string[] before) = waits ? ([], []) : (Rows, released.Rows);
        return
        [
            .. ExitCode == released.ExitCode ? [] : new[] { $"exits with {ExitCode}, not {released.ExitCode}" },
            .. before.Where(old => !now.Any(row => Extends(row, old))).Select(old => $"lacks the row {old}"),
            .. now.Where(row => !before.Any(old => Extends(row, old))).Select(row => $"has the new row {row}"),
            .. GuideShell.PatternsOf(step)
                .Where(pattern => Regex.IsMatch(released.Output, pattern) && !Regex.IsMatch(Output, pattern))
                .Select(pattern => $"does not print {pattern}"),
        ];

        static bool Extends(string row, string old) => row.StartsWith(old, StringComparison.Ordinal);
    }

    // The cell after a rebalance's time and duration names a member only if the machine was slow.
    [GeneratedRegex(@"(?<=\dZ\t[\d.,]+ m?s\t)[^\t]+|"
        + @"(?<!\S)/\S+|(?<![\w-])(?=[\w-]*[A-Z])[\w-]{22}(?![\w-])|-?\d[\d.,]*( [kKMG]?i?B)?")]
    private static partial Regex Varying();
}
