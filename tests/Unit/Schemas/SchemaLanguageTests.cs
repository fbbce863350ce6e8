using Google.Protobuf;
using Google.Protobuf.Reflection;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;
using static KRaftSharp.Tests.Unit.Schemas.SampleSchemas;

namespace KRaftSharp.Tests.Unit.Schemas;

public sealed class SchemaLanguageTests
{
    private const string Modern = "{'$schema':'https://json-schema.org/draft/2020-12/schema',";
    private const string Proto3 = "syntax='proto3';";
    private const string Fields = "{'type':'record','name':'R','fields':[";

    [Theory]
    [MemberData(nameof(Types), MemberType = typeof(SampleSchemas))]
    public void Value_EncodedAndDecoded_IsUnchanged(string type)
    {
        (string text, string value) = ByType[type];
        ParsedSchema schema = Parse(type, text);

        Assert.Equal(value, schema.Decode(Encode(schema, value), [0]));
    }

    [Theory]
    [InlineData("AVRO", "-12.50", "1.234", "field d")]
    [InlineData("AVRO", "B", "C", "field e")]
    [InlineData("JSON", "0.3", "0.35", "multipleOf")]
    [InlineData("JSON", "1,3", "1,3,4", "item 2")]
    [InlineData("JSON", "x1", "y1", "property y1")]
    [InlineData("JSON", "ab", "a1", "pattern")]
    [InlineData("PROTOBUF", "4000000000", "5000000000", "field p")]
    [InlineData("PROTOBUF", "\"-5\"", "null", "n is missing")]
    public void Encode_InvalidValue_NamesTheCause(string type, string right, string wrong, string cause) =>
        Assert.Contains(cause, Assert.ThrowsAny<FormatException>(() =>
            Encode(Parse(type, ByType[type].Schema), ByType[type].Value.Replace(right, wrong))).Message);

    [Fact]
    public void Descriptor_Written_IsAcceptedByGooglesLibraryAndReadsBack()
    {
        ParsedSchema schema = Parse("PROTOBUF", ByType["PROTOBUF"].Schema);
        string descriptor = schema.Format(SchemaFormat.Serialized)!;

        FileDescriptor file = FileDescriptor.BuildFromByteStrings(
            [FileDescriptor.DescriptorProtoFileDescriptor.SerializedData, ByteString.FromBase64(descriptor)])[1];

        Assert.True(file.MessageTypes[0].Fields[3].IsMap);
        Assert.Equal(schema.Print(normalize: true), Parse("PROTOBUF", descriptor).Print(normalize: true));
    }

    [Theory]
    [InlineData("AVRO", "{'a':1e10,'logicalType':'date','type':'int'}",
        "{'type':'int','logicalType':'date','a':1.0E10}")]
    [InlineData("JSON", "{'minimum':1.50,'maximum':1e3}", "{'maximum':1E+3,'minimum':1.50}")]
    [InlineData("PROTOBUF", "syntax='proto2';enum E{B=1;A=0;}", "\nenum E {\n  A = 0;\n  B = 1;\n}\n")]
    public void Print_Normalized_HasConfluentsSpelling(string type, string text, string expected) =>
        Assert.Equal(expected.Replace('\'', '"'), Parse(type, text).Print(normalize: true));

    [Theory]
    [InlineData("'double'", "0", "0.0")]
    [InlineData("['float','null']", "0.123456789", "0.12345679")]
    [InlineData("{'type':'map','values':{'type':'array','items':'double'}}", "{'k':[1]}", "{'k':[1.0]}")]
    public void Print_NormalizedAvroDefault_IsSpelledAsItsType(string type, string given, string expected)
    {
        string Text(string value) => Fields + $"{{'name':'a','type':{type},'default':{value}}}]}}";
        ParsedSchema schema = Parse("AVRO", Text(given));

        Assert.Equal(Text(expected).Replace('\'', '"'), schema.Print(normalize: true));
        Assert.NotEqual(Parse("AVRO", Text(expected)).Meaning(), schema.Meaning());
    }

    [Theory]
    [InlineData(false, "reserved 5 to 5;", "reserved 5 to 5;")]
    [InlineData(true, "reserved 5 to 5;", "reserved 5;")]
    [InlineData(false, "extensions 7 [verification=UNVERIFIED];", "extensions 7 [verification = UNVERIFIED];")]
    [InlineData(false, "option (m).tags=['a'];", "option (m).tags = ['a'];")]
    [InlineData(true, "option (missing).a.b=1.0;", "option (missing).a.b = 1;")]
    [InlineData(true, "option (m)={a:[]};", "option (m) = {\n  };")]
    [InlineData(true, "optional double d=1[default=2.50];", "optional double d = 1 [default = 2.5];")]
    public void Print_ProtobufStatement_HasConfluentsSpelling(bool normalize, string given, string expected) =>
        Assert.Equal(
            $"\nmessage M {{\n  {expected.Replace('\'', '"')}\n}}\n",
            Parse("PROTOBUF", $"message M {{\r\n{given} // note\r\n}}").Print(normalize));

