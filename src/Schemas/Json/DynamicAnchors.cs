using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>Resolves <c>$dynamicRef</c> and <c>$recursiveRef</c> while a schema is loaded. Such a reference leads to
/// the first anchor of its name among the resources through which the validator has come.</summary>
/// <remarks>The loader builds a schema once for each dynamic scope in which it is used, such as a generic list once for
/// each type of item. So the validator sees only plain references.</remarks>
internal sealed class DynamicAnchors(WorkLimit limit)
{
    private const int BytesPerAnchor = 64;

    // The name that stands for $recursiveAnchor, which has none.
    private const string Recursive = "";

    private readonly Dictionary<object, Dictionary<string, JsonMap>> _byResource = [];
    private readonly Dictionary<string, int> _resourcesByName = [];
    private readonly Dictionary<(DynamicScope, object), DynamicScope> _entered = [];

    /// <summary>Notes the anchors of a schema.</summary>
    public void Add(JsonMap schema, object resource)
    {
        string? recursive = schema == resource && schema.Get("$recursiveAnchor") is true ? Recursive : null;
        if ((schema.Get("$dynamicAnchor") as string ?? recursive) is { } name)
        {
            _byResource.TryAdd(resource, []);
            _byResource[resource].TryAdd(name, schema);
            _resourcesByName[name] = _resourcesByName.GetValueOrDefault(name) + 1;
        }
    }

    /// <summary>Returns the scope inside a resource. An anchor that no other resource has is left out, because it needs
    /// no choice, and would multiply the scopes.</summary>
    public DynamicScope Enter(DynamicScope outer, object resource)
    {
        if (!_byResource.TryGetValue(resource, out Dictionary<string, JsonMap>? anchors))
        {
            return outer;
        }

        if (!_entered.TryGetValue((outer, resource), out DynamicScope? inner))
        {
            limit.Step(outer.Count + anchors.Count);
            limit.Hold((long)BytesPerAnchor * (outer.Count + anchors.Count));
            inner = new(
                outer.Concat(anchors.Where(one => _resourcesByName[one.Key] > 1 && !outer.ContainsKey(one.Key))));
            _entered[(outer, resource)] = inner = inner.Count > outer.Count ? inner : outer;
        }

        return inner;
    }
}

/// <summary>The schema to which a dynamic reference leads, by the name of its anchor.</summary>
internal sealed class DynamicScope(IEnumerable<KeyValuePair<string, JsonMap>> anchors)
    : Dictionary<string, JsonMap>(anchors)
{
    /// <param name="target">The schema to which the reference would lead as a plain one. The scope counts only if this
    /// schema has the anchor too.</param>
    public object Redirect(string reference, object target)
    {
        string name = reference.Split('#', 2) is [_, var fragment] ? fragment : "";
        bool isDynamic = target is JsonMap schema
            && (name == "" ? schema.Get("$recursiveAnchor") is true : name.Equals(schema.Get("$dynamicAnchor")));
        return isDynamic && TryGetValue(name, out JsonMap? outermost) ? outermost : target;
    }
}
