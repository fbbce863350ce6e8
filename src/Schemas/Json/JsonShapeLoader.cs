using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Json.Patterns;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Validates the keywords of a JSON Schema (drafts 4 to 2020-12) and builds its shapes.</summary>
internal sealed class JsonShapeLoader(JsonResources resources, WorkLimit limit)
{
    private const int StepsPerSchema = 10;
    private const int BytesPerShape = 300;

    private static readonly (JsonKind Type, string[] Numeric, string[] Others)[] TypeKeywords =
    [
        (JsonKind.Array, ["minItems", "maxItems"],
            ["items", "prefixItems", "additionalItems", "uniqueItems", "contains"]),
        (JsonKind.Object, ["minProperties", "maxProperties"],
        [
            "properties", "required", "dependencies", "dependentRequired", "dependentSchemas", "patternProperties",
            "additionalProperties", "propertyNames",
        ]),
        (JsonKind.Number, ["minimum", "maximum", "multipleOf"], ["exclusiveMinimum", "exclusiveMaximum"]),
        (JsonKind.String, ["minLength", "maxLength"], ["pattern", "format"]),
    ];

    private static readonly (string Keyword, JsonKind Kind)[] Combinations =
        [("allOf", JsonKind.AllOf), ("anyOf", JsonKind.AnyOf), ("oneOf", JsonKind.OneOf)];

    private readonly Dictionary<JsonMap, JsonShape> _loaded = [];
    private readonly Queue<(ReferenceShape Shape, string Reference)> _unresolved = [];

    public JsonShape LoadRoot(object? document)
    {
        JsonShape root = Load(document);
        while (_unresolved.TryDequeue(out var next))
        {
            next.Shape.Target = Load(resources.Resolve(next.Shape.Keywords, next.Reference));
        }

        return root;
    }

    private static void Expect<T>(JsonMap json, string expected, params string[] keywords)
    {
        if (keywords.FirstOrDefault(key => json.TryGetValue(key, out object? value) && value is not T) is { } wrong)
        {
            throw new FormatException($"'{wrong}' must be {expected}");
        }
    }

    private JsonShape Load(object? node)
    {
        limit.Step(StepsPerSchema);
        limit.Hold(BytesPerShape);
        if (node is not JsonMap json)
        {
            return node is bool flag
                ? new TrivialShape(flag, [])
                : throw new FormatException($"a schema must be an object or a boolean, not {JsonText.Describe(node)}");
        }

        if (_loaded.TryGetValue(json, out JsonShape? known))
        {
            return known;
        }

        Expect<string>(json, "a string", "$ref", "title", "description");
        List<JsonShape> parts = [];
        if ((json.Get("$ref") ?? json.Get("$dynamicRef") ?? json.Get("$recursiveRef")) is string reference)
        {
            ReferenceShape shape = new(json);
            parts.Add(shape);
            _unresolved.Enqueue((shape, reference));
        }

        // Up to draft 7, the keywords beside $ref are ignored.
        if (parts.Count == 0 || resources.IsModern(json))
        {
            AddOperators(json, parts);
            AddTypes(json, parts);
        }

        return _loaded[json] = parts switch
        {
            [] => new TrivialShape(accepts: true, json),
            [var only] => only,
            _ => new CombinationShape(JsonKind.AllOf, json, parts),
        };
    }

    private JsonShape? Optional(JsonMap json, string keyword) =>
        json.TryGetValue(keyword, out object? value) ? Load(value) : null;

    private void AddOperators(JsonMap json, List<JsonShape> parts)
    {
        if (json.List("enum") is { } values)
        {
            parts.Add(new EnumShape(JsonKind.Enum, json, KeysOf(values)));
        }

        if (json.TryGetValue("const", out object? constant))
        {
            parts.Add(new EnumShape(JsonKind.Const, json, KeysOf([constant])));
        }

        foreach ((string keyword, JsonKind kind) in Combinations)
        {
            if (json.List(keyword) is { } branches)
            {
                parts.Add(new CombinationShape(kind, json, branches.ConvertAll(Load)));
            }
        }

        if (Optional(json, "not") is { } negated)
        {
            parts.Add(new NegationShape(json, negated));
        }

        if (Optional(json, "if") is { } condition)
        {
            parts.Add(
                new ConditionShape(json, condition, Load(json.Get("then") ?? true), Load(json.Get("else") ?? true)));
        }
    }

