using System.Buffers.Binary;
using System.Text.RegularExpressions;
using KRaftSharp.Cli.Dump;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Quorum.Configs;

namespace KRaftSharp.Cli.KafkaCommands;

/// <summary>Formats the records of <c>kafka-dump-log</c>.</summary>
internal sealed class RecordDecoder(KafkaArguments args)
{
    private const string DefaultClass = "org.apache.kafka.tools.api.StringDecoder";

    private readonly Func<ReadOnlySpan<byte>, string> _key =
        JavaDecoders.Find(args["key-decoder-class"] ?? DefaultClass);

    private readonly Func<ReadOnlySpan<byte>, string> _value =
        JavaDecoders.Find(args["value-decoder-class"] ?? DefaultClass);

    private readonly bool _skipsMetadata = args.Has("skip-record-metadata");

    private readonly bool _showsSecrets = args.Has("show-secrets");

    private readonly bool _printsData =
        args.Has("print-data-log") || args.Given.Exists(one => one.Name.Contains("decoder", StringComparison.Ordinal));

    private readonly Func<RecordView, string>? _internal =
        Array.Find(Decoders(args.Has("show-secrets")), decoder => args.Has(decoder.Option)).Decode;

    public bool IsEnabled => _printsData || args.Has("deep-iteration");

    public string Format(RecordBatchView batch, RecordView record)
    {
        string line = "";
        if (!_skipsMetadata)
        {
            List<string> headers = [];
            foreach (RecordHeaderView header in record.Headers)
            {
                headers.Add(header.KeyText);
            }

            line = $" offset: {record.Offset} {batch.TimestampType}: {record.Timestamp} "
                + $"keySize: {(record.HasKey ? record.Key.Length : -1)} "
                + $"valueSize: {(record.HasValue ? record.Value.Length : -1)} sequence: {record.Sequence} "
                + $"headerKeys: [{headers.Joined()}]{(batch.IsControl ? Control(record) : "")}";
        }

        if (_printsData && !batch.IsControl)
        {
            line += _internal?.Invoke(record) ?? Plain(record);
        }

        return line == "" ? "" : $"|{line}";
    }

    // If the command line has several of these options, the first one in this list is used.
    private static (string Option, Func<RecordView, string> Decode)[] Decoders(bool showsSecrets) =>
    [
        ("offsets-decoder", record => Coordinator(CoordinatorKind.Group, record)),
        ("transaction-log-decoder", record => Coordinator(CoordinatorKind.Transaction, record)),
        ("share-group-state-decoder", record => Coordinator(CoordinatorKind.Share, record)),
        ("cluster-metadata-decoder", record => Metadata(MessageFactory.NewMetadataRecord, record, showsSecrets)),
        ("remote-log-metadata-decoder", record => Metadata(MessageFactory.NewRemoteLogRecord, record, showsSecrets)),
    ];

    private string Plain(RecordView record) =>
        (record.HasKey ? $" key: {_key(record.Key)}" : "")
        + (record.HasValue ? $" payload: {(Hides(record) ? Secrets.Hidden : _value(record.Value))}" : "");

    // Without a decoder, a password in the metadata log would be readable among the bytes of its record.
    private bool Hides(RecordView record) => !_showsSecrets && !record.HasKey
        && MetadataRecordCodec.TryRead(
            record.Value.ToArray(), MessageFactory.NewMetadataRecord, out var data, out _, out _)
        && Secrets.AreIn(data!);

    private static string Control(RecordView record)
    {
        if (!ControlRecords.TryReadKey(record.Key, out ControlRecordType type))
        {
            return " controlType: UNKNOWN";
        }

        if (RecordContents.NewBody(type) is { } body)
        {
            string colon = type == ControlRecordType.LeaderChange ? ":" : "";
            return $" {type}{colon} {Versioned(record.Value.ToArray(), 0, body)}";
        }

        return ControlRecords.TryReadEndTxnMarker(record.Value, out int epoch)
            ? $" endTxnMarker: {KafkaText.Constant(type)} coordinatorEpoch: {epoch}"
            : $" controlType: {KafkaText.Constant(type)}({(int)type})";
    }

    /// <summary>Decodes bytes that start with a version. Returns null if they are malformed.</summary>
    private static string? Versioned(byte[] bytes, int bodyAt, IMessage body)
    {
        if (!BinaryPrimitives.TryReadInt16BigEndian(bytes, out short version))
        {
            return null;
        }

        version = Math.Clamp(version, body.LowestVersion, body.HighestVersion);
        WireReader reader = new(bytes.AsMemory(bodyAt));
        body.Read(ref reader, version);
        return reader.HasError ? null : KafkaJson.Of(body, version);
    }

    private static string Coordinator(CoordinatorKind kind, RecordView record)
    {
        if (!record.HasKey)
        {
            throw new CommandException($"Failed to decode message at offset {record.Offset} using the specified "
                + "decoder (message had a missing key)");
        }

        if (!CoordinatorRecordCodec.TryDecodeKey(kind, record.Key.ToArray(), out var key, out WireError error))
        {
            return BinaryPrimitives.TryReadInt16BigEndian(record.Key, out short type)
                ? $" key: Unknown record type {type} at offset {record.Offset}, skipping."
                : $" key: Error at offset {record.Offset}, skipping. Could not read version from key's buffer.";
        }

        string value = "<DELETE>";
        if (record.HasValue)
        {
            value = CoordinatorRecordCodec.TryDecodeValue(
                kind, key!.RecordKey, record.Value.ToArray(), out var data, out short version, out error)
                ? $$"""{"version":"{{version}}","data":{{WithDecodedMembers(data!, version)}}}"""
                : $"Error at offset {record.Offset}, skipping. {error}";
        }

        return $$""" key: {"type":"{{key!.RecordKey}}","data":{{KafkaJson.Of(key, 0)}}} payload: {{value}}""";
    }

    private static string WithDecodedMembers(IMessage value, short version)
    {
        string json = KafkaJson.Of(value, version);
        if (value is not GroupMetadataValue { ProtocolType: "consumer" })
        {
            return json;
        }

        return Regex.Replace(json, "\"(subscription|assignment)\":\"([A-Za-z0-9+/=]+)\"", field => Versioned(
            Convert.FromBase64String(field.Groups[2].Value), sizeof(short),
            field.Groups[1].Value == "assignment" ? new ConsumerProtocolAssignment()
                : new ConsumerProtocolSubscription())
            is { } decoded ? $"\"{field.Groups[1]}\":{decoded}" : field.Value);
    }

    private static string WithJavaNumbers(IMessage data, short version) => data is ClientQuotaRecord quota
        ? Regex.Replace(KafkaJson.Of(data, version), "(?<=,\"value\":)[^,]+", JavaNumbers.Write(quota.Value))
        : KafkaJson.Of(data, version);

    private static string Metadata(Func<short, IMetadataRecord?> create, RecordView record, bool showsSecrets)
    {
        if (MetadataRecordCodec.TryRead(record.Value.ToArray(), create, out var data, out short version, out var error))
        {
            return $" payload: {{\"type\":\"{KafkaText.Constant(data!.GetType().Name)}\",\"version\":{version},"
                + $"\"data\":{WithJavaNumbers(showsSecrets ? data : Secrets.Without(data), version)}}}";
        }

        string cause = record.Value is [not 1 and < 128 and var frame, ..]
            ? $"unknown frame version {frame}(only frame version 1 is supported)"
            : $"{error}";
        return $" payload: Error at {record.Offset}, skipping. Could not deserialize metadata record due to {cause}";
    }
}
