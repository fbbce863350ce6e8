using System.CommandLine;
using System.CommandLine.Help;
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
        if (parsed.Action is HelpAction)
        {
            HelpPage.Write(command, configuration);
            return Task.FromResult(0);
        }

        if (FindError(parsed) is not { } error)
        {
            return parsed.InvokeAsync(configuration);
        }

        if (parsed.Action is ParseErrorAction && command.Subcommands.Count > 0 && parsed.UnmatchedTokens.Count == 0)
        {
            HelpPage.Write(command, configuration);
            return Task.FromResult(CommandErrors.UsageError);
        }

        string path = PathOf(BeginsWithUnknownWord(parsed) ? parsed.RootCommandResult : parsed.CommandResult);
        configuration.Error.WriteLine($"{path}: {VisibleText.Line(error)}");
        configuration.Error.WriteLine($"  hint: '{path} --help' shows the usage");
        return Task.FromResult(CommandErrors.UsageError);
    }

    /// <summary>Returns the mistake in a command line, or null.</summary>
    public static string? FindError(ParseResult parsed) => parsed.Action is ParseErrorAction
        || (parsed.Action == parsed.CommandResult.Command.Action && UnknownOptions(parsed).Any())
            ? DescribeError(parsed)
            : null;

    /// <summary>Ends a running command with a usage error.</summary>
    public static void RejectIf([DoesNotReturnIf(true)] bool condition, string message)
    {
        if (condition)
        {
            throw new ArgumentException(message);
        }
    }

    // Joins a time such as @15m to its option with an equals sign. The parser would take a separate word that starts
    // with @ for the name of a file with more arguments.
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

    private static string DescribeError(ParseResult parsed)
    {
        Command root = parsed.RootCommandResult.Command;
        if (BeginsWithUnknownWord(parsed))
        {
            return Guesses.Describe(root, root, [.. parsed.Tokens.Select(token => token.Value)]);
        }

        string[] unknown = [.. UnknownOptions(parsed), .. parsed.UnmatchedTokens];
        return unknown is []
            ? string.Join(' ', parsed.Errors.Select(PlainErrors.Of).Distinct())
            : Guesses.Describe(root, parsed.CommandResult.Command, unknown);
    }

    // The parser skips an unknown word if a command follows it, as in 'topic consume'. That word is the mistake.
    private static bool BeginsWithUnknownWord(ParseResult parsed) =>
        parsed.Tokens is [{ Type: TokenType.Argument, Value: not ['-', ..] }, ..];

    /// <summary>Finds the misspelled options that the parser accepted as positional arguments. Arguments after
    /// <c>--</c> may start with a dash.</summary>
    private static IEnumerable<string> UnknownOptions(ParseResult parsed)
    {
        HashSet<string> named =
        [
            .. parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens)
                .Select(token => token.Value),
        ];
        return parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash)
            .Select(token => token.Value).Where(
                value => value.Length > 1 && value.StartsWith('-') && named.Contains(value));
    }

    private static string PathOf(CommandResult command) => string.Join(' ', NamesOf(command));

    private static IEnumerable<string> NamesOf(CommandResult command) =>
        command.Parent is CommandResult parent ? [.. NamesOf(parent), command.Command.Name] : ["kraftsharp"];
}
