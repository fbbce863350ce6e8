using System.Collections;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Json.Schema;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;

namespace KRaftSharp.Tests.Unit.Schemas;

public sealed class DerivedJsonSchemaTests
{
    private static readonly Type[] Roots =
        [typeof(Order), typeof(Numbers), typeof(Marked), typeof(Tree), typeof(Shape)];

    private readonly Random _random = new(GeneratedValues.First(1));

    private enum Colour
    {
        Red = 1,
        Green = 2,
    }

    [Flags]
    private enum Rights
    {
        Read = 1,
        Write = 2,
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Schema_OfGeneratedOptions_AcceptsAllThatIsWrittenAndReadsTheDeclaredOne()
    {
        int written = 0;
        for (int i = 0; i < 200; i++)
        {
            JsonTypeInfo type = Options().GetTypeInfo(Roots[i % Roots.Length]);
            SchemaDefinition schema = DerivedJsonSchema.OfWritten(type);
            (ParsedSchema ours, JsonSchema theirs) = (Parse(schema), JsonSchema.FromText(schema.Text));
            Assert.Empty(ours.CheckReads(Parse(DerivedJsonSchema.OfDeclared(type)), default));
            foreach (string json in Enumerable.Range(0, 20).Select(_ => Write(type)).OfType<string>())
            {
                Exception? error = Record.Exception(() => SampleSchemas.Encode(ours, json));

                Assert.True(error is null, $"{schema.Text}\n{json}\n{error}");
                Assert.True(theirs.Evaluate(JsonElement.Parse(json)).IsValid, $"{schema.Text}\n{json}");
                written++;
            }
        }

        Assert.InRange(written, 2000, 4000);
    }

    [Fact]
    public void Schema_WithANewNullableParameter_ReadsTheOldOne()
    {
        Assert.Empty(Of<WithCoupon>().CheckReads(Of<Plain>(), default));
        Assert.NotEmpty(Of<WithCount>().CheckReads(Of<Plain>(), default));
    }

    [Theory]
    [InlineData("""{"Id":null}""")]
    [InlineData("""{"Id":1}""")]
    [InlineData("""{"Id":"1","Other":1}""")]
    [InlineData("{}")]
    public void Schema_WithRespectedAnnotations_RejectsWhatIsNeverWritten(string json) =>
        Assert.ThrowsAny<FormatException>(() => SampleSchemas.Encode(Of<Plain>(), json));

    private static ParsedSchema Parse(SchemaDefinition schema) => SchemaLanguages.Parse("JSON", schema.Text, [], true);

    private static ParsedSchema Of<T>() => Parse(DerivedJsonSchema.OfWritten(
        new JsonSerializerOptions(JsonSerializerOptions.Default) { RespectNullableAnnotations = true }
            .GetTypeInfo<T>()));

    private bool Chance() => _random.Next(3) == 0;

    private T Pick<T>(params T[] items) => items[_random.Next(items.Length)];

    private JsonSerializerOptions Options()
    {
        JsonSerializerOptions options = new(Chance() ? JsonSerializerOptions.Web : JsonSerializerOptions.Default)
        {
            DefaultIgnoreCondition = Pick(
                JsonIgnoreCondition.Never, JsonIgnoreCondition.WhenWritingNull, JsonIgnoreCondition.WhenWritingDefault),
            NumberHandling = (JsonNumberHandling)_random.Next(8),
            IgnoreReadOnlyProperties = Chance(),
            RespectNullableAnnotations = Chance(),
            RespectRequiredConstructorParameters = Chance(),
        };
        if (!Chance())
        {
            options.Converters.Add(new JsonStringEnumConverter());
        }

        options.MakeReadOnly();
        return options;
    }

    /// <summary>Returns null if the serializer itself rejects the value, such as NaN or a forbidden null.</summary>
    private string? Write(JsonTypeInfo type)
    {
        object? value = Value(type.Type, 0);
        try
        {
            return JsonSerializer.Serialize(value, type);
        }
        catch (Exception error) when (error is JsonException or ArgumentException)
        {
            return null;
        }
    }

    private object? Value(Type declared, int depth)
    {
        Type type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (depth > 0 && (type != declared || !type.IsValueType) && (depth > 4 || _random.Next(6) == 0))
        {
            return null;
        }

        return type switch
        {
            { IsEnum: true } => Enum.ToObject(type, _random.Next(5)),
            _ when type == typeof(string) || type == typeof(object) => Pick("", "é"),
            _ when type == typeof(int) => Pick(0, -7),
            _ when type == typeof(double) => Pick(0, -0.5, 1e20, 1e-7, 3, 4, 5, 6, 7, double.NaN),
            _ when type == typeof(decimal) => Pick(0, 1.50m),
            _ when type == typeof(TimeSpan) => Pick(TimeSpan.Zero, TimeSpan.MinValue),
            _ when type == typeof(Shape) => Value(Pick(typeof(Circle), typeof(Group), typeof(Unlisted)), depth),
            { IsGenericType: true } => Collection(type, depth),
            _ => Activator.CreateInstance(
                type,
                [.. type.GetConstructors()[0].GetParameters().Select(one => Value(one.ParameterType, depth + 1))]),
        };
    }

    private object Collection(Type type, int depth)
    {
        object collection = Activator.CreateInstance(type)!;
        for (int i = _random.Next(3); i > 0; i--)
        {
            object? item = Value(type.GenericTypeArguments[^1], depth + 1);
            (collection as IList)?.Add(item);
            (collection as IDictionary)?.Add($"key{i}", item);
        }

        return collection;
    }

    private sealed record Plain(string Id);

    private sealed record WithCoupon(string Id, string? Coupon);

    private sealed record WithCount(string Id, int Count);

    private record struct Point(int X, string? Label);

    private sealed record Order(
        string Id, string? Note, int Count, Dictionary<string, string?> Labels, List<Plain?> Lines, List<Plain?> Old,
        Point? Place, Colour Colour, Colour? Trim, Rights Rights, TimeSpan Age, object Extra, int Size = 3);

    private sealed record Numbers(
        double Real, double? Maybe, decimal Price, List<double?> Series,
        [property: JsonNumberHandling(JsonNumberHandling.WriteAsString)] int? Quoted,
        [property: JsonNumberHandling(JsonNumberHandling.WriteAsString)] List<int?> AllQuoted,
        [property: JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)] double? Named);

    private sealed class Marked(int count, string? note, int hidden, int given, Dictionary<string, object> more)
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Count { get; } = count;

        [JsonRequired]
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Note { get; set; } = note;

        [JsonIgnore]
        public int Hidden { get; } = hidden;

        public int Given { get; } = given;

        public Dictionary<string, object> More { get; } = more;

        [JsonExtensionData]
        public Dictionary<string, object> Rest { get; set; } = new() { ["other"] = 1 };
    }

    private sealed record Tree(Tree? Left, List<Tree?> Children, Shape? Shape);

    [JsonPolymorphic(UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType)]
    [JsonDerivedType(typeof(Circle), "circle")]
    [JsonDerivedType(typeof(Group), "group")]
    private abstract record Shape;

    private sealed record Circle(int Radius, string? Label) : Shape;

    private sealed record Group(List<Shape?> Parts) : Shape;

    private sealed record Unlisted(int Size) : Shape;
}
