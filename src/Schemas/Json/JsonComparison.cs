using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Checks, keyword by keyword, that the reader's JSON Schema accepts the documents that the writer's schema
/// allows.</summary>
/// <remarks>The names of the differences, such as TYPE_CHANGED, follow Confluent's schema registry. So does the order
/// of the properties, which is that of a Java hash set. <c>Limit.Step</c> and <c>Limit.Charge</c> count the work, and
/// throw if a schema needs too much. <c>Charge</c> counts a text by its length and returns it.</remarks>
internal sealed class JsonComparison(ComparisonOptions options) : GraphComparison<JsonShape>(options.Limit)
{
    private static readonly (JsonKind Kind, string Keyword, string Name)[] Bounds =
    [
        (JsonKind.String, "maxLength", "MAX_LENGTH"), (JsonKind.String, "minLength", "MIN_LENGTH"),
        (JsonKind.Number, "maximum", "MAXIMUM"), (JsonKind.Number, "minimum", "MINIMUM"),
        (JsonKind.Number, "exclusiveMaximum", "EXCLUSIVE_MAXIMUM"),
        (JsonKind.Number, "exclusiveMinimum", "EXCLUSIVE_MINIMUM"),
        (JsonKind.Array, "maxItems", "MAX_ITEMS"), (JsonKind.Array, "minItems", "MIN_ITEMS"),
        (JsonKind.Array, "maxContains", "MAX_CONTAINS"), (JsonKind.Array, "minContains", "MIN_CONTAINS"),
        (JsonKind.Object, "maxProperties", "MAX_PROPERTIES"), (JsonKind.Object, "minProperties", "MIN_PROPERTIES"),
    ];

    private DistinctBranches Branches => field ??= new DistinctBranches(Limit);

    protected override void CompareTypes(JsonShape reader, JsonShape writer, string path)
    {
        Limit.Step(1 + SizeOf(reader) + SizeOf(writer));
        switch (reader, writer)
        {
            case (ReferenceShape, _) or (_, ReferenceShape):
                Compare(Target(reader), Target(writer), path);
                break;
            case (CombinationShape read, CombinationShape written):
                CompareCombinations(read, written, path);
                break;
            case (_, _) when reader.Kind != writer.Kind:
                ReportIf(!ReadsOtherKind(reader, writer), "TYPE_CHANGED", path);
                break;
            case (EnumShape read, EnumShape written):
                ChargeAll(read.Keys.Concat(written.Keys));
                string change = read.Keys.IsSubsetOf(written.Keys) ? "ENUM_ARRAY_NARROWED" : "ENUM_ARRAY_CHANGED";
                ReportIf(!read.Keys.IsSupersetOf(written.Keys), change, $"{path}/{read.Kind.Lower()}");
                break;
            case (NegationShape read, NegationShape written):
                ReportIf(!Reads(written.Negated, read.Negated), "NOT_TYPE_EXTENDED", path + "/not");
                break;
            case (StringShape read, StringShape written):
                CompareStrings(read, written, path);
                break;
            case (NumberShape read, NumberShape written):
                CompareNumbers(read, written, path);
                break;
            case (ArrayShape read, ArrayShape written):
                CompareArrays(read, written, path);
                break;
            case (ObjectShape read, ObjectShape written):
                CompareObjects(read, written, path);
                break;
        }
    }

    private static int SizeOf(JsonShape shape) => (shape as ObjectShape)?.Properties.Count ?? 0;

    private static JsonShape Target(JsonShape shape) => (shape as ReferenceShape)?.Target ?? shape;

    private static bool HasDefault(JsonShape shape) => shape.Keywords.ContainsKey("default");

    private void ChargeAll(IEnumerable<string> names)
    {
        foreach (string name in names)
        {
            Limit.Charge(name);
        }
    }

