using System.Buffers;
using System.Text.Json.Serialization;
using KRaftSharp.Client.SchemaRegistry;

namespace KRaftSharp.Tests.Integration.Registry;

[Collection(nameof(RegistryGroup))]
public sealed partial class DerivedSchemaTests(RegistryFixture three)
{
    // As the previous version of the package registered it.
    private const string Declared = """
        {"type":"object","properties":{"Id":{"type":"string"},"Note":{"type":["string","null"]}},
        "required":["Id","Note"],"title":"Order","additionalProperties":false}
        """;

    private readonly SchemaRegistryClient _registry = three.Client;

    [Theory]
    [InlineData("BACKWARD", true, 2)]
    [InlineData("BACKWARD", false, 1)]
    [InlineData("FULL", true, 1)]
    public async Task Serializer_SubjectWithTheDeclaredSchema_WidensItOrKeepsIt(
        string level, bool registers, int version)
    {
        SchemaSerializerOptions options = new($"derived-{level}-{registers}") { AutoRegister = registers };
        await _registry.RegisterAsync(options.Topic + "-value", new(SchemaType.Json, Declared));
        await _registry.SetCompatibilityAsync(options.Topic + "-value", level);
        Order order = new("1", version == 2 ? null : "note");
        ArrayBufferWriter<byte> bytes = new();

        var serializer = await JsonSchemaSerdes.SerializerAsync(_registry, options, Lean.Default.Order);
        serializer.Serialize(order, bytes);

        Assert.Equal(version, serializer.Schema.Version);
        Assert.Equal(order, await JsonSchemaSerdes.Deserializer(_registry, Lean.Default.Order)
            .DeserializeAsync(bytes.WrittenMemory, default));
    }

    [Fact]
    public async Task Serializer_SubjectWithAnotherSchema_ReportsTheIncompatibility()
    {
        await _registry.RegisterAsync("derived-other-value", new(SchemaType.Json, """{"type":"string"}"""));

        Assert.Equal(40901, await RegistryFixture.ErrorOfAsync(
            JsonSchemaSerdes.SerializerAsync(_registry, new("derived-other"), Lean.Default.Order)));
    }

    internal sealed record Order(string Id, string? Note);

    [JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
    [JsonSerializable(typeof(Order))]
    internal sealed partial class Lean : JsonSerializerContext;
}
