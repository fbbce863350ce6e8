using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;
using static KRaftSharp.Tests.Unit.Schemas.SampleSchemas;

namespace KRaftSharp.Tests.Unit.Schemas.Protobuf;

/// <summary>The table of Protobuf's JSON mapping, with the input that Google's libraries never write.</summary>
public sealed class ProtobufJsonTests
{
    private const string Imports = "import 'google/protobuf/any.proto'; import 'google/protobuf/duration.proto';"
        + "import 'google/protobuf/field_mask.proto'; import 'google/protobuf/struct.proto';"
        + "import 'google/protobuf/timestamp.proto'; import 'google/protobuf/wrappers.proto';";

    [Theory]
    [InlineData("int64", "'000123'", "'123'")]
    [InlineData("int64", "1e3", "'1000'")]
    [InlineData("int64", "9007199254740993", "'9007199254740993'")]
    [InlineData("int64", "'-9.223372036854775807e18'", "'-9223372036854775807'")]
    [InlineData("uint64", "18446744073709551615", "'18446744073709551615'")]
    [InlineData("sint32", "'-010'", "-10")]
    [InlineData("fixed32", "120.0e-1", "12")]
    [InlineData("float", "3.4028235e38", "3.4028235E38")]
    [InlineData("float", "1.00000005960464477539062500001", "1.0000001")]
    [InlineData("double", "'010'", "10.0")]
    [InlineData("double", "-0", "-0.0")]
    [InlineData("double", "'-Infinity'", "'-Infinity'")]
    [InlineData("bytes", "'-_8'", "'+/8='")]
    [InlineData("bytes", "'+/8'", "'+/8='")]
    [InlineData("E", "'010'", "10")]
    [InlineData("E", "'SAME'", "'FOO_BAR'")]
    [InlineData("map<int32, int64>", "{'010':'010'}", "{'10':'10'}")]
    [InlineData("map<bool, E>", "{'false':1e0}", "{'false':'FOO_BAR'}")]
    [InlineData("@Int64Value", "'010'", "{'value':'10'}")]
    [InlineData("@Timestamp", "'1970-01-01t01:00:01.5+01:00'", "{'seconds':'1','nanos':500000000}")]
    [InlineData("@Timestamp", "{'seconds':999999999999}", "{'seconds':'999999999999'}")]
    [InlineData("@Duration", "'-0.25s'", "{'nanos':-250000000}")]
    [InlineData("@FieldMask", "'a.fooBar,b'", "{'paths':['a.foo_bar','b']}")]
    [InlineData("@NullValue", "null", "'NULL_VALUE'")]
    [InlineData("@Value", "null", "{'null_value':'NULL_VALUE'}")]
    [InlineData("@Value", "{}", "{'struct_value':{}}")]
    [InlineData("@Value", "{'@unknown':''}", "{'@unknown':''}")]
    [InlineData("@Value", "{'numberValue':'NaN'}", "{'number_value':'NaN'}")]
    [InlineData("@Struct", "{'fields':{}}", "{'fields':{'fields':{'struct_value':{}}}}")]
    [InlineData("@ListValue", "[{'bool_value':true}]",
        "{'values':[{'struct_value':{'fields':{'bool_value':{'bool_value':true}}}}]}")]
    [InlineData("@Any", "{'value':'1s','@type':'t/google.protobuf.Duration'}",
        "{'type_url':'t/google.protobuf.Duration','value':'CAE='}")]
    public void Value_InAnotherForm_ArrivesExactly(string type, string given, string expected)
    {
        ParsedSchema schema = SchemaOf(type);

        string json = schema.Decode(Encode(schema, Json($"{{'myField':{given}}}")), [0]);

        Assert.Equal(Json($"{{'my_field':{expected}}}"), json);
        Assert.Equal(json, schema.Decode(Encode(schema, json), [0]));
    }

