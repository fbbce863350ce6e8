using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Help;
using System.Globalization;
using KRaftSharp.Cli.Output;

namespace KRaftSharp.Cli;

/// <summary>Prints the help of a command: its examples and subcommands first, the general options last.</summary>
internal sealed class HelpPage(TextWriter output, int width)
{
    // A longer name gets a line of its own, so that it does not squeeze all descriptions.
    private const int MaxNameWidth = 26;

    public static void Write(Command command, ToolConfiguration configuration) =>
        new HelpPage(configuration.Output, configuration.Width - 1).Write(command);

    private static IEnumerable<Command> Lineage(Command command) =>
        command.Parents.OfType<Command>().Take(1).SelectMany(Lineage).Append(command);

    private static string UsageOf(Argument argument)
    {
        string name = $"<{argument.Name}>{(argument.Arity.MaximumNumberOfValues > 1 ? "..." : "")}";
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }

    private static (string, string) RowOf(Command command) => (command.Name, command.Description ?? "");

    private static (string, string) RowOf(Argument argument) => (
        $"<{argument.HelpName ?? ChoicesOf(argument) ?? argument.Name}>",
        argument.Description + DefaultOf(argument.HasDefaultValue ? argument.GetDefaultValue() : null));

    private static (string, string) RowOf(Option option)
    {
        string names = string.Join(", ", option.Aliases.Prepend(option.Name).Where(name => name is ['-', not '?', ..])
            .OrderBy(name => name.StartsWith("--", StringComparison.Ordinal)));
        bool isFlag = option.Arity.MaximumNumberOfValues == 0 || option.ValueType == typeof(bool);
        return (
            isFlag ? names : $"{names} <{option.HelpName ?? ChoicesOf(option) ?? option.Name.Split('-')[^1]}>",
            option.Description + (option.Required ? " [required]" : "")
            + DefaultOf(option.HasDefaultValue && !isFlag ? option.GetDefaultValue() : null));
    }

    // A symbol whose completions come from the cluster always has a help name (see Completions.CompleteWith). So this
    // method is not called for it, and the help sends no request.
    private static string? ChoicesOf(Symbol symbol) =>
        symbol.GetCompletions(CompletionContext.Empty).Select(item => item.Label).ToArray() is [_, ..] choices
            ? string.Join('|', choices)
            : null;

    private static string DefaultOf(object? value) =>
        (value is Array items ? string.Join(',', items.Cast<object>())
            : Convert.ToString(value, CultureInfo.InvariantCulture)) is [_, ..] text
            ? $" [default: {text.Replace(",", ", ", StringComparison.Ordinal)}]"
            : "";

    private void Write(Command command)
    {
        string path = command is RootCommand ? "" : CommandErrors.PathOf(command);
        Command[] commands = [.. command.Subcommands.Where(one => !one.Hidden)];
        Argument[] arguments = [.. command.Arguments.Where(one => !one.Hidden)];
        ILookup<bool, Option> options = Lineage(command).Reverse()
            .SelectMany(owner => owner.Options.Where(one => !one.Hidden && (one.Recursive || owner == command)))
            .DistinctBy(one => one.Name).ToLookup(one => one is HelpOption || ClusterOptions.IsGeneral(one));

        Words.Wrap(command.Description ?? "", width).ForEach(output.WriteLine);
        string[] usage = ["kraftsharp", path, .. arguments.Select(UsageOf), commands.Length > 0 ? "<command>" : ""];
        WriteLines("Usage", [$"{string.Join(' ', usage.Where(word => word.Length > 0))} [options]"]);
        WriteLines("Examples", CommandTable.ExamplesOf(path));
        if (command is RootCommand)
        {
            int nameWidth = commands.Max(one => one.Name.Length);
            foreach ((string title, string[] names) in CommandTable.Groups)
            {
                WriteRows(
                    title, names.SelectMany(name => commands.Where(one => one.Name == name)).Select(RowOf), nameWidth);
            }
        }
        else
        {
            WriteRows("Commands", commands.Select(RowOf));
        }

        WriteRows("Arguments", arguments.Select(RowOf));
        WriteRows("Options", (command is RootCommand ? command.Options : options[false]).Select(RowOf));
        WriteRows("General options", command is RootCommand ? [] : options[true].Select(RowOf));
    }

    private void WriteLines(string title, IReadOnlyCollection<string> lines)
    {
        if (lines.Count > 0)
        {
            output.WriteLine();
            output.WriteLine($"{title}:");
            lines.ToList().ForEach(line => output.WriteLine($"  {line}".TrimEnd()));
        }
    }

    private void WriteRows(string title, IEnumerable<(string Name, string Text)> items, int minNameWidth = 0)
    {
        (string Name, string Text)[] rows = [.. items];
        int indent = 2 + rows.Select(row => row.Name.Length).Where(length => length <= MaxNameWidth)
            .Append(minNameWidth).Max();
        List<string> lines = [];
        foreach ((string name, string text) in rows)
        {
            bool fits = name.Length + 2 <= indent;
            lines.AddRange(fits ? [] : [name]);
            lines.AddRange(Words.Wrap(text, width - 2 - indent).Select(
                (line, at) => (fits && at == 0 ? name : "").PadRight(indent) + line));
        }

        WriteLines(title, lines);
    }
}
