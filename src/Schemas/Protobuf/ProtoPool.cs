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
    private readonly OrderedDictionary<string, string> _sources = [];
    private readonly HashSet<string> _imported = [];

    // The texts of the loaded files. The text identifies a file, because references can give it several names.
    private readonly HashSet<string> _loaded = [];

    public ProtoPool(IEnumerable<SchemaImport> imports, WorkLimit limit)
    {
        Limit = limit;
        foreach (SchemaImport import in imports)
        {
            _sources[import.Name] = import.Text;
        }
    }

    /// <summary>The limit of the operation that uses the pool now.</summary>
    public WorkLimit Limit { get; set; }

    /// <summary>The length of the longest full name.</summary>
    public int MaxNameLength { get; private set; }

    /// <summary>True for a file that a schema can import without a reference.</summary>
    public static bool IsBuiltIn(string path) => BuiltIn.Value.ContainsKey(path);

    /// <summary>Loads an imported file. A missing file is an error only when one of its types is used.</summary>
    public void Import(string path)
    {
        if (_imported.Add(path)
            && (_sources.GetValueOrDefault(path) ?? BuiltIn.Value.GetValueOrDefault(path)) is { } text
            && _loaded.Add(text))
        {
            Load(new ProtoParser(text, Limit).Parse());
        }
    }

    /// <summary>Loads a file. As in Confluent's registry, it sees the types of all references, whatever their names.
    /// </summary>
    public void Add(ProtoFile file)
    {
        foreach (string text in _sources.Values.Where(_loaded.Add))
        {
            if (TryParse(text) is { } referenced)
            {
                Load(referenced);
            }
            else
            {
                _loaded.Remove(text); // an import of its name then reports the error
            }
        }

        Load(file);
    }

    public ProtoBlock Type(string name, string scope) => Find(_types, name, scope)
        ?? throw new FormatException($"the type {name} is not defined, or its file is not among the references");

    /// <summary>Returns the message with a full name, or null. Thread-safe.</summary>
    public ProtoBlock? Message(string fullName) =>
        _types.GetValueOrDefault(fullName) is { Kind: not BlockKind.Enum } message ? message : null;

    /// <summary>Finds the message that the type URL of an Any names.</summary>
    public ProtoBlock? MessageOfUrl(string url) => Message("." + url[(url.LastIndexOf('/') + 1)..]);

    /// <summary>Gives a custom option the full name of its extension. Returns null if there is none.</summary>
    public ProtoOption? Resolve(ProtoOption option, string scope)
    {
        if (option.Name is not ['(', .. var rest] || rest.Split(')', 2) is not [var name, var path])
        {
            return option;
        }

        return Find(_extensions, name, scope) is { } extension
            ? option with { Name = $"({extension.Key[1..^1]}){path}" }
            : null;
    }

    private static Dictionary<string, string> ReadBuiltInFiles()
    {
        using StreamReader reader = new(typeof(ProtoPool).Assembly.GetManifestResourceStream("BuiltInFiles.txt")!);
        return reader.ReadToEnd().Split("\n# ").Skip(1).Select(part => part.Split('\n', 2)).ToDictionary(
            part => part[0].Trim(),
            part => $"syntax = \"proto{(part[0].Trim() == DescriptorFile ? 2 : 3)}\"; "
                + $"package {part[0][..part[0].LastIndexOf('/')].Replace('/', '.')}; {part[1]}");
    }

    private ProtoFile? TryParse(string text)
    {
        try
        {
            return new ProtoParser(text, Limit).Parse();
        }
        catch (FormatException error) when (error is not LimitException)
        {
            return null;
        }
    }

    private void Load(ProtoFile file)
    {
        Limit.Step();
        file.Imports.ForEach(import => Import(import.Path));
        file.Root.FullName = file.Package is null ? "" : "." + file.Package;
        Declare(file.Root);
        Link(file.Root, ProtoFeatures.Of(file));
    }

    /// <summary>Searches from the innermost scope outwards.</summary>
    private T? Find<T>(Dictionary<string, T> symbols, string name, string scope)
        where T : class
    {
        while (!name.StartsWith('.'))
        {
            if (symbols.TryGetValue(Limit.Charge($"{scope}.{name}"), out T? found) || scope.Length == 0)
            {
                return found;
            }

            scope = scope[..scope.LastIndexOf('.')];
        }

        return symbols.GetValueOrDefault(name);
    }

    private string Join(string scope, string name)
    {
        int length = scope.Length + 1 + name.Length;
        MaxNameLength = Math.Max(MaxNameLength, length);
        Limit.Scan(length);
        Limit.Hold(2L * length);
        return $"{scope}.{name}";
    }

    private void Declare(ProtoBlock scope)
    {
        HashSet<string> names = [];
        foreach (ProtoBlock block in scope.Blocks.Where(block => block.Kind != BlockKind.Extend))
        {
            block.FullName = Join(scope.FullName, block.Name);
            block.LocalName = scope.Kind == BlockKind.File ? block.Name : Join(scope.LocalName, block.Name);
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

    private void Link(ProtoBlock scope, ProtoFeatures features)
    {
        features = features.With(scope.Options);
        scope.IsClosed = scope.Kind == BlockKind.Enum && features.IsClosed;
        scope.Fields.ForEach(field => Link(field, scope, scope.FullName, features));
        foreach (ProtoBlock block in scope.Blocks.Where(one => one.Kind is not (BlockKind.Extend or BlockKind.Oneof)))
        {
            Link(block, features);
        }

        foreach (ProtoBlock extend in scope.All(BlockKind.Extend))
        {
            ProtoBlock extended = Type(extend.Name, scope.FullName);
            extend.FullName = extended.FullName;
            foreach (ProtoField field in extend.Fields)
            {
                Link(field, extended, scope.FullName, features);
                string name = Join(scope.FullName, field.Name);
                Limit.Hold(2L * name.Length);
                (field.Key, _extensions[name]) = ($"[{name[1..]}]", field);
            }
        }

        foreach (ProtoMethod method in scope.Methods)
        {
            Type(method.Input, scope.FullName);
            Type(method.Output, scope.FullName);
        }
    }

    private void Link(ProtoField field, ProtoBlock owner, string scope, ProtoFeatures features)
    {
        field.Key = field.Name;
        owner.Attach(field);
        if (field.MapKey is { } key)
        {
            field.Target = Entry(field, key, scope);
            Link(field.Target, features);
        }
        else if (field.Type.Length > 0 && ProtoField.ScalarOf(field.Type) is null)
        {
            field.Target = Type(field.Type, scope);
        }

        features = features.With(field.Options);
        bool isOfMap = owner.IsMapEntry || field.Target is { IsMapEntry: true };
        field.Features = isOfMap ? features with { IsDelimited = false } : features;
    }

    private ProtoBlock Entry(ProtoField field, string key, string scope)
    {
        if (!ProtoField.IsMapKey(ProtoField.ScalarOf(key)))
        {
            throw new FormatException($"the key of map {field.Name} must be an integer, bool or string");
        }

        Limit.Hold(ProtoParser.BytesPerBlock + (2 * ProtoParser.BytesPerField));
        string name = ProtoField.Capital(field.CamelName) + "Entry";
        return new ProtoBlock(BlockKind.Message, name)
        {
            FullName = Join(scope, name),
            IsMapEntry = true,
            Options = [new ProtoOption("map_entry", new BareWord("true"))],
            Fields = { new ProtoField(null, key, "key", 1), new ProtoField(null, field.Type, "value", 2) },
        };
    }
}