    [Theory]
    [InlineData("@StringValue", "''", true)]
    [InlineData("@Int64Value", "'7'", true)]
    [InlineData("repeated @BoolValue", "[true,false]", true)]
    [InlineData("@Timestamp", "'1970-01-01T00:00:01.500Z'", true)]
    [InlineData("@Duration", "'90s'", true)]
    [InlineData("@Duration", "'-0.000250s'", true)]
    [InlineData("@FieldMask", "'a.fooBar,b'", true)]
    [InlineData("@Struct", "{}", true)]
    [InlineData("@Struct", "{'a':[1.5,'b',null,true,{'bool_value':true}]}", true)]
    [InlineData("@Value", "null", true)]
    [InlineData("@Any", "{'@type':'t/google.protobuf.Duration','value':'1s'}", true)]
    [InlineData("@Duration", "{'seconds':'1','nanos':-1}", false)]
    [InlineData("@FieldMask", "{'paths':['fooBar']}", false)]
    [InlineData("@Int32Value", "{'value':1,'@unknown':'EAE='}", false)]
    [InlineData("@Value", "{'@unknown':''}", false)]
    [InlineData("@Struct", "{'fields':{'a':{'bool_value':true},'b':{'number_value':'NaN'}}}", false)]
    [InlineData("@Value", "{'struct_value':{'fields':{'bool_value':{'bool_value':true}}}}", false)]
    [InlineData("@Any", "{'type_url':'t/Unknown','value':'CAE='}", false)]
    [InlineData("@Any", "{'type_url':'t/google.protobuf.Duration','value':'CA=='}", false)]
    public void WellKnownType_ForAPerson_IsShortOnlyIfThatIsExact(string type, string given, bool isShort)
    {
        ParsedSchema schema = SchemaOf(type);
        string json = Json($"{{'my_field':{given}}}");
        JsonOutput shown = new();

        schema.Decode(Encode(schema, json), [0], shown, withDates: true);

        Assert.Equal(json, shown.ToString());
        Assert.Equal(isShort, json != schema.Decode(Encode(schema, json), [0]) || given is "{}");
    }

    [Theory]
    [InlineData("int64", "'0x10'")]
    [InlineData("int64", "'1,000'")]
    [InlineData("int64", "' 1'")]
    [InlineData("int64", "''")]
    [InlineData("int64", "1.5")]
    [InlineData("int64", "1.000000000000000000000000000000000000000000000000000000000001")]
    [InlineData("int64", "1e-400")]
    [InlineData("int64", "9223372036854775808")]
    [InlineData("int32", "true")]
    [InlineData("sint32", "2147483648")]
    [InlineData("uint64", "-1")]
    [InlineData("double", "'12,50'")]
    [InlineData("double", "1e999")]
    [InlineData("float", "1e60")]
    [InlineData("float", "1e-60")]
    [InlineData("bool", "1")]
    [InlineData("string", "1")]
    [InlineData("bytes", "'a'")]
    [InlineData("bytes", "'YQ%%'")]
    [InlineData("E", "'FOOBAR'")]
    [InlineData("E", "4294967297")]
    [InlineData("repeated int32", "1")]
    [InlineData("repeated int32", "[null]")]
    [InlineData("map<int32, bool>", "{'1':true,'01':false}")]
    [InlineData("map<int32, bool>", "{'0x1':true}")]
    [InlineData("map<string, bool>", "{'a':null}")]
    [InlineData("int32", "1,'myField':2")]
    [InlineData("M", "{'my_field':{'other':1}}")]
    [InlineData("M", "{'@unknown':'CgA='}")]
    [InlineData("@FloatValue", "1e60")]
    [InlineData("@Timestamp", "'2026-02-30T00:00:00Z'")]
    [InlineData("@Timestamp", "'2026-01-01T00:00:00'")]
    [InlineData("@Timestamp", "'2026-01-01T00:00:00.0123456789Z'")]
    [InlineData("@Timestamp", "'0001-01-01T00:00:00+01:00'")]
    [InlineData("@Timestamp", "1735689600")]
    [InlineData("@Duration", "'315576000001s'")]
    [InlineData("@Duration", "'1,5s'")]
    [InlineData("@FieldMask", "'a_b'")]
    [InlineData("@Struct", "{'a':1,'a':2}")]
    [InlineData("@Any", "{'@type':'t/Missing'}")]
    public void Value_ThatWouldChange_FailsAndNamesTheField(string type, string given) => Assert.Contains(
        "field my_field",
        Assert.ThrowsAny<FormatException>(() => Encode(SchemaOf(type), Json($"{{'my_field':{given}}}"))).Message);

