using System.Text.RegularExpressions;

namespace KRaftSharp.Tests.Unit.Architecture;

/// <summary>Every mutation patch must apply to the current sources, or it proves nothing.</summary>
public sealed partial class MutationPatchTests
{
    private const int MinFaults = 30;
    private static readonly string Folder = Path.Combine(SourceTree.Root, "tests", "Property", "Mutations");

    private static readonly string[] Sections =
    [
        "Quorum", "Controller and metadata", "Partition replication", "Idempotence and transactions", "Groups",
        "What a client sees", "Bad input", "Tiered storage",
    ];

    [Fact]
    public void EveryPatch_FindsWhatItReplaces_ExactlyOnce()
    {
        List<string> broken = [];
        foreach (string file in Directory.GetFiles(Folder, "*.patch").Order(StringComparer.Ordinal))
        {
            broken.AddRange(Misfits(File.ReadAllLines(file)).Select(what => $"{Path.GetFileName(file)}: {what}"));
        }

        Assert.True(broken.Count == 0, string.Join(Environment.NewLine, broken));
    }

    [Fact]
    public void EveryFault_SaysWhatItBreaksAndWhatFindsIt()
    {
        string[] files = [.. Directory.GetFiles(Folder)];
        Assert.True(files.Length >= MinFaults, $"{files.Length} faults");
        HashSet<string> sections = [];
        foreach (string file in files)
        {
            string[] lines = File.ReadAllLines(file);
            foreach (string key in (string[])["Section", "Invariant", "Fault", "Run"])
            {
                Assert.True(Array.Exists(lines, line => line.StartsWith(key + ": ", StringComparison.Ordinal)),
                    $"{Path.GetFileName(file)} lacks '{key}: '");
            }

            string section = lines.First(line => line.StartsWith("Section: ", StringComparison.Ordinal));
            sections.Add(section["Section: ".Length..]);
        }

        Assert.Equal(Sections.Order(), sections.Order());
    }

    [Fact]
    public void EveryPatch_NamesOneCheck_ThatExists()
    {
        string sources = string.Concat(SourceTree.CSharpFiles.Reverse().SelectMany(SourceTree.Lines)); // tests first

        Assert.All(Directory.GetFiles(Folder), file =>
        {
            string run = Assert.Single(
                File.ReadAllLines(file), line => line.StartsWith("Run: ", StringComparison.Ordinal));
            Assert.Matches(Run(), run);
            Assert.All(Run().Match(run).Groups["name"].Captures, name => Assert.True(
                sources.Contains(name.Value, StringComparison.Ordinal), name.Value));
        });
    }

    [Fact]
    public void PatchOfAnotherText_IsAMisfit()
    {
        string file = "tests/Unit/Architecture/MutationPatchTests.cs";
        string[] patch = ["--- a/" + file, "+++ b/" + file, "@@ -1 +1 @@", "-not in " + "this file", "+nor is this"];

        Assert.Single(Misfits(patch));
    }

    /// <summary>Returns the hunks whose old text does not occur exactly once.</summary>
    private static IEnumerable<string> Misfits(string[] patch)
    {
        string path = "", source = "";
        List<string>? old = null;
        foreach (string line in patch.Append("@@"))
        {
            if (line.StartsWith("+++ b/", StringComparison.Ordinal))
            {
                path = line["+++ b/".Length..];
                source = string.Join('\n', SourceTree.Lines(path)) + '\n';
            }
            else if (line is ['@', '@', ..] or ['-', '-', '-', ..])
            {
                if (old is not null && CountOf(source, string.Concat(old)) is var count and not 1)
                {
                    yield return $"found {count} times in {path}: {old[0].Trim()}";
                }

                old = line[0] == '@' ? [] : null;
            }
            else if (old is not null && line is not ['+', ..] && !line.StartsWith('\\'))
            {
                old.Add((line.Length == 0 ? line : line[1..]) + '\n');
            }
        }
    }

    // Matches only at the start of a line.
    private static int CountOf(string source, string text)
    {
        source = '\n' + source;
        text = '\n' + text;
        int count = 0;
        for (int at = source.IndexOf(text, StringComparison.Ordinal); at >= 0;
            at = source.IndexOf(text, at + 1, StringComparison.Ordinal))
        {
            count++;
        }

        return count;
    }

    [GeneratedRegex("^Run: (sim (quorum|cluster|reassignments|operations|coordinators|moves|consumers|shares|clients"
        + "|mirrors|chains|trims|setups|stalls|space|recovery|damage|calm|tiering|balance|young|operators|routine"
        + @"|durable|access|silence|outages|backups)(?=:)"
        + @"|(property|unit) (?<name>\w+)\.(?<name>\w+))(: (?<name>[^:]+))*$")]
    private static partial Regex Run();
}
