using System.Text;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client;
using KRaftSharp.Client.SchemaRegistry;

namespace KRaftSharp.Cli.Records;

/// <summary>Converts the keys and values of <c>consume</c> to JSON by their schemas.</summary>
internal sealed class SchemaDecoder(ToolContext context, RegistryOption option, CancellationToken cancellation)
    : IDisposable
{
    private SchemaRegistryClient? _registry;
    private SchemaDeserializer<string>? _deserializer;

    /// <summary>Specifies which keys or values are decoded.</summary>
    internal enum Mode
    {
        None,

        /// <summary>Those that seem to have a schema id, up to the first failure, which gets a warning.</summary>
        Detected,

        /// <summary>All of them. A failure is an error.</summary>
        Required,
    }

    public Mode Keys { get; set; }

    public Mode Values { get; set; }

    /// <summary>Returns the record with JSON for its decoded parts. Blocks only for the first record of each schema.
    /// </summary>
    public PrintedRecord Decode(scoped in PrintedRecord record) => record with
    {
        Key = record.HasKey ? Decode(record, isKey: true) : default,
        Value = record.HasValue ? Decode(record, isKey: false) : default,
    };

    public void Dispose() => _registry?.Dispose();

    public async Task ConnectAsync()
    {
        _registry ??= await option.ConnectAsync(context, cancellation);
        _deserializer ??= JsonTextSerdes.Deserializer(_registry);
    }

    // Ids start at 1 and stay small, which tells them from most other binary values.
    private static bool HasSchemaId(in PrintedRecord record, bool isKey) =>
        (isKey ? record.Key : record.Value) is [0, 0, _, _, _, ..] and not [0, 0, 0, 0, 0, ..]
        || record.Headers.Any(
            header => header.Key.Span.SequenceEqual(isKey ? "__key_schema_id"u8 : "__value_schema_id"u8));

    private ReadOnlySpan<byte> Decode(scoped in PrintedRecord record, bool isKey)
    {
        Mode mode = isKey ? Keys : Values;
        ReadOnlySpan<byte> bytes = isKey ? record.Key : record.Value;
        if (mode == Mode.None || (mode == Mode.Detected && !HasSchemaId(record, isKey)))
        {
            return bytes;
        }

        try
        {
            ConnectAsync().GetAwaiter().GetResult();
            return Encoding.UTF8.GetBytes(_deserializer!
                .DeserializeAsync(bytes.ToArray(), record.Partition.Topic, isKey, record.Headers, cancellation)
                .AsTask().GetAwaiter().GetResult()!);
        }
        catch (Exception error) when (
            mode == Mode.Detected && error is FormatException or IOException or ToolException or KafkaException)
        {
            (Keys, Values) = isKey ? (Mode.None, Values) : (Keys, Mode.None);
            context.Warn(
                $"{(isKey ? "keys" : "values")} are printed as they are: {record.Partition} offset {record.Offset} "
                + $"seems to have a schema, but could not be decoded: {error.Message}");
            return bytes;
        }
    }
}
