using System.Text;
using KRaftSharp.Cli.Groups;
using KRaftSharp.Cli.Input;
using KRaftSharp.Cli.Records.Produce.Reading;
using KRaftSharp.Cli.Security;
using KRaftSharp.Client;
using KRaftSharp.Client.Producer;
using KRaftSharp.Operations.Search.Decoding;

namespace KRaftSharp.Tests.Unit.Cli;

public sealed class InputFormatTests
{
    [Theory]
    [InlineData("{'key':'k','value':null}", "k null  ")]
    [InlineData("{'value':'','partition':null,'headers':null}", "null   ")]
    [InlineData("{'value':[9007199254740993,1.10]}", "null [9007199254740993,1.10]  ")]
    [InlineData("{'broker':1,'ts':7,'headers':['a','1','b',null],'key':'k','payload':'v'}", "k v 7 a=1,b=null")]
    [InlineData("{'valueBase64':'dg==','headers':{'a':'1'}}", "null v  a=1")]
    public void Json_KnownShape_IsRead(string line, string expected)
    {
        ProducerRecord record = ParseJson(line);

        Assert.Equal(expected, $"{Text(record.Key)} {Text(record.Value)} {record.TimestampMs} "
            + string.Join(',', (record.Headers ?? []).Select(header => $"{Text(header.Key)}={Text(header.Value)}")));
    }

    [Theory]
    [InlineData("{'order':7}", "unknown field \"order\"")]
    [InlineData("{'sensor':'a','value':21}", "unknown field \"sensor\"")]
    [InlineData("{'Key':'k','value':'v'}", "unknown field \"Key\"")]
    [InlineData("{'key':'k'}", "\"value\" is missing")]
    [InlineData("{'value':'a','payload':'b'}", "both give the value")]
    [InlineData("{'value':'a','headers':[{'key':'h'}]}", "\"value\" is missing")]
    [InlineData("{'value':'a','headers':['h']}", "must alternate")]
    [InlineData("{'value':'a','partition':4294967296}", "\"partition\" must be a whole number")]
    public void Json_OtherShape_IsRejected(string line, string expected) =>
        Assert.Contains(expected, Assert.Throws<FormatException>(() => ParseJson(line)).Message);

    [Fact]
    public void Json_BytesThatAreNotUtf8_PassOnlyInADumpOfKcat()
    {
        ProducerRecord record = Parse(
            """{"headers":["ÿ","þ"],"key":"Ã©ÿ","payload":"\u0000\"\\\n¤"}""");

        Assert.Equal(
            "FF FE C3A9FF 00225C0AA4",
            string.Join(' ', new[] { record.Headers![0].Key, record.Headers[0].Value, record.Key, record.Value }
                .Select(part => Convert.ToHexString(part!.Value.Span))));
        Assert.Contains("--encoding", Assert.Throws<FormatException>(() => Parse("""{"value":"Müller"}""")).Message);

        static ProducerRecord Parse(string latin1) =>
            new JsonParser().Parse(Encoding.Latin1.GetBytes(latin1), new ProducerRecord { Topic = "t" });
    }

    [Fact]
    public void TextFile_NotInUtf8_IsRefused() =>
        Assert.Throws<InvalidDataException>(() => TextFile.Decode([(byte)'a', 0xFC], "file"));

    [Theory]
    [InlineData("123456789012345678901234567890")]
    [InlineData("1e999")]
    public void MessagePack_NumberThatWouldChange_IsRejected(string number) =>
        Assert.Throws<FormatException>(() => MessagePackJson.FromJson(Encoding.UTF8.GetBytes(number)));

    [Theory]
    [InlineData("t,0,4")]
    [InlineData("t,0.0,4.0")]
    [InlineData("\"a,\"\"b\",t,0,1\r\nmine,t,0,4\r\n")]
    [InlineData("sep=;\nTopic;Partition;Offset;\n;;;\n\"t\"; \"0\" ;4;\n")]
    [InlineData("NEW-OFFSET\tPARTITION\tTOPIC\tGROUP\n4\t0\tt\tmine\n5\t0\tt\tother")]
    public void Offsets_ExportedOrSaved_GiveTheRowsOfTheGroup(string text) =>
        Assert.Equal("[t-0, 4]", Assert.Single(ParseOffsets(text)).ToString());

    [Theory]
    [InlineData("other,t,0,1", "no offsets for group 'mine', only for 'other'")]
    [InlineData("t,0,1\nt,0,2", "line 2: an earlier line")]
    [InlineData("t,0,1\nt,1,1,234", "line 2")]
    [InlineData("t,0,1.2E+11", "line 1")]
    [InlineData("t,0,1.000", "the offset '1.000' must be a whole number")]
    [InlineData("t,0,9007199254740992.0", "the offset '9007199254740992.0'")]
    [InlineData("t,x,1", "the partition 'x'")]
    public void Offsets_Ambiguous_AreRejected(string text, string expected) =>
        Assert.Contains(expected, Assert.Throws<FormatException>(() => ParseOffsets(text)).Message);

    [Theory]
    [InlineData("{'key':'k','valueBase64':'dg==','ts':1,'headers':[{'key':'\\ud83d\\ude00','value':null}]}")]
    [InlineData("group,topic,partition,offset\n\"mine\",t,0,4\nmine,t,1,5\n")]
    public void Parsers_MutatedInput_FailOnlyWithFormatErrors(string sample)
    {
        Random random = new(1);
        for (int run = 0; run < 2000; run++)
        {
            int at = random.Next(sample.Length);
            string text = sample.Remove(at, random.Next(Math.Min(8, sample.Length - at)))
                .Insert(at, random.GetString("{}[]\",;:\\\n\t-9e ", random.Next(3)));

            Exception? error = Record.Exception(
                object? () => sample[0] == '{' ? ParseJson(text) : ParseOffsets(text));

            LazyAssert.True(error is null or FormatException, () => $"{text}: {error}");
        }
    }

    [Theory]
    [InlineData("PLAINTEXT://:1", "PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL", false)]
    [InlineData("A://:1, b://:2", "A:SSL,B:SASL_SSL", true)]
    [InlineData("SASL_PLAINTEXT://:1", null, true)]
    public void Listeners_WithProtocolMap_UseSaslOnlyIfOneIsMappedToIt(string listeners, string? map, bool expected) =>
        Assert.Equal(expected, UsersCommand.UsesSasl(listeners, map));

    private static ProducerRecord ParseJson(string line) =>
        new JsonParser().Parse(Encoding.UTF8.GetBytes(line.Replace('\'', '"')), new ProducerRecord { Topic = "t" });

    private static Dictionary<TopicPartition, long> ParseOffsets(string text) =>
        OffsetFile.Parse("f", text, "mine", _ => { });

    private static string Text(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } known ? Encoding.UTF8.GetString(known.Span) : "null";
}
