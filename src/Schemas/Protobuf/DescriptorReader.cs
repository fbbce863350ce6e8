using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Converts one FileDescriptorProto to the text of a .proto file. Most clients register descriptors.</summary>
internal sealed class DescriptorReader
{
    private readonly ProtoFile _file = new();

    public static string ToText(string base64, IReadOnlyList<SchemaImport> imports, WorkLimit limit)
    {
        long start = limit.HeldBytes;
        limit.Hold(base64.Length);
        byte[] descriptor = Convert.FromBase64String(base64);
        ProtoPool pool = new(imports, limit);
        pool.Import(ProtoPool.MetaFile);

        // A file can define custom options as extensions, and use them itself. The first pass cannot decode those
        // options. So add its result to the pool, which links the extensions, and decode the descriptor again.
        string text = Pass(out bool definesOptions);
        if (definesOptions)
        {
            pool.Add(new ProtoParser(text, limit).Parse());
            text = Pass(out _);
        }

        limit.ReleaseTo(start);
        return text;

        string Pass(out bool defines)
        {
            long held = limit.HeldBytes;
            ProtoFile file = new DescriptorReader().Read(
                new DescriptorDecoder(limit).Read(pool.Type(DescriptorWriter.FileType, ""), [descriptor]));
            defines = file.Package == "google.protobuf" || HasExtensions(file.Root);
            string printed = limit.Charge(new ProtoPrinter().Print(file));
            limit.ReleaseTo(held);
            return printed;
        }
    }

    private static bool HasExtensions(ProtoBlock block) =>
        block.Kind == BlockKind.Extend || block.Blocks.Exists(HasExtensions);

    private static string NameOf(JsonMap json) => json.String("name") ?? "";

    private static List<ProtoOption> OptionsOf(JsonMap json) => [.. ProtoOptionValues.Split(json.Map("options") ?? [])];

    private static ProtoBlock Block(BlockKind kind, JsonMap json)
    {
        ProtoBlock block = new(kind, NameOf(json)) { Options = OptionsOf(json) };
        AddRanges(RangeKind.Reserved, "reserved_range");
        AddRanges(RangeKind.Extensions, "extension_range");
        block.Ranges.AddRange(json.Strings("reserved_name")
            .Select(name => (RangeKind.Reserved, new List<ProtoRange> { new(0, 0, name) })));
        block.Fields.AddRange(json.Maps("value").Select(value =>
            new ProtoField(null, "", NameOf(value), value.Int("number") ?? 0) { Options = OptionsOf(value) }));
        block.Methods.AddRange(json.Maps("method").Select(method => new ProtoMethod(
            NameOf(method), method.String("input_type") ?? "", method.Get("client_streaming") is true,
            method.String("output_type") ?? "", method.Get("server_streaming") is true, OptionsOf(method))));
        return block;

        void AddRanges(RangeKind rangeKind, string key)
        {
            foreach (JsonMap range in json.Maps(key))
            {
                (int first, int end) = (range.Int("start") ?? 0, range.Int("end") ?? 0);
                int last = end - DescriptorWriter.EndOffset(block);
                block.Ranges.Add((rangeKind, [new ProtoRange(first, last) { Options = OptionsOf(range) }]));
            }
        }
    }

    private ProtoFile Read(JsonMap json)
    {
        _file.Package = json.String("package") is { Length: > 0 } package ? package : null;
        _file.Edition = JsonText.ScalarText(json.Int("edition") + DescriptorWriter.EditionOffset);
        _file.Syntax = json.String("syntax") is { Length: > 0 } syntax && _file.Edition is null ? syntax : null;
        HashSet<object?> open = [.. json.List("public_dependency") ?? []];
        HashSet<object?> weak = [.. json.List("weak_dependency") ?? []];
        _file.Imports.AddRange(json.Strings("dependency").Select((path, index) => (KindOf(index), path)));
        _file.Root.Options.AddRange(OptionsOf(json));
        _file.Root.Blocks.AddRange(json.Maps("service").Select(service => Block(BlockKind.Service, service)));
        Fill(_file.Root, json);
        return json.Count > 0 ? _file : throw new FormatException("the text is no .proto file and no descriptor");

        ImportKind KindOf(int index) => index switch
        {
            _ when open.Contains(index) => ImportKind.Public,
            _ when weak.Contains(index) => ImportKind.Weak,
            _ => ImportKind.Plain,
        };
    }

    private void Fill(ProtoBlock scope, JsonMap json)
    {
        HashSet<string?> groupNames = [.. json.Maps("field").Concat(json.Maps("extension")).Select(GroupName)];
        Dictionary<string, ProtoBlock> groups = [];
        foreach (JsonMap nested in json.Maps(scope.Kind == BlockKind.File ? "message_type" : "nested_type"))
        {
            BlockKind kind = groupNames.Contains(NameOf(nested)) ? BlockKind.Group : BlockKind.Message;
            ProtoBlock message = Block(kind, nested);
            Fill(message, nested);
            scope.Blocks.Add(groups[message.Name] = message);
        }

        scope.Blocks.AddRange(json.Maps("enum_type").Select(type => Block(BlockKind.Enum, type)));
        List<ProtoBlock> oneofs = json.Maps("oneof_decl").ConvertAll(oneof => Block(BlockKind.Oneof, oneof));
        foreach (JsonMap field in json.Maps("field"))
        {
            ProtoBlock? oneof =
                field.Get("proto3_optional") is true ? null : oneofs.ElementAtOrDefault(field.Int("oneof_index") ?? -1);
            scope.Fields.Add(Field(field, oneof, groups));
            oneof?.Fields.Add(scope.Fields[^1]);
        }

        scope.Blocks.AddRange(oneofs.Where(oneof => oneof.Fields.Count > 0));
        foreach (var same in json.Maps("extension").GroupBy(field => field.String("extendee") ?? ""))
        {
            scope.Blocks.Add(new ProtoBlock(BlockKind.Extend, same.Key));
            scope.Blocks[^1].Fields.AddRange(same.Select(field => Field(field, null, groups)));
        }
    }

    private static string? GroupName(JsonMap field) =>
        field.Int("type") == (int)FieldKind.Group ? field.String("type_name")?.Split('.')[^1] : null;

    private ProtoField Field(JsonMap json, ProtoBlock? oneof, Dictionary<string, ProtoBlock> groups)
    {
        var kind = (FieldKind)(json.Int("type") ?? 0);
        string type = json.String("type_name") ?? (ProtoField.IsScalar(kind) ? kind.Lower() : "");
        var label = (FieldLabel)(json.Int("label") ?? 1);
        bool showsOptional = _file.IsProto2 || json.Get("proto3_optional") is true;
        List<ProtoOption> options = OptionsOf(json);
        if (json.String("default_value") is { } value)
        {
            options.Add(new ProtoOption("default", type switch
            {
                "string" => value,
                "bytes" => ProtoStrings.Unescape(value),
                _ => new BareWord(value),
            }));
        }

        // For a group, the canonical text leaves out a JSON name that equals the field's name.
        if (json.String("json_name") is { } name && !(kind == FieldKind.Group && name == NameOf(json)))
        {
            options.Add(new ProtoOption("json_name", name));
        }

        bool showsLabel = oneof is null && Enum.IsDefined(label) && (label != FieldLabel.Optional || showsOptional);
        return new ProtoField(showsLabel ? label : null, type, NameOf(json), json.Int("number") ?? 0)
        {
            Oneof = oneof,
            Options = options,
            Group = GroupName(json) is { } key && groups.Remove(key, out ProtoBlock? group) ? group : null,
        };
    }
}
