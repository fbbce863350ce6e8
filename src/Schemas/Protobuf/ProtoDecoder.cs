using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Schemas.Protobuf;

/// <summary>Writes one Protobuf message as JSON with the declared field names.</summary>
/// <param name="pool">The types that an Any can hold.</param>
/// <param name="withDefaults">True to add the <see cref="ProtoBlock.ImplicitFields"/> that the bytes lack.</param>
/// <param name="withShortForms">True to write the <see cref="WellKnownTypes"/> in their short forms, wherever the
/// encoder reads that form as the same message.</param>
internal sealed class ProtoDecoder(
    ProtoPool pool, JsonOutput output, WorkLimit limit, bool withDefaults, bool withShortForms)
{
    /// <summary>The key for the bytes of all fields that the schema lacks.</summary>
    public const string UnknownKey = "@unknown";

    /// <summary>The memory for one key of a map in a set, without its characters.</summary>
    public const int BytesPerKey = 96;

    private const int StepsPerReal = 4;

    private readonly FieldPath _path = new();
    private Form _form = withShortForms ? Form.ShortIfExact : Form.Long;

    /// <summary>The form in which a well-known type is written.</summary>
    private enum Form
    {
        Long,
        ShortIfExact,

        /// <summary>Inside a Struct or a ListValue, where the encoder accepts no long form.</summary>
        Short,
    }

    public void Read(ProtoBlock type, ReadOnlySpan<byte> payload)
    {
        long held = limit.HeldBytes;
        limit.Hold(payload.Length);
        limit.Scan(payload.Length);
        try
        {
            ReadMessage(type, [payload.ToArray()]);
        }
        catch (FormatException error) when (_path.IsCauseOf(error))
        {
            throw _path.Explain(error);
        }

        limit.ReleaseTo(held);
    }

    private static FormatException NoShortForm() => new("the message has no short form");

    private static string KeyOf(ProtoField key, ReadOnlySpan<byte> bytes) => key.Kind switch
    {
        FieldKind.String when Utf8.IsValid(bytes) => Encoding.UTF8.GetString(bytes),
        FieldKind.String => throw new FormatException("a key is not valid UTF-8"),
        FieldKind.Bool => ProtoScalars.ReadBits(key, bytes) == 0 ? "false" : "true",
        _ => ProtoScalars.IntegerOf(key.Kind, ProtoScalars.ReadBits(key, bytes)).ToString(CultureInfo.InvariantCulture),
    };

    private void ReadMessage(ProtoBlock type, IEnumerable<ArraySegment<byte>> parts)
    {
        long held = limit.HeldBytes;
        WireMessage message = new(type, parts, limit);
        bool hasShortForm = WellKnownTypes.HasShortForm(type) && type.Fields.Count > 0;
        output.HasDates |= type.FullName == WellKnownTypes.Timestamp;
        output.HasShortForms |= hasShortForm && type.FullName != WellKnownTypes.Timestamp;
        switch (hasShortForm ? _form : Form.Long)
        {
            case Form.Long:
                ReadFields(type, message);
                break;
            case Form.Short:
                ReadShort(type, message);
                break;
            default:
                ReadShortIfExact(type, message);
                break;
        }

        limit.ReleaseTo(held);
    }

    private void ReadShortIfExact(ProtoBlock type, WireMessage message)
    {
        int start = output.Length;
        int depth = _path.Depth;
        try
        {
            _form = type.FullName == WellKnownTypes.Any ? Form.ShortIfExact : Form.Short;
            ReadShort(type, message);
            if (type.FullName is WellKnownTypes.Struct or WellKnownTypes.Value)
            {
                // A Struct whose only key is "fields" can look like the long form of another Struct.
                using JsonDocument json = JsonInput.Open(output.Written[start..].TrimStart((byte)','));
                _ = WellKnownTypes.FieldFor(type, json.RootElement, isShort: false) ?? throw NoShortForm();
            }
        }
        catch (FormatException error) when (error is not LimitException)
        {
            output.Truncate(start);
            _path.LeaveTo(depth);
            _form = Form.Long;
            ReadFields(type, message);
        }

        _form = Form.ShortIfExact;
    }

    /// <exception cref="FormatException">The short form cannot hold the message.</exception>
    private void ReadShort(ProtoBlock type, WireMessage message)
    {
        if (message.Unknown.Any())
        {
            throw NoShortForm();
        }

        switch (type.FullName)
        {
            case WellKnownTypes.Timestamp or WellKnownTypes.Duration or WellKnownTypes.FieldMask:
                output.String(WellKnownTexts.Of(type, message) ?? throw NoShortForm());
                break;
            case WellKnownTypes.Any:
                ReadAny(type, message);
                break;
            case WellKnownTypes.Value:
                ReadValue(message);
                break;
            default:
                ProtoField only = type.Fields is [var one] ? one : throw NoShortForm();
                ReadInner(only, message.ValuesOf(only));
                break;
        }
    }

    private void ReadValue(WireMessage message)
    {
        if (message.Fields().ToArray() is not [var (kind, values, _)])
        {
            throw NoShortForm();
        }

        if (kind.Kind == FieldKind.Enum)
        {
            output.Null();
            return;
        }

        // JSON has NaN and the infinities only as strings, which would become the Value's string.
        if (kind.Kind == FieldKind.Double
            && !double.IsFinite(BitConverter.UInt64BitsToDouble(ProtoScalars.ReadBits(kind, values.Last()))))
        {
            throw NoShortForm();
        }

        ReadInner(kind, values);
    }

    private void ReadInner(ProtoField field, IEnumerable<ArraySegment<byte>> values)
    {
        _path.Enter(field.Key);
        ReadField(field, values);
        _path.Leave();
    }

    private void ReadAny(ProtoBlock type, WireMessage any)
    {
        if (type.Fields is not [{ Kind: FieldKind.String } urlField, { Kind: FieldKind.Bytes } valueField])
        {
            throw NoShortForm();
        }

        string url = KeyOf(urlField, any.ValuesOf(urlField).LastOrDefault());
        ProtoBlock content = pool.MessageOfUrl(url) ?? throw NoShortForm();
        IEnumerable<ArraySegment<byte>> bytes = any.ValuesOf(valueField).TakeLast(1);
        _path.Enter(valueField.Key);
        output.StartObject();
        output.Name(ProtoEncoder.TypeKey);
        output.String(url);
        if (WellKnownTypes.HasShortForm(content))
        {
            output.Name("value");
            ReadMessage(content, bytes);
        }
        else
        {
            ReadMembers(content, new WireMessage(content, bytes, limit));
        }

        output.EndObject();
        _path.Leave();
    }

    private void ReadFields(ProtoBlock type, WireMessage message)
    {
        output.StartObject();
        ReadMembers(type, message);
        output.EndObject();
    }

    private void ReadMembers(ProtoBlock type, WireMessage message)
    {
        int start = output.Length;

        // Add no defaults to a Struct. An empty one would become {"fields":{}}, which the encoder reads as a Struct
        // with one entry named "fields".
        ReadOnlySpan<ProtoField> defaults =
            withDefaults && type.FullName != WellKnownTypes.Struct ? type.ImplicitFields : [];
        foreach ((ProtoField field, IEnumerable<ArraySegment<byte>> values, _) in message.Fields())
        {
            WriteDefaults(ref defaults, before: field.Number);
            _path.Enter(field.Key);
            output.Name(limit.Charge(field.Key));
            ReadField(field, values);
            _path.Leave();
        }

        WriteDefaults(ref defaults, before: int.MaxValue);

        // Write the unknown fields. A Value with no field set gets an empty "@unknown" too, because the encoder would
        // read {} as a Value that holds an empty Struct.
        if (message.Unknown.Any() || (output.Length == start && type.FullName == WellKnownTypes.Value))
        {
            ReadUnknown(message.Unknown);
        }
    }

    /// <summary>Writes the default values of the listed fields whose number is below <c>before</c>: the payload lacks
    /// them. Removes them from the list, and also the field with that very number, which the payload has.</summary>
    private void WriteDefaults(ref ReadOnlySpan<ProtoField> fields, int before)
    {
        for (; fields is [var field, ..] && field.Number <= before; fields = fields[1..])
        {
            if (field.Number < before)
            {
                output.Name(limit.Charge(field.Key));
                ReadField(field, []);
            }
        }
    }

    private void ReadUnknown(IEnumerable<ArraySegment<byte>> parts)
    {
        TagWriter all = new(limit);
        foreach (ArraySegment<byte> part in parts)
        {
            all.Raw(part);
        }

        output.Name(UnknownKey);
        output.Base64(all.Written);
    }

    private void ReadField(ProtoField field, IEnumerable<ArraySegment<byte>> values)
    {
        if (field.IsMap)
        {
            ReadMap(field.Target!, values);
        }
        else if (field.IsRepeated)
        {
            output.StartArray();
            foreach (ArraySegment<byte> value in values)
            {
                ReadItem(field, value);
            }

            output.EndArray();
        }
        else
        {
            ReadSingular(field, values);
        }
    }

    /// <summary>Writes a map. If a key occurs more than once, its last entry counts.</summary>
    private void ReadMap(ProtoBlock type, IEnumerable<ArraySegment<byte>> values)
    {
        (ProtoField key, ProtoField content) = (type.Fields[0], type.Fields[1]);
        long start = limit.HeldBytes;
        OrderedDictionary<string, ArraySegment<byte>> entries = [];
        foreach (ArraySegment<byte> entry in values)
        {
            long held = limit.HeldBytes;
            ArraySegment<byte> name = new WireMessage(type, [entry], limit).ValuesOf(key).LastOrDefault();
            limit.ReleaseTo(held);
            limit.Hold(BytesPerKey + (2L * name.Count));
            entries[KeyOf(key, name)] = entry;
        }

        output.StartObject();
        foreach ((string name, ArraySegment<byte> entry) in entries)
        {
            long held = limit.HeldBytes;
            output.Name(name);
            ReadSingular(content, new WireMessage(type, [entry], limit).ValuesOf(content));
            limit.ReleaseTo(held);
        }

        output.EndObject();
        limit.ReleaseTo(start);
    }

    private void ReadSingular(ProtoField field, IEnumerable<ArraySegment<byte>> values)
    {
        if (field.IsMessage)
        {
            ReadMessage(field.Target!, values);
        }
        else
        {
            ReadItem(field, values.LastOrDefault());
        }
    }

    private void ReadItem(ProtoField field, ArraySegment<byte> value)
    {
        switch (field.Kind)
        {
            case FieldKind.Message or FieldKind.Group:
                ReadMessage(field.Target!, [value]);
                break;
            case FieldKind.String:
                output.String(value.AsSpan());
                break;
            case FieldKind.Bytes:
                output.Base64(value);
                break;
            default:
                ReadScalar(field, ProtoScalars.ReadBits(field, value));
                break;
        }
    }

    private void ReadScalar(ProtoField field, ulong bits)
    {
        switch (field.Kind)
        {
            case FieldKind.Bool:
                output.Bool(bits != 0);
                break;
            case FieldKind.Float or FieldKind.Double:
                limit.Step(StepsPerReal);
                output.Value(ProtoScalars.RealOf(field.Kind, bits));
                break;
            case FieldKind.Enum when field.Target!.ByNumber.TryGetValue((int)bits, out ProtoField? value):
                output.String(limit.Charge(value.Name));
                break;
            case var kind when ProtoScalars.Has64Bits(kind):
                output.String(ProtoScalars.IntegerOf(kind, bits).ToString(CultureInfo.InvariantCulture));
                break;
            default:
                output.Integer((long)ProtoScalars.IntegerOf(field.Kind, bits));
                break;
        }
    }
}
