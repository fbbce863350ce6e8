using System.Buffers;
using KRaftSharp.Client.Serialization;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>Writes keys or values of one schema in Confluent's wire format. Null becomes a tombstone.</summary>
/// <remarks>The schema is registered when the serializer is created, so a send never waits for the registry.</remarks>
public sealed class SchemaSerializer<T> : ISerializer<T>
{
    private readonly byte[] _prefix;
    private readonly Action<T, IBufferWriter<byte>> _write;

    internal SchemaSerializer(
        RegisteredSchema schema, SchemaSerializerOptions options, int[] messagePath,
        Action<T, IBufferWriter<byte>> write)
    {
        if (!options.IgnoreRules && RuleSets.RefusalToWrite(schema.Schema.RuleSet) is { } refusal)
        {
            throw new NotSupportedException(
                $"subject '{schema.Subject}': {refusal}, or set IgnoreRules if the application does the rule's work");
        }

        Guid? guid = options.GuidInHeader
            ? schema.Guid ?? throw new NotSupportedException("this registry has no guids; turn GuidInHeader off")
            : null;
        byte[] frame = new SchemaFrame(schema.Id, guid).ToBytes(messagePath);
        (Schema, _write) = (schema, write);
        _prefix = guid is null ? frame : [];
        Headers = guid is null ? []
            : new[] { new RecordHeader(SchemaIdHeader.Name(options.IsKey).ToArray(), frame) };
    }

    public RegisteredSchema Schema { get; }

    /// <summary>The record headers. Empty without <see cref="SchemaSerializerOptions.GuidInHeader"/>.</summary>
    public IReadOnlyList<RecordHeader> Headers { get; }

    public bool Serialize(T value, IBufferWriter<byte> output)
    {
        if (value is null)
        {
            return false;
        }

        output.Write(_prefix);
        _write(value, output);
        return true;
    }
}
