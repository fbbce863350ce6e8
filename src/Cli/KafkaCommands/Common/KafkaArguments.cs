using System.Globalization;
using System.Numerics;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>A command line, parsed by the rules of one of the two libraries that Kafka's tools use.</summary>
/// <remarks>JOpt Simple takes one dash or two and ignores other words. Argparse4j has subcommands, short options and
/// abbreviations, and rejects other words.</remarks>
internal sealed class KafkaArguments(string syntax, bool isArgparse)
{
    private readonly List<SyntaxLine> _lines = SyntaxLine.Parse(syntax.Split('\n').Skip(1));

    /// <summary>The options in the order of the command line. A flag has an empty value.</summary>
    public List<(string Name, string Value)> Given { get; } = [];

    /// <summary>The arguments that belong to no option.</summary>
    public List<string> Words { get; } = [];

    public string Subcommand { get; private set; } = "";

    public bool HasSubcommands => _lines.Exists(line => !line.IsOption);

    public string Help => string.Join('\n', _lines.Where(line => Subcommand == "" || line.Subcommand == ""
        || line.Subcommand == Subcommand).Select(line => line.ToString()).Prepend(syntax.Split('\n')[0]));

    public string? this[string name] => All(name) switch
    {
        [] => null,
        [_, _, ..] when !isArgparse =>
            throw Error($"Found multiple arguments for option {name}, but you asked for only one"),
        [.., string last] => last,
    };

    public static CommandException Error(string message) => new(message, showsUsage: true);

    public void Parse(IEnumerable<string> arguments)
    {
        Queue<string> rest = new(arguments);
        while (rest.TryDequeue(out string? word))
        {
            if (word is "--help" or "-help" || (isArgparse && word == "-h"))
            {
                Given.Add(("help", ""));
            }
            else if (!isArgparse && word is "--version" or "-version")
            {
                Given.Add(("version", ""));
            }
            else if (word == "--" && !isArgparse)
            {
                Words.AddRange(rest);
                rest.Clear();
            }
            else if (IsOption(word))
            {
                ReadOption(word, rest);
            }
            else
            {
                ReadWord(word);
            }
        }
    }

    public void CheckRequired()
    {
        RejectIf(Subcommand == "" && HasSubcommands, "too few arguments");
        Require([.. _lines.Where(line => line.IsRequired && (line.Subcommand == "" || line.Subcommand == Subcommand))
            .Select(line => line.Name)]);
    }

    public bool Has(params string[] names) => Count(names) > 0;

    public int Count(params string[] names) => names.Count(name => Given.Exists(one => one.Name == name));

    public string[] All(string name) => [.. Given.Where(one => one.Name == name).Select(one => one.Value)];

    /// <summary>Returns the comma-separated values of all uses of an option.</summary>
    public string[] Items(string name) =>
        string.Join(',', All(name)).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    public T? Number<T>(string name)
        where T : struct, INumber<T> => this[name] switch
        {
            null => null,
            var text when T.TryParse(text, CultureInfo.InvariantCulture, out T number) => number,
            var text when isArgparse => throw Error($"argument {Label(name)}: could not convert '{text}' to a number"),
            var text => throw new CommandException($"Cannot parse argument '{text}' of option {name}"),
        };

    public void Require(params string[] names)
    {
        if (Array.Find(names, name => !Has(name)) is { } missing)
        {
            throw Error(isArgparse
                ? $"argument {Label(missing)} is required"
                : $"Missing required argument \"[{missing}]\"");
        }
    }

    /// <summary>Rejects an option if one of the others is given too.</summary>
    public void Exclude(string name, params string[] others)
    {
        if (Has(name) && Array.Find(others, one => one != name && Has(one)) is { } other)
        {
            throw Error(isArgparse
                ? $"argument {Label(other)}: not allowed with argument {Label(name)}"
                : $"Option \"[{name}]\" can't be used with option \"[{other}]\"");
        }
    }

    /// <summary>Rejects options that apply only to other actions.</summary>
    public void AllowOnlyIf(bool isAllowed, params string[] names) => RejectIf(
        !isAllowed && Has(names),
        $"Option(s) [{names.Where(x => Has(x)).Joined(", ")}] are unavailable given other options on the command line");

