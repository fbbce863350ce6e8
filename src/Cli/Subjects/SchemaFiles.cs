using System.CommandLine;
using System.Globalization;
using System.Text;
using KRaftSharp.Cli.Input;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Cli.Subjects;

/// <summary>Reads schemas from files.</summary>
internal static class SchemaFiles
{
    /// <summary>The names of the languages, in the order of <see cref="SchemaType"/>.</summary>
    public static readonly string[] Formats = ["avro", "json-schema", "protobuf"];

    public static SchemaType? TypeOf(string? format) =>
        Array.IndexOf(Formats, format?.ToLowerInvariant()) is >= 0 and int index ? (SchemaType)index : null;

    public static Option<string[]> ReferenceOption() => new("--reference")
    {
        Description = "A schema that this one uses (default version: the latest); repeatable",
        HelpName = "NAME=SUBJECT[@VERSION]",
    };

    /// <summary>Reads a bare schema, or takes it out of the JSON in which a registry or <c>schemas show</c> has saved
    /// it.</summary>
    /// <param name="type">The language that the user has named, or null.</param>
    /// <exception cref="ArgumentException">The file holds no schema of that language.</exception>
    public static SchemaDefinition Read(string path, SchemaType? type, string[]? references)
    {
        string text = TextFile.Read(path);
        Usage.RejectIf(string.IsNullOrWhiteSpace(text), $"{path} is empty");
        SchemaDefinition schema = ObjectOf(text) is { } saved && saved.Get("schema") is string
            && !JsonSchemaSigns.HasKeyword(saved)
                ? Unwrap(path, saved, type)
                : new(type ?? TypeByName(path), text);
        if (ObjectOf(schema.Text) is { } json && FindMistake(json, schema.Type) is { } mistake)
        {
            throw new ArgumentException($"{path} {mistake}");
        }

        SchemaReference[] given = Array.ConvertAll(references ?? [], ParseReference);
        return schema with { References = [.. given, .. schema.References.ExceptBy(given.Select(NameOf), NameOf)] };

        static string NameOf(SchemaReference reference) => reference.Name;
    }

    private static SchemaType TypeByName(string path) => Path.GetExtension(path).ToLowerInvariant() switch
    {
        ".avsc" or ".avro" => SchemaType.Avro,
        ".json" => SchemaType.Json,
        ".proto" => SchemaType.Protobuf,
        _ => throw new ArgumentException($"{path} does not end in .avsc, .json or .proto; use --format"),
    };

    /// <summary>Returns null for any other text. The parser of the schema's language reports its errors.</summary>
    private static JsonMap? ObjectOf(string text)
    {
        try
        {
            return JsonText.Parse(Encoding.UTF8.GetBytes(text)) as JsonMap;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static SchemaDefinition Unwrap(string path, JsonMap saved, SchemaType? wanted)
    {
        string? name = saved.String("schemaType") ?? saved.String("format");
        SchemaType type = name?.ToUpperInvariant() switch
        {
            null => wanted ?? SchemaType.Avro, // the registry's API leaves out the type of Avro
            "JSON" => SchemaType.Json,
            _ => TypeOf(name) ?? throw new ArgumentException($"{path} has the unknown schema type '{name}'"),
        };
        Usage.RejectIf(type != (wanted ?? type), $"{path} needs --format {Formats[(int)type]}");
        return new(type, saved.String("schema")!)
        {
            References = [.. (saved.List("references") ?? []).Select(Read)],
            RuleSet = Part("ruleSet") ?? Part("rule_set"),
            Metadata = Part("metadata"),
        };

        // The registry's API has these parts as objects, and 'schemas show' as strings that contain JSON.
        JsonMap? Part(string key) => saved.Get(key) is string text
            ? ObjectOf(text) ?? throw new ArgumentException($"{path} has no JSON object in \"{key}\"")
            : saved.Map(key);

        SchemaReference Read(object? reference) => reference switch
        {
            string text => ParseReference(text),
            JsonMap one when one.String("name") is { } import && one.String("subject") is { } subject =>
                new(import, subject, one.Int("version") ?? -1),
            _ => throw new ArgumentException($"{path} has a reference without a name or a subject"),
        };
    }

    private static string? FindMistake(JsonMap json, SchemaType type) => (type, json.Get("type")) switch
    {
        (not SchemaType.Avro, "record" or "enum" or "fixed") => "has an Avro schema; use --format avro",
        (not SchemaType.Json, "object") => "has a JSON Schema; use --format json-schema",
        (SchemaType.Json, _) when JsonSchemaSigns.FindDataMember(json) is { } member =>
            $"looks like data, not like a JSON Schema: it has the member '{TextFile.Excerpt(member)}', and no valid "
            + "\"type\" or \"properties\". If it is a schema, add \"$schema\" to it",
        _ => null,
    };

    private static SchemaReference ParseReference(string text) => text.Split('=', 2) switch
    {
        [var name, var target] when target.LastIndexOf('@') is > 0 and int at
            && int.TryParse(target.AsSpan(at + 1), CultureInfo.InvariantCulture, out int version) =>
            new(name, target[..at], version),
        [var name, var target] => new(name, target, -1),
        _ => throw new ArgumentException($"--reference {text}: expected NAME=SUBJECT[@VERSION]"),
    };
}
