using System.CommandLine;
using System.Globalization;
using KRaftSharp.Cli.Input;
using KRaftSharp.Client.SchemaRegistry;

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

    public static SchemaDefinition Read(string path, SchemaType? type, string[]? references)
    {
        type ??= Path.GetExtension(path).ToLowerInvariant() switch
        {
            ".avsc" or ".avro" => SchemaType.Avro,
            ".json" => SchemaType.Json,
            ".proto" => SchemaType.Protobuf,
            _ => throw new ArgumentException($"{path} does not end in .avsc, .json or .proto; use --format"),
        };
        string text = TextFile.Read(path);
        return string.IsNullOrWhiteSpace(text)
            ? throw new ArgumentException($"{path} is empty")
            : new(type.Value, text) { References = Array.ConvertAll(references ?? [], ParseReference) };
    }

    private static SchemaReference ParseReference(string text) => text.Split('=', 2) switch
    {
        [var name, var target] when target.LastIndexOf('@') is > 0 and int at
            && int.TryParse(target.AsSpan(at + 1), CultureInfo.InvariantCulture, out int version) =>
            new(name, target[..at], version),
        [var name, var target] => new(name, target, -1),
        _ => throw new ArgumentException($"--reference {text}: expected NAME=SUBJECT[@VERSION]"),
    };
}
