using System.CommandLine;
using System.Text.RegularExpressions;
using KRaftSharp.Cli;
using KRaftSharp.Cli.KafkaCommands;
using KRaftSharp.Cli.Output;
using static KRaftSharp.Tests.Unit.Reference.PageWriter;

namespace KRaftSharp.Tests.Unit.Reference;

/// <summary>Writes the page of all commands from their printed help, so that the two say the same.</summary>
internal static partial class CliPage
{
    private const string General = "General options";

    public static PageWriter Write()
    {
        PageWriter page = new("CLI", """
            Every command of `kraftsharp`, with its arguments and options. `kraftsharp help COMMAND` prints the same.
            [CLI conventions](cli-conventions.md) explains profiles, units, times, formats and exit codes.
            """);
        RootCommand root = Tool.CreateRoot();
        string[][] general = [.. Rows(HelpOf(root.Subcommands.Single(one => one.Name == "topics"))[General])];
        page.Section(General, "Each command that calls a cluster takes these options.");
        page.Table(["option", "default", "meaning"], general);
        var groups = root.Subcommands.ToLookup(command =>
            CommandTable.Groups.FirstOrDefault(group => group.Commands.Contains(command.Name)).Title ?? "Other");
        foreach ((string title, string[] names) in CommandTable.Groups.Append(("Other", [])))
        {
            Command[] commands = [.. groups[title].OrderBy(command => Array.IndexOf(names, command.Name))];
            page.Section(title);
            WriteList(page, commands);
            Array.ForEach(commands, command => Write(page, command, general, depth: 3));
        }

        page.Section("Kafka's commands", "These take [Kafka's options](kafka-commands.md), which `--help` lists.");
        page.Add(Codes(KafkaTools.Names.Order(StringComparer.Ordinal)));
        return page;
    }

    private static void WriteList(PageWriter page, IEnumerable<Command> commands) => page.List(
        from command in commands
        let path = CommandErrors.PathOf(command)
        select $"{Link(Code(path), path)}: {Prose(FirstSentence().Match(command.Description!).Value)}");

    private static void Write(PageWriter page, Command command, string[][] general, int depth)
    {
        Dictionary<string, string> help = HelpOf(command);
        page.Add(
            $"{new string('#', depth)} {CommandErrors.PathOf(command)}", Prose(WithPeriod(command.Description!)),
            command.Aliases.Count > 0 ? $"Also called {Codes(command.Aliases)}." : "");
        if (command.Subcommands.Count > 0)
        {
            WriteList(page, command.Subcommands);
        }

        if (command.Action is not null)
        {
            page.Block("text", [help["Usage"].Trim()]);
            string[][] shared = [.. Rows(help[General])];
            page.Table(["argument or option", "default", "meaning"],
            [
                .. Rows(help.GetValueOrDefault("Arguments", "")), .. Rows(help.GetValueOrDefault("Options", "")),
                .. shared.Where(row => !general.Any(row.SequenceEqual)),
            ]);
            page.Add(Describe([.. shared.Where(row => general.Any(row.SequenceEqual))], general.Length));
            page.Block("sh", help.GetValueOrDefault("Examples", "").Split('\n', StringSplitOptions.TrimEntries));
        }

        command.Subcommands.ToList().ForEach(one => Write(page, one, general, depth + 1));
    }

    private static string Describe(string[][] taken, int all) => taken.Length switch
    {
        0 => "",
        _ when taken.Length == all => $"It takes the {Link("general options", General)}.",
        _ => $"Of the {Link("general options", General)}, it takes {string.Join(", ", taken.Select(row => row[0]))}.",
    };

    /// <summary>Returns the sections of a help page by title, on lines that are never wrapped.</summary>
    private static Dictionary<string, string> HelpOf(Command command)
    {
        using StringWriter output = new();
        HelpPage.Write(command, new ToolConfiguration { Output = output, Width = 100_000 });
        return Portable.Lines(output).TrimEnd().Split("\n\n").Skip(1).Select(section => section.Split(":\n", 2))
            .ToDictionary(section => section[0], section => section[1]);
    }

    private static IEnumerable<string[]> Rows(string section)
    {
        MatchCollection rows = Row().Matches(section);
        Assert.Equal(section, string.Join('\n', rows.Select(row => row.Value)));
        return
            from row in rows
            let name = row.Groups["name"].Value
            let preset = row.Groups["required"].Success ? "required"
                : row.Groups["default"].Success ? Codes(row.Groups["default"].Value.Split(", "))
                : ""
            where !name.EndsWith("--help", StringComparison.Ordinal)
            select new[] { Code(name), preset, Prose(WithPeriod(row.Groups["text"].Value)) };
    }

    // A long name has its text on the next line.
    [GeneratedRegex(
        @"^  (?<name>\S+( \S+)*)\n? {2,}(?<text>.+?)(?<required> \[required\])?( \[default: (?<default>.*)\])?$",
        RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex(@"^.+?(?=\. |\.?$)")]
    private static partial Regex FirstSentence();
}
