using System.Buffers;
using System.Text.Json.Serialization;
using Avro;
using Avro.Generic;
using Avro.Specific;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Testing;
using static KRaftSharp.Tests.Integration.Registry.RegistryFixture;

namespace KRaftSharp.Tests.Integration.Registry;

[Collection(nameof(RegistryGroup))]
[Trait("Category", "Slow")]
public sealed partial class SerdesTests(RegistryFixture three)
{
    private readonly SchemaRegistryClient _registry = three.Client;

    [Fact]
    public async Task JsonText_RecordedValues_GetTheRecordedBytesAndReadBack()
    {
        foreach (var one in RecordedCase.Read("payloads"))
        {
            var header = one["headers"]!.AsObject().FirstOrDefault();
            SchemaSerializerOptions options =
                new($"{one["type"]}") { GuidInHeader = header.Key != null, IsKey = header.Key == "__key_schema_id" };
            SchemaDefinition schema = new(System.Enum.Parse<SchemaType>(options.Topic, true), $"{one["schema"]}");
            var serializer = await JsonTextSerdes.SerializerAsync(_registry, options, schema, (string?)one["message"]);
            string value = one["value"]!.ToJsonString();

            byte[] bytes = Write(serializer, value);

            string expected = $"{one["payload"]}".Replace($"{(int)one["id"]!:x8}", $"{serializer.Schema.Id:x8}");
            Assert.Equal(Convert.FromHexString(expected), bytes);
            Assert.Equal(Convert.FromHexString($"{header.Value}"),
                serializer.Headers.SelectMany(it => it.Value!.Value.ToArray()));
            Assert.Equal(value, await JsonTextSerdes.Deserializer(_registry)
                .DeserializeAsync(bytes, options.Topic, options.IsKey, serializer.Headers, default));
        }
    }

    [Fact]
    public async Task TypedClients_ProtobufKeyAndJsonValueWithHeader_RoundTrip()
    {
        await three.Cluster.CreateTopicAsync("typed");
        var keys = await ProtobufSerdes.SerializerAsync<Method>(_registry, new("typed") { IsKey = true });
        var values =
            await JsonSchemaSerdes.SerializerAsync(_registry, new("typed") { GuidInHeader = true }, Shop.Default.Order);
        (Method key, Order order) = (new Method { Name = "get" }, new Order("tea", 2));
        await using KafkaProducer producer = three.Cluster.CreateProducer();
        await new TypedProducer<Method?, Order?>(producer, keys, values).SendAsync("typed", key, order, values.Headers);
        await using KafkaConsumer consumer =
            three.Cluster.CreateConsumer(new() { GroupId = "typed", OffsetReset = OffsetReset.Earliest });
        consumer.Subscribe("typed");

        var record = await new TypedConsumer<Method?, Order?>(
            consumer, ProtobufSerdes.Deserializer(_registry, Method.Parser),
            JsonSchemaSerdes.Deserializer(_registry, Shop.Default.Order)).ReadAsync().FirstAsync();

        Assert.Equal((key, order), (record.Key, record.Value));
        Assert.Equal("""{"name":"get"}""", await JsonTextSerdes.Deserializer(_registry)
            .DeserializeAsync(record.Raw.Key, default));
    }

    [Fact]
    public async Task Protobuf_FileWithAnImport_RegistersItAsAReference()
    {
        var serializer = await ProtobufSerdes.SerializerAsync<Outer>(_registry, new("outer"));

        Assert.Equal([new SchemaReference("a/b.proto", "a/b.proto", 1)], serializer.Schema.Schema.References);
        Assert.Contains("message Inner", (await _registry.GetVersionAsync("a/b.proto")).Schema.Text);
    }

