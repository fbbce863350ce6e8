using System.Collections.Concurrent;
using KRaftSharp.Client.Serialization;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Client.SchemaRegistry;

/// <summary>Reads keys or values in Confluent's wire format. It fetches a schema at its first use in a topic, and
/// caches up to 1,000. Thread-safe.</summary>
/// <remarks>A tombstone gives the default value. Invalid bytes throw <see cref="FormatException"/>.</remarks>
public sealed class SchemaDeserializer<T> : IRecordDeserializer<T?>
{
    private readonly ConcurrentDictionary<(SchemaFrame, string?, bool), Reader> _readers = new();
    private readonly SchemaRegistryClient _registry;
    private readonly SchemaType? _type;
    private readonly Func<ParsedSchema, Func<ReadOnlyMemory<byte>, int[], T?>> _prepare;

    internal SchemaDeserializer(
        SchemaRegistryClient registry, SchemaType? type,
        Func<ParsedSchema, Func<ReadOnlyMemory<byte>, int[], T?>> prepare) =>
        (_registry, _type, _prepare) = (registry, type, prepare);

    public ValueTask<T?> DeserializeAsync(ReadOnlyMemory<byte>? bytes, CancellationToken cancellation) =>
        DeserializeAsync(bytes, null, false, [], cancellation);

    public async ValueTask<T?> DeserializeAsync(
        ReadOnlyMemory<byte>? bytes, string? topic, bool isKey, IReadOnlyList<RecordHeader> headers,
        CancellationToken cancellation)
    {
        if (bytes is not { } data)
        {
            return default;
        }

        ReadOnlyMemory<byte> header = default;
        for (int i = 0; i < headers.Count; i++)
        {
            if (headers[i].Key.Span.SequenceEqual(SchemaIdHeader.Name(isKey)))
            {
                header = headers[i].Value.GetValueOrDefault();
            }
        }

        SchemaFrame frame = SchemaFrame.Require(data.Span, header.Span);
        if (!_readers.TryGetValue((frame, topic, isKey), out Reader? reader))
        {
            string? subject = topic is null ? null : topic + (isKey ? "-key" : "-value");
            _readers[(frame, topic, isKey)] = reader = await LoadAsync(frame, subject, cancellation)
                .ConfigureAwait(false);
        }

        int start = frame.PayloadStart(data.Span, header.Span, reader.Type == SchemaType.Protobuf, out int[] path);
        try
        {
            return reader.Read(data[start..], path);
        }
        catch (Exception error) when (error is not (FormatException or OutOfMemoryException))
        {
            throw new FormatException($"the data does not match its schema: {error.Message}", error);
        }
    }

    private async Task<Reader> LoadAsync(SchemaFrame frame, string? subject, CancellationToken cancellation)
    {
        if (_readers.Count >= SchemaRegistryClient.MaxCached)
        {
            _readers.Clear();
        }

        (_, _, string owner, _, SchemaDefinition schema) = await (frame.Guid is { } guid
            ? _registry.GetByGuidAsync(guid, cancellation)
            : _registry.GetByIdAsync(frame.Id, subject, cancellation)).ConfigureAwait(false);
        if ((_type ?? schema.Type) != schema.Type)
        {
            throw new FormatException($"the data has a schema of type {schema.Type}, not {_type}");
        }

        try
        {
            ParsedSchema parsed = await _registry.ParseAsync(schema, owner, cancellation).ConfigureAwait(false);
            return new Reader(schema.Type, _prepare(parsed));
        }
        catch (SchemaRegistryException error) when (!error.IsTransient)
        {
            // The record's schema exists, so the record is not at fault. The registry lacks a schema that it refers to,
            // as during an import. The inner exception makes the error transient, so that a worker waits.
            throw new SchemaRegistryException(
                error.ErrorCode, $"the registry lacks a reference of the schema: {error.Message}",
                new HttpRequestException(error.Message, error));
        }
    }

    private sealed record Reader(SchemaType Type, Func<ReadOnlyMemory<byte>, int[], T?> Read);
}
