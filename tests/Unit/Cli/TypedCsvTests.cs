using System.Text;
using KRaftSharp.Cli.Records.Produce.Encoders;
using KRaftSharp.Cli.Records.Produce.Options;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Avro;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Json;
using KRaftSharp.Schemas.Protobuf;
using KRaftSharp.Schemas.Text;

namespace KRaftSharp.Tests.Unit.Cli;

/// <summary>Each case encodes a row by its schema, and compares what a consumer decodes.</summary>
public sealed class TypedCsvTests
{
    private const string Price = "{'type':'bytes','logicalType':'decimal','precision':6,'scale':2}";
    private const string Date = "{'type':'int','logicalType':'date'}";
    private const string Millis = "{'type':'long','logicalType':'timestamp-millis'}";
    private const string Micros = "{'type':'long','logicalType':'timestamp-micros'}";
    private const string Size = "{'type':'enum','name':'Size','symbols':['SMALL','LARGE']}";
    private const string Uuid = "00112233-4455-6677-8899-aabbccddeeff";
    private const string Address = "{'type':'record','name':'A','fields':[{'name':'zip','type':'int'}]}";

    private static readonly CsvLayout German = new()
    {
        HasDecimalComma = true,
        DateFormat = "dd.MM.yyyy",
        Zone = TimeZoneInfo.CreateCustomTimeZone(
            "Berlin", TimeSpan.FromHours(1), "", "", "",
            [
                TimeZoneInfo.AdjustmentRule.CreateAdjustmentRule(
                    new(2000, 1, 1), new(2099, 12, 31), TimeSpan.FromHours(1), Change(hour: 2, month: 3),
                    Change(hour: 3, month: 10)),
            ]),
    };

    [Theory]
    [InlineData("'int'", " +007 ", "7")]
    [InlineData("'long'", "1200.0", "1200")]
    [InlineData("'string'", " 007", "' 007'")]
    [InlineData("'string'", "", "''")]
    [InlineData("'double'", "-.5e1", "-5.0")]
    [InlineData("'double'", "NaN", "'NaN'")]
    [InlineData("'boolean'", "TRUE", "true")]
    [InlineData("'boolean'", "f", "false")]
    [InlineData("['null','string']", "", "null")]
    [InlineData("'int','default':5", "", "5")]
    [InlineData("['string','int']", "7", "7")]
    [InlineData("['string','int']", "007", "'007'")]
    [InlineData("['string','boolean']", "1", "'1'")]
    [InlineData($"['null',{Price}]", "3.5", "3.50")]
    [InlineData(Date, "2026-01-31", "'2026-01-31'")]
    [InlineData($"['long',{Date}]", "2026-01-31", "{'int':'2026-01-31'}")]
    [InlineData(Millis, "2026-01-31 10:00+01:00", "'2026-01-31T09:00:00.000Z'")]
    [InlineData(Millis, "1769850000000", "'2026-01-31T09:00:00.000Z'")]
    [InlineData(Size, "small", "'SMALL'")]
    [InlineData("{'type':'string','logicalType':'uuid'}", "00112233445566778899AABBCCDDEEFF", $"'{Uuid}'")]
    [InlineData("{'type':'array','items':'int'}", "[1,2]", "[1,2]")]
    public void Avro_Cell_GetsTheTypeOfItsField(string type, string cell, string expected) =>
        Assert.Equal($"{{'id':1,'v':{expected}}}", Load(Avro(type), $"id;v\n1;{cell}"));

    [Theory]
    [InlineData(Price, "3,5", "3.50")]
    [InlineData(Date, "31.01.2026", "'2026-01-31'")]
    [InlineData(Millis, "31.01.2026 9:30", "'2026-01-31T08:30:00.000Z'")]
    [InlineData(Millis, "2026-07-01T09:30", "'2026-07-01T07:30:00.000Z'")]
    public void Cell_InALocalForm_IsReadByTheOptions(string type, string cell, string expected) =>
        Assert.Equal($"{{'id':1,'v':{expected}}}", Load(Avro(type), $"id;v\n1;{cell}", German));

