using System.Buffers;
using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Text.Json;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>A Protobuf schema, given as a .proto file or as a descriptor in base64.</summary>
internal sealed class ParsedProtobuf : ParsedSchema
{
    private readonly ProtoFile _file;
    private readonly ProtoPool _pool;
    private readonly ConcurrentDictionary<string, ProtoPayload> _payloads = new(concurrencyLevel: 1, capacity: 1);

    public ParsedProtobuf(string text, IReadOnlyList<SchemaImport> imports, WorkLimit limit)
    {
        bool isDescriptor = !text.Contains(' ') && Base64.IsValid(text);
        _file = new ProtoParser(isDescriptor ? DescriptorReader.ToText(text, imports, limit) : text, limit).Parse();
        _pool = new ProtoPool(imports, limit);
        _pool.Add(_file);
        limit.Hold(ProtoLexer.BytesPerCharacter * Math.Min(_file.NameUses, int.MaxValue) * _pool.MaxNameLength);
        _pool.Limit = new WorkLimit();
        if (_file is { Syntax: null, Edition: null, Package: null, Imports: [], Root: { Blocks: [], Options: [] } })
        {
            throw new FormatException("the file declares nothing");
        }
    }

    public override string? Name => _file.Root.Messages.FirstOrDefault()?.FullName[1..];

    /// <summary>The names of the messages that are not nested.</summary>
    public string[] MessageNames => [.. _file.Root.Messages.Select(message => message.LocalName)];

    public override IEnumerable<string> TopLevelFields =>
        _file.Root.Messages.SelectMany(message => message.Fields).Select(member => member.Name);

    public override IEnumerable<TagTarget> TagTargets => Walk(_file.Root, []).SelectMany(entry =>
        entry.Message.Fields
            .Select(member => Target($"{entry.Message.LocalName}.{member.Name}", true, member.Options))
            .Prepend(Target(entry.Message.LocalName, false, entry.Message.Options)));

    public override string Print(bool normalize = false) => new ProtoPrinter(normalize ? Pool() : null).Print(_file);

    public override string? Format(SchemaFormat? format) => format switch
    {
        SchemaFormat.Serialized => new DescriptorWriter(_file, Pool()).ToBase64(),
        SchemaFormat.IgnoreExtensions => new ProtoPrinter(omitsExtensions: true).Print(_file),
        _ => null,
    };

    public override IReadOnlyList<string> CheckReads(ParsedSchema writer, ComparisonOptions options) =>
        new ProtoComparison(options).Run(_file.Root, ((ParsedProtobuf)writer)._file.Root);

    /// <summary>Returns the indexes of a message, named with or without the package. Null means the first.</summary>
    public int[] PathOf(string? name) => FindPath(message => name is null || message.FullName == "." + name)
        ?? FindPath(message => message.LocalName == name)
        ?? throw new FormatException($"the schema has no message {name}");

    /// <summary>Returns all indexes with which a record can name a message. Empty if the schema lacks it.</summary>
    /// <remarks>Some serializers reverse the indexes, or take them from the generated class, which also counts the
    /// entries of maps. Such indexes are included unless they could mean another message.</remarks>
    /// <param name="ownPath">The indexes in the file of the generated class.</param>
    public int[][] PathsOf(string fullName, int[] ownPath)
    {
        if (FindPath(message => message.FullName == "." + fullName) is not { } stored)
        {
            return [];
        }

        int[][] others = [Reversed(stored), ownPath, Reversed(ownPath)];
        return [stored, .. others.Where(path => !IsOther(path) && !IsOther(Reversed(path)))];

        static int[] Reversed(int[] path) => [.. Enumerable.Reverse(path)];

        bool IsOther(int[] path) =>
            !path.SequenceEqual(stored) && Find(path) is { Kind: BlockKind.Message, IsMapEntry: false };
    }

    public ProtoBlock MessageAt(int[] path) =>
        Meant(path) ?? throw new FormatException($"the schema has no message at index {string.Join('.', path)}");

    /// <remarks>The indexes can have each of the meanings of <see cref="PathsOf"/> and <see cref="FindBesideMaps"/>.
    /// </remarks>
    public override PayloadType TypeAt(int[] messagePath) => _payloads.GetOrAdd(string.Join('.', messagePath), _ =>
    {
        int[] reversed = [.. Enumerable.Reverse(messagePath)];
        ProtoBlock?[] found =
        [
            Meant(messagePath), Find(messagePath), FindInClass(messagePath), FindBesideMaps(messagePath),
            Find(reversed), FindInClass(reversed),
        ];
        return new(found.OfType<ProtoBlock>().Distinct().ToArray() is [_, ..] all ? all : [MessageAt(messagePath)]);
    });

    protected override void ReadPayload(
        ReadOnlySpan<byte> payload, MessageForm form, JsonOutput output, WorkLimit limit) =>
        new ProtoDecoder(_pool, output, limit, form.HasDefaults, form.HasDates).Read(MessageAt(form.Path), payload);

    protected override void WritePayload(
        JsonElement value, MessageForm form, IBufferWriter<byte> output, WorkLimit limit) =>
        new ProtoEncoder(_pool, limit, form.HasDefaults).Write(MessageAt(form.Path), value, output);

    /// <summary>Returns the pool with the limit for a new operation.</summary>
    private ProtoPool Pool()
    {
        _pool.Limit = new WorkLimit(WorkLimit.RequestSteps);
        return _pool;
    }

    private ProtoBlock? Find(int[] path) =>
        path.Aggregate((ProtoBlock?)_file.Root, (scope, index) => scope?.Messages.ElementAtOrDefault(index));

    /// <summary>Finds a message by the indexes of its generated class, which count the entries of maps first.</summary>
    private ProtoBlock? FindInClass(int[] path) => path.Aggregate((ProtoBlock?)_file.Root, (scope, index) =>
        scope?.Messages.ElementAtOrDefault(index - scope.Fields.Count(member => member.MapKey is not null)));

    /// <summary>Finds a message by the indexes of Confluent's serializer for JavaScript. It registers a descriptor,
    /// which declares a message for the entries of each map, but it does not count those messages.</summary>
    private ProtoBlock? FindBesideMaps(int[] path) => path.Aggregate((ProtoBlock?)_file.Root, (scope, index) =>
        scope?.Messages.Where(message => !message.IsMapEntry).ElementAtOrDefault(index));

    // The entry of a map is never a whole record. So if the indexes lead to one, their writer has not counted it.
    private ProtoBlock? Meant(int[] path) =>
        Find(path) is { IsMapEntry: false } message ? message : FindBesideMaps(path) ?? Find(path);

    private int[]? FindPath(Func<ProtoBlock, bool> isWanted) =>
        Walk(_file.Root, []).FirstOrDefault(one => isWanted(one.Message)).Path;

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
