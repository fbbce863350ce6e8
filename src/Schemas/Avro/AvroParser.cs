using System.Globalization;
using System.Text;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Avro;

/// <summary>Parses Avro schemas that share one set of names, by the rules of Apache Avro 1.12 for Java.</summary>
internal sealed class AvroParser(WorkLimit limit)
{
    /// <summary>The type name "error", which Avro accepts as another kind of record.</summary>
    public const string ErrorRecord = "error";

    private const int StepsPerType = 6;
    private const int BytesPerType = 600;

    private static readonly string[] TypeKeys =
        ["type", "name", "namespace", "doc", "fields", "items", "values", "size", "symbols", "aliases"];

    private static readonly string[] FieldKeys = ["name", "type", "doc", "default", "order", "aliases"];

    private readonly OrderedDictionary<string, AvroType> _named = [];
    private readonly HashSet<AvroType> _complete = [];
    private bool _isStrict;
    private bool _isImport;

    /// <summary>The named types that are not imported.</summary>
    public IEnumerable<AvroType> OwnTypes => _named.Values.Where(type => !type.IsImported);

    public bool HasLogicalTypes { get; private set; }

    public AvroType Parse(string text, IReadOnlyList<SchemaImport> imports, bool isStrict)
    {
        _isImport = true;
        foreach (string imported in imports.Select(import => import.Text).Distinct())
        {
            ReadText(imported).IsReferenced = true;
        }

        (_isImport, _isStrict) = (false, isStrict);
        AvroType root = ReadText(text);
        if (_named.Values.FirstOrDefault(type => type.IsUndefined) is { } undefined)
        {
            throw new FormatException($"the type {undefined.BranchName} is not defined and not among the references");
        }

        if (isStrict && new AvroDefaults(limit, checksSymbols: false).FindInvalid(OwnTypes) is { } field)
        {
            throw new FormatException(
                $"the default of field {field.Name} is {JsonText.Describe(field.Default)}, which is not of type "
                + field.Type.BranchName);
        }

        return root;
    }

    private static AvroKind? PrimitiveOf(string name) =>
        EnumNames.FromLower<AvroKind>(name) is <= AvroKind.String and var kind ? kind : null;

    private static JsonMap Others(JsonMap json, string[] known) => new(json.Where(entry => !known.Contains(entry.Key)));

    private static FormatException Missing(string key) => new($"'{key}' is missing or has the wrong type");

    private static string Required(JsonMap json, string key) => json.Get(key) as string ?? throw Missing(key);

    private static void CheckDistinct(IEnumerable<string> names, string place)
    {
        HashSet<string> seen = [];
        if (names.FirstOrDefault(name => !seen.Add(name)) is { } duplicate)
        {
            throw new FormatException($"{duplicate} occurs twice in {place}");
        }
    }

    private AvroType ReadText(string text) =>
        Read(limit.ParseJson(Encoding.UTF8.GetBytes(text), number => JsonNumber.Of(number.Value)), "");

    /// <summary>Charges the work limit for a full name, which holds its own copy of the namespace. Returns the
    /// namespace.</summary>
    private string ChargeName(string space)
    {
        limit.Hold(sizeof(char) * (long)limit.Charge(space).Length);
        return space;
    }

    private AvroType Read(object? json, string space)
    {
        limit.Step(StepsPerType);
        limit.Hold(BytesPerType);
        ChargeName(space);
        return json switch
        {
            string name when PrimitiveOf(name) is { } kind => new AvroType { Kind = kind },
            string name => Find(name, space),
            List<object?> branches => ReadUnion(branches, space),
            JsonMap map => ReadObject(map, space),
            _ => throw new FormatException($"{JsonText.Describe(json)} is not an Avro type"),
        };
    }

    private AvroType ReadUnion(List<object?> json, string space)
    {
        List<AvroType> branches = json.ConvertAll(branch => branch is List<object?>
            ? throw new FormatException("a union must not contain a union")
            : Read(branch, space));
        CheckDistinct(branches.Select(branch => branch.BranchName), "a union");
        return new AvroType { Kind = AvroKind.Union, Children = branches };
    }

    private AvroType ReadObject(JsonMap json, string space)
    {
        string word = Required(json, "type");
        switch (word == ErrorRecord ? AvroKind.Record : EnumNames.FromLower<AvroKind>(word))
        {
            case null or AvroKind.Union:
                return Find(word, space);
            case (AvroKind.Record or AvroKind.Enum or AvroKind.Fixed) and AvroKind kind:
                return Define(json, kind, space);
            case (AvroKind.Array or AvroKind.Map) and AvroKind kind:
                string key = AvroType.ElementKeyOf(kind);
                AvroType element = Read(json.Get(key) ?? throw Missing(key), space);
                return new AvroType { Kind = kind, Children = [element], Properties = Others(json, TypeKeys) };
            case AvroKind kind:
                AvroType primitive = new() { Kind = kind, Properties = Others(json, TypeKeys) };
                primitive.Logical = AvroLogicalType.Of(primitive);
                HasLogicalTypes |= primitive.Logical is not null;
                return primitive;
        }
    }

