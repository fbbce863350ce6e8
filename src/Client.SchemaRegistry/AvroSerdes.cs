using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Avro;
using Avro.Generic;
using Avro.IO;
using Avro.Specific;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>Serializers for the generic records and generated classes of Apache.Avro.</summary>
[RequiresUnreferencedCode("Apache.Avro uses reflection. In a trimmed program, use JsonTextSerdes.")]
public static class AvroSerdes
{
    /// <summary>Creates a serializer for a generated class.</summary>
    public static Task<SchemaSerializer<T?>> SerializerAsync<T>(
        SchemaRegistryClient registry, SchemaSerializerOptions options, CancellationToken cancellation = default)
        where T : ISpecificRecord, new() =>
        CreateAsync(registry, options, AvroLocalTimes.SpecificWriter<T?>(new T().Schema), cancellation);

    /// <summary>Creates a serializer for generic records of one schema.</summary>
    public static Task<SchemaSerializer<GenericRecord?>> GenericSerializerAsync(
        SchemaRegistryClient registry, SchemaSerializerOptions options, RecordSchema schema,
        CancellationToken cancellation = default) =>
        CreateAsync(registry, options, AvroLocalTimes.GenericWriter(schema), cancellation);

    /// <summary>Creates a deserializer that converts data of any compatible schema to a generated class.</summary>
    public static SchemaDeserializer<T> Deserializer<T>(SchemaRegistryClient registry)
        where T : ISpecificRecord, new() =>
            Create(registry, new T().Schema, AvroLogicalValues.SpecificReader<T>);

    /// <summary>Creates a deserializer for generic records.</summary>
    /// <param name="readerSchema">The schema of the results. Default: that of the writer.</param>
    public static SchemaDeserializer<GenericRecord> GenericDeserializer(
        SchemaRegistryClient registry, RecordSchema? readerSchema = null) =>
        Create(registry, readerSchema, AvroLogicalValues.GenericReader);

    private static async Task<SchemaSerializer<T>> CreateAsync<T>(
        SchemaRegistryClient registry, SchemaSerializerOptions options, DatumWriter<T> writer,
        CancellationToken cancellation)
    {
        RegisteredSchema registered = await registry.ResolveAsync(
            options.SubjectOf(writer.Schema.Fullname), new SchemaDefinition(SchemaType.Avro, writer.Schema.ToString()),
            options, cancellation).ConfigureAwait(false);
        return new(registered, options, [], (value, output) =>
        {
            using MemoryStream stream = new();
            writer.Write(value, new BinaryEncoder(stream));
            output.Write<byte>(stream.GetBuffer().AsSpan(0, (int)stream.Length));
        });
    }

    private static SchemaDeserializer<T> Create<T>(
        SchemaRegistryClient registry, Schema? readerSchema, Func<Schema, Schema, DatumReader<T>> create) =>
        new(registry, SchemaType.Avro, schema =>
        {
            string text = schema.Format(SchemaFormat.Resolved)!;
            Schema writer = readerSchema is null ? Schema.Parse(text) : AvroWriterSchema.For(readerSchema, text);
            DatumReader<T> reader = create(writer, readerSchema ?? writer);
            return (payload, _) => reader.Read(default!, new BinaryDecoder(new MemoryStream(payload.ToArray())));
        });
}
