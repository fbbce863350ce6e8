using System.Collections;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Reflection.Emit;
using Newtonsoft.Json.Linq;

namespace KRaftSharp.Tests.Interop;

/// <summary>Generates the classes of events that a .NET team might write, and instances of them. An instance need not
/// obey the attributes of its class.</summary>
internal sealed class GeneratedClasses(Random random)
{
    private static readonly Dictionary<Type, object[]> Samples = new()
    {
        [typeof(bool)] = [true, false],
        [typeof(byte)] = [(byte)0, byte.MaxValue],
        [typeof(int)] = [0, 7, -1, int.MaxValue],
        [typeof(long)] = [5L, long.MinValue],
        [typeof(ulong)] = [5UL, ulong.MaxValue],
        [typeof(float)] = [0.1f, 100f, float.MaxValue],
        [typeof(double)] = [0.0, 99.99, 1e-300, double.MaxValue, double.NaN],
        [typeof(decimal)] = [0m, 19.90m, decimal.MaxValue],
        [typeof(char)] = ['a', 'ü'],
        [typeof(string)] = ["", "ab", "DE12", "Jürgen Groß", "a@example.com", "line\n"],
        [typeof(Guid)] = [Guid.Empty],
        [typeof(DateTime)] = [DateTime.UnixEpoch, DateTime.MinValue],
        [typeof(DateTimeOffset)] = [DateTimeOffset.UnixEpoch],
        [typeof(DateOnly)] = [DateOnly.MaxValue],
        [typeof(TimeSpan)] = [TimeSpan.FromMinutes(90), TimeSpan.FromDays(2)],
        [typeof(Uri)] = [new Uri("https://example.com/a")],
        [typeof(byte[])] = [new byte[] { 1, 2 }, Array.Empty<byte>()],
        [typeof(DayOfWeek)] = [DayOfWeek.Monday, (DayOfWeek)9],
        [typeof(FileShare)] = [FileShare.Read, FileShare.Read | FileShare.Delete],
        [typeof(object)] = [1, "text", new[] { 1.5 }, new { Cents = 450 }],
        [typeof(JToken)] = [new JValue(1), JValue.CreateNull(), new JArray(1), new JObject()],
        [typeof(JObject)] = [new JObject { ["a"] = null }],
    };

    private static readonly (Type Type, object[] Arguments)[] Attributes =
    [
        (typeof(RequiredAttribute), []), (typeof(RangeAttribute), [0, 100]), (typeof(RangeAttribute), [0.1, 99.99]),
        (typeof(MinLengthAttribute), [2]), (typeof(StringLengthAttribute), [4]), (typeof(EmailAddressAttribute), []),
        (typeof(RegularExpressionAttribute), [@"^[\p{L} ]+$"]), (typeof(RegularExpressionAttribute), [@"^[A-Z]+\d*$"]),
    ];

    private readonly ModuleBuilder _module =
        AssemblyBuilder.DefineDynamicAssembly(new("Events"), AssemblyBuilderAccess.Run).DefineDynamicModule("Events");

    private int _count;

    public Type NewClass(int depth = 0)
    {
        Type? parent = depth == 0 && random.Next(6) == 0 ? NewClass(1) : null;
        TypeBuilder type = _module.DefineType($"Event{_count++}", TypeAttributes.Public, parent);
        for (int left = random.Next(1, 4); left > 0; left--)
        {
            FieldBuilder field = type.DefineField($"Field{_count++}", NewType(depth), FieldAttributes.Public);
            if (random.Next(3) == 0)
            {
                (Type attribute, object[] arguments) = Pick(Attributes);
                field.SetCustomAttribute(new(attribute.GetConstructor(Type.GetTypeArray(arguments))!, arguments));
            }
        }

        return type.CreateType();
    }

    public object NewInstance(Type type)
    {
        if (Samples.TryGetValue(Nullable.GetUnderlyingType(type) ?? type, out object[]? samples))
        {
            return Pick(samples);
        }

        object instance = Activator.CreateInstance(type)!;
        for (int left = random.Next(3); left > 0 && instance is ICollection; left--)
        {
            (instance as IList)?.Add(NewValue(type.GenericTypeArguments[^1]));
            (instance as IDictionary)?.Add($"key{left}", NewValue(type.GenericTypeArguments[^1]));
        }

        Array.ForEach(type.GetFields(), field => field.SetValue(instance, NewValue(field.FieldType)));
        return instance;
    }

    private object? NewValue(Type type) =>
        (!type.IsValueType || Nullable.GetUnderlyingType(type) is not null) && random.Next(4) == 0
            ? null
            : NewInstance(type);

    private Type NewType(int depth) => (depth < 2 ? random.Next(10) : 9, Pick([.. Samples.Keys])) switch
    {
        (0, _) => NewClass(depth + 1),
        (1, _) => typeof(List<>).MakeGenericType(NewType(depth + 1)),
        (2, _) => typeof(Dictionary<,>).MakeGenericType(typeof(string), NewType(depth + 1)),
        (3, _) => typeof(string),
        (4, _) => typeof(object),
        (5 or 6, { IsValueType: true } type) => typeof(Nullable<>).MakeGenericType(type),
        (_, var type) => type,
    };

    private T Pick<T>(T[] choices) => choices[random.Next(choices.Length)];
}
