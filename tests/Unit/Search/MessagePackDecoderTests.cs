using System.Buffers;
using System.Text;
using System.Text.Json;
using KRaftSharp.Client.MessagePack;
using KRaftSharp.Operations.Search.Decoding;
using MessagePack;

namespace KRaftSharp.Tests.Unit.Search;

public sealed class MessagePackDecoderTests
{
    private static readonly string LongText = new('ë', 200);

    private readonly MessagePackDecoder _decoder = new(1 << 20);

    [Theory]
    [InlineData(MessagePackCompression.None)]
    [InlineData(MessagePackCompression.Lz4Block)]
    [InlineData(MessagePackCompression.Lz4BlockArray)]
    public void Decode_ValueOfOurClient_IsJsonWithinTheLimit(MessagePackCompression compression)
    {
        Assert.Equal(
            $$"""["{{LongText}}",21.5,1.5,-300,9223372036854775807,"1970-01-01T00:00:00Z","AQ==",{"a":null}]""",
            Encoding.UTF8.GetString(_decoder.Decode(Written(compression))!));
        Assert.Null(new MessagePackDecoder(1000).Decode(Written(compression)));
    }

    [Theory]
    [InlineData(MessagePackCompression.None)]
    [InlineData(MessagePackCompression.Lz4BlockArray)]
    public void Decode_TypelessFormat_IsTheWrappedValue(MessagePackCompression compression)
    {
        byte[] bytes = MessagePackSerializer.Typeless.Serialize(
            new Dictionary<string, object> { ["a"] = new List<int> { 7 } },
            MessagePackSerializer.Typeless.DefaultOptions.WithCompression(compression));
        Assert.Equal("""{"a":[7]}""", Encoding.UTF8.GetString(_decoder.Decode(bytes)!));
    }

    [Fact]
    public void Decode_OtherContentInTheTypelessExtension_StaysAnExtension() =>
        Assert.Equal("""{"type":100,"base64":"AQI="}"""u8.ToArray(), _decoder.Decode([0xd5, 100, 1, 2]));

    [Theory]
    [InlineData("")]
    [InlineData("31")]
    [InlineData("d0b0")] // a Cyrillic letter, and a number too
    [InlineData("910101")]
    [InlineData("a1ff")]
    [InlineData("dd7fffffff")]
    [InlineData("c70663d27fffffff00")] // a compressed block that claims 2 GB
    public void Decode_OtherBytes_IsNull(string hex) => Assert.Null(_decoder.Decode(Convert.FromHexString(hex)));

    [Fact]
    public void Decode_MapsNestedInKeys_IsRefused() =>
        Assert.Null(_decoder.Decode([.. Enumerable.Repeat((byte)0x81, 60), .. new byte[61]]));

    [Fact]
    public void Decode_ChangedBytes_IsJsonOrNull()
    {
        Random random = new(1);
        byte[][] values = [.. Enum.GetValues<MessagePackCompression>().Select(Written), [0x92, 0x91, 1, 0xa1, 65]];
        for (int i = 0; i < 4000; i++)
        {
            byte[] bytes = [.. values[i % values.Length]];
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            if (_decoder.Decode(bytes) is { } json)
            {
                Assert.NotEqual(JsonValueKind.Undefined, JsonElement.Parse(json).ValueKind);
            }
        }
    }

    private static byte[] Written(MessagePackCompression compression)
    {
        object[] value =
        [
            LongText, 21.5, 1.5f, (short)-300, long.MaxValue, DateTime.UnixEpoch, new byte[] { 1 },
            new Dictionary<string, object?> { ["a"] = null },
        ];
        ArrayBufferWriter<byte> output = new();
        MessagePackSerdes.Serializer<object[]>(MessagePackSerializerOptions.Standard.WithCompression(compression))
            .Serialize(value, output);
        return output.WrittenSpan.ToArray();
    }
}
