using System.Buffers.Binary;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using KRaftSharp.Client.Diagnostics;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Client.EntityFrameworkCore;

/// <summary>Converts between records and the rows of the outbox.</summary>
internal static class OutboxRecords
{
    public const string IdHeader = "outbox-id";
    public const string TenantHeader = "outbox-tenant";

    private const int GuidLength = 36;

    private static readonly byte[] IdHeaderBytes = Encoding.UTF8.GetBytes(IdHeader);

    public static IReadOnlyList<RecordHeader> WithCurrentTrace(IReadOnlyList<RecordHeader>? headers) =>
        Activity.Current is { } trace ? SendSpan.WithContext(headers, trace) : [.. headers ?? []];

    public static void Fill(KafkaOutboxRow row, ProducerRecord record)
    {
        (row.Topic, row.Key, row.Value) = (record.Topic, record.Key?.ToArray(), record.Value?.ToArray());
        row.KeyHash = BinaryPrimitives.ReadInt64LittleEndian(
            SHA256.HashData([.. Encoding.UTF8.GetBytes(row.Topic), 0, .. row.Key ?? row.EventId.ToByteArray()]));

        // A handler that passes on the headers of its record must not give the new event the old id.
        StoredHeader[] headers =
        [
            .. from header in record.Headers ?? []
               where !header.Key.Span.SequenceEqual(IdHeaderBytes)
               select new StoredHeader(Encoding.UTF8.GetString(header.Key.Span), header.Value?.ToArray()),
        ];
        row.Headers = headers is [] ? null : JsonSerializer.Serialize(headers);
    }

    /// <summary>Stores in a row the tenant that saves it, unless that is unknown or has the empty name.</summary>
    public static void NameTenant(KafkaOutboxRow row, string? tenant)
    {
        if (tenant is not (null or ""))
        {
            row.Headers = JsonSerializer.Serialize(WithTenant(StoredHeadersOf(row), tenant));
        }
    }

    /// <param name="tenant">The tenant of a row that was saved without one, or null to leave it so.</param>
    public static ProducerRecord ToRecord(KafkaOutboxRow row, string? tenant)
    {
        byte[] id = new byte[GuidLength];
        row.EventId.TryFormat(id, out _);
        return new()
        {
            Topic = row.Topic,
            Key = row.Key,
            Value = row.Value,
            TimestampMs = row.TimestampMs,
            Headers = row.Headers is null && tenant is null
                ? [new(IdHeaderBytes, id)]
                : [.. HeadersOf(row, tenant), new(IdHeaderBytes, id)],
        };
    }

    /// <summary>Continues the trace that saved the event. Without this span, the producer would begin a new trace, and
    /// replace the stored one.</summary>
    public static Activity? ContinueTrace(ProducerRecord record) => KafkaTracing.Source.HasListeners()
        && ActivityContext.TryParse(
            HeaderOf(record, "traceparent"), HeaderOf(record, "tracestate"), isRemote: true, out ActivityContext saved)
            ? KafkaTracing.Source.StartActivity($"relay {record.Topic}", ActivityKind.Internal, saved)
            : null;

    private static IEnumerable<RecordHeader> HeadersOf(KafkaOutboxRow row, string? tenant)
    {
        StoredHeader[] all = StoredHeadersOf(row);
        return (tenant is null || all is [.., { IsOwn: true }] ? all : WithTenant(all, tenant))
            .Select(header => new RecordHeader(header.Name, header.Value));
    }

    private static StoredHeader[] StoredHeadersOf(KafkaOutboxRow row) =>
        row.Headers is null ? [] : JsonSerializer.Deserialize<StoredHeader[]>(row.Headers)!;

    private static StoredHeader[] WithTenant(StoredHeader[] headers, string tenant) =>
        [.. headers.Where(one => one.Name != TenantHeader), new(TenantHeader, Encoding.UTF8.GetBytes(tenant), true)];

    private static string? HeaderOf(ProducerRecord record, string name) =>
        record.Headers!.LastOrDefault(header => Ascii.Equals(header.Key.Span, name)).Value is { } value
            ? Encoding.UTF8.GetString(value.Span)
            : null;

    /// <param name="IsOwn">True for the tenant that the outbox has named. A header of that name that the application
    /// has passed on from another record says nothing about this event.</param>
    private sealed record StoredHeader(
        string Name, byte[]? Value,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool IsOwn = false);
}
