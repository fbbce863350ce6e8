using System.Buffers;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using KRaftSharp.Client.SchemaRegistry;

namespace KRaftSharp.Tests.Integration.Registry;

[Collection(nameof(RegistryGroup))]
public sealed class ProtobufSerdesTests(RegistryFixture three)
{
    private const int IdLength = 5;

    private readonly SchemaRegistryClient _registry = three.Client;

    [Fact]
    public async Task Deserializer_RecordWithoutIndexes_IsRefused()
    {
        Any sent = new() { TypeUrl = "A-17", Value = ByteString.CopyFromUtf8("tea") };
        byte[] bytes = await WriteAsync(sent);

        Assert.Equal(sent, await ReadAsync(Any.Parser, bytes));
        await Assert.ThrowsAsync<FormatException>(() =>
            ReadAsync(Any.Parser, [.. bytes[..IdLength], .. sent.ToByteArray()]));
    }

    [Fact]
    public async Task Deserializer_RecordOfAnotherMessage_NamesBoth()
    {
        byte[] bytes = await WriteAsync(new Int64Value { Value = 1 });

        var sameFile = await Assert.ThrowsAsync<FormatException>(() => ReadAsync(BoolValue.Parser, bytes));
        var otherFile = await Assert.ThrowsAsync<FormatException>(() => ReadAsync(Duration.Parser, bytes));

        Assert.EndsWith("google.protobuf.Int64Value, not google.protobuf.BoolValue", sameFile.Message);
        Assert.EndsWith("google.protobuf.Int64Value, not google.protobuf.Duration", otherFile.Message);
    }

    [Fact]
    public async Task Deserializer_ReversedIndexes_AreRead()
    {
        DescriptorProto.Types.ExtensionRange sent = new() { Start = 7 };
        byte[] bytes = await WriteAsync(sent);
        bytes.AsSpan(IdLength + 1, 2).Reverse();

        Assert.Equal(sent, await ReadAsync(DescriptorProto.Types.ExtensionRange.Parser, bytes));
    }

    [Fact]
    public async Task JsonText_MessageThatTheStoredTextMoves_GetsItsIndexesThere()
    {
        const string Text = "message M { message A { optional int32 a = 1; } optional group G = 1 { } }";
        var serializer = await JsonTextSerdes.SerializerAsync(
            _registry, new("moved-message"), new(SchemaType.Protobuf, Text), "M.A");
        ArrayBufferWriter<byte> output = new();

        serializer.Serialize("""{"a":1}""", output);

        Assert.Equal(
            """{"a":1}""",
            await JsonTextSerdes.Deserializer(_registry).DeserializeAsync(output.WrittenMemory, default));
    }

    private async Task<byte[]> WriteAsync<T>(T value)
        where T : class, IMessage<T>, new()
    {
        ArrayBufferWriter<byte> output = new();
        (await ProtobufSerdes.SerializerAsync<T>(_registry, new($"typed-{typeof(T).Name}"))).Serialize(value, output);
        return output.WrittenSpan.ToArray();
    }

    private Task<T?> ReadAsync<T>(MessageParser<T> parser, byte[] bytes)
        where T : IMessage<T> =>
            ProtobufSerdes.Deserializer(_registry, parser).DeserializeAsync(bytes, default).AsTask();
}