    private bool ReadsOtherKind(JsonShape reader, JsonShape writer) => (reader, writer) switch
    {
        ({ Kind: JsonKind.True }, _) or (_, { Kind: JsonKind.False }) => true,
        // Confluent's converter for Kafka Connect marks binary data in this way. Two schemas with that mark count as
        // compatible even if their JSON types differ.
        _ when (reader.Keywords.Get("connect.type"), writer.Keywords.Get("connect.type")) is ("bytes", "bytes") => true,
        (CombinationShape read, _) when read.Kind != JsonKind.AllOf || read.Branches.Count == 1 =>
            read.Branches.Exists(branch => Reads(branch, writer)),
        (_, CombinationShape written) when written.Kind == JsonKind.AllOf || written.Branches.Count == 1 =>
            written.Branches.Exists(branch => Reads(reader, branch)),
        _ => false,
    };

    private void CompareCombinations(CombinationShape reader, CombinationShape writer, string path)
    {
        Limit.Step(reader.Branches.Count + writer.Branches.Count);
        (List<JsonShape> readers, List<JsonShape> writers) = (Branches.Of(reader), Branches.Of(writer));
        (int read, int written) = (readers.Count, writers.Count);

        // The keyword may change between allOf, anyOf and oneOf in four cases: the reader uses anyOf; both sides have
        // one branch; the reader uses oneOf and the writer has one branch; or the reader has one branch and the writer
        // uses allOf.
        if (reader.Kind != writer.Kind && (reader.Kind, read, writer.Kind, written) is not
            ((JsonKind.AnyOf, _, _, _) or (_, 1, _, 1) or (JsonKind.OneOf, _, _, 1) or (_, 1, JsonKind.AllOf, _)))
        {
            ReportIf(true, "COMBINED_TYPE_CHANGED", path);
            return;
        }

        ReportIf(read > written && reader.Kind == JsonKind.AllOf, "PRODUCT_TYPE_EXTENDED", path);
        ReportIf(read < written && writer.Kind != JsonKind.AllOf, "SUM_TYPE_NARROWED", path);

        // Each branch of the shorter list must be compatible with a different branch of the other list. This is a
        // bipartite matching, which Assign finds by augmenting paths.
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

    private void CompareBounds(TypeShape reader, TypeShape writer, string path)
    {
        foreach ((JsonKind kind, string keyword, string name) in Bounds)
        {
            if (kind == reader.Kind && reader.Bound(keyword) is { } bound)
            {
                int? order = writer.Bound(keyword) is { } before ? bound.CompareTo(before) : null;
                bool isUpper = name.Contains("MAX", StringComparison.Ordinal);
                string at = Limit.Charge($"{path}/{keyword}");
                ReportIf(order is null, name + "_ADDED", at);
                ReportIf(isUpper && order < 0, name + "_DECREASED", at);
                ReportIf(!isUpper && order > 0, name + "_INCREASED", at);
            }
        }
    }

    private void CompareStrings(StringShape reader, StringShape writer, string path)
    {
        CompareBounds(reader, writer, path);
        Limit.Charge(reader.Keywords.String("pattern") ?? "");
        ReportIf(
            reader.Pattern is not null && reader.Keywords.String("pattern") != writer.Keywords.String("pattern"),
            writer.Pattern is null ? "PATTERN_ADDED" : "PATTERN_CHANGED", path + "/pattern");
    }

    private void CompareNumbers(NumberShape reader, NumberShape writer, string path)
    {
        CompareBounds(reader, writer, path);
        if (reader.Factor is { } factor && !(writer.Factor is { } old && NumberShape.Divides(factor, old, Limit)))
        {
            string change = writer.Factor switch
            {
                null => "MULTIPLE_OF_ADDED",
                { } before when NumberShape.Divides(before, factor, Limit) => "MULTIPLE_OF_EXPANDED",
                _ => "MULTIPLE_OF_CHANGED",
            };
            ReportIf(true, change, path + "/multipleOf");
        }

        ReportIf(reader.IsInteger && !writer.IsInteger, "TYPE_NARROWED", path);
    }

    private void CompareObjects(ObjectShape reader, ObjectShape writer, string path)
    {
        foreach (string name in JavaHashSetOrder.Of(writer.Properties.Keys).Where(reader.Properties.ContainsKey))
        {
            ReportIf(
                reader.Required.Contains(name) && !writer.Required.Contains(name)
                    && !HasDefault(reader.Properties[name]),
                "REQUIRED_ATTRIBUTE_ADDED", Limit.Charge($"{path}/required/{name}"));
        }

        foreach (string name in JavaHashSetOrder.Of(writer.Properties.Keys.Concat(reader.Properties.Keys)))
        {
            CompareProperty(reader, writer, name, Limit.Charge($"{path}/properties/{name}"));
        }

        foreach ((string name, HashSet<string> needed) in reader.DependentNames)
        {
            HashSet<string>? before = writer.DependentNames.GetValueOrDefault(name);
            ChargeAll(needed.Concat(before ?? []));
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
                Limit.Charge($"{path}/dependencies/{name}"));
        }

        CompareUnlisted(reader, writer, "Properties", path);
        CompareBounds(reader, writer, path);
    }

