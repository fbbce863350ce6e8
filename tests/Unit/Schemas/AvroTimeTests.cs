using KRaftSharp.Schemas.Avro;

namespace KRaftSharp.Tests.Unit.Schemas;

public sealed class AvroTimeTests
{
    private static readonly string[] Names =
    [
        "date", "time-millis", "time-micros", "timestamp-millis", "timestamp-micros", "timestamp-nanos",
        "local-timestamp-millis", "local-timestamp-micros", "local-timestamp-nanos",
    ];

    [Theory]
    [InlineData("date", 20820, "2027-01-02")]
    [InlineData("date", 2932897, null)]
    [InlineData("time-micros", 36_000_000_007, "10:00:00.000007")]
    [InlineData("time-millis", 86_400_000, null)]
    [InlineData("timestamp-millis", 1798884000000, "2027-01-02T10:00:00.000Z")]
    [InlineData("timestamp-millis", long.MinValue, null)]
    [InlineData("local-timestamp-nanos", -1, "1969-12-31T23:59:59.999999999")]
    public void Number_IsShownAsItsTime(string name, long number, string? text) =>
        Assert.Equal(text, Of(name).ToText(number));

    [Theory]
    [InlineData("timestamp-millis", "2027-01-02 11:30+01:30", 1798884000000)]
    [InlineData("timestamp-millis", "2027-01-02T10:00:00.0010Z", 1798884000001)]
    [InlineData("timestamp-millis", "2027-01-02T10:00:00.0001Z", null)]
    [InlineData("timestamp-millis", "2027-01-02T10:00:00", null)]
    [InlineData("timestamp-nanos", "2300-01-01T00:00Z", null)]
    [InlineData("local-timestamp-millis", "2027-01-02T10:00Z", null)]
    [InlineData("date", "2027-02-30", null)]
    [InlineData("date", "", null)]
    public void Text_IsReadOnlyWithoutAGuessOrALoss(string name, string text, long? number) =>
        Assert.Equal(number, Of(name).ToNumber(text));

    [Theory]
    [InlineData("2027-01-02T10:00:00.123456Z", "more digits after the seconds than the 3")]
    [InlineData("2027-01-02T10:00:00.123000", "valid text of the form")]
    public void Text_ThatTheTypeCannotHold_IsRefusedWithItsCause(string text, string cause)
    {
        var schema = SampleSchemas.Parse("AVRO", "{'type':'long','logicalType':'timestamp-millis'}");

        Exception error = Assert.ThrowsAny<FormatException>(() => SampleSchemas.Encode(schema, $"\"{text}\""));

        Assert.Contains(cause, error.Message);
    }

    [Fact]
    public void Text_ThatFitsADateAndAString_IsTheString()
    {
        const string Schema = "[{'type':'record','name':'Due','fields':[{'name':'on','type':{'type':'int',"
            + "'logicalType':'date'}}]},{'type':'record','name':'Note','fields':[{'name':'on','type':'string'}]}]";

        byte[] payload = SampleSchemas.Encode(SampleSchemas.Parse("AVRO", Schema), """{"on":"2027-01-02"}""");

        Assert.Equal([2, 20, .. "2027-01-02"u8], payload);
    }

    [Fact]
    public void AnyNumber_ShownAndRead_IsTheSame_AndAnyEditIsSafe()
    {
        Random random = new(GeneratedValues.First(1));
        for (int i = 0; i < 10_000; i++)
        {
            AvroTime time = Of(Names[i % Names.Length]);
            long number = random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64);
            if (time.ToText(number) is { } text)
            {
                Assert.Equal(number, time.ToNumber(text));
                time.ToNumber(text.Remove(random.Next(text.Length), 1).Insert(random.Next(text.Length), $"{i % 99}"));
            }
        }
    }

    private static AvroTime Of(string name) => AvroTime.Of(new AvroType
    {
        Kind = name is "date" or "time-millis" ? AvroKind.Int : AvroKind.Long,
        Properties = new() { ["logicalType"] = name },
    })!;
}
