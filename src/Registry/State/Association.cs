using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.State;

internal enum Lifecycle
{
    Weak,
    Strong,
}

/// <summary>Binds the keys or values of a resource, such as a topic, to a subject, as in Confluent's API for
/// associations.</summary>
/// <param name="Stored">The whole record. Its other fields are kept, and shown to clients.</param>
internal sealed record Association(
    Resource Resource, string? Type, string? Subject, StoredName<Lifecycle>? Lifecycle, JsonMap Stored)
{
    public bool IsStrong => Lifecycle?.Known == State.Lifecycle.Strong;

    public static Association From(JsonMap json)
    {
        Resource resource =
            new(Text("resourceName"), Text("resourceNamespace"), Text("resourceId"), Text("resourceType"));
        return new Association(
            resource, Text("associationType"), Text("subject"), StoredName<Lifecycle>.From(Text("lifecycle")), json);

        string? Text(string key) => JsonText.ScalarText(json.Get(key));
    }
}

internal sealed record Resource(string? Name, string? Namespace, string? Id, string? Type)
{
    public JsonMap ToJson() => new JsonMap()
        .Set("resourceName", Name).Set("resourceNamespace", Namespace).Set("resourceId", Id).Set("resourceType", Type);
}
