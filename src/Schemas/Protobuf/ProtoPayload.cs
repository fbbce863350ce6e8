using System.Text.Unicode;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;
using static KRaftSharp.Schemas.Core.PayloadBytes;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Checks that bytes are a Protobuf message of one type.</summary>
/// <remarks>A field that the schema lacks is accepted, because libraries keep such fields when they copy a message. A
/// known field with another wire type is rejected: a library would treat it as unknown, and the application would
/// silently read the default value.</remarks>
/// <param name="messages">The messages that the indexes of a record can mean, the standard meaning first.</param>
internal sealed class ProtoPayload(ProtoBlock[] messages) : PayloadType(messages[0].FullName[1..])
{
    // The default limit of Google's libraries.
    private const int MaxDepth = 100;
    private const int MaxRequiredOnStack = 256;
    private const int NoGroup = 0;
    private const string InvalidTag = "the data has an invalid Protobuf tag";
    private const string TooLong = "a tag or a length has more than 32 bits";

    public override string? Check(ReadOnlySpan<byte> payload, WorkLimit limit, bool isStrict = false)
    {
        string? first = null;
        foreach (ProtoBlock message in messages)
        {
            ReadOnlySpan<byte> input = payload;
            if (SkipFields(message, ref input, NoGroup, limit, 0) is not { } error)
            {
                return null;
            }

            first ??= error;
        }

        return $"message {Name}: {first}";
    }

    /// <param name="type">Null for a group that the schema lacks.</param>
    /// <param name="group">The number of the field whose end tag ends the message.</param>
    private static string? SkipFields(
        ProtoBlock? type, ref ReadOnlySpan<byte> input, int group, WorkLimit limit, int depth)
    {
        if (depth > MaxDepth)
        {
            return $"the nesting is deeper than {MaxDepth} messages";
        }

        ProtoField[] required = type?.RequiredFields ?? [];
        Span<bool> isSet =
            required.Length <= MaxRequiredOnStack ? stackalloc bool[required.Length] : new bool[required.Length];
        while (!input.IsEmpty || group != NoGroup)
        {
            limit.Move();
            if (!TryReadVarint(ref input, out ulong tag) || tag is < 8 or > uint.MaxValue)
            {
                return tag > uint.MaxValue ? TooLong : InvalidTag;
            }

            (int number, WireType wire) = ((int)(tag >> 3), TagReader.WireOf((uint)tag));
            if (wire == WireType.GroupEnd && number == group)
            {
                break;
            }

            FieldLayout? field = type?.LayoutOf(number);
            if (SkipValue(field, number, wire, ref input, limit, depth) is { } error)
            {
                return field is null ? error : limit.Charge($"field {JsonInput.Brief(field.Field.Key)}: {error}");
            }

            if (field is { IsRequired: true } && Array.IndexOf(required, field.Field) is >= 0 and int index)
            {
                limit.Step(index / 32);
                isSet[index] = true;
            }
        }

        return isSet.IndexOf(false) is >= 0 and int missing
            ? $"field {JsonInput.Brief(required[missing].Key)} is missing"
            : null;
    }

    private static string? SkipValue(
        FieldLayout? field, int number, WireType wire, ref ReadOnlySpan<byte> input, WorkLimit limit, int depth)
    {
        if (field is not null && wire != field.Wire && !(wire == WireType.Sized && field.CanPack))
        {
            return $"it is not of type {(field.Field.IsMap ? "map" : JsonInput.Brief(field.Field.Type))}";
        }

        if (wire == WireType.GroupStart)
        {
            return SkipFields(field?.Field.Target, ref input, number, limit, depth + 1);
        }

        if (wire != WireType.Sized)
        {
            return SkipNumber(wire, ref input);
        }

        if (!TryReadVarint(ref input, out ulong length) || !TryTake(ref input, length, out var content))
        {
            return length > uint.MaxValue ? TooLong : EndsEarly;
        }

        return field?.Kind switch
        {
            null or FieldKind.Bytes => null,
            FieldKind.String => Utf8.IsValid(content) ? null : "the text is not valid UTF-8",
            FieldKind.Message => SkipFields(field.Field.Target, ref content, NoGroup, limit, depth + 1),
            _ => SkipPacked(field.Wire, content, limit),
        };
    }

    private static string? SkipPacked(WireType wire, ReadOnlySpan<byte> content, WorkLimit limit)
    {
        limit.Scan(content.Length);
        string? error = null;
        while (error is null && !content.IsEmpty)
        {
            error = SkipNumber(wire, ref content);
        }

        return error;
    }

    private static string? SkipNumber(WireType wire, ref ReadOnlySpan<byte> input) => wire switch
    {
        WireType.Varint => TryReadVarint(ref input, out _) ? null : EndsEarly,
        WireType.Fixed32 => TryTake(ref input, sizeof(uint), out _) ? null : EndsEarly,
        WireType.Fixed64 => TryTake(ref input, sizeof(ulong), out _) ? null : EndsEarly,
        WireType.GroupEnd => "an end tag does not belong to its group",
        _ => "a tag has an unknown wire type",
    };
}
