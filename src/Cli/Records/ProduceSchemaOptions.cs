using System.Buffers;
using System.CommandLine;
using System.Text;
using System.Text.Unicode;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client.SchemaRegistry;

namespace KRaftSharp.Cli.Records;

/// <summary>The options with which <c>produce</c> encodes JSON values by a schema.</summary>
internal sealed class ProduceSchemaOptions
{
    private readonly RegistryOption _registry = new();
    private readonly Option<string[]> _references = SchemaFiles.ReferenceOption();
    private readonly Option<string?> _subject = new("--subject") { Description = "Subject (default: TOPIC-value)" };
    private readonly Option<string?> _message =
        new("--message") { Description = "Protobuf message (default: the first)" };

    private readonly Option<string?> _file = new("--schema")
    {
        Description = "Register and use this schema (default: the latest version of the subject)",
        HelpName = "file",
    };

    private Option[] All => [_file, _references, _subject, _message, _registry.Url];

    public void AddTo(Command command) => Array.ForEach(All, command.Add);

    /// <summary>Returns the conversion of a value, or null if the format has no schema.</summary>
    public async Task<Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>>?> EncoderAsync(
        ToolContext context, string topic, RecordEncoding encoding, CancellationToken cancellation)
    {
        if (SchemaFiles.TypeOf(RecordEncodings.Names[(int)encoding]) is not { } type)
        {
            return Array.Find(All, context.IsGiven) is { } given
                ? throw new ArgumentException($"{given.Name} requires --format avro, json-schema or protobuf")
                : null;
        }

        using SchemaRegistryClient registry = await _registry.ConnectAsync(context, cancellation);
        SchemaSerializer<string?> serializer = await JsonTextSerdes.SerializerAsync(
            registry, new SchemaSerializerOptions(topic) { Subject = context.Value(_subject) },
            context.Value(_file) is { } path ? SchemaFiles.Read(path, type, context.Value(_references)) : null,
            context.Value(_message), cancellation);
        if (serializer.Schema is var used && used.Schema.Type != type)
        {
            throw new ArgumentException($"{used.Subject} needs --format {SchemaFiles.Formats[(int)used.Schema.Type]}");
        }

        return json =>
        {
            ArrayBufferWriter<byte> output = new();
            serializer.Serialize(
                Utf8.IsValid(json.Span)
                    ? Encoding.UTF8.GetString(json.Span)
                    : throw new FormatException("the text is not valid UTF-8; save the input as UTF-8"),
                output);
            return output.WrittenMemory;
        };
    }
}