    [Theory]
    [InlineData("JSON", "{'definitions':{'a':{'type':'string'}},'items':{'$ref':'#/$defs/a'}}")]
    [InlineData("PROTOBUF", Proto3 + "import 'confluent/type/variant.proto';message M{confluent.type.Variant v=1;}")]
    public void Parse_NameThatConfluentResolves_IsAccepted(string type, string text) =>
        Assert.NotEmpty(Parse(type, text).Print());

    [Fact]
    public void Print_Edition_KeepsReservedNamesUnquoted() => Assert.Contains(
        "reserved a, _b;", Parse("PROTOBUF", "edition='2023';message M{reserved a,_b;}").Print());

    [Theory]
    [InlineData(@"^\Qa.[\E$", "a.[", "ab[")]
    [InlineData(@"^[a-z*]++\++\p{L}+$", "a++é", "ab")]
    [InlineData(@"^[\x{4e00}-\x{9fa5}]\x{41}\é$", "人Aé", "aAé")]
    [InlineData(@"^\pL\PL\R\p{IsLatin}[\p{IsAlphabetic}_]$", "a1\r\nñж", "a1\r\nжж")]
    public void Encode_PatternInJavasSyntax_IsApplied(string pattern, string right, string wrong)
    {
        ParsedSchema schema = Parse("JSON", $"{{'pattern':{JsonText.Print(pattern)}}}");

        Assert.NotEmpty(Encode(schema, JsonText.Print(right)));
        Assert.ThrowsAny<FormatException>(() => Encode(schema, JsonText.Print(wrong)));
    }

    [Fact]
    public void Parse_AvroTypeDefinedTwice_IsAcceptedOnlyIfEqual()
    {
        const string Inner = "{'type':'record','name':'I','fields':[{'name':'x','type':['null','I']}]}";
        static string Text(string second) =>
            Fields + $"{{'name':'a','type':{Inner}}},{{'name':'b','type':{second}}}]}}";

        Assert.Equal(Parse("AVRO", Text("'I'")).Print(), Parse("AVRO", Text(Inner)).Print());
        Assert.Throws<FormatException>(() => Parse("AVRO", Text(Inner.Replace("null", "int"))));
        Assert.Throws<FormatException>(() => Parse("AVRO", Fields + $"{{'name':'a','type':{Fields}]}}}}]}}"));
    }

    [Fact]
    public void Parse_AvroNameBeyondAscii_IsRejectedOnlyIfStrict()
    {
        const string Text = """{"type":"enum","name":"Größe","symbols":["S"]}""";

        Assert.Contains("validateNewSchemas", Assert.Throws<FormatException>(() => Parse("AVRO", Text)).Message);
        Assert.Equal(Text, SchemaLanguages.Parse("AVRO", Text, [], isStrict: false).Print());
    }

    [Theory]
    [InlineData("{'name':'b','type':'int','aliases':['a']}", "matches multiple fields")]
    [InlineData("{'name':'e','type':{'type':'enum','name':'E','symbols':['A'],'default':'A'}}", "TYPE_MISMATCH")]
    public void CheckReads_AvroFieldWithoutOneSource_IsReportedAsInJava(string field, string expected) =>
        Assert.Contains(expected, Assert.Single(Parse("AVRO", Fields + field + "]}").CheckReads(
            Parse("AVRO", Fields + "{'name':'a','type':'int'},{'name':'b','type':'int'}]}"), default)));

