using System.CommandLine.Parsing;
using KRaftSharp.Cli.Subjects;
using KRaftSharp.Client.SchemaRegistry;

namespace KRaftSharp.Cli.Records.Produce.Options;

/// <summary>The text encoding of a record in an input line.</summary>
internal enum RecordEncoding
{
    String,
    Json,
    Hex,
    Msgpack,
    Avro,
    JsonSchema,
    Protobuf,
    Csv,
}

internal static class RecordEncodings
{
    /// <summary>The values of <c>--format</c>, in the order of <see cref="RecordEncoding"/>.</summary>
    public static readonly string[] Names =
        ["string", "json", "hex", "msgpack", "avro", "json-schema", "protobuf", "csv"];

    /// <summary>Returns the language of a format with a schema, or else null.</summary>
    public static SchemaType? Language(this RecordEncoding? format) =>
        format is { } known ? SchemaFiles.TypeOf(Names[(int)known]) : null;

    public static RecordEncoding Parse(ArgumentResult argument)
    {
        string text = argument.Tokens[0].Value;
        int index = Array.IndexOf(Names, text.ToLowerInvariant());
        if (index < 0)
        {
            argument.AddError($"--format must be one of {string.Join(", ", Names)}, not '{text}'{AdviceFor(text)}");
        }

        return (RecordEncoding)index;
    }

    private static string AdviceFor(string guess) => guess.ToLowerInvariant() switch
    {
        "tsv" => "; csv also reads a table with tabs",
        "jsonl" or "ndjson" => "; to send each line as a value, leave out --format",
        _ when Path.HasExtension(guess) => "; give a file with --file or -F",
        _ => "",
    };
}
