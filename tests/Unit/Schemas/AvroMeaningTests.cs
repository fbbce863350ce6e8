using System.Globalization;
using Avro;
using Avro.Generic;
using Avro.IO;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Operations;

namespace KRaftSharp.Tests.Unit.Schemas;

/// <summary>Changes of Avro's logical types, in the compatibility check and in the deserializer.</summary>
public sealed class AvroMeaningTests
{
    private static readonly string[] Times =
    [
        "int date", "int time-millis", "long time-micros", "long timestamp-millis", "long timestamp-micros",
        "long timestamp-nanos", "long local-timestamp-millis", "long local-timestamp-micros",
        "long local-timestamp-nanos",
    ];

    [Theory]
    [InlineData("bytes decimal 12 2", "bytes decimal 12 4", false)]
    [InlineData("bytes decimal 12 4", "bytes decimal 12 2", false)]
    [InlineData("bytes decimal 12 2", "bytes decimal 10 2", false)]
    [InlineData("bytes decimal 12 2", "bytes decimal 14 2", true)]
    [InlineData("bytes decimal 1000 2", "bytes decimal 1000 4", false)]
    [InlineData("bytes decimal 12", "bytes decimal 12 0", true)]
    [InlineData("fixed decimal 12 2", "fixed decimal 12 4", false)]
    [InlineData("bytes decimal 12 2", "bytes", false)]
    [InlineData("bytes decimal 12 2", "string", false)]
    [InlineData("bytes", "bytes decimal 12 2", false)]
    [InlineData("bytes decimal 12 2", "bytes big-decimal", false)]
    [InlineData("bytes big-decimal", "bytes", false)]
    [InlineData("fixed uuid", "fixed decimal 12 2", false)]
    [InlineData("bytes", "string uuid", false)]
    [InlineData("int", "long timestamp-millis", false)]
    [InlineData("long", "long timestamp-millis", true)]
    [InlineData("long timestamp-millis", "long", true)]
    [InlineData("string", "string uuid", true)]
    [InlineData("string uuid", "string", true)]
    [InlineData("string varchar", "string char", true)]
    [InlineData("string date", "string uuid", true)]
    public void Check_ChangedLogicalType_IsCompatibleOnlyIfValuesKeepTheirMeaning(
        string writer, string reader, bool isCompatible) =>
        Assert.Equal(isCompatible, Check(TypeOf(writer), TypeOf(reader)).Count == 0);

    [Fact]
    public void Check_AnyTwoTimes_AreCompatibleOnlyIfTheyAreTheSame() => Assert.All(
        Times.SelectMany(_ => Times, (writer, reader) => (writer, reader)),
        pair => Assert.Equal(pair.writer == pair.reader, Check(TypeOf(pair.writer), TypeOf(pair.reader)).Count == 0));

    [Theory]
    [InlineData("@")]
    [InlineData("['null',@]")]
    [InlineData("['null','string',@]")]
    [InlineData("{'type':'map','values':@}")]
    [InlineData("['null',{'type':'array','items':@}]")]
    [InlineData("['null',{'type':'record','name':'Inner','fields':[{'name':'amount','type':['null',@]},"
        + "{'name':'note','type':['null','string']}]}]")]
    public void Check_ScaleChangedAtAnyDepth_NamesTheField(string place)
    {
        IReadOnlyList<string> messages = Check(
            place.Replace("@", TypeOf("bytes decimal 12 2")), place.Replace("@", TypeOf("bytes decimal 12 4")));

        SchemaReason reason = Assert.Single(SchemaReasons.Explain(messages));
        Assert.Matches("field 'amount'.*scale 4.*scale 2", reason.Text);
        Assert.Equal("Keep the type, and add a field with a new name.", reason.Remedy);
    }

    [Theory]
    [InlineData("long timestamp-millis")]
    [InlineData("int date")]
    public void Check_UnionWithAnotherBranchThatFits_JudgesTheBranchThatReadersChoose(string writer) =>
        Assert.NotEmpty(Check(TypeOf(writer), $"[{TypeOf("long timestamp-micros")},'double']"));

