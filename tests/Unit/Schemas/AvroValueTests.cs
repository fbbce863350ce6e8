using System.Globalization;
using Avro;
using Avro.Generic;
using Avro.IO;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;
using static KRaftSharp.Tests.Unit.Schemas.SampleSchemas;

namespace KRaftSharp.Tests.Unit.Schemas;

/// <summary>An Avro value arrives exactly, or the call names the field. Apache.Avro is the judge.</summary>
public sealed class AvroValueTests
{
    private const int Rounds = 1500;
    private const string Price = "{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}";
    private const string Id = "'type':'record','fields':[{'name':'id','type':'long'}]";
    private const string Events = "[{'name':'Paid'," + Id + "},{'name':'Cancelled'," + Id + "}]";

    private readonly Random _random = new(GeneratedValues.First(1));

    [Fact]
    [Trait("Category", "Slow")]
    public void Encode_GeneratedValue_IsReadByApacheAsThatValue() => ForGenerated((theirs, ours, datum, json) =>
        Assert.Equal(Write(theirs, datum), Write(theirs, Read(theirs, Encode(ours, json)))));

    [Fact]
    [Trait("Category", "Slow")]
    public void Decode_GeneratedValueOfApache_EncodesToTheSameBytes() => ForGenerated((theirs, ours, datum, _) =>
        Assert.Equal(Write(theirs, datum), Encode(ours, ours.Decode(Write(theirs, datum), []))));

