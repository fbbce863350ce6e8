using System.Globalization;
using KRaftSharp.Broker.Config;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Tiering.Stores;

/// <summary>The keys of a storage plugin in a node's config, without their prefix. Remembers which were read.
/// </summary>
/// <remarks>Any of them can be a secret, so only an error about a number or a choice repeats its value.</remarks>
internal sealed class PluginKeys(IReadOnlyDictionary<string, string> properties)
{
    private readonly HashSet<string> _read = [];

    public string Prefix { get; } = TieringKeys.StorePrefix(properties);

    /// <summary>The full names of the keys that are set and were not read.</summary>
    public IEnumerable<string> Unread => properties.Keys
        .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal) && !_read.Contains(name))
        .Where(name => TieringKeys.IsOfPlugin(properties, name)).Order(StringComparer.Ordinal);

    /// <summary>Returns a value, or null for an absent or empty one.</summary>
    public string? Text(string key)
    {
        _read.Add(Prefix + key);
        return properties.GetValueOrDefault(Prefix + key) is { Length: > 0 } value ? value : null;
    }

    public string Required(string key) => Text(key) ?? throw Error(key, "must be set");

    public string[] List(string key) =>
        Text(key)?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

    public bool? Flag(string key) => Text(key) switch
    {
        null => null,
        var text => bool.TryParse(text, out bool flag) ? flag : throw Invalid(key, "true or false"),
    };

    public int? Number(string key, int min, int max) => Text(key) switch
    {
        null => null,
        var text => int.TryParse(text, CultureInfo.InvariantCulture, out int number) && number >= min && number <= max
            ? number
            : throw Invalid(key, $"a number from {min} to {max}"),
    };

    /// <summary>Converts a value, if it is set, with a function that throws <see cref="FormatException"/>.</summary>
    public T? Parsed<T>(string key, Func<string, T> parse)
        where T : class
    {
        try
        {
            return Text(key) is { } text ? parse(text) : null;
        }
        catch (FormatException error)
        {
            throw Error(key, $"is not valid: {error.Message}");
        }
    }

    public NodeConfigException Invalid(string key, string allowed) =>
        NodeConfigException.InvalidValue(Prefix + key, Text(key) ?? "", $"it must be {allowed}");

    public NodeConfigException Error(string key, string text) => new($"{Prefix}{key} {text}");
}
