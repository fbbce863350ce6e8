using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Protobuf;
using static KRaftSharp.Tests.Unit.Schemas.SampleSchemas;

namespace KRaftSharp.Tests.Unit.Schemas.Protobuf;

public sealed class ProtobufTextTests
{
    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    [InlineData("\r")]
    public void File_WithAnyLineEnds_IsReadWhole(string end)
    {
        string text = "syntax = 'proto3';\nmessage A {} // one\nmessage B {}\n".Replace("\n", end);

        Assert.Equal("syntax = \"proto3\";\n\nmessage A {}\nmessage B {}\n", Parse("PROTOBUF", text).Print());
        Assert.StartsWith("line 4: ", Assert.Throws<FormatException>(() => Parse("PROTOBUF", text + "?")).Message);
    }

    [Theory]
    [InlineData(@"\u2013 \U0001F600 \ud83d\ude00", "– 😀 😀")]
    [InlineData(@"\303' '\251 \x41 \101", "é A A")]
    [InlineData(@"\377\0\x80z", @"\377\000\200z")]
    [InlineData(@"\d\u12\\", @"du12\\")]
    public void String_WithEscapes_KeepsItsBytes(string given, string expected)
    {
        ParsedSchema schema = Parse("PROTOBUF", $"message M {{ optional bytes b = 1 [default = '{given}']; }}");

        Assert.Contains($"[default = \"{expected}\"]", schema.Print());
        Assert.Equal(schema.Print(), Parse("PROTOBUF", schema.Format(SchemaFormat.Serialized)!).Print());
    }

    [Theory]
    [InlineData("optional int32 a = 1 [retention = RETENTION_SOURCE, targets = TARGET_TYPE_FILE];")]
    [InlineData("extensions 5 [declaration = { number: 5 }, verification = DECLARATION];")]
    [InlineData("optional group G = 1 [deprecated = true] { }")]
    [InlineData("optional bool a = 0; optional bool b = -1; optional bool c = 19000; optional bool d = 2147483647;")]
    public void Declaration_AsADescriptor_ReadsBack(string body)
    {
        ParsedSchema schema = Parse("PROTOBUF", $"message M {{ {body} }}");

        Assert.Equal(
            schema.Print(normalize: true),
            Parse("PROTOBUF", schema.Format(SchemaFormat.Serialized)!).Print(normalize: true));
    }

    [Theory]
    [InlineData("p.A", "0", "0")]
    [InlineData("p.B.X", "1.0", "1.0")]
    [InlineData("p.A.X", "0.0", "0.0")]
    [InlineData("p.C.X", "2.0", "2.0 0.2")]
    [InlineData("p.C.X", "2.3", "2.0 0.2 2.3 3.2")]
    [InlineData("p.C.X", "1.0", "2.0 0.2")]
    [InlineData("q.A", "0", "")]
    public void Indexes_OfOtherSerializers_AreAcceptedUnlessTheyNameAnotherMessage(
        string name, string own, string expected)
    {
        var schema = (ParsedProtobuf)Parse(
            "PROTOBUF",
            "package p; message A { message X {} message Y {} } message B { message X {} } message C { message X {} }");

        int[][] paths = schema.PathsOf(name, Array.ConvertAll(own.Split('.'), int.Parse));

        Assert.Equal(expected, string.Join(' ', paths.Select(path => string.Join('.', path)).Distinct()));
    }
}
