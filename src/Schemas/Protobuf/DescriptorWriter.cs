using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Writes a linked file as a FileDescriptorProto.</summary>
internal sealed class DescriptorWriter(ProtoFile file, ProtoPool pool)
{
    public const string FileType = ".google.protobuf.FileDescriptorProto";

    /// <summary>The difference between the year of an edition and its number in a descriptor.</summary>
    public const int EditionOffset = 1023;

    /// <summary>Returns the number to add to the last number of a range to get its end in a descriptor. That end is
    /// inclusive for an enum, and exclusive for a message.</summary>
    public static int EndOffset(ProtoBlock block) => block.Kind == BlockKind.Enum ? 0 : 1;

    public string ToBase64()
    {
        pool.Import(ProtoPool.MetaFile);
        JsonMap json = Scope(file.Root).Set("name", "default").Set("package", file.Package)
            .SetList("dependency", file.Imports.Select(import => import.Path))
            .SetList("message_type", file.Root.Messages.Select(Message))
            .SetList("service", file.Root.All(BlockKind.Service).Select(Service))
            .Set("syntax", file.Edition is null ? file.Syntax : "editions")
            .Set("edition", file.Edition is null ? null : ProtoLexer.IntegerOf(file.Edition) - EditionOffset)
            .SetList("public_dependency", IndexesOf(ImportKind.Public))
            .SetList("weak_dependency", IndexesOf(ImportKind.Weak));
        TagWriter output = new(pool.Limit);
        new DescriptorEncoder(output, pool.Limit).Write(pool.Type(FileType, ""), json);
        return Convert.ToBase64String(output.Written);
    }

    private static string? DefaultOf(ProtoField field) => field.Option("default") switch
    {
        { } bytes when field.Kind == FieldKind.Bytes => ProtoStrings.EscapeDefault(bytes),
        { } word when field.Kind != FieldKind.String && word != "-0" && ProtoLexer.IntegerOf(word) is { } integer =>
            JsonText.ScalarText(integer),
        var other => other,
    };

    private IEnumerable<JsonMap> Ranges(ProtoBlock block, RangeKind kind) =>
        from range in block.RangesOf(kind)
        where range.Name is null
        select Named(null, range.Options, block).Set("start", range.First).Set("end", range.Last + EndOffset(block));

    private IEnumerable<object> IndexesOf(ImportKind kind) =>
        from import in file.Imports.Index() where import.Item.Kind == kind select (object)import.Index;

    private JsonMap Named(string? name, IEnumerable<ProtoOption> options, ProtoBlock scope)
    {
        JsonMap values = new(ProtoOptionValues
            .Merge(options.Select(option => pool.Resolve(option, scope.FullName) ?? option))
            .Select(one => KeyValuePair.Create(one.Key is ['(', .. var key, ')'] ? $"[{key}]" : one.Key, one.Value)));
        values.Set("default", null).Set("json_name", null);
        return new JsonMap().Set("name", name).Set("options", values.Count > 0 ? values : null);
    }

    private JsonMap Scope(ProtoBlock block) => Named(block.Name, block.Options, block)
        .SetList("reserved_range", Ranges(block, RangeKind.Reserved))
        .SetList("extension_range", Ranges(block, RangeKind.Extensions))
        .SetList("reserved_name", block.RangesOf(RangeKind.Reserved).Select(range => range.Name).OfType<string>())
        .SetList("enum_type", block.All(BlockKind.Enum).Select(type => Scope(type).SetList(
            "value", type.Fields.Select(value => Named(value.Name, value.Options, type).Set("number", value.Number)))))
        .SetList("extension", block.All(BlockKind.Extend).SelectMany(extend =>
            extend.Fields.Select(field => Field(field, block).Set("extendee", extend.FullName))));

    private JsonMap Message(ProtoBlock message)
    {
        List<JsonMap> oneofs = [];
        List<JsonMap> fields = [];
        foreach (ProtoBlock oneof in message.All(BlockKind.Oneof))
        {
            fields.AddRange(oneof.Fields.Select(field => Field(field, message).Set("oneof_index", oneofs.Count)));
            oneofs.Add(Named(oneof.Name, oneof.Options, message));
        }

        foreach (ProtoField field in message.Fields.Where(field => field.Oneof is null))
        {
            fields.Add(Field(field, message));
            if (field.Label == FieldLabel.Optional && file.IsProto3)
            {
                fields[^1].Set("proto3_optional", true).Set("oneof_index", oneofs.Count);
                oneofs.Add(Named("_" + field.Name, [], message));
            }
        }

        return Scope(message).SetList("field", fields).SetList("oneof_decl", oneofs).SetList(
            "nested_type",
            message.Messages.Concat(from field in message.Fields where field.MapKey is not null select field.Target!)
                .Select(Message));
    }

    private JsonMap Field(ProtoField field, ProtoBlock scope)
    {
        FieldLabel? label = field switch
        {
            { IsRepeated: true } => FieldLabel.Repeated,
            { Oneof: not null } => FieldLabel.Optional,
            _ => field.Label,
        };
        return Named(field.Name, field.Options, scope).Set("number", field.Number)
            .Set("label", (int?)label).Set("type", (int?)field.Kind)
            .Set("type_name", field.Target?.FullName).Set("default_value", DefaultOf(field))
            .Set("json_name", field.Option("json_name"));
    }

    private JsonMap Service(ProtoBlock service) => Named(service.Name, service.Options, service).SetList(
        "method",
        service.Methods.Select(method => Named(method.Name, method.Options, service)
            .Set("input_type", pool.Type(method.Input, service.FullName).FullName)
            .Set("output_type", pool.Type(method.Output, service.FullName).FullName)
            .Set("client_streaming", method.StreamsInput ? true : null)
            .Set("server_streaming", method.StreamsOutput ? true : null)));
}
