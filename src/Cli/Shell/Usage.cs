using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Diagnostics.CodeAnalysis;
using KRaftSharp.Cli.Output;

namespace KRaftSharp.Cli;

/// <summary>Runs a command line, or prints a one-line usage error.</summary>
internal static class Usage
{
    public static Task<int> RunAsync(RootCommand root, IReadOnlyList<string> args, ToolConfiguration configuration)
    {
        ParseResult parsed = root.Parse(AttachTimes(args));
        Command command = parsed.CommandResult.Command;
        bool isWrong = parsed.Action is ParseErrorAction;
        if (!isWrong && (parsed.Action != command.Action || FindUnknownOption(parsed) is null))
        {
            return parsed.InvokeAsync(configuration);
        }

        string path = PathOf(parsed.CommandResult);
        if (isWrong && command.Subcommands.Count > 0 && parsed.UnmatchedTokens.Count == 0)
        {
            return HelpAsync(root, parsed, configuration);
        }

        configuration.Error.WriteLine($"{path}: {DescribeError(parsed, command)}");
        configuration.Error.WriteLine($"  hint: '{path} --help' shows the usage");
        return Task.FromResult(CommandErrors.UsageError);
    }

    /// <summary>Ends a running command with a usage error.</summary>
    public static void RejectIf([DoesNotReturnIf(true)] bool condition, string message)
    {
        if (condition)
        {
            throw new ArgumentException(message);
        }
    }

    // The parser takes an argument such as @15m for the name of a file with more arguments.
    private static List<string> AttachTimes(IReadOnlyList<string> args)
    {
        List<string> joined = [];
        foreach (string argument in args)
        {
            if (argument.StartsWith('@') && joined is [.., "--offset" or "-o" or "--since" or "--until"])
            {
                joined[^1] += $"={argument}";
            }
            else
            {
                joined.Add(argument);
            }
        }

        return joined;
    }

    /// <summary>Prints the help of a command group that was called without a subcommand.</summary>
    private static async Task<int> HelpAsync(RootCommand root, ParseResult parsed, ToolConfiguration configuration)
    {
        await root.Parse([.. NamesOf(parsed.CommandResult).Skip(1), "--help"]).InvokeAsync(configuration);
        return CommandErrors.UsageError;
    }

    private static string DescribeError(ParseResult parsed, Command command)
    {
        string? unknown = parsed.UnmatchedTokens.Count > 0 ? parsed.UnmatchedTokens[0] : FindUnknownOption(parsed);
        if (unknown is null)
        {
            // Some parser errors list the allowed values on separate lines.
            return string.Join(' ', parsed.Errors.SelectMany(
                error => error.Message.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)));
        }

        bool isOption = unknown.StartsWith('-');
        IEnumerable<string> known = isOption
            ? command.Options.Where(option => !option.Hidden).Select(option => option.Name)
            : command.Subcommands.Where(sub => !sub.Hidden).Select(sub => sub.Name);
        IReadOnlyList<string> similar = Hints.Similar(unknown, known);
        string wordKind = command.Subcommands.Count > 0 ? "command" : "argument";
        return $"unknown {(isOption ? "option" : wordKind)} '{unknown}'"
            + (similar.Count > 0 ? $"; did you mean {string.Join(" or ", similar)}?" : "");
    }

    /// <summary>Finds a misspelled option that the parser accepted as a positional argument. Arguments after <c>--</c>
    /// may start with a dash.</summary>
    private static string? FindUnknownOption(ParseResult parsed)
    {
        HashSet<string> named =
        [
            .. parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens)
                .Select(token => token.Value),
        ];
        return parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash)
            .Select(token => token.Value).FirstOrDefault(
                value => value.Length > 1 && value.StartsWith('-') && named.Contains(value));
    }

    private static string PathOf(CommandResult command) => string.Join(' ', NamesOf(command));

    private static IEnumerable<string> NamesOf(CommandResult command) =>
        command.Parent is CommandResult parent ? [.. NamesOf(parent), command.Command.Name] : ["kraftsharp"];
}
