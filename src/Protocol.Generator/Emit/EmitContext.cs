using KRaftSharp.Protocol.Generator.Model;

namespace KRaftSharp.Protocol.Generator.Emit;

/// <summary>The struct being emitted, its message, and facts derived from both.</summary>
internal sealed class EmitContext(MessageModel message, StructModel model)
{
    public MessageModel Message => message;

    public StructModel Struct => model;

    public bool NeverFlexible => model.Versions.High < message.FlexibleFrom;

    public bool AlwaysFlexible => model.Versions.Low >= message.FlexibleFrom;

    /// <summary>An expression that is true for flexible versions.</summary>
    public string Flexible => (NeverFlexible, AlwaysFlexible) switch
    {
        (true, _) => "false",
        (_, true) => "true",
        _ => "flexible",
    };

    /// <summary>The condition that guards tagged fields. Empty if all versions are flexible.</summary>
    public string FlexibleCondition => AlwaysFlexible ? "" : "flexible";

    public IEnumerable<FieldModel> Plain => model.Fields.Where(one => one.Tag is null);

    public IEnumerable<FieldModel> Tagged => model.Fields.Where(one => one.Tag is not null)
        .OrderBy(one => one.Tag);

    public string PresentIf(FieldModel field) => FieldCode.Present(field.Versions, model.Versions);

    /// <summary>Declares the variable that <see cref="Flexible"/> names, where one is needed.</summary>
    public void DeclareFlexible(CodeWriter code)
    {
        if (!NeverFlexible && !AlwaysFlexible)
        {
            code.Line($"bool flexible = version >= {message.FlexibleFrom};");
        }
    }

    public StructModel StructOf(FieldModel field) =>
        message.Structs.First(other => other.ClassName == field.StructClass);

    /// <summary>Returns the minimum encoded size of a struct over all versions, at least 1.</summary>
    public int MinBytes(StructModel of)
    {
        int min = int.MaxValue;
        for (int version = of.Versions.Low; version <= Math.Min(of.Versions.High, message.Versions.High); version++)
        {
            bool flexible = version >= message.FlexibleFrom;
            int bytes = flexible ? 1 : 0;
            foreach (FieldModel field in of.Fields)
            {
                bool present = field.Versions.Low <= version && version <= field.Versions.High && field.Tag is null;
                bytes += present ? MinBytes(field, flexible && !field.Plain) : 0;
            }

            min = Math.Min(min, bytes);
        }

        return Math.Max(min, 1);
    }

    private int MinBytes(FieldModel field, bool compact)
    {
        if (field.IsList)
        {
            return compact ? 1 : 4;
        }

        return field.Scalar switch
        {
            null => field.IsNullable ? 1 : MinBytes(StructOf(field)),
            ScalarType.String => compact ? 1 : 2,
            ScalarType.Bytes or ScalarType.Records => compact ? 1 : 4,
            ScalarType fixedSize => FixedBytes(fixedSize),
        };
    }

    /// <summary>Returns the size of a fixed-size type, or 0 for other types.</summary>
    public static int FixedBytes(ScalarType scalar) => scalar switch
    {
        ScalarType.Bool or ScalarType.SByte => 1,
        ScalarType.Short or ScalarType.UShort => 2,
        ScalarType.Int or ScalarType.UInt => 4,
        ScalarType.Long or ScalarType.Double => 8,
        ScalarType.Uuid => 16,
        _ => 0,
    };
}
