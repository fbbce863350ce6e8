using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Registry.State;

internal enum RecordType
{
    Schema,
    DeleteSubject,
    ClearSubject,
    Config,
    Mode,
    Context,
    Assoc,
}

/// <summary>A record of the topic <c>_schemas</c>. A null value is a tombstone.</summary>
/// <remarks>The JSON fields must be in the same order as in Confluent's registry, because compaction compares keys by
/// their bytes.</remarks>
public sealed record SchemaRecord(byte[] Key, byte[]? Value)
{
    public long Offset { get; init; }

    public long TimestampMs { get; init; }

    /// <summary>A JSON object with used ids by context. Stored as a header, which Confluent ignores.</summary>
    public byte[]? MaxIds { get; init; }

    internal long Bytes => Key.Length + (Value?.Length ?? 0);

    internal static SchemaRecord Version(string subject, int version, int id, SchemaContent content, bool isDeleted)
    {
        JsonMap key = new() { ["subject"] = subject, ["version"] = version };
        return Of(RecordType.Schema, key, content.AddTo(new JsonMap(key).Set("id", id)).Set("deleted", isDeleted));
    }

    internal static SchemaRecord Tombstone(SchemaVersion version) =>
        Of(RecordType.Schema, new JsonMap { ["subject"] = version.Subject, ["version"] = version.Version }, null);

    /// <param name="subject">Empty for the default context.</param>
    internal static SchemaRecord OfSubject(RecordType type, string subject, JsonMap? value)
    {
        JsonMap key = new JsonMap().Set("subject", subject.Length > 0 ? subject : null);
        return Of(type, key, value is null ? null : new JsonMap(key).SetAll(value));
    }

    internal static SchemaRecord Context(string context, bool exists)
    {
        JsonMap key = new() { ["tenant"] = "default", ["context"] = context };
        return Of(RecordType.Context, key, exists ? key : null);
    }

    internal static SchemaRecord Association(JsonMap association, bool exists)
    {
        string[] fields = ["tenant", "resourceName", "resourceNamespace", "resourceType", "associationType", "subject"];
        JsonMap key = new(fields.Select(name => KeyValuePair.Create(name, association.Get(name))));
        return Of(RecordType.Assoc, key, exists ? association : null);
    }

    private static SchemaRecord Of(RecordType type, JsonMap key, JsonMap? value) => new(
        JsonText.ToBytes(new JsonMap { ["keytype"] = type.Upper() }.SetAll(key)
            .Set("magic", type == RecordType.Schema ? 1 : 0)),
        value is null ? null : JsonText.ToBytes(value));

    internal bool HasSameBytes(SchemaRecord other) =>
        Key.AsSpan().SequenceEqual(other.Key) && Value.AsSpan().SequenceEqual(other.Value);
}
