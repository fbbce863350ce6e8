using System.Text.Unicode;
using KRaftSharp.Cli.Input;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Protobuf;
using KRaftSharp.Schemas.Tables;

namespace KRaftSharp.Cli.Records.Produce.Encoders;

/// <summary>The schema by which <c>produce</c> encodes values.</summary>
/// <param name="id">Its id in the registry. Any id serves for the checks before <see cref="RegisterAsync"/>.</param>
/// <param name="message">The name of a Protobuf message; null for the first.</param>
internal sealed class ValueSchema(ParsedSchema parsed, int id, string? message)
{
    private byte[] _prefix = SchemaCodec.PrefixOf(parsed, id, message);

    /// <summary>False for plain JSON that a JSON Schema only describes.</summary>
    public bool HasId { get; init; } = true;

    /// <summary>Registers a new schema, and returns its id. Null for a schema from the registry.</summary>
    public Func<Task<int>>? Registration { get; init; }

    public FieldType Fields => FieldType.Of(parsed, message);

    public async Task RegisterAsync()
    {
        if (Registration is not null)
        {
            _prefix = SchemaCodec.PrefixOf(parsed, await Registration(), message);
        }
    }

    /// <exception cref="FormatException">The JSON does not fit the schema.</exception>
    public ReadOnlyMemory<byte> Encode(ReadOnlyMemory<byte> json)
    {
        if (!Utf8.IsValid(json.Span))
        {
            throw new FormatException($"the text is not valid UTF-8; {TextFile.EncodingHint}");
        }

        try
        {
            byte[] bytes = SchemaCodec.Encode(parsed, json, _prefix, [], isKey: false, checksUnits: true);
            return bytes.AsMemory(HasId ? 0 : _prefix.Length);
        }
        catch (FormatException error) when (message is null && parsed is ParsedProtobuf { MessageNames: [_, _, ..] })
        {
            string[] names = ((ParsedProtobuf)parsed).MessageNames;
            throw new FormatException($"{error.Message}; {names[0]} is the schema's first message; choose another "
                + $"with --message {Array.Find(names, name => Fits(json, name)) ?? string.Join(" or ", names[1..])}",
                error);
        }
    }

    private bool Fits(ReadOnlyMemory<byte> json, string other)
    {
        try
        {
            SchemaCodec.Encode(parsed, json, SchemaCodec.PrefixOf(parsed, id, other), [], isKey: false);
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    }
}
