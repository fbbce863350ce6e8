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

    private static readonly string[] ReferenceKeywords = ["$ref", "$dynamicRef", "$recursiveRef"];

    private readonly Dictionary<(JsonMap, DynamicScope), JsonShape> _loaded = [];
    private readonly Queue<(ReferenceShape Shape, string Keyword, DynamicScope Scope)> _unresolved = [];
    private DynamicScope _scope = new([]);

    public List<EcmaPattern> Patterns { get; } = [];

    public JsonShape LoadRoot(object? document)
    {
        JsonShape root = Load(document);
        while (_unresolved.TryDequeue(out var next))
        {
            (JsonMap json, _scope) = (next.Shape.Keywords, next.Scope);
            string reference = json.String(next.Keyword)!;
            object target = resources.Resolve(json, reference);
            next.Shape.Target = Load(next.Keyword == "$ref" ? target : _scope.Redirect(reference, target));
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

        DynamicScope outer = _scope;
        _scope = resources.IsStrict ? resources.Anchors.Enter(outer, resources.ResourceOf(json)) : outer;
        if (!_loaded.TryGetValue((json, _scope), out JsonShape? shape))
        {
            _loaded[(json, _scope)] = shape = Build(resources.InEffect(json));
        }

        _scope = outer;
        return shape;
    }

    private JsonShape Build(JsonMap json)
    {
        Expect<string>(json, "a string", "$ref", "title", "description");
        List<JsonShape> parts = [];
        AddReferences(json, parts);

        // Up to draft 7, the keywords beside $ref are ignored.
        if (parts.Count == 0 || resources.IsModern(json))
        {
            AddOperators(json, parts);
            AddTypes(json, parts);
        }

        JsonShape shape = parts switch
        {
            [] => new TrivialShape(accepts: true, json),
            [var only] => only,
            _ => new CombinationShape(JsonKind.AllOf, json, parts),
        };
        bool isUnchecked = json.ContainsKey("unevaluatedProperties") || json.ContainsKey("unevaluatedItems");
        if (isUnchecked && resources.IsModern(json) && resources.ReadsStrictly())
        {
            // The validator remembers results only behind a reference, and it asks for this one more than once.
            UnevaluatedShape whole = new(
                json, shape, Optional(json, "unevaluatedProperties"), Optional(json, "unevaluatedItems"));
            (shape, isUnchecked) = (new ReferenceShape(json) { Target = whole }, false);
        }

        shape.Doubt = isUnchecked || json.ContainsKey("format") ? Doubt.Unchecked : Doubt.None;

        // OpenAPI has these two keywords, and the serializers for JavaScript and .NET obey them.
        shape.ToleratesNull |= json.Get("nullable") is true || json.Get("x-nullable") is true;
        return shape;
    }

    private void AddReferences(JsonMap json, List<JsonShape> parts)
    {
        foreach (string keyword in ReferenceKeywords)
        {
            if (json.Get(keyword) is string
                && ((keyword != "$ref" && resources.IsModern(json) && resources.ReadsStrictly()) || parts.Count == 0))
            {
                ReferenceShape shape = new(json);
                parts.Add(shape);
                _unresolved.Enqueue((shape, keyword, _scope));
            }
        }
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
                // The serializers for .NET and Java write "or null" as a branch of "oneOf", even if the other branch
                // allows null too.
                List<JsonShape> shapes = branches.ConvertAll(Load);
                bool isNullable = kind == JsonKind.OneOf && shapes.Exists(one => one.Kind == JsonKind.Null);
                parts.Add(new CombinationShape(kind, json, shapes) { ToleratesNull = isNullable });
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
            parts.Add(given is string
                ? declared[0]
                : new CombinationShape(JsonKind.AnyOf, json, declared) { IsTypeList = true });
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
        return new StringShape(json, json.String("pattern") is { } pattern ? LoadPattern(pattern) : null);
    }

    private EcmaPattern LoadPattern(string text)
    {
        Patterns.Add(new(text, limit));
        return Patterns[^1];
    }

    private ArrayShape LoadArray(JsonMap json)
    {
        Expect<bool>(json, "true or false", "uniqueItems");
        List<object?>? prefix = resources.IsModern(json) ? json.List("prefixItems") : null;
        List<object?>? tuple = prefix ?? json.Get("items") as List<object?>;
        string rest = prefix is null ? "additionalItems" : "items";
        return new ArrayShape(json)
        {
            Tuple = tuple?.ConvertAll(Load) ?? [],
            Items = tuple is null ? Optional(json, "items") : null,
            Contains = Optional(json, "contains"),
            ContainsEvaluates = !resources.Is2019(json),
            Additional = UnlessTrue(json, rest),
            EvaluatesAll = json.ContainsKey(tuple is null ? "items" : rest),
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
            EvaluatesAll = json.ContainsKey("additionalProperties"),
            Unevaluated = resources.IsModern(json) ? UnlessTrue(json, "unevaluatedProperties") : null,
        };
        foreach ((string name, object? property) in json.Map("properties") ?? [])
        {
            shape.Properties[name] = Load(property);
        }

        foreach ((string pattern, object? property) in json.Map("patternProperties") ?? [])
        {
            shape.PatternProperties.Add((LoadPattern(pattern), Load(property)));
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
