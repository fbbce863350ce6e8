using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Combines option statements that set parts of one value.</summary>
internal static class ProtoOptionValues
{
    /// <summary>Sets a key. A repeated key collects its values in a list.</summary>
    public static void Append(JsonMap map, string key, object? value)
    {
        if (!map.TryAdd(key, value))
        {
            List<object?> values = map[key] as List<object?> ?? [map[key]];
            values.AddRange(value as List<object?> ?? [value]);
            map[key] = values;
        }
    }

    /// <summary>Turns <c>(a).b = 1, (a).c = 2</c> into <c>(a) = { b: 1, c: 2 }</c>. Copies and sorts values.</summary>
    public static JsonMap Merge(IEnumerable<ProtoOption> options)
    {
        JsonMap merged = [];
        foreach ((string name, object? value) in options)
        {
            string[] path = [.. PartsOf(name).DefaultIfEmpty(name)];
            if (path.Length > ProtoParser.MaxDepth)
            {
                throw new FormatException("the name of an option has too many parts");
            }

            JsonMap map = merged;
            foreach (string key in path[..^1])
            {
                map = (JsonMap)(map[key] = map.Map(key) ?? []);
            }

            Append(map, path[^1], JsonText.Sorted(value));
        }

        return (JsonMap)JsonText.Sorted(merged)!;
    }

    /// <summary>Returns one statement for each key, and for each item of a list.</summary>
    public static IEnumerable<ProtoOption> Split(JsonMap values) =>
        from entry in values
        from item in entry.Value as List<object?> ?? [entry.Value]
        select new ProtoOption(entry.Key is ['[', .. var name, ']'] ? $"({name})" : entry.Key, item);

    /// <summary>Splits <c>(a).b.(c)</c> into <c>(a)</c>, <c>b</c> and <c>[c]</c>.</summary>
    private static IEnumerable<string> PartsOf(string name) => name.Split('(', ')').SelectMany((part, index) =>
        index switch
        {
            _ when index % 2 == 0 => part.Split('.', StringSplitOptions.RemoveEmptyEntries),
            1 when name[0] == '(' => [$"({part})"],
            _ => [$"[{part}]"],
        });
}
