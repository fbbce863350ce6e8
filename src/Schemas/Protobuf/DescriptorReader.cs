using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Converts one FileDescriptorProto to the text of a .proto file. Most clients register descriptors.</summary>
internal sealed class DescriptorReader
{
    private readonly ProtoFile _file = new();

    public static string ToText(byte[] descriptor, IReadOnlyList<SchemaImport> imports)
    {
        ProtoPool pool = new(imports);
        pool.Import(ProtoPool.MetaFile);

        // Custom options can be read only after the first pass has linked the extensions that define them.
        pool.Add(new ProtoParser(Pass()).Parse());
        return Pass();

        string Pass() => new ProtoPrinter().Print(new DescriptorReader().Read(
            new ProtoDecoder(isForOptions: true).Read(pool.Type(DescriptorWriter.FileType, ""), descriptor)));
    }

    private static string NameOf(JsonMap json) => json.String("name") ?? "";

    private static List<ProtoOption> OptionsOf(JsonMap json) => [.. ProtoOptionValues.Split(json.Map("options") ?? [])];

    private static ProtoBlock Block(string kind, JsonMap json)
    {
        ProtoBlock block = new(kind, NameOf(json)) { Options = OptionsOf(json) };
        AddRanges("reserved", "reserved_range");
        AddRanges("extensions", "extension_range");
        json.Strings("reserved_name").ForEach(name => block.Ranges.Add(("reserved", [new ProtoRange(0, 0, name)])));
        block.Fields.AddRange(json.Maps("value").Select(value =>
            new ProtoField(null, "", NameOf(value), value.Int("number") ?? 0) { Options = OptionsOf(value) }));
        block.Methods.AddRange(json.Maps("method").Select(method => new ProtoMethod(
            NameOf(method), method.String("input_type") ?? "", method.Get("client_streaming") is true,
            method.String("output_type") ?? "", method.Get("server_streaming") is true, OptionsOf(method))));
        return block;

        void AddRanges(string keyword, string key) => json.Maps(key).ForEach(range => block.Ranges.Add(
            (keyword, [new ProtoRange(range.Int("start") ?? 0, (range.Int("end") ?? 0) - (kind == "enum" ? 0 : 1))])));
    }

    private ProtoFile Read(JsonMap json)
    {
        _file.Package = json.String("package") is { Length: > 0 } package ? package : null;
        _file.Edition = JsonText.ScalarText(json.Int("edition") + DescriptorWriter.EditionOffset);
        _file.Syntax = json.String("syntax") is { Length: > 0 } syntax && _file.Edition is null ? syntax : null;
        HashSet<object?> open = [.. json.List("public_dependency") ?? []];
        HashSet<object?> weak = [.. json.List("weak_dependency") ?? []];
        _file.Imports.AddRange(json.Strings("dependency").Select((path, index) => index switch
        {
            _ when open.Contains(index) => ("public", path),
            _ when weak.Contains(index) => ("weak", path),
            _ => ("", path),
        }));
        _file.Root.Options.AddRange(OptionsOf(json));
        _file.Root.Blocks.AddRange(json.Maps("service").Select(service => Block("service", service)));
        Fill(_file.Root, json);
        return json.Count > 0 ? _file : throw new FormatException("the text is no .proto file and no descriptor");
    }

    private void Fill(ProtoBlock scope, JsonMap json)
    {
        HashSet<string?> groupNames = [.. json.Maps("field").Concat(json.Maps("extension")).Select(GroupName)];
        Dictionary<string, ProtoBlock> groups = [];
        foreach (JsonMap nested in json.Maps(scope.Kind == "file" ? "message_type" : "nested_type"))
        {
            ProtoBlock message = Block(groupNames.Contains(NameOf(nested)) ? "group" : "message", nested);
            Fill(message, nested);
            scope.Blocks.Add(groups[message.Name] = message);
        }

        scope.Blocks.AddRange(json.Maps("enum_type").Select(type => Block("enum", type)));
        List<ProtoBlock> oneofs = json.Maps("oneof_decl").ConvertAll(oneof => Block("oneof", oneof));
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
            scope.Blocks.Add(new ProtoBlock("extend", same.Key));
            scope.Blocks[^1].Fields.AddRange(same.Select(field => Field(field, null, groups)));
        }
    }

    private static string? GroupName(JsonMap field) =>
        field.Int("type") == DescriptorWriter.GroupType ? field.String("type_name")?.Split('.')[^1] : null;

    private ProtoField Field(JsonMap json, ProtoBlock? oneof, Dictionary<string, ProtoBlock> groups)
    {
        string type = json.String("type_name") ?? ProtoField.Scalars.ElementAtOrDefault(json.Int("type") ?? 0) ?? "";
        string? label = DescriptorWriter.Labels.ElementAtOrDefault(json.Int("label") ?? 1);
        bool showsOptional = _file is { Syntax: not "proto3", Edition: null } || json.Get("proto3_optional") is true;
        List<ProtoOption> options = OptionsOf(json);
        if (json.String("default_value") is { } value)
        {
            options.Add(new ProtoOption("default", type is "string" or "bytes" ? value : new BareWord(value)));
        }

        if (json.String("json_name") is { } name)
        {
            options.Add(new ProtoOption("json_name", name));
        }

        label = oneof is not null || (label == "optional" && !showsOptional) ? null : label;
        return new ProtoField(label, type, NameOf(json), json.Int("number") ?? 0)
        {
            Oneof = oneof,
            Options = options,
            Group = GroupName(json) is { } key && groups.Remove(key, out ProtoBlock? group) ? group : null,
        };
    }
}