    private void CompareProperty(ObjectShape reader, ObjectShape writer, string name, string path)
    {
        bool isRequired = reader.Required.Contains(name);
        if (!reader.Properties.TryGetValue(name, out JsonShape? property))
        {
            JsonShape? cover = CoverOf(reader, name);
            CompareCovered(cover, writer.Properties[name], "PROPERTY_REMOVED", path, options.IsLenient);
            ReportIf(
                cover is null && !reader.IsOpen && writer.Properties[name].Kind != JsonKind.False
                    && !options.IsLenient,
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
            ReportIf(property.Kind != JsonKind.True && !isTolerated, kind + "_ADDED_TO_OPEN_CONTENT_MODEL", path);
        }
        else
        {
            CompareCovered(property, CoverOf(writer, name), "PROPERTY_ADDED", path, options.IsLenient);
            ReportIf(isRequired && !HasDefault(property), "REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL", path);
        }
    }

    /// <summary>Returns the schema that an object applies to a property that it does not list.</summary>
    private JsonShape? CoverOf(ObjectShape shape, string name) =>
        shape.ByPattern(name, Limit).FirstOrDefault() ?? shape.Cover;

    private void CompareArrays(ArrayShape reader, ArrayShape writer, string path)
    {
        CompareOptional(reader.Items, writer.Items, "SCHEMA_ADDED", path + "/items");
        for (int i = 0; i < Math.Max(reader.Tuple.Count, writer.Tuple.Count); i++)
        {
            string at = Limit.Charge($"{path}/items/{i}");
            if (i >= reader.Tuple.Count)
            {
                CompareCovered(reader.Cover, writer.Tuple[i], "ITEM_REMOVED", at);
                ReportIf(
                    !reader.IsOpen && reader.Cover is null && writer.Tuple[i].Kind != JsonKind.False,
                    "ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL", at);
            }
            else if (i >= writer.Tuple.Count)
            {
                CompareCovered(reader.Tuple[i], writer.Cover, "ITEM_ADDED", at);
                ReportIf(
                    writer.IsOpen && reader.Tuple[i].Kind != JsonKind.True, "ITEM_ADDED_TO_OPEN_CONTENT_MODEL", at);
            }
            else
            {
                Compare(reader.Tuple[i], writer.Tuple[i], at);
            }
        }

        CompareUnlisted(reader, writer, "Items", path);
        CompareBounds(reader, writer, path);
        ReportIf(reader.IsUnique && !writer.IsUnique, "UNIQUE_ITEMS_ADDED", path + "/uniqueItems");
    }

    private void CompareCovered(
        JsonShape? reader, JsonShape? writer, string change, string path, bool isTolerated = false)
    {
        bool differs = reader is not null && writer is not null && !Compare(reader, writer, path);
        ReportIf(differs && !isTolerated, change + "_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", path);
    }

    private void CompareUnlisted(ContainerShape reader, ContainerShape writer, string members, string path)
    {
        CompareRule("additional", reader.Additional, writer.Additional);
        CompareRule("unevaluated", reader.Unevaluated, writer.Unevaluated);

        void CompareRule(string keyword, JsonShape? read, JsonShape? written)
        {
            if (read is null || written?.Kind == JsonKind.False)
            {
                return;
            }

            string at = $"{path}/{keyword}{members}";
            if (read.Kind != JsonKind.False && written is not null)
            {
                Compare(read, written, at);
                return;
            }

            ReportIf(
                !(options.IsLenient && reader is ObjectShape),
                $"{keyword}_{members}_{(read.Kind == JsonKind.False ? "removed" : "narrowed")}".ToUpperInvariant(), at);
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