    private void AddTypes(JsonMap json, List<JsonShape> parts)
    {
        List<JsonShape> declared = [];
        if (json.TryGetValue("type", out object? given))
        {
            declared = [.. (given as List<object?> ?? [given]).Distinct().Select(type => LoadType(json, type))];
            parts.Add(given is string ? declared[0] : new CombinationShape(JsonKind.AnyOf, json, declared));
        }

        foreach ((JsonKind type, string[] numeric, string[] others) in TypeKeywords)
        {
            Expect<JsonNumber>(json, "a number", numeric);
            if (!declared.Exists(shape => shape.Kind == type) && numeric.Concat(others).Any(json.ContainsKey))
            {
                TypeShape implied = LoadType(json, type.Lower());
                implied.IsImplied = true;
                parts.Add(implied);
            }
        }
    }

    private TypeShape LoadType(JsonMap json, object? type)
    {
        limit.Step(json.Count);
        limit.Hold(BytesPerShape);
        return type switch
        {
            "null" => new TypeShape(JsonKind.Null, json),
            "boolean" => new TypeShape(JsonKind.Boolean, json),
            "number" => new NumberShape(json, isInteger: false),
            "integer" => new NumberShape(json, isInteger: true),
            "string" => LoadString(json),
            "array" => LoadArray(json),
            "object" => LoadObject(json),
            _ => throw new FormatException($"{JsonText.Describe(type)} is not a type of JSON Schema"),
        };
    }

    private StringShape LoadString(JsonMap json)
    {
        Expect<string>(json, "a string", "pattern", "format");
        return new StringShape(json, json.String("pattern") is { } pattern ? new(pattern, limit) : null);
    }

    private ArrayShape LoadArray(JsonMap json)
    {
        Expect<bool>(json, "true or false", "uniqueItems");
        List<object?>? prefix = resources.IsModern(json) ? json.List("prefixItems") : null;
        List<object?>? tuple = prefix ?? json.Get("items") as List<object?>;
        return new ArrayShape(json)
        {
            Tuple = tuple?.ConvertAll(Load) ?? [],
            Items = tuple is null ? Optional(json, "items") : null,
            Contains = Optional(json, "contains"),
            Additional = UnlessTrue(json, prefix is null ? "additionalItems" : "items"),
            Unevaluated = resources.IsModern(json) ? UnlessTrue(json, "unevaluatedItems") : null,
        };
    }

    private ObjectShape LoadObject(JsonMap json)
    {
        ObjectShape shape = new(json)
        {
            Required = [.. json.Strings("required")],
            PropertyNames = Optional(json, "propertyNames"),
            Additional = UnlessTrue(json, "additionalProperties"),
            Unevaluated = resources.IsModern(json) ? UnlessTrue(json, "unevaluatedProperties") : null,
        };
        foreach ((string name, object? property) in json.Map("properties") ?? [])
        {
            shape.Properties[name] = Load(property);
        }

        foreach ((string pattern, object? property) in json.Map("patternProperties") ?? [])
        {
            shape.PatternProperties.Add((new EcmaPattern(pattern, limit), Load(property)));
        }

        string[] keywords = resources.IsModern(json) ? ["dependentRequired", "dependentSchemas"] : ["dependencies"];
        foreach (JsonMap dependencies in keywords.Select(json.Map).OfType<JsonMap>())
        {
            foreach ((string name, object? dependency) in dependencies)
            {
                if (dependency is List<object?>)
                {
                    shape.DependentNames[name] = [.. dependencies.Strings(name)];
                }
                else
                {
                    shape.DependentShapes[name] = Load(dependency);
                }
            }
        }

        return shape;
    }

    private JsonShape? UnlessTrue(JsonMap json, string keyword) =>
        json.Get(keyword) is { } value and not true ? Load(value) : null;

    private HashSet<string> KeysOf(List<object?> values) =>
        [.. values.Select(value => JsonKeys.Of(JsonInput.Of(value), limit))];
}