    [Theory]
    [InlineData("bytes decimal 12 2", "12.50", "bytes decimal 12 2", "12.50")]
    [InlineData("bytes decimal 12 2", "12.50", "bytes decimal 12 4", "12.5000")]
    [InlineData("bytes decimal 12", "12", "bytes decimal 12 1", "12.0")]
    [InlineData("bytes decimal 12 4", "-12.5000", "bytes decimal 12 2", "-12.50")]
    [InlineData("bytes decimal 12 4", "12.5001", "bytes decimal 12 2", null)]
    [InlineData("fixed decimal 12 2", "-12.50", "fixed decimal 12 4", "-12.5000")]
    [InlineData("long timestamp-millis", "1000", "long timestamp-micros", "01/01/1970 00:00:01")]
    [InlineData("long timestamp-micros", "1000000", "long timestamp-millis", "01/01/1970 00:00:01")]
    [InlineData("int time-millis", "1000", "long time-micros", "00:00:01")]
    [InlineData("long timestamp-nanos", "1000", "long timestamp-nanos", "1000")]
    [InlineData("long timestamp-nanos", "1000", "long timestamp-millis", null)]
    [InlineData("long timestamp-millis", "1000", "long timestamp-nanos", null)]
    [InlineData("long timestamp-nanos", "1000", "long local-timestamp-nanos", null)]
    [InlineData("long timestamp-millis", "1000", "long local-timestamp-millis", null)]
    [InlineData("long time-micros", "1000", "long timestamp-micros", null)]
    [InlineData("int date", "1000", "int time-millis", null)]
    [InlineData("long cents", "1000", "long timestamp-millis", null)]
    [InlineData("long cents", "1000", "long pence", "1000")]
    [InlineData("long", "1000", "long timestamp-millis", "01/01/1970 00:00:01")]
    [InlineData("long timestamp-millis", "1000", "long", "1000")]
    [InlineData("int date", "1000", "long", "1000")]
    public void Read_AnotherLogicalType_KeepsTheValueOrFails(string writer, string json, string reader, string? wanted)
    {
        string written = RecordOf($"['null',{TypeOf(writer)}]");
        byte[] bytes = SampleSchemas.Encode(SampleSchemas.Parse("AVRO", written), $"{{\"amount\":{json}}}");
        DatumReader<GenericRecord> records = ReaderOf(written, RecordOf($"['null',{TypeOf(reader)}]"));

        if (wanted is null)
        {
            Assert.IsType<FormatException>(Assert.Throws<AvroException>(Read).InnerException);
        }
        else
        {
            Assert.Equal(wanted, string.Create(CultureInfo.InvariantCulture, $"{Read()}"));
        }

        object Read() => records.Read(null!, new BinaryDecoder(new MemoryStream(bytes)))["amount"];
    }

    [Fact]
    public void Read_LogicalTypeAddedDeepInside_GivesThatType()
    {
        const string Place = "[{'type':'record','name':'Other','fields':[]},{'type':'record','name':'Inner','fields':"
            + "[{'name':'at','type':{'type':'array','items':{'type':'map','values':@}}}#]}]";
        string written = RecordOf(Place.Replace("@", "'long'").Replace("#", ",{'name':'old','type':'int'}"));
        string wanted = RecordOf(Place.Replace("@", TypeOf("long timestamp-millis")).Replace("#", ""));
        byte[] bytes = SampleSchemas.Encode(
            SampleSchemas.Parse("AVRO", written), """{"amount":{"Inner":{"at":[{"k":0}],"old":1}}}""");

        GenericRecord read = ReaderOf(written, wanted).Read(null!, new BinaryDecoder(new MemoryStream(bytes)));

        var times = (IDictionary<string, object>)((object[])((GenericRecord)read["amount"])["at"])[0];
        Assert.Equal(DateTime.UnixEpoch, times["k"]);
    }

    private static DatumReader<GenericRecord> ReaderOf(string writer, string reader)
    {
        Schema wanted = Schema.Parse(reader.Replace('\'', '"'));
        return AvroLogicalValues.GenericReader(AvroWriterSchema.For(wanted, writer.Replace('\'', '"')), wanted);
    }

    private static IReadOnlyList<string> Check(string writer, string reader) =>
        SampleSchemas.Parse("AVRO", RecordOf(reader))
            .CheckReads(SampleSchemas.Parse("AVRO", RecordOf(writer)), default);

    private static string RecordOf(string type) =>
        $"{{'type':'record','name':'Payment','fields':[{{'name':'amount','type':{type}}}]}}";

    /// <param name="words">The type, and as far as they exist its logical type, precision and scale.</param>
    private static string TypeOf(string words)
    {
        string[] forms = ["'type':'@'", "'logicalType':'@'", "'precision':@", "'scale':@"];
        IEnumerable<string> parts = words.Split(' ').Zip(forms, (word, form) => form.Replace("@", word));
        return $"{{{string.Join(',', parts)}}}".Replace("'fixed'", "'fixed','name':'F','size':16");
    }
}
