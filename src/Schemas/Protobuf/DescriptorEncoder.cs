using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Converts a descriptor with the values of its options to bytes.</summary>
/// <remarks>An option whose definition is missing has no field number, so it is left out.</remarks>
internal sealed class DescriptorEncoder(TagWriter output, WorkLimit limit)
{
    public void Write(ProtoBlock type, JsonMap message)
    {
        foreach ((ProtoField? field, object? value) in message
            .Select(entry => (Field: Find(type, entry.Key), entry.Value)).OrderBy(entry => entry.Field?.Number))
        {
            if (field is not { Number: >= 1 and <= ProtoField.MaxNumber })
            {
                continue;
            }

            List<object?> items = value as List<object?> ?? [value];
            if (field.IsPacked && items.Count > 0)
            {
                int start = output.Open(field.Number);
                items.ForEach(item => output.Bits(field.Wire, BitsOf(field, item)));
                output.Close(start, field.Number);
            }
            else
            {
                items.ForEach(item => WriteValue(field, item));
            }
        }
    }

    private static FormatException Mismatch(ProtoField field, object? value) =>
        new($"field {field.Name}: {JsonText.Describe(value)} is not of type {field.Type}");

    private static ulong BitsOf(ProtoField field, object? value) =>
        ProtoScalars.FromWord(field, JsonText.ScalarText(value) ?? "") ?? throw Mismatch(field, value);

    /// <summary>Finds the field for a key. The key of a group may also be the name of its type, and the key of an
    /// extension may be only the end of its full name.</summary>
    private ProtoField? Find(ProtoBlock type, string key)
    {
        if (type.FieldNamed(limit.Charge(key)) is { } field)
        {
            return field;
        }

        limit.Step(type.ByNumber.Count);
        string? end = key is ['[', .. var name] ? "." + name.TrimStart('.') : null;
        return type.ByNumber.Values.FirstOrDefault(one => end is null
            ? one.Group?.Name == key
            : one.Key.Replace('[', '.').EndsWith(end, StringComparison.Ordinal));
    }

    private void WriteValue(ProtoField field, object? value)
    {
        if (field.IsMessage)
        {
            int start = output.Open(field.Number, field.Wire);
            Write(field.Target!, value as JsonMap ?? throw Mismatch(field, value));
            output.Close(start, field.Number, field.Wire);
        }
        else if (field.Wire == WireType.Sized)
        {
            output.Sized(field.Number, ProtoStrings.ToBytes(value as string ?? throw Mismatch(field, value)));
        }
        else
        {
            output.Scalar(field.Number, field.Wire, BitsOf(field, value));
        }
    }
}
