using KRaftSharp.Schemas.Avro;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Json;
using KRaftSharp.Schemas.Protobuf;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas;

internal enum SchemaLanguage
{
    Json,
    Protobuf,
    Avro,
}

/// <summary>The entry point to the three schema languages.</summary>
internal static class SchemaLanguages
{
    /// <summary>The limit for a schema and all its imports together, in characters.</summary>
    public const int MaxLength = 8 * 1024 * 1024;
    public const int MaxImports = 1000;

    /// <param name="type">The name of the language, as requests and records spell it.</param>
    /// <param name="imports">All direct and indirect references, each after those that it uses.</param>
    /// <param name="isStrict">False accepts invalid Avro names and defaults, as in old stored schemas.</param>
    /// <param name="limit">It holds the memory of the result afterwards. Default: the steps of a request.</param>
    /// <exception cref="FormatException">The schema is invalid or beyond a limit.</exception>
    public static ParsedSchema Parse(
        string type, string text, IReadOnlyList<SchemaImport> imports, bool isStrict, WorkLimit? limit = null)
    {
        if (text.Length + imports.Sum(import => (long)import.Text.Length) > MaxLength)
        {
            throw new FormatException($"the schema and its references have more than {MaxLength} characters");
        }

        limit ??= new WorkLimit(WorkLimit.RequestSteps);
        return EnumNames.FromUpper<SchemaLanguage>(type) switch
        {
            SchemaLanguage.Avro => new ParsedAvro(text, imports, isStrict, limit),
            SchemaLanguage.Json => new ParsedJsonSchema(text, imports, limit),
            SchemaLanguage.Protobuf => new ParsedProtobuf(text, imports, limit),
            _ => throw new FormatException($"Invalid schema type {type}"),
        };
    }
}