    public void Exclusive(params string[] names) => Array.ForEach(names, name => Exclude(name, names));

    /// <summary>Returns the one given option of a set.</summary>
    public string OneOf(params string[] names)
    {
        if (isArgparse)
        {
            Exclusive(names);
        }

        return Count(names) == 1 ? names.First(name => Has(name)) : throw Error(isArgparse
            ? $"one of the arguments {string.Join(' ', names.Select(Label))} is required"
            : $"Exactly one of the following arguments is required: [{string.Join("], [", names)}]");
    }

    public string Action(params string[] names) => Count(names) == 1
        ? OneOf(names)
        : throw Error($"Command must include exactly one action: --{string.Join(", --", names)}");

    /// <summary>
    /// Returns the name that the user gave for an option that also has a deprecated name. Without the option, it
    /// returns the current name.
    /// </summary>
    public string Spelling(string name, string deprecated)
    {
        RejectIf(Count(name, deprecated) == 2, $"Options --{name} and --{deprecated} cannot be specified together.");
        return Has(deprecated) ? deprecated : name;
    }

    private static void RejectIf(bool condition, string message) =>
        CommandException.ThrowIf(condition, message, showsUsage: true);

    private static bool IsOption(string word) => word is ['-', not (>= '0' and <= '9'), ..];

    private string Label(string name) => string.Join('/', _lines.First(line => line.Name == name).Spellings);

    private void ReadWord(string word)
    {
        if (!isArgparse)
        {
            Words.Add(word);
            return;
        }

        List<SyntaxLine> choices = _lines.FindAll(line => !line.IsOption);
        RejectIf(Subcommand != "" || choices.Count == 0, $"unrecognized arguments: '{word}'");
        Subcommand = Complete(choices, word)?.Name ?? throw Error(
            $"invalid choice: '{word}' (choose from {choices.Select(one => $"'{one.Name}'").Joined(", ")})");
    }

    private void ReadOption(string word, Queue<string> rest)
    {
        string[] parts = isArgparse && word is [_, not '-', not '=', ..] ? [word[..2], word[2..]] : word.Split('=', 2);
        string name = parts[0].TrimStart('-');
        List<SyntaxLine> options = _lines.FindAll(line => line.IsOption && line.Subcommand == Subcommand);
        SyntaxLine option = isArgparse
            ? Complete(options, parts[0]) ?? throw Error($"unrecognized arguments: '{word}'")
            : options.Find(line => line.Name == name) ?? throw Error($"{name} is not a recognized option");
        Given.Add((option.Name, parts.Length == 2 ? parts[1] : ReadValue(option, rest)));
        while (option.Value.EndsWith("...", StringComparison.Ordinal) && rest.Count > 0 && !IsOption(rest.Peek()))
        {
            Given.Add((option.Name, rest.Dequeue()));
        }
    }

    private string ReadValue(SyntaxLine option, Queue<string> rest)
    {
        // If an option requires a value, JOpt Simple takes the next word for it, even a word that looks like an option.
        bool isOptional = option.Value.StartsWith('[');
        bool takesAnyWord = !isArgparse && !isOptional;
        if (option.Value != "" && rest.TryPeek(out string? next) && (takesAnyWord || !IsOption(next)))
        {
            return rest.Dequeue();
        }

        RejectIf(option.Value != "" && !isOptional, isArgparse
            ? $"argument {Label(option.Name)}: expected one argument"
            : $"Option {option.Name} requires an argument");
        return "";
    }

    private static SyntaxLine? Complete(List<SyntaxLine> lines, string word) =>
        lines.Find(line => line.Spellings.Contains(word))
        ?? lines.FindAll(line => line.Spellings[0].StartsWith(word, StringComparison.Ordinal)) switch
        {
            [] => null,
            [var only] => only,
            var many => throw Error(
                $"ambiguous option: {word} could match {string.Join(", ", many.Select(one => one.Spellings[0]))}"),
        };
}
