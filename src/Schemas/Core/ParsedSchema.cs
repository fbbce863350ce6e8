using System.Buffers;
using System.Text.Json;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Core;

/// <summary>A schema with its references resolved. Invalid input throws <see cref="FormatException"/>.</summary>
/// <remarks>Only encoding, decoding and checking are thread-safe.</remarks>
internal abstract class ParsedSchema
{
    // The index of a JsonDocument needs 12 bytes for each token. It grows by doubling, so count twice that.
    private const int IndexBytesPerToken = 24;
    private const int MaxTextBytes = 256 * 1024 * 1024;

    /// <summary>The full name of the record or first message, or the title of a JSON Schema.</summary>
    public abstract string? Name { get; }

    public abstract IEnumerable<string> TopLevelFields { get; }

    /// <summary>The reason why the rules of the registered schema forbid to write a record with it, or null.</summary>
    public string? RefusalToWrite { get; set; }

    /// <summary>The records and fields that can carry tags.</summary>
    public abstract IEnumerable<TagTarget> TagTargets { get; }

    /// <summary>A clause for each part of the schema by which a validated topic refuses records that a serializer lets
    /// pass.</summary>
    public virtual IEnumerable<string> Caveats => [];

    /// <summary>Returns a clause on a mistake in the schema that Confluent's registry accepts, or null.</summary>
    public virtual string? FindFlaw(WorkLimit limit) => null;

    /// <summary>Returns the canonical text, which the registry stores and hashes.</summary>
    public abstract string Print(bool normalize = false);

    /// <summary>Returns the text in a format, or null if the language has no such format.</summary>
    public virtual string? Format(SchemaFormat? format) => null;

    /// <summary>Returns a text that is equal for all ways of writing this schema, so that the registry can recognize a
    /// schema that it has already. Returns null if the language has no such text.</summary>
    public virtual string? Meaning() => null;

    /// <summary>Lists the reasons why this schema cannot read data of a schema in the same language.</summary>
    public abstract IReadOnlyList<string> CheckReads(ParsedSchema writer, ComparisonOptions options);

    /// <summary>Returns the type that checks payloads. It lives as long as this schema.</summary>
    /// <param name="messagePath">The indexes of a Protobuf message. Other languages ignore them.</param>
    public abstract PayloadType TypeAt(int[] messagePath);

    /// <summary>Writes a payload as JSON.</summary>
    /// <param name="messagePath">The indexes of a Protobuf message. Other languages ignore them.</param>
    /// <param name="limit">Default: in proportion to the payload.</param>
    /// <param name="withDefaults">True to add the fields that Protobuf leaves out for their default values.</param>
    /// <param name="withDates">True to write Avro's dates as text, and Protobuf's well-known types in short form.
    /// </param>
    public void Decode(
        ReadOnlySpan<byte> payload, int[] messagePath, JsonOutput output, WorkLimit? limit = null,
        bool withDefaults = false, bool withDates = false) => ReadPayload(
            payload, new(messagePath, withDefaults, withDates), output,
            limit ?? new WorkLimit(WorkLimit.StepsFor(payload.Length)));

    /// <summary>Returns a payload as JSON text.</summary>
    public string Decode(ReadOnlySpan<byte> payload, int[] messagePath)
    {
        JsonOutput output = new(MaxTextBytes);
        Decode(payload, messagePath, output);
        return output.ToString();
    }

    /// <summary>Validates JSON in UTF-8 and converts it to a payload. After an error, the output may hold a part of the
    /// payload.</summary>
    /// <param name="limit">Default: in proportion to the text.</param>
    /// <param name="omitsDefaults">True to leave out the default values that Protobuf's libraries leave out.</param>
    /// <param name="checksUnits">True to refuse a number for an Avro timestamp that seems to be in another unit.
    /// </param>
    public void Encode(
        ReadOnlyMemory<byte> json, int[] messagePath, IBufferWriter<byte> output, WorkLimit? limit = null,
        bool omitsDefaults = false, bool checksUnits = false)
    {
        limit ??= new WorkLimit(WorkLimit.OperationSteps + WorkLimit.StepsFor(json.Length));
        long held = limit.HeldBytes;
        limit.Scan(json.Length);
        limit.Hold(json.Length + (IndexBytesPerToken * JsonInput.MaxTokens(json.Span)));
        using JsonDocument document = JsonInput.Open(json);
        WritePayload(document.RootElement, new(messagePath, !omitsDefaults, ChecksUnits: checksUnits), output, limit);
        limit.ReleaseTo(held);
    }

    protected abstract void ReadPayload(
        ReadOnlySpan<byte> payload, MessageForm form, JsonOutput output, WorkLimit limit);

    protected abstract void WritePayload(
        JsonElement value, MessageForm form, IBufferWriter<byte> output, WorkLimit limit);
}

/// <summary>The choices that only some languages have when a payload is converted.</summary>
/// <param name="Path">The indexes of a Protobuf message in its file.</param>
/// <param name="HasDefaults">True if the result spells out default values.</param>
/// <param name="HasDates">True if the JSON has dates and times as text.</param>
/// <param name="ChecksUnits">True to refuse a timestamp that seems to be in another unit than that of its type.</param>
internal readonly record struct MessageForm(
    int[] Path, bool HasDefaults, bool HasDates = false, bool ChecksUnits = false);

/// <summary>The other forms in which a client can ask for a schema.</summary>
internal enum SchemaFormat
{
    Resolved,
    Serialized,
    IgnoreExtensions,
}

/// <summary>The text of a referenced schema, with the name under which it is imported.</summary>
internal sealed record SchemaImport(string Name, string Text);

/// <param name="IsForward">True when the old schema is the reader.</param>
/// <param name="IsLenient">Allows adding and removing optional properties of a JSON Schema.</param>
/// <param name="Limit">Default: a limit for this comparison alone.</param>
internal readonly record struct ComparisonOptions(bool IsForward, bool IsLenient, WorkLimit? Limit = null)
{
    public string Reader => IsForward ? "old" : "new";

    public string Writer => IsForward ? "new" : "old";
}

/// <summary>A record or field with its tags.</summary>
internal sealed record TagTarget(string Path, bool IsField, List<string> Tags, Action<IEnumerable<string>> SetTags)
{
    private const string Key = "confluent:tags";

    public static TagTarget Of(string path, bool isField, JsonMap properties) =>
        new(path, isField, properties.Strings(Key), tags => properties.SetList(Key, tags));
}
