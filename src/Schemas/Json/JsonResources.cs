using System.Globalization;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Resolves <c>$ref</c> among a schema and its imports. Never uses the network or a file.</summary>
internal sealed class JsonResources(WorkLimit limit, bool isStrict)
{
    // A Uri keeps its text in several forms.
    private const int BytesPerAddressCharacter = 8;

    private static readonly Uri DefaultBase = new("schema://registry/a/b/c/d/e/f/");

    private static readonly string[] ValidationKeywords =
    [
        "type", "enum", "const", "multipleOf", "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum",
        "minLength", "maxLength", "pattern", "minItems", "maxItems", "uniqueItems", "minContains", "maxContains",
        "minProperties", "maxProperties", "required", "dependentRequired",
    ];

    private readonly Dictionary<string, object?> _byAddress = [];
    private readonly Dictionary<string, object?> _byName = [];
    private readonly Dictionary<string, JsonMap> _standIns = [];
    private readonly Dictionary<JsonMap, Scope> _scopes = [];

    public DynamicAnchors Anchors { get; } = new(limit);

    /// <summary>True for the reading of the specification. False for the lenient reading, by which a topic validates
    /// until it opts in, and by which versions are compared. That one leaves out "unevaluated...", takes a dynamic
    /// reference as a plain one, and takes a meta-schema as any value.</summary>
    public bool IsStrict => isStrict;

    /// <summary>True if the schema has something that the two readings treat differently.</summary>
    public bool ReadingsDiffer { get; private set; }

    /// <summary>Notes that the readings differ here, and returns true in the strict one.</summary>
    public bool ReadsStrictly()
    {
        ReadingsDiffer = true;
        return IsStrict;
    }

    public void Add(string name, object? document)
    {
        string draft = (document as JsonMap)?.Get("$schema") as string ?? "";
        bool validates = true;
        if (_byAddress.GetValueOrDefault(draft.TrimEnd('#')) is JsonMap dialect
            && dialect.Get("$vocabulary") is JsonMap vocabularies && ReadsStrictly())
        {
            draft = dialect.Get("$schema") as string ?? draft;
            limit.Step(vocabularies.Count);
            validates = vocabularies.Keys.Any(one => one.EndsWith("/validation", StringComparison.Ordinal));
        }

        Uri address = Combine(DefaultBase, name) ?? DefaultBase;
        _byName[name] = _byAddress[KeyOf(address)] = document;
        Index(document, new Scope(address, document, draft) { Validates = validates });
    }

    /// <summary>True for drafts 2019-09 and 2020-12.</summary>
    public bool IsModern(JsonMap schema) => _scopes[schema].IsModern;

    public bool Is2019(JsonMap schema) => _scopes[schema].Is2019;

    /// <summary>Returns the document, or the schema with an id of its own, that holds a schema.</summary>
    public object ResourceOf(JsonMap schema) => _scopes[schema].Resource!;

    /// <summary>Returns a schema without the keywords that its meta-schema turns off.</summary>
    public JsonMap InEffect(JsonMap schema)
    {
        if (_scopes[schema].Validates)
        {
            return schema;
        }

        JsonMap rest = new(schema.Where(entry => !ValidationKeywords.Contains(entry.Key)));
        _scopes[rest] = _scopes[schema];
        return rest;
    }

    public object Resolve(JsonMap from, string reference)
    {
        Scope scope = _scopes[from];
        string[] parts = reference.Split('#', 2);
        string fragment = parts.Length > 1 ? Uri.UnescapeDataString(parts[1]) : "";
        object? resource = parts[0].Length == 0 ? scope.Resource : Find(scope, parts[0]);

        // Up to draft 7, an id beside $ref is ignored like every other keyword.
        if (scope is { IsModern: false, Outer: { } outer } && scope.Resource == from && parts[0].Length > 0
            && Find(outer, parts[0]) is { } other && other != resource && (resource is null || ReadsStrictly()))
        {
            resource = other;
        }

        if (resource is null && Combine(scope.Address, parts[0]) is { Host: "json-schema.org" } address)
        {
            return ReadsStrictly() ? StandIn(address.AbsolutePath + fragment) : true;
        }

        object? target = fragment switch
        {
            "" or ['/', ..] =>
                Locate(resource, fragment) ?? (parts[0].Length == 0 ? Locate(_byName[""], fragment) : null),
            _ when resource is JsonMap map =>
                _byAddress.GetValueOrDefault(limit.Charge($"{KeyOf(_scopes[map].Address)}#{fragment}")),
            _ => null,
        };
        return target ?? _byName.GetValueOrDefault(reference) ?? throw new FormatException(
            $"$ref {reference} is not in the schema or its references (it is never fetched over the network)");
    }

