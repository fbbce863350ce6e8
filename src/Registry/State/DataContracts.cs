using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.State;

/// <summary>Brings metadata and rule sets into their stored form. In a merge, later layers override.</summary>
internal static class DataContracts
{
    public const string VersionProperty = "confluent:version";

    private static readonly string[] RuleLists = ["migrationRules", "domainRules", "encodingRules"];

    public static JsonMap? MergeMetadata(params JsonMap?[] layers)
    {
        if (layers.OfType<JsonMap>().ToList() is not { Count: > 0 } given)
        {
            return null;
        }

        return new JsonMap()
            .Set("tags", MergeMaps(given, "tags", (map, key) => SortedSet(map.Strings(key))))
            .Set("properties", MergeMaps(given, "properties", (map, key) => map.String(key)))
            .SetList("sensitive", SortedSet(given.SelectMany(layer => layer.Strings("sensitive"))));
    }

    /// <summary>Sets or removes the property that holds the version number.</summary>
    public static JsonMap? WithVersion(JsonMap? metadata, int? version) =>
        MergeMetadata(metadata, new JsonMap { ["properties"] = new JsonMap { [VersionProperty] = version } })
            is { Count: > 0 } merged ? merged : null;

    public static JsonMap? MergeRules(params JsonMap?[] layers)
    {
        if (layers.OfType<JsonMap>().ToList() is not { Count: > 0 } given)
        {
            return null;
        }

        JsonMap merged = [];
        foreach (string list in RuleLists)
        {
            merged.SetList(list, given.SelectMany(layer => layer.Maps(list)).Reverse()
                .DistinctBy(rule => rule.String("name")).Reverse().Select(Rule));
        }

        return merged.Set("enableAt", given.Select(layer => layer.String("enableAt")).OfType<string>().LastOrDefault());
    }

    public static JsonMap? Without(JsonMap? ruleSet, List<string> names) => ruleSet is null ? null
        : RuleLists.Aggregate(new JsonMap(ruleSet), (kept, list) =>
            kept.SetList(list, kept.Maps(list).ExceptBy(names, rule => rule.String("name"))));

    public static IEnumerable<JsonMap> RulesOf(JsonMap? ruleSet) =>
        ruleSet is null ? [] : RuleLists.SelectMany(ruleSet.Maps);

    /// <summary>Returns the reason why a rule set is invalid, or null.</summary>
    public static string? CheckRules(JsonMap ruleSet) => RuleLists
        .SelectMany(list => ruleSet.Maps(list).GroupBy(rule => rule.String("name")), CheckRule)
        .FirstOrDefault(error => error is not null);

    private static string? CheckRule(string list, IGrouping<string?, JsonMap> same)
    {
        bool isMigration = same.First().String("mode") is "UPGRADE" or "DOWNGRADE" or "UPDOWN";
        return same.Key switch
        {
            null or "" => "Missing rule name",
            _ when same.Count() > 1 => $"Found rule with duplicate name '{same.Key}'",
            _ when same.First().String("type") is null => "Missing rule type",
            _ when isMigration != (list == RuleLists[0]) => $"The mode of rule '{same.Key}' is not allowed in {list}",
            _ => null,
        };
    }

    private static List<object?> SortedSet(IEnumerable<string> items) =>
        [.. items.Distinct().Order(StringComparer.Ordinal)];

    private static object? MergeMaps(List<JsonMap> layers, string name, Func<JsonMap, string, object?> read)
    {
        JsonMap merged = new(
            from map in layers.Select(layer => layer.Map(name)).OfType<JsonMap>()
            from key in map.Keys
            select KeyValuePair.Create(key, read(map, key)));
        merged = new JsonMap(merged.Where(entry => entry.Value is not null));
        return merged.Count > 0 ? JsonText.Sorted(merged) : null;
    }

    private static JsonMap Rule(JsonMap rule) => new JsonMap()
        .Set("name", rule.String("name")).Set("doc", rule.String("doc")).Set("kind", rule.String("kind") ?? "TRANSFORM")
        .Set("mode", rule.String("mode") ?? "WRITEREAD").Set("type", rule.String("type"))
        .SetList("tags", SortedSet(rule.Strings("tags")))
        .Set("params", MergeMaps([rule], "params", (map, key) => map.String(key))).Set("expr", rule.String("expr"))
        .Set("onSuccess", rule.String("onSuccess")).Set("onFailure", rule.String("onFailure"))
        .Set("disabled", rule.Bool("disabled") ?? false);
}
