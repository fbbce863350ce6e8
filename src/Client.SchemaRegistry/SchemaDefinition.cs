using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Client.SchemaRegistry;

public enum SchemaType
{
    Avro,
    Json,
    Protobuf,
}

/// <summary>A reference to a version of another subject.</summary>
/// <param name="Name">The full name (Avro), the <c>$ref</c> (JSON Schema) or the import path (Protobuf).</param>
public sealed record SchemaReference(string Name, string Subject, int Version);

/// <summary>The text of a schema with its references.</summary>
public sealed record SchemaDefinition(SchemaType Type, string Text)
{
    public IReadOnlyList<SchemaReference> References { get; init; } = [];

    /// <summary>The rules of a schema that was read from a registry. They stay with it if it is registered again.
    /// </summary>
    internal JsonMap? RuleSet { get; init; }

    /// <summary>The metadata of such a schema, whose tags can name the fields to which the rules apply.</summary>
    internal JsonMap? Metadata { get; init; }

    internal string? RuleSetText => RuleSet is null ? null : JsonText.Print(RuleSet);

    internal string? MetadataText => Metadata is null ? null : JsonText.Print(Metadata);

    internal string TypeName => Type.ToString().ToUpperInvariant();

    internal JsonMap ToJson() => new JsonMap().Set("schemaType", TypeName).Set("schema", Text).SetList(
        "references",
        References.Select(
            one => new JsonMap().Set("name", one.Name).Set("subject", one.Subject).Set("version", one.Version)))
        .Set("metadata", Metadata).Set("ruleSet", RuleSet);
}

/// <summary>A schema in the registry. Fields that the registry does not send are 0, empty or null.</summary>
public sealed record RegisteredSchema(int Id, Guid? Guid, string Subject, int Version, SchemaDefinition Schema)
{
    internal static RegisteredSchema From(JsonMap json) => new(
        json.Int("id") ?? 0, json.String("guid") is { } guid ? new Guid(guid) : null, json.String("subject") ?? "",
        json.Int("version") ?? 0,
        new SchemaDefinition(
            Enum.Parse<SchemaType>(json.String("schemaType") ?? "AVRO", true), json.String("schema") ?? "")
        {
            References = json.Maps("references").ConvertAll(one =>
                new SchemaReference(one.String("name") ?? "", one.String("subject") ?? "", one.Int("version") ?? -1)),
            RuleSet = json.Map("ruleSet"),
            Metadata = json.Map("metadata"),
        });
}

/// <summary>The registry rejected a request or could not be reached.</summary>
/// <param name="cause">Set when the error does not depend on the schema: the registry is down or denies access.</param>
public sealed class SchemaRegistryException(int errorCode, string message, HttpRequestException? cause = null)
    : IOException(message, cause), ITransientError
{
    /// <summary>The registry's code, such as 40901 for an incompatible schema. 0 if there was no response.</summary>
    public int ErrorCode => errorCode;

    /// <summary>True if the registry is down or denies access, or if another server has responded.</summary>
    public bool IsTransient => InnerException is not null;

    /// <summary>The HTTP status, if there was one and the error does not depend on the schema.</summary>
    internal int? Status => (int?)(InnerException as HttpRequestException)?.StatusCode;

    /// <summary>True if the registry gets more requests than it allows.</summary>
    internal bool IsThrottled => Status == 429;
}
