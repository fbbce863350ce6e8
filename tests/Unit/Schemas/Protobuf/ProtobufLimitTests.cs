using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Text;
using static KRaftSharp.Tests.Unit.Schemas.SampleSchemas;

namespace KRaftSharp.Tests.Unit.Schemas.Protobuf;

public sealed class ProtobufLimitTests
{
    private const int Count = 100_000;
    private const int Allowance = 1 << 20;

    private readonly ParsedSchema _schema = Parse(
        "PROTOBUF", "syntax = 'proto3'; message M { repeated M list = 1; bool b = 2; M next = 3; bytes data = 4; }");

    [Fact]
    public void Decode_LongListOfSmallMessages_HoldsLittleMoreThanTheRecord()
    {
        byte[] bytes = Repeat([0x0A, 2, 0x10, 1]);
        WorkLimit limit = new(WorkLimit.StepsFor(bytes.Length), bytes.Length + 1024);
        JsonOutput output = new();

        _schema.Decode(bytes, [0], output, limit);

        Assert.Equal((10 + (11 * Count), 0), (output.Length, limit.HeldBytes));
    }

    [Fact]
    public void Decode_BeyondALimitOfTheCaller_Stops()
    {
        byte[] bytes = Repeat([0x0A, 0, 0x10, 1]);

        Assert.Equal(LimitKind.Memory, KindOf(new(), new(maxBytes: Allowance)));
        Assert.Equal(LimitKind.Steps, KindOf(new(), new(maxSteps: Count)));
        Assert.Equal(LimitKind.Output, KindOf(new(1000), new()));

        LimitKind KindOf(JsonOutput output, WorkLimit limit) =>
            Assert.Throws<LimitException>(() => _schema.Decode(bytes, [0], output, limit)).Kind;
    }

    [Fact]
    public void Nesting_ThatCanBeWritten_CanBeRead()
    {
        static string Nested(int depth) =>
            Enumerable.Range(0, depth).Aggregate("{}", (inner, _) => $"{{\"list\":[{inner}]}}");

        byte[] deepest = Encode(_schema, Nested(127));

        Assert.Equal(Nested(127), _schema.Decode(deepest, [0]));
        Assert.ThrowsAny<FormatException>(() => Encode(_schema, $"{{\"next\":{Nested(127)}}}"));
        Assert.Throws<FormatException>(() => _schema.Decode(Repeat([0x2B]), [0]));
    }

    [Theory]
    [InlineData("", "message A#{}", "")]
    [InlineData("message M{", "bool a#=1;", "}")]
    [InlineData("message M{", "map<bool,M>a#=1;", "}")]
    [InlineData("enum E{", "A#=1;", "}")]
    [InlineData("message M{reserved ", "#,", "1;}")]
    [InlineData("option a=[", "{},", "];")]
    [InlineData("option a={", "a#:1 ", "};")]
    [InlineData("", "option a#.b.c.d.e.f.g.h=1;", "")]
    [InlineData("package @;message M{", "M a#=1;", "}")]
    [InlineData("message M{extensions ", "#,", "1[a='@'];}")]
    [InlineData("option @=[", "1,", "];")]
    [Trait("Category", "Slow")]
    public void Parse_ManySmallParts_CountsTheirMemoryAndText(string start, string part, string end)
    {
        string text = ("syntax='proto3';" + start + string.Concat(
            Enumerable.Range(0, 3000).Select(index => part.Replace("#", $"{index}"))) + end)
            .Replace("@", new string('n', 1000));
        WorkLimit limit = new();

        ParsedSchema schema = SchemaLanguages.Parse("PROTOBUF", text, [], isStrict: true, limit);

        Assert.InRange(limit.HeldBytes, (4L * schema.Print(normalize: true).Length) + (100 * 3000), long.MaxValue);
        Assert.Equal(LimitKind.Memory, Assert.Throws<LimitException>(() =>
            SchemaLanguages.Parse("PROTOBUF", text, [], isStrict: true, new(maxBytes: Allowance / 4))).Kind);
    }

    [Fact]
    public void Parse_DescriptorOfManyEmptyMessages_StopsAtTheAllowance()
    {
        string text = Convert.ToBase64String(Repeat([0x22, 0]));
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Throws<LimitException>(() =>
            SchemaLanguages.Parse("PROTOBUF", text, [], isStrict: true, new(maxBytes: 2 * Allowance)));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10 * Allowance);
    }

    private static byte[] Repeat(byte[] part) => [.. Enumerable.Repeat(part, Count).SelectMany(bytes => bytes)];
}
