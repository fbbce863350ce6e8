using System.Text.Unicode;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;
using static KRaftSharp.Schemas.Core.PayloadBytes;

namespace KRaftSharp.Schemas.Avro;

/// <summary>Checks that bytes are exactly one value of an Avro type. A strict check includes the logical types.
/// </summary>
internal sealed class AvroPayload(AvroType root, bool hasLogicalTypes) : PayloadType(root.BranchName)
{
    public override bool HasStrictRules => hasLogicalTypes;

    public override string? Check(ReadOnlySpan<byte> payload, WorkLimit limit, bool isStrict = false)
    {
        // Confluent's serializers write a top-level "bytes" value without its length.
        if (root.Kind == AvroKind.Bytes)
        {
            return isStrict && root.Logical?.Holds(payload.Length) == false ? root.Logical.Mismatch : null;
        }

        return Skip(root, ref payload, limit, isStrict, 0)
            ?? (payload.IsEmpty ? null : "the data continues after the Avro value");
    }

    private static string? Skip(AvroType type, ref ReadOnlySpan<byte> input, WorkLimit limit, bool isStrict, int depth)
    {
        limit.Move();
        switch (type.Kind)
        {
            case AvroKind.Null:
                return null;
            case AvroKind.Boolean:
                return input is [> 1, ..] ? "it is not of type boolean" : SkipBytes(ref input, 1);
            case AvroKind.Float or AvroKind.Double:
                return SkipBytes(ref input, type.Kind == AvroKind.Float ? sizeof(float) : sizeof(double));
            case AvroKind.Fixed:
                return SkipBytes(ref input, type.Size);
            case AvroKind.String:
                return SkipText(ref input, isStrict ? type.Logical : null);
            case AvroKind.Record:
                return SkipFields(type, ref input, limit, isStrict, WorkLimit.Deeper(depth));
            case AvroKind.Array or AvroKind.Map:
                return SkipBlocks(type, ref input, limit, isStrict, WorkLimit.Deeper(depth));
        }

        if (!TryReadZigZag(ref input, out long number))
        {
            return EndsEarly;
        }

        return type.Kind switch
        {
            _ when isStrict && type.Logical?.Holds(number) == false => type.Logical.Mismatch,
            AvroKind.Bytes => SkipBytes(ref input, number),
            AvroKind.Enum => (ulong)number < (ulong)type.Symbols.Count ? null : "the enum has no such symbol",
            AvroKind.Union when (ulong)number >= (ulong)type.Children.Count => "the union has no such branch",
            AvroKind.Union => Skip(type.Children[(int)number], ref input, limit, isStrict, depth),
            _ => type.Holds(number) ? null : "it is too large for the type int",
        };
    }

    private static string? SkipBytes(ref ReadOnlySpan<byte> input, long count) =>
        TryTake(ref input, (ulong)count, out _) ? null : EndsEarly;

    private static string? SkipText(ref ReadOnlySpan<byte> input, AvroLogicalType? logical)
    {
        if (!TryReadZigZag(ref input, out long length) || !TryTake(ref input, (ulong)length, out var text))
        {
            return EndsEarly;
        }

        if (logical is not null)
        {
            return logical.HoldsText(text) ? null : logical.Mismatch;
        }

        return Utf8.IsValid(text) ? null : "the text is not valid UTF-8";
    }

    private static string? SkipFields(
        AvroType type, ref ReadOnlySpan<byte> input, WorkLimit limit, bool isStrict, int depth)
    {
        foreach ((string name, AvroField field) in type.Fields)
        {
            if (Skip(field.Type, ref input, limit, isStrict, depth) is { } error)
            {
                return limit.Charge($"field {JsonInput.Brief(name)}: {error}");
            }
        }

        return null;
    }

    private static string? SkipBlocks(
        AvroType type, ref ReadOnlySpan<byte> input, WorkLimit limit, bool isStrict, int depth)
    {
        // A negative count is followed by the size of the block in bytes.
        long item = 0;
        while (TryReadZigZag(ref input, out long count) && (count >= 0 || TryReadZigZag(ref input, out _)))
        {
            if (count == 0)
            {
                return null;
            }

            for (ulong left = (ulong)(count < 0 ? -count : count); left > 0; left--, item++)
            {
                string? error = type.Kind == AvroKind.Map ? SkipText(ref input, null) : null;
                if ((error ?? Skip(type.Children[0], ref input, limit, isStrict, depth)) is { } cause)
                {
                    return limit.Charge($"item {item}: {cause}");
                }
            }
        }

        return EndsEarly;
    }
}
