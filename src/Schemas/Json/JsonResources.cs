using System.Globalization;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Resolves <c>$ref</c> among a schema and its imports. Never uses the network or a file.</summary>
internal sealed class JsonResources(WorkLimit limit)
{
    // A Uri keeps its text in several forms.
    private const int BytesPerAddressCharacter = 8;

    private static readonly Uri DefaultBase = new("schema://registry/a/b/c/d/e/f/");

    private readonly Dictionary<string, object?> _byAddress = [];
    private readonly Dictionary<string, object?> _byName = [];
    private readonly Dictionary<JsonMap, Scope> _scopes = [];

    public void Add(string name, object? document)
    {
        string draft = (document as JsonMap)?.Get("$schema") as string ?? "";
        Uri address = Combine(DefaultBase, name) ?? DefaultBase;
        _byName[name] = _byAddress[KeyOf(address)] = document;
        Index(document, new Scope(
            address, document, draft.Contains("draft-04", StringComparison.Ordinal) ? "id" : "$id",
            draft.Contains("/draft/20", StringComparison.Ordinal)));
    }

    /// <summary>True for drafts 2019-09 and 2020-12.</summary>
    public bool IsModern(JsonMap schema) => _scopes[schema].IsModern;

    public object Resolve(JsonMap from, string reference)
    {
        Scope scope = _scopes[from];
        string[] parts = reference.Split('#', 2);
        string fragment = parts.Length > 1 ? Uri.UnescapeDataString(parts[1]) : "";
        object? resource = parts[0].Length == 0 ? scope.Resource : Find(scope, parts[0]);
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
            ?? _byName.GetValueOrDefault(name) ?? _byName.GetValueOrDefault(name.TrimStart('.', '/'))
            // A draft's own meta-schema needs no reference, and is treated as "any value".
            ?? (address?.Host == "json-schema.org" ? true : null);
    }

    private void Keep(string address, JsonMap schema)
    {
        limit.Hold(BytesPerAddressCharacter * (long)limit.Charge(address).Length);
        _byAddress[address] = schema;
    }

    private void Index(object? node, Scope scope)
    {
        if (node is JsonMap map)
        {
            string? id = map.Get(scope.IdKeyword) as string;
            if (id is [not '#', ..] && Combine(scope.Address, id) is { } address)
            {
                scope = scope with { Address = address, Resource = map };
                Keep(KeyOf(address), map);
            }

            if ((id is ['#', ..] ? id[1..] : map.Get("$anchor") ?? map.Get("$dynamicAnchor")) is string anchor)
            {
                Keep($"{KeyOf(scope.Address)}#{anchor}", map);
            }

            _scopes[map] = scope;
        }

        foreach (object? child in (node as JsonMap)?.Values ?? node as IEnumerable<object?> ?? [])
        {
            Index(child, scope);
        }
    }

    private sealed record Scope(Uri Address, object? Resource, string IdKeyword, bool IsModern);
}
