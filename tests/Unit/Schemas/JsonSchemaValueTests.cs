using System.Text;
using System.Text.Json;
using Json.Schema;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Schemas.Json.Patterns;
using KRaftSharp.Schemas.Text;
using KRaftSharp.Tests.Unit.Architecture;
using static KRaftSharp.Tests.Unit.Schemas.SampleSchemas;

namespace KRaftSharp.Tests.Unit.Schemas;

/// <summary>JsonSchema.Net judges the validator, and recorded results of Node.js judge the patterns.</summary>
public sealed class JsonSchemaValueTests
{
    private const int Rounds = 1500;

    private static readonly string[] Names = ["'a'", "'b'", "'ab'", "'é'"];
    private static readonly string[] Numbers = ["0", "1", "1.0", "2", "-3", "0.1", "0.3", "2.5", "1e2"];
    private static readonly string[] Types = ["null", "boolean", "integer", "number", "string", "array", "object"];

    private readonly Random _random = new(GeneratedValues.First(1));

    [Theory]
    [InlineData("http://json-schema.org/draft-07/schema#")]
    [InlineData("https://json-schema.org/draft/2020-12/schema")]
    [Trait("Category", "Slow")]
    public void Encode_GeneratedValue_IsAcceptedExactlyIfValidAndStaysTheSame(string draft)
    {
        bool isModern = draft.Contains("2020", StringComparison.Ordinal);
        int valid = 0;
        for (int i = 0; i < Rounds; i++)
        {
            string text = $"{{'$schema':'{draft}','allOf':[{Schema(3, isModern)}]}}".Replace('\'', '"');
            (JsonSchema theirs, ParsedSchema ours) = (JsonSchema.FromText(text), Parse("JSON", text));
            for (int j = 0; j < 10; j++)
            {
                string json = Value(2).Replace('\'', '"');
                bool isValid = theirs.Evaluate(JsonElement.Parse(json)).IsValid;

                Exception? error = Record.Exception(() => Assert.Equal(json, ours.Decode(Encode(ours, json), [])));

                LazyAssert.True(isValid ? error is null : error is FormatException, () => $"{text}\n{json}\n{error}");
                string? verdict = ours.TypeAt([]).Check(Encoding.UTF8.GetBytes(json), new(), isStrict: true);
                LazyAssert.True(isValid == verdict is null, () => $"{text}\n{json}\n{verdict}");
                valid += isValid ? 1 : 0;
            }
        }

        Assert.InRange(valid, 2 * Rounds, 8 * Rounds);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Check_MutatedText_AgreesWithJsonSchemaNet()
    {
        (string text, string value) = ByType["JSON"];
        text = text.Replace(@"\\p{Alpha}", "[a-z]");
        (JsonSchema theirs, PayloadType ours) = (JsonSchema.FromText(text), Parse("JSON", text).TypeAt([]));
        for (int i = 0; i < 10 * Rounds; i++)
        {
            byte[] bytes = Mutations.Of(Encoding.UTF8.GetBytes(value), _random);
            bool isValid = false;
            JsonDocumentOptions options = new() { AllowDuplicateProperties = false };
            _ = Record.Exception(() => isValid = theirs.Evaluate(JsonElement.Parse(bytes, options)).IsValid);

            string? verdict = ours.Check(bytes, new());

            LazyAssert.True(
                isValid == verdict is null || verdict?.Contains("UTF-8", StringComparison.Ordinal) == true,
                () => $"{Encoding.UTF8.GetString(bytes)}\n{verdict}");
        }
    }

    /// <summary>The first line has texts. Each other one has a pattern, and for each text the result of
    /// <c>new RegExp(pattern, "u").test(text)</c> in Node.js 20.</summary>
    [Fact]
    public void Pattern_RecordedFromNode_MatchesTheSameTexts()
    {
        string[][] lines = Array.ConvertAll(
            SourceTree.Lines("tests/Unit/Schemas/EcmaPatterns.jsonl"),
            line => JsonSerializer.Deserialize<string[]>(line)!);

        Assert.NotEmpty(lines[1..]);
        Assert.All(lines[1..], line =>
        {
            EcmaPattern pattern = new(line[0], new WorkLimit());
            Assert.Equal(line[1], string.Concat(lines[0].Select(text => pattern.Matches(text, new()) ? '1' : '0')));
        });
    }

    [Fact]
    public void Scan_GeneratedPattern_AgreesWithBacktracking()
    {
        int matches = 0;
        for (int i = 0; i < Rounds; i++)
        {
            string source = Pattern(2);
            string text = string.Concat(_random.GetItems<string>(["a", "b", "A", " ", "\n", "😀"], _random.Next(7)));
            EcmaPattern pattern = new(source, new());

            bool isMatch = pattern.Scan(text, new());

            LazyAssert.True(isMatch == pattern.Matches(text, new()), () => $"{source}\n{text}");
            matches += isMatch ? 1 : 0;
        }

        Assert.InRange(matches, Rounds / 5, Rounds * 4 / 5);
    }

    [Fact]
    public void Pattern_OfRandomPieces_IsRejectedOrApplied()
    {
        string[] pieces = [.. "()[]{}|*+?^$.\\-<>=!:,12aikpuxQE".Select(letter => $"{letter}"), "(?", "\\", "😀"];
        for (int i = 0; i < 20 * Rounds; i++)
        {
            string text = string.Concat(_random.GetItems(pieces, _random.Next(9)));

            Exception? error = Record.Exception(() => new EcmaPattern(text, new()).Matches("aa1-😀", new()));

            LazyAssert.True(error is null or FormatException, () => $"{text}\n{error}");
        }
    }

    [Theory]
    [InlineData(@"^[\w-.]+\@x{,}]$", "a-.@x{,}]", "é@x{,}]")]
    [InlineData(@"(?i)\Aab(?-i:c)\z", "ABc", "ABC")]
    [InlineData(@"^(?>a+)b\h\p{XDigit}\Z", "ab f\n", "ab g")]
    public void Pattern_WithAnErrorThatHasOneMeaning_IsApplied(string text, string right, string wrong)
    {
        EcmaPattern pattern = new(text, new WorkLimit());

        Assert.Equal((true, false), (pattern.Matches(right, new()), pattern.Matches(wrong, new())));
    }

    [Theory]
    [InlineData(@"\p{Script=Greek}")]
    [InlineData("(?x) a # (")]
    public void Pattern_Unsupported_LoadsAndRejectsValuesWithTheReason(string text)
    {
        ParsedSchema schema = Parse("JSON", $"{{'properties':{{'a':{{'pattern':{JsonText.Print(text)}}}}}}}");

        Assert.Empty(schema.CheckReads(schema, default));
        Assert.NotEmpty(Encode(schema, "{}"));
        Assert.Contains(
            "cannot be applied", Assert.Throws<FormatException>(() => Encode(schema, """{"a":"a"}""")).Message);
    }

    [Theory]
    [InlineData("(")]
    [InlineData("[b-a]")]
    [InlineData("a**")]
    public void Pattern_Invalid_IsRejected(string text) =>
        Assert.Contains(text, Assert.Throws<FormatException>(() => Parse("JSON", $"{{'pattern':'{text}'}}")).Message);

    [Theory]
    [InlineData("{'maximum':9007199254740992}", "9007199254740992", "9007199254740993", "maximum")]
    [InlineData("{'exclusiveMinimum':0}", "1e-400", "-0.0", "exclusiveMinimum")]
    [InlineData("{'type':'integer'}", "1e400", "1.00000000000000000001", "type")]
    [InlineData("{'multipleOf':3}", "3e40", "1e40", "multipleOf")]
    [InlineData("{'const':[0.1]}", "[0.10]", "[0.10000000000000000001]", "const")]
    [InlineData("{}", "{'a':1}", "{'a':1,'a':2}", "property a: it occurs twice")]
    [InlineData("{'type':['object','null'],'required':['a']}", "null", "{}", "property a is missing")]
    public void Encode_ValueAtTheEdge_IsJudgedExactly(string rule, string right, string wrong, string cause)
    {
        ParsedSchema schema = Parse("JSON", $"{{'properties':{{'v':{rule}}}}}");
        static string Field(string value) => $"{{'v':{value}}}".Replace('\'', '"');

        string message = Assert.ThrowsAny<FormatException>(() => Encode(schema, Field(wrong))).Message;

        Assert.Equal(Field(right), schema.Decode(Encode(schema, Field(right)), []));
        Assert.StartsWith("property v: ", message);
        Assert.Contains(cause, message);
    }

    [Fact]
    public void Decode_SpacesAndEscapes_AreRemoved() => Assert.Equal(
        """{"é":["😀\n",{},1.50]}""",
        Parse("JSON", "{}").Decode("""{ "\u00e9": ["\ud83d\ude00\u000a", { }, 1.50] }"""u8, []));

    private string Pick(params string[] items) => items[_random.Next(items.Length)];

    private string Some(Func<string> next, int min = 0) =>
        string.Join(',', Enumerable.Range(0, _random.Next(min, 4)).Select(_ => next()));

    private string Members(Func<string> next, string[]? names = null)
    {
        IEnumerable<string> chosen = _random.GetItems(names ?? Names, _random.Next(4)).Distinct();
        return $"{{{string.Join(',', chosen.Select(name => $"{name}:{next()}"))}}}";
    }

    private string NameList() => $"[{string.Join(',', _random.GetItems(Names, _random.Next(3)).Distinct())}]";

    private string Value(int depth) => _random.Next(depth > 0 ? 7 : 3) switch
    {
        0 => Pick("null", "true", "false"),
        1 => Pick(Numbers),
        2 => Pick([.. Names, "''", "'😀'"]),
        3 or 4 => $"[{Some(() => Value(depth - 1))}]",
        _ => Members(() => Value(depth - 1)),
    };

    private string Pattern(int depth) => string.Concat(Enumerable.Range(0, _random.Next(1, 4)).Select(_ =>
        (depth > 0 && _random.Next(2) == 0
            ? $"({Pick("", "?=", "?!", "?<=", "?<!")}{Pattern(depth - 1)}{Pick("", "", "|" + Pattern(depth - 1))})"
            : Pick("a", "b", ".", "[^a]", "😀", @"\n", @"\b", @"\B", "^", "$", @"\Z", "(?m)", "(?i)"))
        + Pick("", "", "", "*", "+", "?", "{2}", "{0,2}", "{2,}", "{1,3}?")));

    private string Schema(int depth, bool isModern)
    {
        if (depth == 0)
        {
            // The type null is left out, because our "oneOf" departs from the specification for such a branch.
            return Pick("true", "false", $"{{'type':'{Pick(Types[1..])}'}}", $"{{'const':{Value(0)}}}");
        }

        var keywords = Enumerable.Range(0, _random.Next(1, 4))
            .Select(_ => Keyword(() => Schema(depth - 1, isModern), isModern)).DistinctBy(one => one.Split(':')[0]);
        return $"{{{string.Join(',', keywords)}}}";
    }

    private string Keyword(Func<string> inner, bool isModern) => _random.Next(18) switch
    {
        0 => $"'type':['{string.Join("','", _random.GetItems(Types, 4).Distinct())}']",
        1 => $"'enum':[{Some(() => Value(1), 1)}]",
        2 => $"'{Pick("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum")}':{Pick(Numbers)}",
        3 => $"'multipleOf':{Pick("0.1", "2", "0.5")}",
        4 => $"'{Pick("min", "max")}{Pick("Length", "Items", "Properties")}':{_random.Next(3)}",
        5 => $"'pattern':'{Pick("^a", "b$", "^[^b]*$")}'",
        6 => "'uniqueItems':true",
        7 => $"'{Pick("allOf", "anyOf", "oneOf")}':[{Some(inner, 1)}]",
        8 => $"'{Pick("not", "propertyNames")}':{inner()}",
        9 => $"'if':{inner()},'then':{inner()},'else':{inner()}",
        10 => $"'required':{NameList()}",
        11 => $"'properties':{Members(inner)}",
        12 => $"'patternProperties':{Members(inner, ["'^a'", "'b'"])}",
        13 => $"'additionalProperties':{Pick(inner(), "{'$ref':'#'}")}",
        14 when isModern => $"'items':{inner()}{Pick("", $",'prefixItems':[{Some(inner, 1)}]")}",
        14 => $"'items':{Pick(inner(), $"[{Some(inner, 1)}]")},'additionalItems':{inner()}",
        15 => $"'contains':{inner()}{(isModern ? Pick("", ",'minContains':0", ",'maxContains':1") : "")}",
        16 => $"'{(isModern ? "dependentRequired" : "dependencies")}':{Members(NameList)}",
        _ => $"'{(isModern ? "dependentSchemas" : "dependencies")}':{Members(inner)}",
    };
}
