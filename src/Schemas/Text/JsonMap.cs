using System.Globalization;

namespace KRaftSharp.Schemas.Text;

/// <summary>A JSON object that keeps the order of its keys.</summary>
/// <remarks>A JSON value is null, a bool, a string, a <see cref="JsonNumber"/>, a list of values or a map. The typed
/// getters return null for a missing key and throw <see cref="FormatException"/> for a value of another type.</remarks>
internal sealed class JsonMap : OrderedDictionary<string, object?>
{
    public JsonMap()
    {
    }

    public JsonMap(IEnumerable<KeyValuePair<string, object?>> entries) => SetAll(entries);

    public object? Get(string key) => TryGetValue(key, out object? value) ? value : null;

    /// <summary>Returns a scalar as text.</summary>
    public string? String(string key) => Get(key) is { } value
        ? JsonText.ScalarText(value) ?? throw WrongType(key, "a string")
        : null;

    public int? Int(string key) => Parsed<int>(key, "an integer");

    public bool? Bool(string key) => Parsed<bool>(key, "true or false");

    public JsonMap? Map(string key) =>
        Get(key) is { } value ? value as JsonMap ?? throw WrongType(key, "an object") : null;

    public List<object?>? List(string key) =>
        Get(key) is { } value ? value as List<object?> ?? throw WrongType(key, "an array") : null;

    public List<JsonMap> Maps(string key) =>
        List(key)?.ConvertAll(item => item as JsonMap ?? throw WrongType(key, "an array of objects")) ?? [];

    public List<string> Strings(string key) =>
        List(key)?.ConvertAll(item => item as string ?? throw WrongType(key, "an array of strings")) ?? [];

    /// <summary>Returns a copy with the same keys and new values.</summary>
    public JsonMap Convert(Func<string, object?, object?> convert) =>
        new(this.Select(entry => KeyValuePair.Create(entry.Key, convert(entry.Key, entry.Value))));

    /// <summary>Sets a key, or removes it if the value is null.</summary>
    public JsonMap Set(string key, object? value)
    {
        if (value is null)
        {
            Remove(key);
        }
        else
        {
            this[key] = value;
        }

        return this;
    }

    /// <summary>Sets a key to an array, or removes it if there are no items.</summary>
    public JsonMap SetList(string key, IEnumerable<object?> items) =>
        Set(key, items.ToList() is { Count: > 0 } list ? list : null);

    public JsonMap SetAll(IEnumerable<KeyValuePair<string, object?>>? entries)
    {
        foreach ((string key, object? value) in entries ?? [])
        {
            this[key] = value;
        }

        return this;
    }

    private static FormatException WrongType(string key, string expected) => new($"'{key}' must be {expected}");

    private T? Parsed<T>(string key, string expected)
        where T : struct, IParsable<T> => String(key) switch
        {
            null => null,
            var text when T.TryParse(text, CultureInfo.InvariantCulture, out T value) => value,
            _ => throw WrongType(key, expected),
        };
}

/// <summary>A word that is quoted in JSON and bare in a .proto file: an enum value or a 64-bit number.</summary>
internal sealed record BareWord(string Text);