    [Theory]
    [InlineData(SubjectNameStrategy.Topic, "counts-value")]
    [InlineData(SubjectNameStrategy.Record, Counter.Name)]
    [InlineData(SubjectNameStrategy.TopicRecord, "counts-" + Counter.Name)]
    public async Task Avro_WithAStrategy_UsesItsSubjectAndResolvesOlderData(
        SubjectNameStrategy strategy, string subject)
    {
        SchemaSerializerOptions options = new("counts") { Strategy = strategy };
        RecordSchema empty = Counter.SchemaWith("");
        var old = await AvroSerdes.GenericSerializerAsync(_registry, options, empty);
        Assert.Equal(40403,
            await ErrorOfAsync(AvroSerdes.SerializerAsync<Counter>(_registry, options with { AutoRegister = false })));
        var current = await AvroSerdes.SerializerAsync<Counter>(_registry, options);

        Counter? specific = await AvroSerdes.Deserializer<Counter>(_registry)
            .DeserializeAsync(Write(old, new GenericRecord(empty)), default);
        GenericRecord? generic = await AvroSerdes.GenericDeserializer(_registry)
            .DeserializeAsync(Write(current, specific), default);

        Assert.Equal((subject, 2, 7), (current.Schema.Subject, current.Schema.Version, (int)generic!["n"]));
    }

    [Fact]
    public async Task Client_NodeDown_UsesItsCacheOrTheNextUrl()
    {
        await using var one = await KafkaTestCluster.StartAsync(new TestClusterOptions { SchemaRegistry = true });
        using SchemaRegistryClient single = new(one.SchemaRegistryUrls);
        using SchemaRegistryClient several = new($"{one.SchemaRegistryUrls},{three.Cluster.SchemaRegistryUrls}");
        await single.GetByIdAsync((await single.RegisterAsync("s", Numbered(1))).Id);

        await one.Nodes[0].KillAsync();

        Assert.Equal(Numbered(1).Text, (await single.GetByIdAsync(1)).Schema.Text);
        Assert.Equal("BACKWARD", await several.GetCompatibilityAsync());
        var error = await Assert.ThrowsAsync<SchemaRegistryException>(() => single.GetByIdAsync(2));
        Assert.IsType<HttpRequestException>(error.InnerException);
    }

    private static byte[] Write<T>(SchemaSerializer<T> serializer, T value)
    {
        ArrayBufferWriter<byte> output = new();
        serializer.Serialize(value, output);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>An empty message from a file that imports another.</summary>
    private sealed class Outer : IMessage<Outer>
    {
        public MessageDescriptor Descriptor { get; } = FileDescriptor.BuildFromByteStrings(
            [FileOf("a/b.proto", "Inner"), FileOf("c.proto", "Outer", "a/b.proto")])[1].MessageTypes[0];

        public void MergeFrom(Outer message) => throw new NotSupportedException();

        public void MergeFrom(CodedInputStream input) => throw new NotSupportedException();

        public void WriteTo(CodedOutputStream output) => throw new NotSupportedException();

        public int CalculateSize() => 0;

        public Outer Clone() => this;

        public bool Equals(Outer? other) => other is not null;

        public override bool Equals(object? obj) => obj is Outer;

        public override int GetHashCode() => 0;

        private static ByteString FileOf(string name, string message, params string[] uses) => new FileDescriptorProto
        {
            Name = name,
            Dependency = { uses },
            MessageType = { new DescriptorProto { Name = message } },
        }.ToByteString();
    }

    internal sealed record Order(string Item, int Count);

    [JsonSerializable(typeof(Order))]
    internal sealed partial class Shop : JsonSerializerContext;
}

/// <summary>A class of the kind that avrogen generates.</summary>
public sealed class Counter : ISpecificRecord
{
    public const string Name = "KRaftSharp.Tests.Integration.Registry.Counter";

    private object _value = 0;

    public Schema Schema => SchemaWith("""{"name":"n","type":"int","default":7}""");

    public static RecordSchema SchemaWith(string fields) =>
        (RecordSchema)Schema.Parse($$"""{"type":"record","name":"{{Name}}","fields":[{{fields}}]}""");

    public object Get(int fieldPos) => _value;

    public void Put(int fieldPos, object fieldValue) => _value = fieldValue;
}