    [Theory]
    [InlineData("'int'", "abc", false, "'abc' is not a whole number")]
    [InlineData("'int'", "1.000", false, "'1.000' is not a whole number")]
    [InlineData("'int'", "1.5", false, "'1.5' is not a whole number")]
    [InlineData("'long'", "1.23457E+11", false, "has an exponent")]
    [InlineData("'int'", "", false, "the cell is empty")]
    [InlineData("'boolean'", "2", false, "is not true or false")]
    [InlineData(Price, "3,50", false, "--decimal-comma")]
    [InlineData(Price, "1.234", true, "1234,5")]
    [InlineData(Date, "01/02/2026", false, "--date-format")]
    [InlineData(Date, "46000", false, "1970-01-01")]
    [InlineData(Date, "31.02.2026", true, "dd.MM.yyyy")]
    [InlineData(Millis, "2026-01-31T10:00", false, "--time-zone")]
    [InlineData(Millis, "2026-10-25T02:30", true, "twice or never")]
    [InlineData(Millis, "2026-03-29T02:30", true, "twice or never")]
    [InlineData(Millis, "2026-01-31T10:00:00.1234Z", false, "more digits")]
    [InlineData(Millis, "1769850000", false, "looks like Unix seconds")]
    [InlineData(Micros, "1769850000000", false, "looks like Unix milliseconds")]
    [InlineData(Millis, "1769850000000000", false, "looks like Unix microseconds")]
    [InlineData(Micros, "1769850000000000000", false, "looks like Unix nanoseconds")]
    [InlineData(Millis, "20260131103000", false, "is not of the form")]
    [InlineData(Micros, "20260131103000123", false, "is not of the form")]
    [InlineData(Millis, "9999-12-31T23:59-05:00", false, "outside the years")]
    [InlineData(Millis, "0001-01-01T00:00", true, "outside the years")]
    [InlineData(Size, "huge", false, "is not one of SMALL, LARGE")]
    [InlineData("{'type':'string','logicalType':'uuid'}", "7", false, "is not a UUID")]
    [InlineData("{'type':'array','items':'int'}", "[1],[2]", false, "in JSON")]
    public void Cell_ThatDoesNotFit_IsRefusedWithItsPlace(string type, string cell, bool isGerman, string expected)
    {
        string message = Refusal(Avro(type), $"id;v\n\n1;{cell}", isGerman ? German : null);

        Assert.StartsWith("line 3: column 2 (v): ", message);
        Assert.Contains(expected, message);
    }

    [Theory]
    [InlineData("V.Zip,ID\n7,1", "{'id':1,'v':{'zip':7}}")]
    [InlineData("id,v.zip\n1,", "{'id':1,'v':null}")]
    [InlineData(",id\n,1", "{'id':1,'v':null}")]
    [InlineData("key,id\na,1", "{'id':1,'v':null}")]
    public void Columns_InAnyOrderAndSpelling_FindTheirFields(string text, string expected) => Assert.Equal(
        expected, Load(Avro($"['null',{Address}]"), text, key: text.StartsWith('k') ? "key" : null));

    [Theory]
    [InlineData("id,note\n1,a", "no field for the column 'note'; its fields are id, v")]
    [InlineData("v.zip\n7", "no column is for the field 'id'")]
    [InlineData("id,ID\n1,2", "two columns are for the field 'id'")]
    [InlineData("id,v,v.zip\n1,,2", "two columns are for the field 'v'")]
    [InlineData(",id\nx,1", "'x' has no field in the schema")]
    [InlineData("Orders\nid,v.zip\n1,2", "--skip-lines")]
    public void Columns_ThatTheSchemaLacksOrNeeds_AreRefused(string text, string expected) =>
        Assert.Contains(expected, Refusal(Avro($"['null',{Address}]"), text));

