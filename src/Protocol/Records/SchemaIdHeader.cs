namespace KRaftSharp.Protocol.Records;

/// <summary>The record headers in which Confluent's serializers can name the schema of a key or value. The last header
/// of a name counts, as in their deserializers.</summary>
public static class SchemaIdHeader
{
    public static ReadOnlySpan<byte> Name(bool isKey) => isKey ? "__key_schema_id"u8 : "__value_schema_id"u8;

    /// <summary>Returns the value of the header, or nothing.</summary>
    public static ReadOnlySpan<byte> Of(scoped in RecordView record, bool isKey)
    {
        ReadOnlySpan<byte> id = default;
        foreach (RecordHeaderView header in record.Headers)
        {
            id = header.Key.SequenceEqual(Name(isKey)) ? header.Value : id;
        }

        return id;
    }
}
