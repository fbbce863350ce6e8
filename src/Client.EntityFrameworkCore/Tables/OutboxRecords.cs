using System.Buffers.Binary;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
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

    /// <param name="tenant">The tenant that the record names, or null to leave its headers as they are.</param>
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
        IEnumerable<StoredHeader> all = row.Headers is null
            ? []
            : JsonSerializer.Deserialize<StoredHeader[]>(row.Headers)!;
        all = tenant is null
            ? all
            : all.Where(one => one.Name != TenantHeader).Append(new(TenantHeader, Encoding.UTF8.GetBytes(tenant)));
        return all.Select(header => new RecordHeader(header.Name, header.Value));
    }

    private static string? HeaderOf(ProducerRecord record, string name) =>
        record.Headers!.LastOrDefault(header => Ascii.Equals(header.Key.Span, name)).Value is { } value
            ? Encoding.UTF8.GetString(value.Span)
            : null;

    private sealed record StoredHeader(string Name, byte[]? Value);
}