    [Theory]
    [InlineData("uint64", "18446744073709551615", "18446744073709551615")]
    [InlineData("bool", "Yes", "true")]
    [InlineData("double", "1.5", "1.5")]
    [InlineData("optional int32", "", null)]
    [InlineData("Size", "large", "'LARGE'")]
    [InlineData("Size", "1", "'LARGE'")]
    [InlineData("repeated int32", "[1]", "[1]")]
    [InlineData("google.protobuf.Timestamp", "2026-01-31 10:00Z", "'2026-01-31T10:00:00")]
    [InlineData("google.protobuf.Timestamp", "2026-01-31 10:00:00.123456789Z", "00.123456789Z'")]
    [InlineData("google.protobuf.Int32Value", "7", "7")]
    [InlineData("google.type.Date", "2026-01-31", "{'year':2026,'month':1,'day':31}")]
    [InlineData("confluent.type.Decimal", "3.50", "{'value':'AV4=','precision':3,'scale':2}")]
    public void Protobuf_Cell_GetsTheTypeOfItsField(string type, string cell, string? expected)
    {
        string text = "syntax = \"proto3\"; import \"google/protobuf/timestamp.proto\"; "
            + "import \"google/protobuf/wrappers.proto\"; import \"google/type/date.proto\"; "
            + "import \"confluent/type/decimal.proto\"; enum Size { SMALL = 0; LARGE = 1; } "
            + $"message M {{ int32 id = 1; {type} v = 2; }}";

        string json = Load(new ParsedProtobuf(text, [], new()), $"id;v\n1;{cell}");

        Assert.Contains(expected ?? "{'id':1}", json);
    }

    [Theory]
    [InlineData("{'type':'integer'}", "007", ",'v':7")]
    [InlineData("{'type':'number'}", "3.50", ",'v':3.50")]
    [InlineData("{'type':'number'}", "", "")]
    [InlineData("{'type':['boolean','null']}", "", ",'v':null")]
    [InlineData("{'type':'integer','nullable':true}", "", ",'v':null")]
    [InlineData("{'oneOf':[{'type':'null'},{'$ref':'#/properties/id'}]}", "2", ",'v':2")]
    [InlineData("{'type':'string','enum':['Small']}", "SMALL", ",'v':'Small'")]
    [InlineData("{'enum':[1,2]}", "2", ",'v':2")]
    [InlineData("{'type':'string','format':'date-time'}", "2026-01-31 10:00+01", ",'v':'2026-01-31T09:00:00Z'")]
    [InlineData("{'format':'date-time'}", "2026-01-31T10:00:00+01:00", ",'v':'2026-01-31T10:00:00+01:00'")]
    [InlineData("{}", "7", ",'v':'7'")]
    public void JsonSchema_Cell_GetsTheTypeOfItsField(string type, string cell, string expected) => Assert.Equal(
        $"{{'id':1{expected},'other':'8'}}",
        Load(
            Json($"{{'type':'object','required':['id'],'properties':{{'id':{{'type':'integer'}},'v':{type}}}}}"),
            $"id;v;other\n1;{cell};8"));

    [Fact]
    public void JsonSchema_OfSeveralParts_HasTheFieldsOfAll()
    {
        ParsedSchema schema = Json("{'allOf':[{'properties':{'a':{'type':'integer'}}},"
            + "{'properties':{'b':{'type':'integer'},'c':{'$ref':'#'}}}]}");

        Assert.Equal("{'a':1,'b':2,'c':{'a':3}}", Load(schema, "a,b,c.a\n1,2,3"));
        Assert.Contains(
            "column 'b'", Refusal(Json("{'properties':{'a':{}},'additionalProperties':false}"), "a,b\n1,2"));
    }

