using System.CommandLine;
using KRaftSharp.Cli.Records.Schemas;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Schemas;

namespace KRaftSharp.Cli.Records.Consume;

/// <summary>The options with which <c>consume</c> decodes keys and values by their schemas.</summary>
internal sealed class ConsumeSchemaOptions
{
    private readonly Option<bool> _decode = new("--decode")
    {
        Description = "Print values, and keys that have a schema, as JSON in any --format, also in a pipe",
    };

    private readonly Option<string?> _file = new("--schema")
    {
        Description = "Decode values that have no schema id by this schema",
        HelpName = "file",
    };

    private readonly Option<string?> _subject = new("--subject")
    {
        Description = "Like --schema, with the latest version of this subject",
    };

    private readonly Option<string?> _message = new("--message")
    {
        Description = "Protobuf message for --schema or --subject (default: the first)",
    };

    public RegistryOption Registry { get; } = new();

    public void AddTo(Command command) =>
        Array.ForEach<Option>([_decode, _file, _subject, _message, Registry.Url], command.Add);

    /// <summary>Returns a decoder if the user asks for one, or reads text on a terminal. A format with hexadecimal or
    /// lengths is about the stored bytes, so a terminal alone does not decode it.</summary>
    public async Task<SchemaDecoder?> DecoderAsync(ToolContext context, RemoteSchemas schemas, PrintOptions print)
    {
        (string name, string format) = (print.NameOf(context), print.LayoutOf(context));
        LoadedSchema? chosen = await ChosenAsync(context, schemas, SchemaFiles.TypeOf(name));
        RecordFormat text = new(format);
        bool isAsked = chosen is not null || context.Value(_decode) || context.IsGiven(Registry.Url)
            || SchemaFiles.TypeOf(name) is not null;
        bool isForPerson = context.Configuration.IsOutputTerminal && text.HasAny("svk") && !text.HasAny("xSK")
            && !(context.IsGiven(print.Format) && name == RecordFormat.Default);
        if (!isAsked && !isForPerson)
        {
            return null;
        }

        if (isAsked && chosen is null)
        {
            await schemas.ConnectAsync();
        }

        bool decodesKeys = (isForPerson || context.Value(_decode)) && !context.IsGiven(print.KeyFormat)
            && (text.HasAny("k") || format == RecordPrinter.Json);
        return new(context, schemas)
        {
            Keys = decodesKeys ? SchemaDecoder.Mode.Detected : SchemaDecoder.Mode.None,
            Values = isAsked ? SchemaDecoder.Mode.Required : SchemaDecoder.Mode.Detected,
            ShowsDates = print.ShowsDates(context),
            Chosen = chosen is null ? null : (chosen, SchemaCodec.PrefixOf(chosen.Parsed, 0, context.Value(_message))),
        };
    }

    private async Task<LoadedSchema?> ChosenAsync(ToolContext context, RemoteSchemas schemas, SchemaType? type)
    {
        (string? path, string? subject) = (context.Value(_file), context.Value(_subject));
        Usage.RejectIf(path is not null && subject is not null, "--schema and --subject cannot be combined");
        Usage.RejectIf((path ?? subject) is null && context.IsGiven(_message), "--message needs --schema or --subject");
        if (path is null)
        {
            return subject is null ? null : await schemas.ParseAsync(await schemas.RequireLatestAsync(subject));
        }

        SchemaDefinition schema = SchemaFiles.Read(path, type, references: null);
        return new(new(0, null, "", 0, schema), SchemaLanguages.Parse(schema.TypeName, schema.Text, [], false));
    }
}