    [Theory]
    [InlineData("message M { optional E e = 1; } enum E { A = 1; }", "{'e':2}", "field e")]
    [InlineData("edition = '2023'; message M { E e = 1; } enum E { option features.enum_type = CLOSED; A = 1; }",
        "{'e':2}", "field e")]
    [InlineData("edition = '2023'; message M { bool a = 1 [features.field_presence = LEGACY_REQUIRED]; }", "{}",
        "field a is missing")]
    [InlineData("message M { oneof o { bool a = 1; bool b = 2; } }", "{'a':true,'b':true}", "oneof o")]
    [InlineData("message M { optional bool a = 1; optional bool b = 1; }", "{'a':true}", "field a")]
    [InlineData("message M { optional bool a = 0; }", "{'a':true}", "field a")]
    [InlineData("message M { optional bool a = 536870913; }", "{'a':true}", "field a")]
    public void Value_AgainstARuleOfTheSchema_IsRefused(string schema, string json, string cause) => Assert.Contains(
        cause, Assert.ThrowsAny<FormatException>(() => Encode(Parse("PROTOBUF", schema), Json(json))).Message);

    [Theory]
    [InlineData("repeated int32 a = 1;", "0801 0A020203 1001 0804", "{'a':[1,2,3,4],'@unknown':'EAE='}")]
    [InlineData("optional int32 a = 1;", "0801 0A0102 0803", "{'a':3,'@unknown':'CgEC'}")]
    [InlineData("oneof o { M m = 1; bool b = 2; } optional bool c = 3;", "0A021801 1001 0A021000", "{'m':{'b':false}}")]
    [InlineData("optional double a = 1;", "09000000000000F8FF", "{'a':'NaN'}")]
    [InlineData("map<int64, E> m = 1; enum E { A = 0; }", "0A00", "{'m':{'0':'A'}}")]
    [InlineData("map<int32, int32> m = 1;", "0A0408011002 0A0410030801", "{'m':{'1':3}}")]
    [InlineData("optional group G = 1 { optional bool a = 1; } optional G h = 2;", "12020801", "{'h':{'a':true}}")]
    [InlineData("extensions 5; extend M { repeated sint32 x = 5; }", "2801", "{'[M.x]':[-1]}")]
    public void Bytes_InAnUnusualForm_AreReadByProtobufsRules(string fields, string hex, string expected)
    {
        ParsedSchema schema = Parse("PROTOBUF", $"message M {{ {fields} }}");

        Assert.Equal(Json(expected), schema.Decode(Convert.FromHexString(hex.Replace(" ", "")), [0]));
        Assert.Equal(Json(expected), schema.Decode(Encode(schema, Json(expected)), [0]));
    }

    [Theory]
    [InlineData("optional string a = 1;", "0A01FF")]
    [InlineData("map<string, bool> a = 1;", "0A030A01FF")]
    [InlineData("optional bytes a = 1;", "0A0501")]
    [InlineData("repeated fixed32 a = 1;", "0A03010203")]
    [InlineData("optional group A = 1 { }", "0B")]
    [InlineData("optional group A = 1 { }", "0B14")]
    public void Bytes_ThatAreBroken_FailAndNameTheField(string fields, string hex) => Assert.StartsWith(
        "field a: ",
        Assert.Throws<FormatException>(() =>
            Parse("PROTOBUF", $"message M {{ {fields} }}").Decode(Convert.FromHexString(hex), [0])).Message);

    [Fact]
    public void NaN_HasTheBitsThatJavaWrites() =>
        Assert.Equal("09000000000000F87F", Convert.ToHexString(Encode(SchemaOf("double"), Json("{'my_field':'NaN'}"))));

    private static string Json(string text) => text.Replace('\'', '"');

    private static ParsedSchema SchemaOf(string type) => Parse(
        "PROTOBUF",
        $"syntax = 'proto3'; {Imports} message M {{ {type.Replace("@", "google.protobuf.")} my_field = 1; }}"
        + "enum E { ZERO = 0; FOO_BAR = 1; SAME = 1; }");
}
