using System.Buffers;
using System.Buffers.Text;
using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>A Protobuf schema, given as a .proto file or as a descriptor in base64.</summary>
internal sealed class ParsedProtobuf : ParsedSchema
{
    private readonly ProtoFile _file;
    private readonly ProtoPool _pool;

    public ParsedProtobuf(string text, IReadOnlyList<SchemaImport> imports)
    {
        bool isDescriptor = !text.Contains(' ') && Base64.IsValid(text);
        _file = new ProtoParser(isDescriptor ? DescriptorReader.ToText(Convert.FromBase64String(text), imports) : text)
            .Parse();
        _pool = new ProtoPool(imports);
        _pool.Add(_file);
        if (_file is { Syntax: null, Edition: null, Package: null, Imports: [], Root: { Blocks: [], Options: [] } })
        {
            throw new FormatException("the file declares nothing");
        }
    }

    public override string? Name => _file.Root.Messages.FirstOrDefault()?.FullName[1..];

    public override IEnumerable<string> TopLevelFields =>
        _file.Root.Messages.SelectMany(message => message.Fields).Select(member => member.Name);

    public override IEnumerable<TagTarget> TagTargets => Walk(_file.Root, []).SelectMany(entry =>
        entry.Message.Fields
            .Select(member => Target($"{entry.Message.LocalName}.{member.Name}", true, member.Options))
            .Prepend(Target(entry.Message.LocalName, false, entry.Message.Options)));

    public override string Print(bool normalize = false) => new ProtoPrinter(normalize ? _pool : null).Print(_file);

    public override string? Format(SchemaFormat? format) => format switch
    {
        SchemaFormat.Serialized => new DescriptorWriter(_file, _pool).ToBase64(),
        SchemaFormat.IgnoreExtensions => new ProtoPrinter(omitsExtensions: true).Print(_file),
        _ => null,
    };

    public override IReadOnlyList<string> CheckReads(ParsedSchema writer, ComparisonOptions options) =>
        new ProtoComparison(options).Run(_file.Root, ((ParsedProtobuf)writer)._file.Root);

    /// <summary>Returns the indexes of a message, named with or without the package. Null means the first.</summary>
    public int[] PathOf(string? name) => Walk(_file.Root, [])
        .FirstOrDefault(one => name is null || name == one.Message.LocalName || name == one.Message.FullName[1..]).Path
        ?? throw new FormatException($"the schema has no message {name}");

    public ProtoBlock MessageAt(int[] path) => path.Aggregate(_file.Root, (scope, index) =>
        scope.Messages.ElementAtOrDefault(index)
        ?? throw new FormatException($"the schema has no message at index {string.Join('.', path)}"));

    protected override void ReadPayload(
        ReadOnlySpan<byte> payload, int[] messagePath, JsonOutput output, WorkLimit limit) =>
        output.Value(new ProtoDecoder(isForOptions: false).Read(MessageAt(messagePath), payload));

    protected override void WritePayload(
        JsonElement value, int[] messagePath, IBufferWriter<byte> output, WorkLimit limit) =>
        new ProtoEncoder(isForOptions: false).Write(MessageAt(messagePath), JsonText.Parse(value.Raw()), output);

    private static IEnumerable<(ProtoBlock Message, int[] Path)> Walk(ProtoBlock scope, int[] path) =>
        scope.Messages.SelectMany((message, index) =>
            Walk(message, [.. path, index]).Prepend((message, (int[])[.. path, index])));

    private static TagTarget Target(string path, bool isField, List<ProtoOption> options)
    {
        string name = isField ? "(confluent.field_meta)" : "(confluent.message_meta)";
        JsonMap meta = ProtoOptionValues.Merge(options).Map(name) ?? [];
        return new TagTarget(path, isField, meta.Get("tags") is string one ? [one] : meta.Strings("tags"), tags =>
        {
            options.RemoveAll(option => option.Name.StartsWith(name, StringComparison.Ordinal));
            if (meta.SetList("tags", tags).Count > 0)
            {
                options.Add(new ProtoOption(name, meta));
            }
        });
    }
}