    [Theory]
    [InlineData("n,Unit Price\n1,0", "line 2: column 2 (Unit Price): property unit-price: 0 violates 'minimum'")]
    [InlineData("Unit Price,to.zip\n1,x", "line 2: column 2 (to.zip): property to: property zip: ")]
    [InlineData("tags,n\n[0],1", "line 2: column 1 (tags): property tags: item 0: ")]
    [InlineData("n,Unit Price,to.zip\n1,,7", "line 2: column 2 (Unit Price): property to: property unit-price")]
    [InlineData("tags\n[1]", "line 2: an object violates 'minProperties'")]
    public void JsonSchema_CellBreaksARule_IsRefusedWithItsColumn(string text, string expected)
    {
        ParsedSchema schema = Json("{'minProperties':2,'dependencies':{'to':['unit-price']},'properties':{"
            + "'n':{'type':'integer'},'unit-price':{'type':'number','minimum':1},"
            + "'tags':{'type':'array','items':{'minimum':1}},"
            + "'to':{'type':'object','properties':{'zip':{'type':'string','pattern':'^[0-9]$'}}}}}");

        Assert.StartsWith(expected, Refusal(schema, text));
    }

    [Fact]
    public void Avro_NestedCellOutOfRange_IsRefusedWithItsColumn() => Assert.StartsWith(
        "line 2: column 2 (v.zip): ", Refusal(Avro($"['null',{Address}]"), "id,v.zip\n1,3000000000"));

    [Fact]
    public void Json_WithUnixSecondsInATimestamp_IsRefused() => Assert.Contains(
        "field v: 1769850000 looks like Unix seconds",
        Assert.Throws<MisfitException>(() => new ValueSchema(Avro($"['null',{Millis}]"), 1, null)
            .Encode("""{"id":1,"v":1769850000}"""u8.ToArray())).Message);

    [Fact]
    public void Json_WithATimeThatIsInTheYear10000_IsRefused() => Assert.Contains(
        "outside the years",
        Assert.Throws<MisfitException>(() => new ValueSchema(Avro(Millis), 1, null)
            .Encode("""{"id":1,"v":"9999-12-31T23:59-05:00"}"""u8.ToArray())).Message);

    [Fact]
    public void Rows_Damaged_AreLoadedOrRefused()
    {
        ParsedSchema schema = Avro($"['null',{Price},{Millis},{Date},'boolean',{Address}]");

        DamagedTexts.Check(
            "id;v\n1;3,5\n2;31.01.2026 9:30\n3;0001-01-01T00:00Z\n4;9999-12-31", " ",
            text => Load(schema, text, German));
    }

    private static TimeZoneInfo.TransitionTime Change(int hour, int month) =>
        TimeZoneInfo.TransitionTime.CreateFloatingDateRule(new(1, 1, 1, hour, 0, 0), month, 5, DayOfWeek.Sunday);

    private static ParsedAvro Avro(string type) => new(
        $"{{'type':'record','name':'R','fields':[{{'name':'id','type':'int'}},{{'name':'v','type':{type}}}]}}"
            .Replace('\'', '"'), [], isStrict: false, new());

    private static ParsedJsonSchema Json(string text) => new(text.Replace('\'', '"'), [], new());

    private static string Refusal(ParsedSchema schema, string text, CsvLayout? layout = null) =>
        Assert.Throws<FormatException>(() => Load(schema, text, layout)).Message;

    private static string Load(ParsedSchema parsed, string text, CsvLayout? layout = null, string? key = null)
    {
        ValueSchema schema = new(parsed, 1, null);
        ProduceRequest request = new() { Topic = "t", KeyField = key, Csv = layout ?? new() };
        JsonOutput json = new();
        CsvInput.Read(Encoding.UTF8.GetBytes(text), request, schema.Fields, [], value =>
            SchemaCodec.Decode(parsed, schema.Encode(value).Span, [], json, withDefaults: false, withDates: true));
        return json.ToString().Replace('"', '\'');
    }
}