    private static string KeyOf(Uri address) => address.AbsoluteUri.Split('#')[0];

    // If a pointer into "$defs" finds nothing, try "definitions", the older name, as Confluent's registry does.
    private static object? Locate(object? document, string pointer) => Follow(document, pointer)
        ?? (pointer.Split('/', 3) is ["", "$defs", var rest] ? Follow(document, "/definitions/" + rest) : null);

    private static object? Follow(object? node, string pointer) => pointer.Split('/').Skip(1).Aggregate(
        node,
        (current, step) => current switch
        {
            JsonMap map => map.Get(step.Replace("~1", "/").Replace("~0", "~")),
            List<object?> list when int.TryParse(step, CultureInfo.InvariantCulture, out int index) =>
                list.ElementAtOrDefault(index),
            _ => null,
        });

    private Uri? Combine(Uri address, string relative)
    {
        long length = (long)address.OriginalString.Length + relative.Length;
        limit.Step(10 + (length / 8));
        return Uri.TryCreate(address, relative, out Uri? combined) ? combined : null;
    }

    private object? Find(Scope scope, string name)
    {
        Uri? address = Combine(scope.Address, name);
        return (address is null ? null : _byAddress.GetValueOrDefault(KeyOf(address)))
            ?? _byName.GetValueOrDefault(name) ?? _byName.GetValueOrDefault(name.TrimStart('.', '/'));
    }

    private JsonMap StandIn(string path)
    {
        if (!_standIns.TryGetValue(path, out JsonMap? schema))
        {
            _standIns[path] = schema = MetaSchemas.StandIn(path, limit);
            Index(schema, new Scope(DefaultBase, schema, ""));
        }

        return schema;
    }

    /// <param name="isDoubtful">True if the schema may be only a value, so that it must not hide another one.</param>
    private void Keep(string address, JsonMap schema, bool isDoubtful)
    {
        limit.Hold(BytesPerAddressCharacter * (long)limit.Charge(address).Length);
        if (_byAddress.TryAdd(address, schema) || !isDoubtful || !ReadsStrictly())
        {
            _byAddress[address] = schema;
        }
    }

    /// <param name="isValue">True below a keyword such as "enum", or below a property with such a name.</param>
    private void Index(object? node, Scope scope, bool isValue = false)
    {
        foreach (object? item in node as List<object?> ?? [])
        {
            Index(item, scope, isValue);
        }

        if (node is not JsonMap map)
        {
            return;
        }

        string? id = map.Get(scope.IdKeyword) as string;
        if (id is [not '#', ..] && Combine(scope.Address, id) is { } address)
        {
            scope = scope with { Address = address, Resource = map, Outer = scope.Resource == map ? null : scope };
            Keep(KeyOf(address), map, isValue);
        }

        foreach (object? anchor in (object?[])
            [id is ['#', ..] ? id[1..] : null, map.Get("$anchor"), map.Get("$dynamicAnchor")])
        {
            if (anchor is string name)
            {
                Keep($"{KeyOf(scope.Address)}#{name}", map, isValue);
            }
        }

        // An import that names no draft can be of draft 4, like the schema that uses it.
        if (map.Get("id") is string old && old.StartsWith('#'))
        {
            string anchor = limit.Charge(KeyOf(scope.Address) + old);
            limit.Hold(sizeof(char) * (long)anchor.Length);
            _byAddress.TryAdd(anchor, map);
        }

        _scopes[map] = scope;
        Anchors.Add(map, scope.Resource!);
        foreach ((string key, object? child) in map)
        {
            Index(child, scope, isValue || key is "enum" or "const" or "default" or "examples");
        }
    }

    /// <param name="Draft">The address of the meta-schema.</param>
    private sealed record Scope(Uri Address, object? Resource, string Draft)
    {
        public string IdKeyword { get; } = Draft.Contains("draft-04", StringComparison.Ordinal) ? "id" : "$id";

        public bool IsModern { get; } = Draft.Contains("/draft/20", StringComparison.Ordinal);

        public bool Is2019 { get; } = Draft.Contains("/draft/2019", StringComparison.Ordinal);

        /// <summary>False if the meta-schema lacks the vocabulary for validation.</summary>
        public bool Validates { get; init; } = true;

        /// <summary>The scope around a resource that lies inside a document.</summary>
        public Scope? Outer { get; init; }
    }
}
