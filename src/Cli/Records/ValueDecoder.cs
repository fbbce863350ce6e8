using System.Text;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client;
using KRaftSharp.Client.SchemaRegistry;

namespace KRaftSharp.Cli.Records;

/// <summary>Converts the values of <c>consume</c> to JSON by their schemas.</summary>
internal sealed class ValueDecoder(ToolContext context, RegistryOption option, CancellationToken cancellation)
    : IDisposable
{
    private SchemaRegistryClient? _registry;
    private SchemaDeserializer<string>? _deserializer;
    private bool _isRequired;
    private bool _hasGivenUp;

    /// <summary>Makes a value that cannot be decoded an error. Otherwise only values with a schema id are decoded, up
    /// to the first failure.</summary>
    public Task RequireAsync()
    {
        _isRequired = true;
        return ConnectAsync();
    }

    /// <summary>Returns null for a value that stays as it is. Blocks only for the first record of each schema.
    /// </summary>
    public byte[]? Decode(in PrintedRecord record)
    {
        if (!record.HasValue || !(_isRequired || (!_hasGivenUp && HasSchemaId(record))))
        {
            return null;
        }

        try
        {
            ConnectAsync().GetAwaiter().GetResult();
            return Encoding.UTF8.GetBytes(_deserializer!
                .DeserializeAsync(record.Value.ToArray(), record.Partition.Topic, false, record.Headers, cancellation)
                .AsTask().GetAwaiter().GetResult()!);
        }
        catch (Exception error) when (
            !_isRequired && error is FormatException or IOException or ToolException or KafkaException)
        {
            _hasGivenUp = true;
            context.Warn(
                $"values are printed as they are: {record.Partition} offset {record.Offset} seems to have a schema, "
                + $"but could not be decoded: {error.Message}");
            return null;
        }
    }

    public void Dispose() => _registry?.Dispose();

    // Ids start at 1 and stay small, which tells them from most other binary values.
    private static bool HasSchemaId(in PrintedRecord record) =>
        record.Value is [0, 0, _, _, _, ..] and not [0, 0, 0, 0, 0, ..]
        || record.Headers.Any(header => header.Key.Span.SequenceEqual("__value_schema_id"u8));

    private async Task ConnectAsync()
    {
        _registry ??= await option.ConnectAsync(context, cancellation);
        _deserializer ??= JsonTextSerdes.Deserializer(_registry);
    }
}
