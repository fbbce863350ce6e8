using System.CommandLine;
using KRaftSharp.Operations.Effects;

namespace KRaftSharp.Cli;

/// <summary>Points a user who has guessed a command or an option to the one that exists. It finds misspellings,
/// synonyms and misplaced words in the command tree, and takes the rest from <see cref="ForeignWords"/>.</summary>
internal static class Guesses
{
    /// <summary>Words that different tools use for the same action.</summary>
    private static readonly string[][] Synonyms =
    [
        ["list", "ls", "all"],
        ["describe", "show", "get", "info", "inspect", "details", "view", "status", "list"],
        ["create", "add", "register", "set", "new", "make"],
        ["delete", "remove", "rm", "del", "drop", "destroy"],
        ["alter", "set", "update", "edit", "change", "modify", "config"],
        ["up", "start", "run"],
    ];

    /// <summary>Words the error for the words of a command line that the command does not know.</summary>
    public static string Describe(Command root, Command command, string[] unknown)
    {
        string[] names = Array.ConvertAll(unknown, word => word.Split('=')[0]);

        // In a line of kcat, the telling option can come last. The words between options are their values.
        for (int i = 0; i < names.Length; i++)
        {
            if ((i == 0 || names[i].StartsWith('-')) && Advise(root, command, names[i..]) is { } advice)
            {
                return $"{Mistake(command, unknown[i])}; {advice}";
            }
        }

        return Mistake(command, unknown[0]);
    }

    private static string Mistake(Command command, string word) => word.StartsWith('-')
        ? $"unknown option '{word}'"
        : $"unknown {(command.Subcommands.Count > 0 ? "command" : "argument")} '{word}'";

    /// <param name="words">The unknown word, and the words after it.</param>
    private static string? Advise(Command root, Command command, string[] words) =>
        ForeignWords.AdviceFor(command == root ? "" : CommandErrors.PathOf(command), words[0])
        ?? (words[0].StartsWith('-') ? ForOption(command, words[0]) : ForCommand(root, command, words));

    private static string? ForOption(Command command, string option)
    {
        string word = option.TrimStart('-');
        if (Visible(command).FirstOrDefault(one => one.Name == word) is { } sub)
        {
            return $"it is a command here: {LineOf(sub)}";
        }

        string meant = option == "-t" ? "topic" : word;
        if (command.Arguments.Any(one => one.Name == meant || (one.Name, meant) is ("partitions", "topic")))
        {
            IEnumerable<string> arguments =
                command.Arguments.Select(one => one.Name == "partitions" ? "TOPIC" : one.Name.ToUpperInvariant());
            return $"give the {meant} without an option, as in "
                + $"'kraftsharp {CommandErrors.PathOf(command)} {string.Join(' ', arguments)}'";
        }

        // One letter is similar to too many names.
        return word.Length > 1
            ? Question(SimilarNames.Of(option, command.Options.Where(one => !one.Hidden).Select(one => one.Name)))
            : null;
    }

    private static string? ForCommand(Command root, Command command, string[] words)
    {
        string word = words[0];
        string[] own = [.. Visible(command).Select(one => one.Name)];
        if (own is [])
        {
            return null;
        }

        // rpk has commands in the singular, as in 'topic consume' and 'group seek'.
        if (SimilarNames.Typos(word, own) is [var meant])
        {
            Command sub = Visible(command).First(one => one.Name == meant);
            bool isNextUnknown = words is [_, not ['-', ..] and var after, ..] && Visible(sub).Any()
                && Visible(sub).All(one => one.Name != after);
            return (isNextUnknown ? Advise(root, sub, words[1..]) : null) ?? Question([meant]);
        }

        string[] synonyms = [.. Synonyms.Where(same => same.Contains(word)).SelectMany(same => same).Intersect(own)];
        if (synonyms is [var synonym, ..])
        {
            return Question([LineOf(Visible(command).First(one => one.Name == synonym))]);
        }

        // The word is a command elsewhere, as in 'backup restore', 'health' or 'list topics'.
        string[] paths = [.. Below(root).Where(one => one.Name == word).Select(CommandErrors.PathOf)];
        string[] best = paths.Contains(word)
            ? [word]
            : Array.FindAll(paths, one => words is [_, var next, ..] && one.StartsWith(next, StringComparison.Ordinal));
        return Question([.. (best is [] ? paths : best).Take(3).Select(one => $"'kraftsharp {one}'")])
            ?? Question(SimilarNames.Of(word, own));
    }

    private static string LineOf(Command command) => $"'kraftsharp {CommandErrors.PathOf(command)}'";

    private static string? Question(IReadOnlyList<string> names) =>
        names is [] ? null : $"did you mean {string.Join(" or ", names)}?";

    private static IEnumerable<Command> Visible(Command command) => command.Subcommands.Where(sub => !sub.Hidden);

    private static IEnumerable<Command> Below(Command command) =>
        Visible(command).SelectMany(sub => Below(sub).Prepend(sub));
}
