using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>The types of a file and of its imports. Links each field to the type that it names.</summary>
internal sealed class ProtoPool
{
    public const string DescriptorFile = "google/protobuf/descriptor.proto";
    public const string MetaFile = "confluent/meta.proto";

    private static readonly Lazy<Dictionary<string, string>> BuiltIn = new(ReadBuiltInFiles);

    private readonly Dictionary<string, ProtoBlock> _types = [];
    private readonly Dictionary<string, ProtoField> _extensions = [];
    private readonly Dictionary<string, string> _sources = [];
    private readonly HashSet<string> _imported = [];
    private readonly WorkLimit _limit = new();

    public ProtoPool(IEnumerable<SchemaImport> imports)
    {
        foreach (SchemaImport import in imports)
        {
            _sources[import.Name] = import.Text;
        }
    }

    /// <summary>True for a file that a schema can import without a reference.</summary>
    public static bool IsBuiltIn(string path) => BuiltIn.Value.ContainsKey(path);

    /// <summary>Loads an imported file. A missing file is an error only when one of its types is used.</summary>
    public void Import(string path)
    {
        if (_imported.Add(path)
            && (_sources.GetValueOrDefault(path) ?? BuiltIn.Value.GetValueOrDefault(path)) is { } text)
        {
            Add(new ProtoParser(text).Parse());
        }
    }

    public void Add(ProtoFile file)
    {
        _limit.Step();
        file.Imports.ForEach(import => Import(import.Path));
        file.Root.FullName = file.Package is null ? "" : "." + file.Package;
        Declare(file.Root);
        Link(file.Root, packs: !file.IsProto2);
    }

    public ProtoBlock Type(string name, string scope) => Find(_types, name, scope)
        ?? throw new FormatException($"the type {name} is not defined, or its file is not among the references");

    public ProtoField? Extension(string name, string scope) => Find(_extensions, name, scope);

    private static Dictionary<string, string> ReadBuiltInFiles()
    {
        using StreamReader reader = new(typeof(ProtoPool).Assembly.GetManifestResourceStream("BuiltInFiles.txt")!);
        return reader.ReadToEnd().Split("\n# ").Skip(1).Select(part => part.Split('\n', 2)).ToDictionary(
            part => part[0].Trim(),
            part => $"syntax = \"proto{(part[0].Trim() == DescriptorFile ? 2 : 3)}\"; "
                + $"package {part[0][..part[0].LastIndexOf('/')].Replace('/', '.')}; {part[1]}");
    }

    /// <summary>Searches from the innermost scope outwards.</summary>
    private T? Find<T>(Dictionary<string, T> symbols, string name, string scope)
        where T : class
    {
        while (!name.StartsWith('.'))
        {
            if (symbols.TryGetValue(_limit.Charge($"{scope}.{name}"), out T? found) || scope.Length == 0)
            {
                return found;
            }

            scope = scope[..scope.LastIndexOf('.')];
        }

        return symbols.GetValueOrDefault(name);
    }

    private void Declare(ProtoBlock scope)
    {
        HashSet<string> names = [];
        foreach (ProtoBlock block in scope.Blocks.Where(block => block.Kind != BlockKind.Extend))
        {
            block.FullName = _limit.Charge($"{scope.FullName}.{block.Name}");
            block.LocalName = scope.Kind == BlockKind.File ? block.Name : $"{scope.LocalName}.{block.Name}";
            if (!names.Add(block.Name))
            {
                throw new FormatException($"{block.FullName[1..]} is defined twice");
            }

            if (block.Kind is BlockKind.Message or BlockKind.Group or BlockKind.Enum)
            {
                block.IsMapEntry = block is { Kind: BlockKind.Message, Fields: [{ Number: 1 }, { Number: 2 }] }
                    && block.Options.Exists(option => option is ("map_entry", BareWord("true")));
                _types[block.FullName] = block;
                Declare(block);
            }
        }
    }

    private void Link(ProtoBlock scope, bool packs)
    {
        scope.Fields.ForEach(field => Link(field, scope, scope.FullName, packs));
        foreach (ProtoBlock block in scope.Blocks.Where(one => one.Kind is not (BlockKind.Extend or BlockKind.Oneof)))
        {
            Link(block, packs);
        }

        foreach (ProtoBlock extend in scope.All(BlockKind.Extend))
        {
            ProtoBlock extended = Type(extend.Name, scope.FullName);
            extend.FullName = extended.FullName;
            foreach (ProtoField field in extend.Fields)
            {
                Link(field, extended, scope.FullName, packs);
                string name = _limit.Charge($"{scope.FullName}.{field.Name}");
                (field.Key, _extensions[name]) = ($"[{name[1..]}]", field);
            }
        }

        foreach (ProtoMethod method in scope.Methods)
        {
            Type(method.Input, scope.FullName);
            Type(method.Output, scope.FullName);
        }
    }

    private void Link(ProtoField field, ProtoBlock owner, string scope, bool packs)
    {
        field.Key = field.Name;
        owner.ByNumber[field.Number] = field;
        field.IsPacked = field.Option("packed") is { } packed ? packed == "true" : packs;
        if (field.MapKey is not { } key)
        {
            field.Target = field.Type.Length == 0 || ProtoField.ScalarOf(field.Type) is not null
                ? null
                : Type(field.Type, scope);
            return;
        }

        if (ProtoField.ScalarOf(key) is null or FieldKind.Float or FieldKind.Double or FieldKind.Bytes)
        {
            throw new FormatException($"the key of map {field.Name} must be an integer, bool or string");
        }

        string name = ProtoField.Capital(field.CamelName) + "Entry";
        field.Target = new ProtoBlock(BlockKind.Message, name)
        {
            FullName = _limit.Charge($"{scope}.{name}"),
            IsMapEntry = true,
            Options = [new ProtoOption("map_entry", new BareWord("true"))],
            Fields = { new ProtoField(null, key, "key", 1), new ProtoField(null, field.Type, "value", 2) },
        };
        Link(field.Target, packs);
    }
}
