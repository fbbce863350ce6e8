using Avro;
using Avro.Generic;
using Avro.IO;
using Avro.Specific;
using KRaftSharp.Client.SchemaRegistry;

namespace KRaftSharp.Tests.Unit.Schemas;

/// <summary>Avro's timestamps on a machine in Tokyo. The zone applies to the whole process, so these tests run alone.
/// </summary>
[CollectionDefinition(nameof(AvroLocalTimesTests), DisableParallelization = true)]
[Collection(nameof(AvroLocalTimesTests))]
public sealed class AvroLocalTimesTests : IDisposable
{
    private const long HourMs = 3_600_000;

    private readonly string? _zone = Environment.GetEnvironmentVariable("TZ");

    public AvroLocalTimesTests() => SetZone("Asia/Tokyo");

    public void Dispose() => SetZone(_zone);

    [Theory]
    [InlineData("local-timestamp-millis", DateTimeKind.Unspecified, 12 * HourMs)]
    [InlineData("local-timestamp-millis", DateTimeKind.Local, 12 * HourMs)]
    [InlineData("local-timestamp-micros", DateTimeKind.Unspecified, 12 * HourMs * 1000)]
    [InlineData("timestamp-millis", DateTimeKind.Local, null)]
    public void Write_Noon_IsShiftedOnlyForAnInstant(string type, DateTimeKind kind, long? wanted)
    {
        DateTime noon = new(1970, 1, 1, 12, 0, 0, kind);
        RecordSchema schema = SchemaOf(type);
        GenericRecord record = new(schema);
        record.Add("at", noon);
        using MemoryStream bytes = new();

        AvroLocalTimes.GenericWriter(schema).Write(record, new BinaryEncoder(bytes));
        AvroLocalTimes.SpecificWriter<Visit>(schema).Write(new(schema, noon), new BinaryEncoder(bytes));

        bytes.Position = 0;
        BinaryDecoder stored = new(bytes);
        wanted ??= new DateTimeOffset(noon).ToUnixTimeMilliseconds();
        Assert.Equal(wanted, stored.ReadLong());
        Assert.Equal(wanted, stored.ReadLong());
    }

    [Theory]
    [InlineData("local-timestamp-millis", 12 * HourMs, "local-timestamp-millis")]
    [InlineData("local-timestamp-micros", 12 * HourMs * 1000, "local-timestamp-micros")]
    [InlineData("local-timestamp-millis", 12 * HourMs, "local-timestamp-micros")]
    public void Read_StoredNoon_IsNoonWithoutAZone(string writer, long stored, string reader)
    {
        using MemoryStream bytes = new();
        new BinaryEncoder(bytes).WriteLong(stored);
        bytes.Position = 0;

        GenericRecord record =
            AvroLogicalValues.GenericReader(SchemaOf(writer), SchemaOf(reader)).Read(null!, new BinaryDecoder(bytes));

        Assert.Equal("1970-01-01T12:00:00.0000000", $"{record["at"]:O}");
    }

    [Theory]
    [InlineData("local-timestamp-millis")]
    [InlineData("timestamp-millis")]
    public void Write_MapIsATypedDictionary_IsWritten(string type)
    {
        var schema = (RecordSchema)Schema.Parse($$"""
            {"type":"record","name":"Visits","fields":[
              {"name":"at","type":{"type":"map","values":{"type":"long","logicalType":"{{type}}"} } }]}
            """);
        GenericRecord record = new(schema);
        record.Add("at", new Dictionary<string, DateTime> { ["a"] = DateTime.UnixEpoch.AddMilliseconds(3) });
        using MemoryStream bytes = new();

        AvroLocalTimes.GenericWriter(schema).Write(record, new BinaryEncoder(bytes));

        Assert.Equal("0202610600", Convert.ToHexString(bytes.ToArray()));
    }

    [Fact]
    public void Writer_SchemaHasNoLocalTime_IsTheFasterOne()
    {
        RecordSchema schema = SchemaOf("timestamp-millis");

        Assert.IsType<GenericDatumWriter<GenericRecord?>>(AvroLocalTimes.GenericWriter(schema));
        Assert.IsType<SpecificDatumWriter<Visit>>(AvroLocalTimes.SpecificWriter<Visit>(schema));
    }

    private static RecordSchema SchemaOf(string type) => (RecordSchema)Schema.Parse($$$"""
        {"type":"record","name":"Visit","fields":[{"name":"at","type":{"type":"long","logicalType":"{{{type}}}"}}]}
        """);

    private static void SetZone(string? zone)
    {
        Environment.SetEnvironmentVariable("TZ", zone);
        TimeZoneInfo.ClearCachedData();
    }

    private sealed record Visit(Schema Schema, DateTime At) : ISpecificRecord
    {
        public object Get(int fieldPos) => At;

        public void Put(int fieldPos, object fieldValue) => throw new NotSupportedException();
    }
}
