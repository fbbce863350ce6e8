using System.Buffers;
using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Avro;

/// <summary>An Avro schema.</summary>
internal sealed class ParsedAvro : ParsedSchema
{
    private readonly AvroType[] _ownTypes;
    private readonly AvroType _root;
    private readonly AvroPayload _payload;

    public ParsedAvro(string text, IReadOnlyList<SchemaImport> imports, bool isStrict, WorkLimit limit)
    {
        AvroParser parser = new(limit);
        _root = parser.Parse(text, imports, isStrict);
        _ownTypes = [.. parser.OwnTypes];
        _payload = new AvroPayload(_root, parser.HasLogicalTypes);
    }

    public AvroType Root => _root;

    public override string? Name => _root.Name?.Full;

    public override IEnumerable<string> TopLevelFields => _root.Fields.Keys;

    public override IEnumerable<TagTarget> TagTargets => _ownTypes.SelectMany(type => type.Fields.Values
        .Select(member => TagTarget.Of($"{type.BranchName}.{member.Name}", true, member.Properties))
        .Prepend(TagTarget.Of(type.BranchName, false, type.Properties)));

    public override string? FindFlaw(WorkLimit limit) =>
        new AvroDefaults(limit, checksSymbols: true).FindInvalid(_ownTypes) is { } field
            ? $"the default of field {JsonInput.Brief(field.Name)} is {JsonText.Describe(field.Default)}, which is no "
                + "value of its type. A reader fails when it needs this default"
            : null;

    public override string Print(bool normalize = false) => new AvroPrinter(normalize, false).Print(_root);

    public override string? Format(SchemaFormat? format) =>
        format == SchemaFormat.Resolved ? new AvroPrinter(false, embedsImports: true).Print(_root) : null;

    public override string Meaning() => new AvroPrinter(normalize: true, embedsImports: true).Print(_root);

    public override IReadOnlyList<string> CheckReads(ParsedSchema writer, ComparisonOptions options) =>
        new AvroComparison(options).Run(_root, ((ParsedAvro)writer)._root);

    public override PayloadType TypeAt(int[] messagePath) => _payload;

    protected override void ReadPayload(
        ReadOnlySpan<byte> payload, MessageForm form, JsonOutput output, WorkLimit limit) =>
        new AvroDecoder(output, limit, form.HasDates).Decode(_root, payload);

    protected override void WritePayload(
        JsonElement value, MessageForm form, IBufferWriter<byte> output, WorkLimit limit) =>
        output.Write(new AvroEncoder(limit, form.ChecksUnits).Encode(_root, value));
}