    /// <summary>The manual names the differences.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public void Check_GeneratedAndMutatedBytes_AgreesWithApache() => ForGenerated((theirs, ours, datum, _) =>
    {
        byte[] bytes = Write(theirs, datum);
        Assert.Null(ours.TypeAt([]).Check(bytes, new()));
        bytes = Mutations.Of(bytes, _random);
        string? verdict = null;
        if (theirs.Tag == Schema.Type.Bytes
            || Record.Exception(() => verdict = ours.TypeAt([]).Check(bytes, new(10_000))) is LimitException)
        {
            return;
        }

        // Apache.Avro allocates the length that the bytes name, before it reads them.
        Exception? error = verdict?.EndsWith("middle of a value", StringComparison.Ordinal) == true
            ? new EndOfStreamException()
            : Record.Exception(() => Read(theirs, bytes));
        bool isStricter = verdict?.Split(' ')[^1] is "UTF-8" or "int";
        bool isOfLogicalType = verdict is null && theirs.ToString().Contains("logicalType", StringComparison.Ordinal);
        Assert.True(
            error is null == verdict is null || isStricter || isOfLogicalType,
            $"{Convert.ToHexString(bytes)}: {verdict} {error}");
    });

    [Theory]
    [InlineData("int", "date")]
    [InlineData("int", "time-millis")]
    [InlineData("long", "time-micros")]
    [InlineData("long", "timestamp-millis")]
    [InlineData("long", "timestamp-micros")]
    [InlineData("long", "local-timestamp-millis")]
    [InlineData("long", "local-timestamp-micros")]
    public void StrictCheck_NumberOfALogicalType_AgreesWithApache(string type, string logical)
    {
        string text = $"{{'type':'{type}','logicalType':'{logical}'}}";
        (Schema theirs, PayloadType ours) = (Schema.Parse(text.Replace('\'', '"')), Parse("AVRO", text).TypeAt([]));

        // The days of the years 1, 1970 and 10000, and the day after the first of 1970, in each unit.
        IEnumerable<long> numbers =
            from day in (long[])[-719_162, 0, 1, 2_932_897]
            from unit in (long[])[1, TimeSpan.MillisecondsPerDay, TimeSpan.MicrosecondsPerDay]
            from number in (long[])[(day * unit) - 1, day * unit]
            where type == "long" || number == (int)number
            select number;
        Assert.All(numbers, number =>
        {
            byte[] bytes = Write(Schema.Parse("\"long\""), number);
            Assert.Null(ours.Check(bytes, new()));
            Assert.Equal(Record.Exception(() => Read(theirs, bytes)) is null, ours.Check(bytes, new(), true) is null);
        });
    }

    [Theory]
    [InlineData("{'type':'string','logicalType':'uuid'}", "E44F2482-7d05-4efe-88e4-b7f69d5eb62e", 1, null)]
    [InlineData("{'type':'string','logicalType':'uuid'}", "order-7", 1, "uuid")]
    [InlineData("{'type':'string','logicalType':'uuid'}", "e", 36, "uuid")]
    [InlineData("{'type':'bytes','logicalType':'uuid'}", "order-7", 1, null)]
    [InlineData(Price, "1", 400, null)]
    [InlineData(Price, "1", 401, "decimal")]
    [InlineData(Price, "", 1, "decimal")]
    public void StrictCheck_BytesOfALogicalType_NamesTheField(string type, string text, int times, string? logical)
    {
        PayloadType ours =
            Parse("AVRO", $"{{'type':'record','name':'R','fields':[{{'name':'f','type':{type}}}]}}").TypeAt([]);
        byte[] bytes = Write(Schema.Parse("\"string\""), string.Concat(Enumerable.Repeat(text, times)));

        Assert.Null(ours.Check(bytes, new()));
        Assert.Equal(logical is null ? null : $"field f: it is not a valid {logical}", ours.Check(bytes, new(), true));
    }

    [Fact]
    public void Encode_PlainIntegerForAnyUnionWithLong_IsReadExactly()
    {
        for (int i = 0; i < Rounds; i++)
        {
            string[] branches =
                [.. _random.GetItems(["string", "float", "double", "int"], 3).Append("long").Distinct()];
            _random.Shuffle(branches);
            string union = $"[\"{string.Join("\",\"", branches)}\"]";
            long number = _random.NextInt64(long.MinValue, long.MaxValue) >> _random.Next(64);
            string json = number.ToString(_random.Next(2) == 0 ? "D" : "F1", CultureInfo.InvariantCulture);

            var read = (IFormattable)Read(Schema.Parse(union), Encode(Parse("AVRO", union), json))!;

            Assert.Equal(
                number.ToString(CultureInfo.InvariantCulture), read.ToString("F0", CultureInfo.InvariantCulture));
        }
    }

    [Theory]
    [InlineData("['string','float','double','int','long']", "1735689600123", "{'long':1735689600123}")]
    [InlineData("['float','double']", "1234567.89", "{'double':1234567.89}")]
    [InlineData("['float','double']", "0.1", "{'double':0.1}")]
    [InlineData("['float','double']", "0.5", "{'float':0.5}")]
    [InlineData("['int','double']", "-0", "{'double':-0.0}")]
    [InlineData("['float'," + Price + "]", "0.1", "{'bytes':0.10}")]
    [InlineData("['null','float']", "16777217", "1.6777216E7")]
    [InlineData("'long'", "1e3", "1000")]
    [InlineData("['null','string']", "{'string':'a'}", "'a'")]
    [InlineData("['bytes','string']", "'é'", "{'string':'é'}")]
    [InlineData("['double','string']", "'NaN'", "'NaN'")]
    [InlineData("['double','string']", "{'double':'NaN'}", "{'double':'NaN'}")]
    [InlineData("['null',{'type':'map','values':'int'}]", "{'null':1}", "{'map':{'null':1}}")]
    [InlineData("{'type':'map','values':'int'}", "{'k':1,'k':2}", "{'k':1,'k':2}")]
    [InlineData(Events, "{'Cancelled':{'id':7}}", "{'Cancelled':{'id':7}}")]
    public void Value_EncodedAndDecoded_IsShownWithItsBranchWhereNeeded(string type, string given, string shown)
    {
        ParsedSchema schema = InField(type);

        Assert.Equal(Field(shown), schema.Decode(Encode(schema, Field(given)), []));
    }

    [Theory]
    [InlineData("'float'", "1e60", "out of the range")]
    [InlineData("'float'", "1e-60", "out of the range")]
    [InlineData("'double'", "1e999", "out of the range")]
    [InlineData("'double'", "'12,50'", "not of type double")]
    [InlineData("'int'", "2147483648", "not of type int")]
    [InlineData("'long'", "9223372036854775808", "not of type long")]
    [InlineData("'long'", "1.5", "not of type long")]
    [InlineData("'string'", @"'\ud800'", "surrogate")]
    [InlineData("'bytes'", "'€'", "not of type bytes")]
    [InlineData("'int'", "1,'v':2", "occurs twice")]
    [InlineData(Price, "123.45", "precision 4")]
    [InlineData(Price, "1.234", "scale 2")]
    [InlineData(Price, "1e999999999999", "precision 4")]
    [InlineData(Price, "'12.50'", "not a JSON number")]
    [InlineData($"['null',{Price}]", "'12.50'", "write it without quotes")]
    [InlineData(Events, "{'id':7}", "fits both Paid and Cancelled")]
    public void Encode_ValueThatWouldChange_NamesTheField(string type, string given, string cause)
    {
        string message = Assert.ThrowsAny<FormatException>(() => Encode(InField(type), Field(given))).Message;

        Assert.StartsWith("field v", message);
        Assert.Contains(cause, message);
    }

    [Theory]
    [InlineData("'string'", "02FF", "field v: the string is not valid UTF-8")]
    [InlineData("{'type':'map','values':'null'}", "0202FF00", "field v: item 0: the string is not valid UTF-8")]
    [InlineData("'boolean'", "02", "field v: 2 is not of type boolean")]
    [InlineData("'int'", "8080808010", "field v: 2147483648 is not of type int")]
    public void Decode_BytesThatJsonWouldChange_NamesTheField(string type, string hex, string message) => Assert.Equal(
        message, Assert.Throws<FormatException>(() => InField(type).Decode(Convert.FromHexString(hex), [])).Message);

    [Theory]
    [InlineData(Price + @",'default':'\u0004\u00e2'", "12.50")]
    [InlineData("['float','long'],'default':1", "{'float':1.0}")]
    [InlineData("['null','long']", "null")]
    public void Encode_FieldLeftOut_HasItsDefault(string type, string shown)
    {
        ParsedSchema schema = InField(type);

        Assert.Equal(Field(shown), schema.Decode(Encode(schema, "{}"), []));
    }

    [Theory]
    [InlineData("'double'", "000000000000F87F", "'NaN'")]
    [InlineData("{'type':'array','items':'int'}", "010202020400", "[1,2]")]
    [InlineData(Price, "04E2", "12.50")]
    public void Decode_BytesOfJava_AreRead(string type, string hex, string shown) =>
        Assert.Equal(shown.Replace('\'', '"'), Parse("AVRO", type).Decode(Convert.FromHexString(hex), []));

    private static ParsedSchema InField(string type) =>
        Parse("AVRO", $"{{'type':'record','name':'R','fields':[{{'name':'v','type':{type}}}]}}");

    private static string Field(string value) => $"{{'v':{value}}}".Replace('\'', '"');

    private static byte[] Write(Schema schema, object? datum)
    {
        using MemoryStream stream = new();
        new GenericDatumWriter<object?>(schema).Write(datum, new BinaryEncoder(stream));
        return stream.ToArray();
    }

    private static object? Read(Schema schema, byte[] bytes)
    {
        using MemoryStream stream = new(bytes);
        object? datum = new GenericDatumReader<object?>(schema, schema).Read(null, new BinaryDecoder(stream));
        Assert.Equal(bytes.Length, stream.Position);
        return datum;
    }

    private void ForGenerated(Action<Schema, ParsedSchema, object?, string> check)
    {
        GeneratedAvro generator = new(_random);
        for (int i = 0; i < Rounds; i++)
        {
            Schema theirs = generator.NextSchema();
            ParsedSchema ours = Parse("AVRO", theirs.ToString());
            for (int j = 0; j < 4; j++)
            {
                (object? datum, string json) = generator.NextValue(theirs);
                if (Record.Exception(() => check(theirs, ours, datum, json)) is { } error)
                {
                    Assert.Fail($"{theirs}\n{json}\n{error}");
                }
            }
        }
    }
}