    private AvroType Find(string name, string space)
    {
        AvroName full = AvroName.Of(name, space);
        return !_named.ContainsKey(full.Full) && _named.TryGetValue(name, out AvroType? type) ? type : Declare(full);
    }

    private AvroType Declare(AvroName name) =>
        _named.TryGetValue(name.Full, out AvroType? type) ? type : _named[name.Full] = new AvroType { Name = name };

    private AvroType Define(JsonMap json, AvroKind kind, string space)
    {
        AvroName name = AvroName.Of(Required(json, "name"), json.Get("namespace") as string ?? space);
        Array.ForEach(name.Full.Split('.'), CheckName);
        AvroType type = Declare(name);
        if (type.IsImported && _isImport)
        {
            return type; // two references may embed the same type
        }

        if (type.IsUndefined && PrimitiveOf(name.Full) is null)
        {
            _complete.Add(ReadDefinition(json, kind, type));
            return type;
        }

        // Tools that generate schemas repeat the definition of a type at each use. So accept a second definition if it
        // equals the first.
        return _complete.Contains(type) && type.IsDefinedAs(ReadDefinition(json, kind, new AvroType { Name = name }))
            ? type
            : throw new FormatException($"the type {name.Full} is defined twice, in different ways");
    }

    private AvroType ReadDefinition(JsonMap json, AvroKind kind, AvroType type)
    {
        string space = type.Name!.Space;
        (type.Kind, type.IsImported) = (kind, _isImport);
        type.IsError = json.Get("type") is ErrorRecord;
        type.Doc = json.Get("doc") as string;
        type.Aliases =
            [.. json.Strings("aliases").Select(alias => AvroName.Of(alias, ChargeName(space))).Distinct()];
        type.Properties = Others(json, TypeKeys);
        if (kind == AvroKind.Fixed)
        {
            type.Size = json.Get("size") is JsonNumber && json.Int("size") is >= 0 and int size
                ? size
                : throw Missing("size");
        }
        else if (kind == AvroKind.Enum)
        {
            ReadSymbols(json, type);
        }
        else
        {
            foreach (JsonMap entry in json.Get("fields") is null ? throw Missing("fields") : json.Maps("fields"))
            {
                AddField(entry, type);
            }
        }

        return type;
    }

    private void ReadSymbols(JsonMap json, AvroType type)
    {
        type.Symbols = json.Get("symbols") is null ? throw Missing("symbols") : json.Strings("symbols");
        type.Symbols.ForEach(CheckName);
        CheckDistinct(type.Symbols, type.BranchName);
        type.Properties.Remove("default");
        type.DefaultSymbol = json.Get("default") as string;
        if (type.DefaultSymbol is { } symbol && !type.Symbols.Contains(symbol))
        {
            throw new FormatException($"the default {symbol} is not a symbol of {type.BranchName}");
        }
    }

    private void AddField(JsonMap json, AvroType record)
    {
        string name = Required(json, "name");
        CheckName(name);
        AvroType type = Read(json.Get("type") ?? throw Missing("type"), record.Name!.Space);
        bool hasDefault = json.TryGetValue("default", out object? value);
        if (value is string text && type.IsReal)
        {
            value = JsonNumber.Of(double.Parse(text, CultureInfo.InvariantCulture));
        }

        string? word = json.String("order")?.ToLowerInvariant();
        FieldOrder order = word is null
            ? FieldOrder.Ascending
            : EnumNames.FromLower<FieldOrder>(word)
                ?? throw new FormatException($"field {name} has the unknown order {word}");
        AvroField field = new(
            name, type, json.Get("doc") as string, hasDefault, value, order, [.. json.Strings("aliases").Distinct()],
            Others(json, FieldKeys));
        if (!record.Fields.TryAdd(name, field))
        {
            throw new FormatException($"field {name} occurs twice in {record.BranchName}");
        }
    }

    private void CheckName(string name)
    {
        if (_isStrict && (name.Length == 0 || char.IsDigit(name[0])
            || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_')))
        {
            throw new FormatException(
                $"'{name}' is not a valid name: use ASCII letters, digits and _, and no leading digit, or set "
                + "validateNewSchemas to false in the subject's config");
        }
    }
}
