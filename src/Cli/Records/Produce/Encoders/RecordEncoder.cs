using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Client.Producer;
using KRaftSharp.Schemas.Tables;

namespace KRaftSharp.Cli.Records.Produce.Encoders;

/// <summary>The second stage of <c>produce</c>: turns the text of a key and a value into their stored bytes.</summary>
internal sealed class RecordEncoder(ProduceRequest request)
{
    public required PartEncoder Key { get; init; }

    public required PartEncoder Value { get; init; }

    /// <summary>The schema that <see cref="Value"/> uses, if the command has one.</summary>
    public ValueSchema? Schema { get; init; }

    /// <summary>Null if decoded keys and values are sent as they are shown.</summary>
    public ShownRecords? Shown { get; init; }

    /// <summary>The type of a table's rows.</summary>
    public FieldType Fields => Schema?.Fields ?? FieldType.AnyRecord;

    /// <summary>Registers the user's schema file. A file that fails its check must not leave a new version behind.
    /// </summary>
    public Task RegisterAsync() => Schema?.RegisterAsync() ?? Task.CompletedTask;

    /// <exception cref="FormatException">The key or the value does not fit its format.</exception>
    public ProducerRecord Encode(ProducerRecord text)
    {
        if (request.Format == RecordEncoding.Json)
        {
            // Such a line says by itself which parts are text, so its parser has applied the encoders.
            return text with
            {
                Partition = request.Partitioner is null ? text.Partition : null,
                TimestampMs = request.KeepsTimestamps == false ? null : text.TimestampMs,
            };
        }

        // The key of --key is encoded already.
        return text with
        {
            Key = request.Key is null && text.Key is { } key ? Key(key) : text.Key,
            Value = Value(text.Value!.Value),
        };
    }
}
