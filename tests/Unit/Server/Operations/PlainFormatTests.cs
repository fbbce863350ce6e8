using KRaftSharp.Operations;

namespace KRaftSharp.Tests.Unit.Server.Operations;

public sealed class PlainFormatTests
{
    private const string Id = "00112233-4455-6677-8899-aabbccddeeff";

    [Theory]
    [InlineData("short", "-2", "fffe")]
    [InlineData("int", "42", "0000002a")]
    [InlineData("long", "-9223372036854775808", "8000000000000000")]
    [InlineData("float", "0.1", "3dcccccd")]
    [InlineData("double", "-Infinity", "fff0000000000000")]
    [InlineData("uuid-bytes", Id, "00112233445566778899aabbccddeeff")]
    [InlineData("guid-bytes", Id, "33221100554477668899aabbccddeeff")]
    [InlineData("hex", "00ff", "00ff")]
    public void Value_InItsForm_HasTheBytesOfTheSerializer(string name, string text, string hex)
    {
        Assert.Equal(Convert.FromHexString(hex), PlainFormat.Find(name)!.ToBytes(text));
        Assert.Equal(text, PlainFormat.Find(name)!.ToText(Convert.FromHexString(hex)));
    }

    [Theory]
    [InlineData("short", "32768")]
    [InlineData("int", "1.0")]
    [InlineData("long", "1,000")]
    [InlineData("float", "1e39")]
    [InlineData("uuid", "42")]
    [InlineData("hex", "2a0")]
    public void Text_ThatIsNoSuchValue_HasNoBytes(string name, string text) =>
        Assert.Null(PlainFormat.Find(name)!.ToBytes(text));

    [Fact]
    public void AnyBytes_InEachForm_GiveNoTextOrOneThatIsReadBack()
    {
        Random random = new(GeneratedValues.First(1));
        for (int i = 0; i < 20_000; i++)
        {
            PlainFormat format = PlainFormat.All[i % PlainFormat.All.Length];
            byte[] bytes = new byte[random.Next(2) == 0 ? format.Size ?? 3 : random.Next(40)];
            random.NextBytes(bytes);
            if (format.ToText(bytes) is { } text and not "NaN")
            {
                Assert.Equal(bytes, format.ToBytes(text));
            }

            byte[]? written = format.ToBytes(new string(random.GetItems<char>("0129af-+.e ", random.Next(9))));
            Assert.True(written is null || format.ToText(written) is not null);
        }
    }
}
