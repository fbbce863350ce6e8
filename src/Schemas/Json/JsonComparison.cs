using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Checks that a JSON Schema accepts the documents of another one, keyword by keyword.</summary>
internal sealed class JsonComparison(ComparisonOptions options) : GraphComparison<JsonShape>
{
    private static readonly (string Kind, string Keyword, string Name, bool IsUpper)[] Bounds =
    [
        ("string", "maxLength", "MAX_LENGTH", true), ("string", "minLength", "MIN_LENGTH", false),
        ("number", "maximum", "MAXIMUM", true), ("number", "minimum", "MINIMUM", false),
        ("number", "exclusiveMaximum", "EXCLUSIVE_MAXIMUM", true),
        ("number", "exclusiveMinimum", "EXCLUSIVE_MINIMUM", false),
        ("array", "maxItems", "MAX_ITEMS", true), ("array", "minItems", "MIN_ITEMS", false),
        ("array", "maxContains", "MAX_CONTAINS", true), ("array", "minContains", "MIN_CONTAINS", false),
        ("object", "maxProperties", "MAX_PROPERTIES", true), ("object", "minProperties", "MIN_PROPERTIES", false),
    ];

    private readonly DistinctBranches _branches = new();

    protected override void CompareTypes(JsonShape reader, JsonShape writer, string path)
    {
        Limit.Step(reader.Properties.Count + writer.Properties.Count + writer.Names.Count + reader.Names.Count);
        if (reader.Kind == "$ref" || writer.Kind == "$ref")
        {
            Compare(Target(reader), Target(writer), path);
        }
        else if (reader.IsCombination && writer.IsCombination)
        {
            CompareCombinations(reader, writer, path);
        }
        else if (reader.Kind != writer.Kind)
        {
            ReportIf(!ReadsOtherKind(reader, writer), "TYPE_CHANGED", path);
        }
        else if (reader.Kind is "enum" or "const")
        {
            ReportIf(
                !reader.Names.IsSupersetOf(writer.Names),
                reader.Names.IsSubsetOf(writer.Names) ? "ENUM_ARRAY_NARROWED" : "ENUM_ARRAY_CHANGED",
                $"{path}/{reader.Kind}");
        }
        else if (reader.Kind == "not")
        {
            ReportIf(!Reads(writer.Children[0], reader.Children[0]), "NOT_TYPE_EXTENDED", path + "/not");
        }
        else
        {
            if (reader.Kind == "object")
            {
                CompareObjects(reader, writer, path);
            }
            else if (reader.Kind == "array")
            {
                CompareArrays(reader, writer, path);
            }

            CompareLimits(reader, writer, path);
        }
    }

    private static JsonShape Target(JsonShape shape) => shape.Kind == "$ref" ? shape.Children[0] : shape;

    private static bool HasDefault(JsonShape shape) => shape.Keywords.ContainsKey("default");

    private bool ReadsOtherKind(JsonShape reader, JsonShape writer) => reader.Kind == "true" || writer.Kind == "false"
        || (reader.Keywords.Get("connect.type"), writer.Keywords.Get("connect.type")) is ("bytes", "bytes")
        || (reader.IsCombination && (reader.Kind != "allOf" || reader.Children.Count == 1)
            && reader.Children.Exists(branch => Reads(branch, writer)))
        || (writer.IsCombination && (writer.Kind == "allOf" || writer.Children.Count == 1)
            && writer.Children.Exists(branch => Reads(reader, branch)));

    private void CompareCombinations(JsonShape reader, JsonShape writer, string path)
    {
        Limit.Step(reader.Children.Count + writer.Children.Count);
        (List<JsonShape> readers, List<JsonShape> writers) = (_branches.Of(reader), _branches.Of(writer));
        (int read, int written) = (readers.Count, writers.Count);
        if (reader.Kind != writer.Kind && (reader.Kind, read, writer.Kind, written) is not
            (("anyOf", _, _, _) or (_, 1, _, 1) or ("oneOf", _, _, 1) or (_, 1, "allOf", _)))
        {
            ReportIf(true, "COMBINED_TYPE_CHANGED", path);
            return;
        }

        ReportIf(read > written && reader.Kind == "allOf", "PRODUCT_TYPE_EXTENDED", path);
        ReportIf(read < written && writer.Kind != "allOf", "SUM_TYPE_NARROWED", path);

        // Every branch of the shorter list needs a partner of its own: a bipartite matching by augmenting paths.
        int?[] partners = new int?[read];
        int matched = Enumerable.Range(0, written).Count(branch => Assign(branch, []));
        ReportIf(matched < Math.Min(read, written), "COMBINED_TYPE_SUBSCHEMAS_CHANGED", path);

        bool Assign(int branch, HashSet<int> visited)
        {
            for (int i = 0; i < read; i++)
            {
                int candidate = (branch + i) % read; // unchanged lists match at the first try
                if (Reads(readers[candidate], writers[branch]) && visited.Add(candidate)
                    && (partners[candidate] is not { } other || Assign(other, visited)))
                {
                    partners[candidate] = branch;
                    return true;
                }
            }

            return false;
        }
    }

