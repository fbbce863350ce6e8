using KRaftSharp.Registry;

namespace KRaftSharp.Operations.Search.Decoding;

/// <summary>The JSON that is shown in place of the bytes of a key or value.</summary>
/// <param name="Schema">Null for MessagePack.</param>
internal readonly record struct ShownJson(byte[] Json, DecodedRecord? Schema);

/// <summary>Decides what a search shows for the keys and values of a topic. The conditions and the response both ask
/// it, so that a hit always shows what has matched. Thread-safe.</summary>
internal sealed record ShownDecoder(string Topic)
{
    /// <summary>If set, keys and values with a schema are JSON.</summary>
    public RecordDecoder? Schemas { get; init; }

    /// <summary>If set, the fields of a value in MessagePack can be read.</summary>
    public MessagePackDecoder? MessagePack { get; init; }

    /// <summary>True if MessagePack is shown as JSON too.</summary>
    public bool ShowsMessagePack { get; init; }

    /// <summary>The form that the user has chosen for the keys, or null.</summary>
    public PlainFormat? KeyFormat { get; init; }

    /// <summary>Returns null if the bytes are shown as they are.</summary>
    /// <param name="check">Runs from time to time. It may pause the work, or throw to end it.</param>
    public ShownJson? Decode(ReadOnlySpan<byte> bytes, bool isKey, ReadOnlySpan<byte> idHeader, Action? check)
    {
        if (Schemas?.Decode(Topic, isKey, bytes, idHeader, check, withDefaults: true) is { } known)
        {
            return new(known.Json, known);
        }

        return ShowsMessagePack && MessagePack?.Decode(bytes, check) is { } json ? new(json, null) : null;
    }

    /// <summary>Returns the JSON of a decoded key or value as a terminal and the console show it, with dates as text
    /// and the well-known types of Protobuf in their short forms. Returns null if it has neither.</summary>
    public byte[]? WithDates(
        ReadOnlySpan<byte> bytes, bool isKey, ReadOnlySpan<byte> idHeader, ShownJson? shown, Action? check) =>
        shown?.Schema is { HasDates: true } or { HasShortForms: true }
            ? Schemas!.Decode(Topic, isKey, bytes, idHeader, check, withDefaults: true, withDates: true)?.Json
            : null;

    /// <summary>Returns true if a key or value that no schema has decoded seems to have one.</summary>
    /// <remarks>A number of eight bytes, such as a timestamp, can begin like a schema id, and many topics have such
    /// keys. So does an Avro key with the number 12345. Only a registry that can be read tells them apart.</remarks>
    public bool NeedsSchema(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> idHeader) =>
        RecordDecoder.HasSchemaId(bytes, idHeader)
        && !(bytes.Length == sizeof(long) && idHeader.IsEmpty && Schemas is { IsCurrent: true });

    /// <summary>Returns the JSON in which conditions and columns look for the fields of a value.</summary>
    public ReadOnlySpan<byte> FieldsOf(ReadOnlySpan<byte> stored, ShownJson? shown, Action? check) =>
        (shown?.Json ?? MessagePack?.Decode(stored, check)) is { } json ? json : stored;
}
