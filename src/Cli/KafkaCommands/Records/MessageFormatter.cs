using System.Text;
using KRaftSharp.Cli.Records;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>The built-in equivalents of the formatter classes of Kafka's console consumers.</summary>
internal sealed class MessageFormatter
{
    private readonly Column[] _columns;
    private readonly (CoordinatorKind Kind, short[] Types)? _coordinator;
    private readonly byte[] _columnEnd;
    private readonly byte[] _lineEnd;
    private readonly byte[] _headerSeparator;
    private readonly byte[] _null;
    private readonly Func<ReadOnlySpan<byte>, string>? _key;
    private readonly Func<ReadOnlySpan<byte>, string>? _value;
    private readonly Func<ReadOnlySpan<byte>, string>? _header;

    public MessageFormatter(string? className, Dictionary<string, string> properties)
    {
        string name = className is null
            ? "DefaultMessageFormatter"
            : JavaDecoders.SimpleName(className, "org.apache.kafka.tools.");
        _coordinator = name switch
        {
            "DefaultMessageFormatter" or "LoggingMessageFormatter" or "NoOpMessageFormatter" => null,
            "OffsetsMessageFormatter" => (CoordinatorKind.Group, [0, 1]),
            "GroupMetadataMessageFormatter" => (CoordinatorKind.Group, [2]),
            "ConsumerGroupMessageFormatter" => (CoordinatorKind.Group, [3, 4, 5, 6, 7, 8, 16]),
            "ShareGroupMessageFormatter" => (CoordinatorKind.Group, [10, 11, 12, 13, 14, 15]),
            "TransactionLogMessageFormatter" => (CoordinatorKind.Transaction, [0]),
            "ShareGroupStateMessageFormatter" => (CoordinatorKind.Share, [0, 1]),
            _ => throw new CommandException($"Cannot load the Java class {className}. Only the formatters of "
                + "org.apache.kafka.tools.consumer are built in."),
        };
        properties.TryAdd("print.value", "true");
        Column[] offered = name == "NoOpMessageFormatter" ? [] : Enum.GetValues<Column>();
        _columns = Array.FindAll(offered, column => properties.IsTrue($"print.{column}".ToLowerInvariant()));
        (_columnEnd, _lineEnd) = (Bytes("key.separator", "\t"), Bytes("line.separator", "\n"));
        (_headerSeparator, _null) = (Bytes("headers.separator", ","), Bytes("null.literal", "null"));
        (_key, _value, _header) = (Decoder("key"), Decoder("value"), Decoder("headers"));

        byte[] Bytes(string key, string usual) => Encoding.UTF8.GetBytes(properties.GetValueOrDefault(key, usual));

        Func<ReadOnlySpan<byte>, string>? Decoder(string part) =>
            properties.GetValueOrDefault($"{part}.deserializer") is { Length: > 0 } type
                ? JavaDecoders.Find(type, properties.GetValueOrDefault($"{part}.deserializer.deserializer.encoding"))
                : null;
    }

    // In the order of printing.
    private enum Column
    {
        Timestamp,
        Partition,
        Offset,
        Delivery,
        Epoch,
        Headers,
        Key,
        Value,
    }

    /// <exception cref="FormatException">The record cannot be decoded.</exception>
    public void Write(PooledBytes line, in PrintedRecord record, TimestampType timestampType)
    {
        if (_coordinator is { } coordinator)
        {
            WriteText(line, record.HasKey ? CoordinatorJson(coordinator.Kind, coordinator.Types, record) : "");
            return;
        }

        for (int i = 0; i < _columns.Length; i++)
        {
            switch (_columns[i])
            {
                case Column.Value:
                    WritePart(line, record.HasValue, record.Value, _value);
                    break;
                case Column.Key:
                    WritePart(line, record.HasKey, record.Key, _key);
                    break;
                case Column.Headers:
                    WriteHeaders(line, record.Headers);
                    break;
                default:
                    WriteText(line, _columns[i] switch
                    {
                        Column.Timestamp => $"{timestampType}:{record.TimestampMs}",
                        Column.Partition => $"Partition:{record.Partition.Partition}",
                        Column.Offset => $"Offset:{record.Offset}",
                        Column.Delivery => $"Delivery:{(object?)record.DeliveryCount ?? "NOT_PRESENT"}",
                        // Kafka's tools do not pass the epoch to the formatter.
                        _ => "Epoch:NOT_PRESENT",
                    });
                    break;
            }

            line.Write(i == _columns.Length - 1 ? _lineEnd : _columnEnd);
        }
    }

    private static void WriteText(PooledBytes line, string text) => Encoding.UTF8.GetBytes(text, line);

    private static string CoordinatorJson(CoordinatorKind kind, short[] types, in PrintedRecord record)
    {
        if (!CoordinatorRecordCodec.TryDecodeKey(kind, record.Key.ToArray(), out ICoordinatorRecord? key, out _)
            || !types.Contains(key!.RecordKey))
        {
            return "";
        }

        string value = "null";
        if (record.HasValue)
        {
            value = CoordinatorRecordCodec.TryDecodeValue(
                kind, key.RecordKey, record.Value.ToArray(), out var data, out short version, out WireError error)
                ? $$"""{"version":{{version}},"data":{{KafkaJson.Of(data!, version)}}}"""
                : throw new FormatException($"Could not read record at offset {record.Offset} due to: {error}");
        }

        return $$"""{"key":{"type":{{key.RecordKey}},"data":{{KafkaJson.Of(key, 0)}}},"value":{{value}}}""";
    }

    private void WritePart(
        PooledBytes line, bool exists, ReadOnlySpan<byte> bytes, Func<ReadOnlySpan<byte>, string>? decode)
    {
        if (exists && decode is not null)
        {
            WriteText(line, decode(bytes));
        }
        else
        {
            line.Write(exists ? bytes : _null);
        }
    }

    private void WriteHeaders(PooledBytes line, IReadOnlyList<RecordHeader> headers)
    {
        line.Write(headers.Count == 0 ? "NO_HEADERS"u8 : []);
        for (int i = 0; i < headers.Count; i++)
        {
            line.Write(i == 0 ? [] : _headerSeparator);
            line.Write(headers[i].Key.Span);
            line.WriteByte((byte)':');
            WritePart(line, headers[i].Value is not null, headers[i].Value.GetValueOrDefault().Span, _header);
        }
    }
}
