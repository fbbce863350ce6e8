using System.Globalization;
using KRaftSharp.Cli.Input;

namespace KRaftSharp.Cli.Manifests;

/// <summary>A node of a YAML file. Each accessor throws a <see cref="FormatException"/> that names the line.</summary>
/// <param name="Place">The file and the line.</param>
/// <param name="Name">The words for the node in a message.</param>
/// <param name="Content">A string, a list of nodes, a map of nodes, or null.</param>
internal sealed record YamlValue(string Place, string Name, object? Content)
{
    public bool IsMap => Content is OrderedDictionary<string, YamlValue>;

    /// <summary>Returns the value of a key, or null if the map lacks it.</summary>
    public YamlValue? this[string key] => Map().GetValueOrDefault(key);

    public string Text() => Content as string ?? throw Expected("a single value");

    public List<YamlValue> List() =>
        Content as List<YamlValue> ?? throw Expected("a list, with '- ' before each item, or [] for none");

    public List<YamlValue> OneOrMany() => Content as List<YamlValue> ?? [this];

    public OrderedDictionary<string, YamlValue> Map() =>
        Content as OrderedDictionary<string, YamlValue> ?? throw Expected("lines of 'key: value', or {} for none");

    public bool Flag() => bool.TryParse(Text(), out bool flag) ? flag : throw Expected("true or false");

    public int Count(int max) =>
        int.TryParse(Text(), NumberStyles.None, CultureInfo.InvariantCulture, out int n) && n >= 1 && n <= max
            ? n
            : throw Expected($"a whole number from 1 to {max}");

    public YamlValue Required(string key) => this[key] ?? throw Error($"{Name} lacks '{key}'");

    public void AllowOnly(params string[] keys)
    {
        if (Map().Keys.FirstOrDefault(key => !keys.Contains(key)) is { } unknown)
        {
            throw Map()[unknown].Error($"unknown key '{TextFile.Excerpt(unknown)}'; "
                + (Hints.Suggest(TextFile.Excerpt(unknown), keys) ?? $"use {string.Join(", ", keys)}"));
        }
    }

    /// <summary>Runs a parser or check that does not know where its input comes from, and adds this node's file and
    /// line to its error.</summary>
    public TResult Convert<T, TResult>(T input, Func<T, TResult> rule)
    {
        try
        {
            return rule(input);
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            throw Error(error.Message);
        }
    }

    public FormatException Error(string message) => new($"{Place}: {message}");

    private FormatException Expected(string form) =>
        Error($"{Name} needs {form}" + (Content is string text ? $", not '{TextFile.Excerpt(text)}'" : ""));
}
