using System.Buffers;
using System.Text;
using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Json.Patterns;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Json;

/// <summary>A JSON Schema.</summary>
internal sealed class ParsedJsonSchema : ParsedSchema
{
    private const int MaxPathBytes = 32 * 1024 * 1024;

    private readonly object? _document;
    private readonly JsonShape _root;
    private readonly JsonPayload _payload;
    private readonly List<EcmaPattern> _patterns = [];

    public ParsedJsonSchema(string text, IReadOnlyList<SchemaImport> imports, WorkLimit limit)
    {
        (long steps, long bytes) = (limit.UsedSteps, limit.HeldBytes);
        List<(string, object?)> documents =
            [.. imports.Select(import => (import.Name, limit.ParseJson(Encoding.UTF8.GetBytes(import.Text))))];
        _document = limit.ParseJson(Encoding.UTF8.GetBytes(text), number => number.AsDecimal());
        documents.Add(("", _document));
        JsonResources resources = new(limit, isStrict: false);
        _root = Load(documents, resources, limit);
        _payload = new JsonPayload(_root, Name);
        if (resources.ReadingsDiffer)
        {
            LoadStrictly(documents, limit, limit.UsedSteps - steps, limit.HeldBytes - bytes);
        }
    }

    public JsonShape Root => _root;

    public override IEnumerable<string> Caveats =>
        _patterns.Select(pattern => pattern.Caveat).Append(_payload.StrictError).OfType<string>().Distinct();

    public override string? Name => _root.Keywords.String("title");

    public override IEnumerable<string> TopLevelFields => (_root as ObjectShape)?.Properties.Keys.ToList() ?? [];

    public override IEnumerable<TagTarget> TagTargets =>
        TargetsOf(_document, "", new WorkLimit(maxBytes: MaxPathBytes));

    public override string Print(bool normalize = false) =>
        JsonText.Print(normalize ? JsonText.Sorted(_document) : _document);

    public override IReadOnlyList<string> CheckReads(ParsedSchema writer, ComparisonOptions options) =>
        new JsonComparison(options).Run(_root, ((ParsedJsonSchema)writer)._root);

    public override PayloadType TypeAt(int[] messagePath) => _payload;

    protected override void ReadPayload(
        ReadOnlySpan<byte> payload, MessageForm form, JsonOutput output, WorkLimit limit) =>
        CompactJson.Copy(payload, output, limit);

    protected override void WritePayload(
        JsonElement value, MessageForm form, IBufferWriter<byte> output, WorkLimit limit)
    {
        if (_payload.CheckLeniently(value.Raw(), limit, isUserInput: true) is { } error)
        {
            throw new MisfitException(error);
        }

        JsonOutput compact = new(value.Raw().Length);
        CompactJson.Copy(value.Raw(), compact, limit);
        output.Write(compact.Written.Span);
    }

    private JsonShape Load(List<(string, object?)> documents, JsonResources resources, WorkLimit limit)
    {
        foreach ((string name, object? document) in documents)
        {
            resources.Add(name, document);
        }

        JsonShapeLoader loader = new(resources, limit);
        JsonShape root = loader.LoadRoot(_document);
        _patterns.AddRange(loader.Patterns);
        return root;
    }

    /// <summary>Loads the strict reading within a multiple of what the lenient one took, because dynamic references can
    /// multiply the shapes. If that fails, a topic that has not opted in must still be able to use the schema.
    /// </summary>
    private void LoadStrictly(List<(string, object?)> documents, WorkLimit limit, long steps, long bytes)
    {
        const int Factor = 16;
        const int BaseSteps = 100_000;
        const int BaseBytes = 4 * 1024 * 1024;
        long held = limit.HeldBytes;
        WorkLimit? own = null;
        own = new(BaseSteps + (Factor * steps), BaseBytes + (Factor * bytes)) { Check = Charge };
        try
        {
            JsonShape strict = Load(documents, new(own, isStrict: true), own);
            Charge();
            _payload.Strict = strict;
        }
        catch (FormatException error)
        {
            _payload.StrictError = $"a strict check cannot use the schema: {error.Message}";
            limit.ReleaseTo(held);
        }

        // If the caller's steps are spent, this throws again.
        limit.Step();

        void Charge()
        {
            limit.Step(WorkLimit.StepsPerCheck);
            limit.Hold(held + own!.HeldBytes - limit.HeldBytes);
        }
    }

    /// <summary>Lists objects and properties under paths such as <c>object.lines.array.object.price</c>.</summary>
    private static List<TagTarget> TargetsOf(object? node, string prefix, WorkLimit limit)
    {
        limit.Hold(sizeof(char) * (long)limit.Charge(prefix).Length);
        if (node is not JsonMap json)
        {
            return [];
        }

        List<TagTarget> targets = TargetsOf(json.Get("items"), prefix + "array.", limit);
        if (json.Map("properties") is { } properties)
        {
            targets.Add(TagTarget.Of(prefix + "object", false, json));
            foreach ((string name, object? property) in properties.Where(entry => entry.Value is JsonMap))
            {
                targets.Add(TagTarget.Of($"{prefix}object.{name}", true, (JsonMap)property!));
                targets.AddRange(TargetsOf(property, $"{prefix}object.{name}.", limit));
            }
        }

        foreach (string keyword in (string[])["definitions", "$defs"])
        {
            targets.AddRange((json.Map(keyword) ?? []).SelectMany(entry =>
                TargetsOf(entry.Value, $"{prefix}{keyword}.{entry.Key}.", limit)));
        }

        foreach (string keyword in (string[])["allOf", "anyOf", "oneOf"])
        {
            targets.AddRange((json.List(keyword) ?? []).SelectMany((branch, index) =>
                TargetsOf(branch, $"{prefix}{keyword.ToLowerInvariant()}.{index}.", limit)));
        }

        return targets;
    }
}
