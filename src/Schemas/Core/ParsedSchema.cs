using System.Buffers;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Core;

/// <summary>A schema with its references resolved. Invalid input throws <see cref="FormatException"/>.</summary>
/// <remarks>Only encoding and decoding are thread-safe.</remarks>
internal abstract class ParsedSchema
{
    /// <summary>The full name of the record or first message, or the title of a JSON Schema.</summary>
    public abstract string? Name { get; }

    public abstract IEnumerable<string> TopLevelFields { get; }

    /// <summary>The records and fields that can carry tags.</summary>
    public abstract IEnumerable<TagTarget> TagTargets { get; }

    /// <summary>Returns the canonical text, which the registry stores and hashes.</summary>
    public abstract string Print(bool normalize = false);

    /// <summary>Returns the text in a format, or null if the language has no such format.</summary>
    public virtual string? Format(SchemaFormat? format) => null;

    /// <summary>Returns a text that all spellings of this schema share, or null if the spelling counts.</summary>
    public virtual string? Meaning() => null;

    /// <summary>Lists the reasons why this schema cannot read data of a schema in the same language.</summary>
    public abstract IReadOnlyList<string> CheckReads(ParsedSchema writer, ComparisonOptions options);

    /// <summary>Converts a payload to a JSON value.</summary>
    /// <param name="messagePath">The indexes of a Protobuf message. Other languages ignore them.</param>
    public abstract object? Decode(ReadOnlySpan<byte> payload, int[] messagePath);

    /// <summary>Validates a JSON value and converts it to a payload.</summary>
    public abstract void Encode(object? value, int[] messagePath, IBufferWriter<byte> output);
}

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
internal readonly record struct ComparisonOptions(bool IsForward, bool IsLenient)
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