    private void CompareLimits(JsonShape reader, JsonShape writer, string path)
    {
        foreach ((string kind, string keyword, string name, bool isUpper) in Bounds)
        {
            if (kind == reader.Kind && reader.Bound(keyword) is { } bound)
            {
                double? before = writer.Bound(keyword);
                string at = $"{path}/{keyword}";
                ReportIf(before is null, name + "_ADDED", at);
                ReportIf(isUpper && bound < before, name + "_DECREASED", at);
                ReportIf(!isUpper && bound > before, name + "_INCREASED", at);
            }
        }

        if (reader.Pattern is not null)
        {
            ReportIf(
                reader.Keywords.String("pattern") != writer.Keywords.String("pattern"),
                writer.Pattern is null ? "PATTERN_ADDED" : "PATTERN_CHANGED", path + "/pattern");
        }

        if (reader.Kind == "number" && reader.Keywords.Get("multipleOf") is JsonNumber factor)
        {
            var before = writer.Keywords.Get("multipleOf") as JsonNumber;
            string change = before switch
            {
                null => "MULTIPLE_OF_ADDED",
                _ when factor.IsMultipleOf(before) => "MULTIPLE_OF_EXPANDED",
                _ => "MULTIPLE_OF_CHANGED",
            };
            ReportIf(before?.IsMultipleOf(factor) != true, change, path + "/multipleOf");
        }

        ReportIf(reader.IsInteger && !writer.IsInteger, "TYPE_NARROWED", path);
        if (reader.Kind == "array" && reader.Keywords.Get("uniqueItems") is true)
        {
            ReportIf(writer.Keywords.Get("uniqueItems") is not true, "UNIQUE_ITEMS_ADDED", path + "/uniqueItems");
        }
    }

    private void CompareObjects(JsonShape reader, JsonShape writer, string path)
    {
        foreach (string name in MessageOrder.Of(writer.Properties.Keys).Where(reader.Properties.ContainsKey))
        {
            ReportIf(
                reader.Names.Contains(name) && !writer.Names.Contains(name) && !HasDefault(reader.Properties[name]),
                "REQUIRED_ATTRIBUTE_ADDED", Limit.Charge($"{path}/required/{name}"));
        }

        foreach (string name in MessageOrder.Of(writer.Properties.Keys.Concat(reader.Properties.Keys)))
        {
            CompareProperty(reader, writer, name, Limit.Charge($"{path}/properties/{name}"));
        }

        foreach ((string name, HashSet<string> needed) in reader.DependentNames)
        {
            HashSet<string>? before = writer.DependentNames.GetValueOrDefault(name);
            string change = before switch
            {
                null => "DEPENDENCY_ARRAY_ADDED",
                _ when needed.IsSupersetOf(before) => "DEPENDENCY_ARRAY_EXTENDED",
                _ => "DEPENDENCY_ARRAY_CHANGED",
            };
            ReportIf(!needed.IsSubsetOf(before ?? []), change, Limit.Charge($"{path}/dependencies/{name}"));
        }

        foreach ((string name, JsonShape shape) in reader.DependentShapes)
        {
            CompareOptional(
                shape, writer.DependentShapes.GetValueOrDefault(name), "DEPENDENCY_SCHEMA_ADDED",
                $"{path}/dependencies/{name}");
        }

        CompareUnlisted(reader, writer, "Properties", path);
    }