    [Theory]
    [InlineData("JSON", "{'allOf':[{'const':1}@]}", "", ",{'const':1}", "")]
    [InlineData("JSON", "{'exclusiveMaximum':@}", "2", "1", "EXCLUSIVE_MAXIMUM_DECREASED")]
    [InlineData("JSON", "{'connect.type':'bytes','type':'@'}", "string", "number", "")]
    [InlineData("JSON", Modern + "'unevaluatedProperties':false,'properties':{@}}", "", "'a':{'const':1}", "")]
    [InlineData("JSON", Modern + "'type':'array','unevaluatedItems':@}", "true", "false", "UNEVALUATED_ITEMS_REMOVED")]
    [InlineData("JSON", Modern + "'contains':{},'maxContains':@}", "3", "2", "MAX_CONTAINS_DECREASED")]
    [InlineData("PROTOBUF", Proto3 + "message M{oneof @bool a=1;}}", "o{bool b=2;", "p{", "ONEOF_FIELD_REMOVED")]
    [InlineData("PROTOBUF", Proto3 + "message M{@}", "oneof o{bool b=2;}", "", "")]
    public void CheckReads_ChangedSchema_ReportsTheDifference(
        string type, string template, string before, string after, string expected) => Assert.Equal(
        expected,
        string.Concat(Parse(type, template.Replace("@", after))
            .CheckReads(Parse(type, template.Replace("@", before)), default).Select(line => line.Split('"')[1])));

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void CheckReads_ObjectClosed_IsAllowedOnlyIfLenient(bool isLenient, int errors) => Assert.Equal(
        errors,
        Parse("JSON", "{'additionalProperties':false}")
            .CheckReads(Parse("JSON", "{'type':'object'}"), new(false, isLenient)).Count);

    [Fact]
    public void Descriptor_WithFileOptions_PrintsThemInConfluentsOrder()
    {
        const string Text = "\noption java_multiple_files = true;\noption optimize_for = SPEED;\n";

        Assert.Equal(Text, Parse("PROTOBUF", Parse("PROTOBUF", Text).Format(SchemaFormat.Serialized)!).Print());
    }

    [Fact]
    public void Descriptor_OfDescriptorProto_CanBeRegisteredAndReferenced()
    {
        FileDescriptor file = FileDescriptor.DescriptorProtoFileDescriptor;
        SchemaImport import = new(file.Name, Parse("PROTOBUF", file.SerializedData.ToBase64()).Print());
        ParsedSchema user = SchemaLanguages.Parse("PROTOBUF", ByType["PROTOBUF"].Schema, [import], isStrict: true);

        ParsedSchema reread =
            SchemaLanguages.Parse("PROTOBUF", user.Format(SchemaFormat.Serialized)!, [import], isStrict: true);

        Assert.Equal(user.Print(normalize: true), reread.Print(normalize: true));
    }

    [Fact]
    public void CheckReads_DeeplyNestedCombinations_AllocatesLinearly()
    {
        string text = Enumerable.Range(0, 100).Aggregate(
            $"{{'title':'{new string('a', 100_000)}'}}", (inner, _) => $"{{'anyOf':[{inner},true]}}");
        ParsedSchema schema = Parse("JSON", text);
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Empty(schema.CheckReads(schema, default));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 50 * text.Length);
    }

    [Fact]
    public void Parse_RemoteRef_IsRejected() => Assert.Contains(
        "never fetched",
        Assert.Throws<FormatException>(() => Parse("JSON", "{'$ref':'https://schemas.invalid/a'}")).Message);

    [Theory]
    [InlineData("AVRO", "", "{'type':'array','items':", 10_000, "depth of 256")]
    [InlineData("JSON", "", "{'not':", 10_000, "depth of 256")]
    [InlineData("PROTOBUF", "", "message M{", 10_000, "deeper than 32")]
    [InlineData("PROTOBUF", "option a=", "{a:[", 10_000, "deeper than 32")]
    [InlineData("JSON", "{}", "        ", 1 << 20, "more than 8388608 characters")]
    public void Parse_BeyondALimit_NamesIt(string type, string start, string part, int count, string limit) =>
        Assert.Contains(limit, Assert.Throws<FormatException>(() =>
            Parse(type, start + string.Concat(Enumerable.Repeat(part, count)))).Message);

    [Fact]
    public void CheckReads_ExponentiallyManyPaths_Ends()
    {
        string text = Enumerable.Range(1, 60).Aggregate("{'type':'fixed','name':'T0','size':@}", (inner, i) =>
            $"{{'type':'record','name':'T{i}','fields':[{{'name':'a','type':{inner}}},"
            + $"{{'name':'b','type':'T{i - 1}'}}]}}");
        ParsedSchema Of(char size) => Parse("AVRO", text.Replace('@', size));

        Assert.Empty(Of('1').CheckReads(Of('1'), default));
        Assert.NotEmpty(Of('1').CheckReads(Of('2'), default));
    }

    [Theory]
    [InlineData("{'type':'array','items':'null'}")]
    [InlineData("{'type':'record','name':'R','fields':[{'name':'r','type':'R'}]}")]
    public void Decode_EndlessValueInFewBytes_IsRejected(string text) => Assert.ThrowsAny<FormatException>(() =>
        Parse("AVRO", text).Decode([0xFE, 0xFF, 0xFF, 0xFF, 0xFF, 0x7F], []));
}
