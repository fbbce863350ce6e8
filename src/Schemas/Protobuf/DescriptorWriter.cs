using System.Buffers;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Writes a linked file as a FileDescriptorProto.</summary>
internal sealed class DescriptorWriter(ProtoFile file, ProtoPool pool)
{
    public const string FileType = ".google.protobuf.FileDescriptorProto";
    public const int GroupType = 10;

    /// <summary>The difference between the year of an edition and its number in a descriptor.</summary>
    public const int EditionOffset = 1023;

    /// <summary>The labels, indexed by their number in a descriptor.</summary>
    public static readonly string?[] Labels = [null, "optional", "required", "repeated"];

    private const int MessageType = 11;
    private const int EnumType = 14;

    public string ToBase64()
    {
        pool.Import(ProtoPool.MetaFile);
        JsonMap json = Scope(file.Root).Set("name", "default").Set("package", file.Package)
            .SetList("dependency", file.Imports.Select(import => import.Path))
            .SetList("message_type", file.Root.Messages.Select(Message))
            .SetList("service", file.Root.All("service").Select(Service))
            .Set("syntax", file.Edition is null ? file.Syntax : "editions")
            .Set("edition", file.Edition is null ? null : ProtoLexer.IntegerOf(file.Edition) - EditionOffset);
        foreach (string modifier in (string[])["public", "weak"])
        {
            json.SetList(
                modifier + "_dependency",
                file.Imports.Index().Where(one => one.Item.Modifier == modifier).Select(one => (object)one.Index));
        }

        ArrayBufferWriter<byte> output = new();
        new ProtoEncoder(isForOptions: true).Write(pool.Type(FileType, ""), json, output);
        return Convert.ToBase64String(output.WrittenSpan);
    }

    // The end of a range is exclusive in a message and inclusive in an enum.
    private static IEnumerable<JsonMap> Ranges(ProtoBlock block, string keyword) =>
        from range in block.RangesOf(keyword)
        where range.Name is null
        select new JsonMap { ["start"] = range.First, ["end"] = range.Last + (block.Kind == "enum" ? 0 : 1) };

    private JsonMap Named(string name, IEnumerable<ProtoOption> options, ProtoBlock scope)
    {
        JsonMap values = [];
        foreach ((string key, object? value) in ProtoOptionValues.Merge(options))
        {
            values[key is ['(', .. var custom, ')'] ? pool.Extension(custom, scope.FullName)?.Key ?? key : key] = value;
        }

        values.Set("default", null).Set("json_name", null);
        return new JsonMap().Set("name", name).Set("options", values.Count > 0 ? values : null);
    }

    private JsonMap Scope(ProtoBlock block) => Named(block.Name, block.Options, block)
        .SetList("reserved_range", Ranges(block, "reserved")).SetList("extension_range", Ranges(block, "extensions"))
        .SetList("reserved_name", block.RangesOf("reserved").Select(range => range.Name).OfType<string>())
        .SetList("enum_type", block.All("enum").Select(type => Scope(type).SetList(
            "value", type.Fields.Select(value => Named(value.Name, value.Options, type).Set("number", value.Number)))))
        .SetList("extension", block.All("extend").SelectMany(extend =>
            extend.Fields.Select(field => Field(field, block).Set("extendee", extend.FullName))));

    private JsonMap Message(ProtoBlock message)
    {
        List<JsonMap> oneofs = [];
        List<JsonMap> fields = [];
        foreach (ProtoBlock oneof in message.All("oneof"))
        {
            fields.AddRange(oneof.Fields.Select(field => Field(field, message).Set("oneof_index", oneofs.Count)));
            oneofs.Add(Named(oneof.Name, oneof.Options, message));
        }

        foreach (ProtoField field in message.Fields.Where(field => field.Oneof is null))
        {
            fields.Add(Field(field, message));
            if (field.Label == "optional" && file.Syntax == "proto3")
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
        string? label = field switch
        {
            { IsRepeated: true } => "repeated",
            { Oneof: not null } => "optional",
            _ => field.Label,
        };
        int type = field.Target?.Kind switch
        {
            null => Array.IndexOf(ProtoField.Scalars, field.Type),
            "enum" => EnumType,
            _ => field.Group is null ? MessageType : GroupType,
        };
        return Named(field.Name, field.Options, scope).Set("number", field.Number)
            .Set("label", label is null ? null : Array.IndexOf(Labels, label)).Set("type", type)
            .Set("type_name", field.Target?.FullName).Set("default_value", field.Option("default"))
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