    private void CompareProperty(JsonShape reader, JsonShape writer, string name, string path)
    {
        bool isRequired = reader.Names.Contains(name);
        if (!reader.Properties.TryGetValue(name, out JsonShape? property))
        {
            JsonShape? cover = CoverOf(reader, name);
            CompareCovered(cover, writer.Properties[name], "PROPERTY_REMOVED", path);
            ReportIf(
                cover is null && !reader.IsOpen && writer.Properties[name].Kind != "false" && !options.IsLenient,
                "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL", path);
        }
        else if (writer.Properties.TryGetValue(name, out JsonShape? written))
        {
            Compare(property, written, path);
        }
        else if (writer.IsOpen)
        {
            (string kind, bool isTolerated) = (isRequired, HasDefault(property)) switch
            {
                (false, _) => ("OPTIONAL_PROPERTY", options.IsLenient),
                (true, true) => ("REQUIRED_PROPERTY_WITH_DEFAULT", options.IsLenient),
                (true, false) => ("REQUIRED_PROPERTY", false),
            };
            ReportIf(property.Kind != "true" && !isTolerated, kind + "_ADDED_TO_OPEN_CONTENT_MODEL", path);
        }
        else
        {
            CompareCovered(property, CoverOf(writer, name), "PROPERTY_ADDED", path);
            ReportIf(isRequired && !HasDefault(property), "REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL", path);
        }
    }

    /// <summary>Returns the schema that an object applies to a property that it does not list.</summary>
    private JsonShape? CoverOf(JsonShape shape, string name)
    {
        Limit.Step(100 * shape.PatternProperties.Count);
        return shape.PatternProperties.Find(entry => JsonShape.Matches(entry.Pattern, name)).Shape ?? shape.Cover;
    }

    private void CompareArrays(JsonShape reader, JsonShape writer, string path)
    {
        CompareOptional(reader.Items, writer.Items, "SCHEMA_ADDED", path + "/items");
        for (int i = 0; i < Math.Max(reader.Children.Count, writer.Children.Count); i++)
        {
            string at = Limit.Charge($"{path}/items/{i}");
            if (i >= reader.Children.Count)
            {
                CompareCovered(reader.Cover, writer.Children[i], "ITEM_REMOVED", at);
                ReportIf(
                    !reader.IsOpen && reader.Cover is null && writer.Children[i].Kind != "false",
                    "ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL", at);
            }
            else if (i >= writer.Children.Count)
            {
                CompareCovered(reader.Children[i], writer.Cover, "ITEM_ADDED", at);
                ReportIf(writer.IsOpen && reader.Children[i].Kind != "true", "ITEM_ADDED_TO_OPEN_CONTENT_MODEL", at);
            }
            else
            {
                Compare(reader.Children[i], writer.Children[i], at);
            }
        }

        CompareUnlisted(reader, writer, "Items", path);
    }

    private void CompareCovered(JsonShape? reader, JsonShape? writer, string change, string path) => ReportIf(
        reader is not null && writer is not null && !Compare(reader, writer, path)
            && !(options.IsLenient && change.StartsWith("PROPERTY", StringComparison.Ordinal)),
        change + "_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", path);

    private void CompareUnlisted(JsonShape reader, JsonShape writer, string members, string path)
    {
        CompareRule("additional", reader.Additional, writer.Additional);
        CompareRule("unevaluated", reader.Unevaluated, writer.Unevaluated);

        void CompareRule(string keyword, JsonShape? read, JsonShape? written)
        {
            if (read is null || written?.Kind == "false")
            {
                return;
            }

            string at = $"{path}/{keyword}{members}";
            if (read.Kind != "false" && written is not null)
            {
                Compare(read, written, at);
                return;
            }

            ReportIf(
                !(options.IsLenient && reader.Kind == "object"),
                $"{keyword}_{members}_{(read.Kind == "false" ? "removed" : "narrowed")}".ToUpperInvariant(), at);
        }
    }

    private void CompareOptional(JsonShape? reader, JsonShape? writer, string typeIfAdded, string path)
    {
        if (reader is not null && writer is not null)
        {
            Compare(reader, writer, path);
        }

        ReportIf(reader is not null && writer is null, typeIfAdded, path);
    }

    private void ReportIf(bool isIncompatible, string type, string path)
    {
        if (isIncompatible)
        {
            Report(JsonDifferences.Message(type, path, options));
        }
    }
}
