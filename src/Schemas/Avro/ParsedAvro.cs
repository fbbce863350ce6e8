using System.Buffers;
using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Avro;

/// <summary>An Avro schema.</summary>
internal sealed class ParsedAvro : ParsedSchema
{
    private readonly AvroParser _parser;
    private readonly AvroType _root;

    public ParsedAvro(string text, IReadOnlyList<SchemaImport> imports, bool isStrict, WorkLimit limit)
    {
        _parser = new AvroParser(limit);
        _root = _parser.Parse(text, imports, isStrict);
    }

    public override string? Name => _root.Name?.Full;

    public override IEnumerable<string> TopLevelFields => _root.Fields.Keys;

    public override IEnumerable<TagTarget> TagTargets => _parser.OwnTypes.SelectMany(type => type.Fields.Values
        .Select(member => TagTarget.Of($"{type.BranchName}.{member.Name}", true, member.Properties))
        .Prepend(TagTarget.Of(type.BranchName, false, type.Properties)));

    public override string Print(bool normalize = false) => new AvroPrinter(normalize, false).Print(_root);

    public override string? Format(SchemaFormat? format) =>
        format == SchemaFormat.Resolved ? new AvroPrinter(false, embedsImports: true).Print(_root) : null;

    public override string Meaning() => new AvroPrinter(normalize: true, embedsImports: true).Print(_root);

    public override IReadOnlyList<string> CheckReads(ParsedSchema writer, ComparisonOptions options) =>
        new AvroComparison(options).Run(_root, ((ParsedAvro)writer)._root);

    protected override void ReadPayload(
        ReadOnlySpan<byte> payload, int[] messagePath, JsonOutput output, WorkLimit limit)
    {
        // Confluent's serializers write a top-level "bytes" value without its length.
        if (_root.Kind == AvroKind.Bytes)
        {
            output.Latin1(payload);
            return;
        }

        output.Value(new AvroCodec(limit).Read(_root, ref payload, 0));
        if (!payload.IsEmpty)
        {
            throw new FormatException($"{payload.Length} bytes follow the Avro value");
        }
    }

    protected override void WritePayload(
        JsonElement value, int[] messagePath, IBufferWriter<byte> output, WorkLimit limit)
    {
        ArrayBufferWriter<byte>? sized = _root.Kind == AvroKind.Bytes ? new() : null;
        if (new AvroCodec(limit).Write(_root, JsonText.Parse(value.Raw()), sized ?? output) is { } error)
        {
            throw new FormatException(error);
        }

        if (sized is not null)
        {
            ReadOnlySpan<byte> bytes = sized.WrittenSpan;
            PayloadBytes.ReadVarint(ref bytes);
            output.Write(bytes);
        }
    }
}
