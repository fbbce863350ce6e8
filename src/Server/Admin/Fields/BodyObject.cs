using System.Text.Json;

namespace KRaftSharp.Server.Admin.Fields;

/// <summary>One object of a body, with its fields divided into those that the route knows and the others.</summary>
/// <param name="path">The prefix of its fields in messages, such as <c>entries[2].value.</c></param>
internal sealed class BodyObject(BodyShape shape, BodyObject? parent, string path)
{
    private HashSet<string>? _nested;

    public BodyShape Shape => shape;

    public BodyObject? Parent => parent;

    public string Path => path;

    public Dictionary<string, JsonMember> Known { get; } = [];

    public List<JsonMember> Unknown { get; } = [];

    /// <summary>The fields that the request leaves out.</summary>
    public IEnumerable<FieldName> Absent =>
        shape.Fields.Select(one => one.Name).Where(name => !Known.ContainsKey(name.Text));

    /// <summary>Returns a known field, unless it is absent or null.</summary>
    public JsonMember? this[string name] =>
        Known.TryGetValue(name, out JsonMember member) && member.Kind != JsonTokenType.Null ? member : null;

    /// <summary>True if an object directly inside this one has a known field of this name.</summary>
    public bool HasNested(string name) => (_nested ??=
    [
        .. from field in shape.Fields
           where field.Shape is not null
           from inner in this[field.Name.Text]?.Fields ?? []
           where field.Shape!.Find(inner.Name) is not null
           select inner.Name,
    ]).Contains(name);

    /// <summary>Returns a warning if the field is given although the condition takes its effect away.</summary>
    public IEnumerable<string> Idle(string name, bool condition, string reason) =>
        condition && this[name] is not null ? [$"The field '{path}{name}' has no effect {reason}"] : [];
}
