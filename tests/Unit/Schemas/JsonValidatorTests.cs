using System.Text;
using KRaftSharp.Schemas.Core;
using static KRaftSharp.Tests.Unit.Schemas.SampleSchemas;

namespace KRaftSharp.Tests.Unit.Schemas;

/// <summary>The two readings of a JSON Schema, the work of a check, and its messages.</summary>
public sealed class JsonValidatorTests
{
    private const string Modern = "{'$schema':'https://json-schema.org/draft/2020-12/schema',";
    private const string Closed = ",'unevaluatedProperties':false}";
    private const string Children = "'children':{'items':{'$ref':'#'}}";
    private const string MetaSchema = "{'$ref':'http://json-schema.org/draft-07/schema#'}";

    private const string Lists = Modern + "'properties':{'texts':{'$id':'texts','$ref':'list','$defs':{'item':"
        + "{'$dynamicAnchor':'item','type':'string'}}},'numbers':{'$ref':'list'}},'$defs':{'list':{'$id':'list',"
        + "'items':{'$dynamicRef':'#item'},'$defs':{'item':{'$dynamicAnchor':'item','type':'number'}}}}}";

    private const string Events = "{'oneOf':["
        + "{'required':['type','item'],'properties':{'type':{'const':'created'},'item':{'type':'string'}}},"
        + "{'required':['type'],'additionalProperties':false,'properties':{'type':{'const':'ping'}}},"
        + "{'allOf':[{'required':['cents'],'properties':{'cents':{'type':'integer'},'in':{'enum':['EUR','USD']}}},"
        + "{'required':['type'],'properties':{'type':{'$ref':'#/paid'}}}]}],'paid':{'enum':['paid','refunded']}}";

    private const string Payments = "{'anyOf':["
        + "{'required':['card','expiry'],'properties':{'card':{'type':'string'}}},"
        + "{'required':['iban','name'],'properties':{'iban':{'type':'string'},'bank':{'properties':{'v':{'const':1}}}}}"
        + "]}";

    private const string Envelopes = "{'oneOf':["
        + "{'properties':{'data':{'type':'string'},'meta':{'properties':{'kind':{'const':'a'}}}}},"
        + "{'properties':{'data':{'required':['n']},'meta':{'properties':{'kind':{'const':'b'}}}}}]}";

    [Theory]
    [InlineData(Modern + "'allOf':[{'properties':{'a':true}}]" + Closed, "{'a':1}", "{'a':1,'x':1}")]
    [InlineData(
        Modern + "'anyOf':[{'properties':{'a':true}},{'properties':{'x':{'const':2}}}]" + Closed,
        "{'a':1,'x':2}", "{'a':1,'x':1}")]
    [InlineData(
        Modern + "'if':{'properties':{'a':{'const':1}}},'then':{'patternProperties':{'x':true}}" + Closed,
        "{'a':1,'x':1}", "{'x':1,'a':2}")]
    [InlineData(
        Modern + "'dependentSchemas':{'a':{'additionalProperties':true}}" + Closed, "{'a':1,'x':1}", "{'x':1}")]
    [InlineData(
        Modern + "'properties':{'x':{'prefixItems':[true],'contains':{'const':2},'unevaluatedItems':false}}}",
        "{'x':[1,2]}", "{'x':[1,2,3]}")]
    [InlineData(
        "{'$schema':'https://json-schema.org/draft/2019-09/schema','$recursiveAnchor':true,'required':['a'],"
        + "'$ref':'t','$defs':{'t':{'$id':'t','$recursiveAnchor':true,'properties':{'x':{'$recursiveRef':'#'}}}}}",
        "{'a':1,'x':{'a':1}}", "{'a':1,'x':{}}")]
    [InlineData("{'properties':{'x':" + MetaSchema + "}}", "{'x':{'type':'null'}}", "{'x':{'not':{'type':'text'}}}")]
    public void StrictRule_Broken_IsRefusedOnlyByAStrictCheck(string schema, string good, string bad)
    {
        Assert.True(Parse("JSON", schema).TypeAt([]).HasStrictRules);
        Assert.Null(Check(schema, good, isStrict: true));
        Assert.StartsWith("property x: ", Check(schema, bad, isStrict: true));
        Assert.Null(Check(schema, bad));
    }

    [Theory]
    [InlineData(Lists, "{'texts':['a'],'numbers':[1]}", "{'texts':[null]}")]
    [InlineData("{'oneOf':[" + MetaSchema + ",{'type':'array'}],'maxItems':0}", "[]", "[1]")]
    [InlineData("{'oneOf':[{},{'type':'null','title':'Not included'}],'maximum':1}", "null", "2")]
    [InlineData("{'type':'string','nullable':true}", "null", "1")]
    [InlineData(@"{'pattern':'^\\P{Alpha}\\H$'}", @"'\ufe0f\u00a0'", "'1 '")]
    [InlineData("{'anyOf':[{'properties':{'a':{'enum':[1],'x-nullable':true}}}]}", "{'a':null}", "{'a':2}")]
    [InlineData("{'not':{'type':'string','nullable':true}}", "null", "'a'")]
    [InlineData(Modern + "'anyOf':[{'properties':{'a':{'format':'date'}}}]" + Closed, "{'a':'x'}", "{'a':1,'a':2}")]
    [InlineData("{'uniqueItems':true}", "[[1,2],[2,1],{'a':1},{'a':2}]", "[{'a':1e2,'b':'c'},{'b':'c','a':100.0}]")]
    [InlineData("{'uniqueItems':true}", "[1,2,3,4,5,6,7,8,9,'1']", "[1,2,3,4,5,6,7,8,9,0.1e1]")]
    public void Value_ValidOrInASerializersForm_PassesBothChecks(string schema, string good, string bad) => Assert.All(
        [false, true],
        isStrict => Assert.Equal((null, true), (Check(schema, good, isStrict), Check(schema, bad, isStrict) != null)));

    [Fact]
    public void Schema_ThatOnlyTheStrictReadingRejects_StillValidatesAndNamesTheCause()
    {
        const string Schema = Modern + "'unevaluatedProperties':{'$ref':'#/gone'}}";

        Assert.Null(Check(Schema, "{'a':1}"));
        Assert.Contains("$ref #/gone", Check(Schema, "{}", isStrict: true));
        Assert.Contains("$ref #/gone", Assert.Single(Parse("JSON", Schema).Caveats));
    }

    [Theory]
    [InlineData(@"^[\\w ]+$", @"\w in the pattern")]
    [InlineData("(?x)a", "cannot be applied")]
    [InlineData("[a-z&&[^x]]", "ends at its first ]")]
    [InlineData(@"\\p{IsAlphabetic}", "vowel signs")]
    [InlineData("[^]]+", "ends at its first ]")]
    [InlineData(@"^\\S+$", "no-break space")]
    [InlineData(@"^[^@\\s]+$", "no-break space")]
    [InlineData(@"^[\\s\\S]+[a\\]]\\]$", null)]
    [InlineData(@"^\\\\w$", null)]
    public void Pattern_ThatSerializersReadDifferently_IsACaveat(string pattern, string? caveat) => Assert.Equal(
        caveat is null ? [] : [true],
        Parse("JSON", $"{{'pattern':'{pattern}'}}").Caveats.Select(one => one.Contains(caveat ?? "")));

    [Theory]
    [InlineData("{'a':'x','b':1}")]
    [InlineData("{'b':1,'a':'x'}")]
    [InlineData("{'a':'x'}")]
    public void UnsupportedPattern_BesideABranchThatTakesTheValue_RefusesInNoOrder(string json) =>
        Assert.Null(Check("{'anyOf':[{'properties':{'a':{'pattern':'(?x)a'},'b':false}},true]}", json));

    [Theory]
    [InlineData("{'properties':{'type':{'const':'t#'}," + Children + "}}", "'type':'t7'", 1)]
    [InlineData("{'required':['t#'],'properties':{" + Children + "}}", "'t7':1", 2)]
    [InlineData("{'properties':{'type':{'pattern':'^t#$'}," + Children + "}}", "'type':'t7'", 4)]
    [InlineData("{'anyOf':[{'properties':{'t#':true," + Children + "}}]" + Closed, "'t7':1", 4)]
    public void Tree_OfTwelveKinds_CostsInProportionToItsSizeInEachOrder(string kind, string tag, int maxRatio)
    {
        string kinds = string.Join(',', Enumerable.Range(0, 12).Select(i => kind.Replace("t#", $"t{i}")));
        string schema = Modern + $"'oneOf':[{kinds}]}}";
        long StepsOf(int depth, string node) => Steps(
            schema, Enumerable.Range(0, depth).Aggregate("", (child, _) => node.Replace("@", $"'children':[{child}]")));

        (long first, long last) = (StepsOf(40, $"{{{tag},@}}"), StepsOf(40, $"{{@,{tag}}}"));

        Assert.InRange(last, first / maxRatio, first * maxRatio);
        Assert.InRange(last, 1, 40 * 500);
        Assert.InRange(StepsOf(80, $"{{@,{tag}}}"), last, 3 * last);
    }

    [Fact]
    public void UniqueItems_AtEachLevel_ReadAValueOnce()
    {
        static long StepsOf(int depth) => Steps(
            "{'uniqueItems':true,'items':{'$ref':'#'}}",
            Enumerable.Range(0, depth).Aggregate("[1,2]", (inner, _) => $"[{inner},[3,4]]"));

        Assert.InRange(StepsOf(200), 1, 3 * StepsOf(100));
    }

    [Theory]
    [InlineData("{0}")]
    [InlineData("0.{0:D18}")]
    public void UniqueItems_NumbersWhoseHalvesAreEqual_CostInProportion(string format)
    {
        IEnumerable<string> numbers =
            Enumerable.Range(100, 2000).Select(i => string.Format(null, format, i * 0x1_0000_0001L));

        Assert.InRange(Steps("{'uniqueItems':true}", $"[{string.Join(',', numbers)}]"), 1, 20_000);
    }

    [Theory]
    [InlineData("^(.|\\\\n)*$")]
    [InlineData("^(?:[a-z]{4})*(?:[a-z]{2}==|[a-z]{3}=)?$")]
    [InlineData("^((?!ab).)*$")]
    [InlineData("^(a+)+b|a$")]
    [InlineData("a+@|$")]
    public void Pattern_OnALongText_TakesTimeAndMemoryInProportion(string pattern) =>
        Assert.All([40, 20_000, 400_000], length =>
        {
            PayloadType type = Parse("JSON", $"{{'pattern':'{pattern}'}}").TypeAt([]);

            // A character takes two bytes in the text, and four in the matcher's copy.
            WorkLimit limit = new(maxSteps: 5000 + (5 * length), maxBytes: 2_000_000 + (6 * length));

            Assert.Null(type.Check(Bytes($"'{new string('a', length)}'"), limit));
        });

    [Theory]
    [InlineData(@"^(\\S+\\s*){1,12000}$", 10_000, 100_000)]
    [InlineData(@"^(\\w{1,64} ?)*\\.pdf$", 10_000, 100_000)]
    [InlineData(@".{1,4000}\\.pdf$", 600, 500_000)]
    [InlineData(@".{1,255}\\.pdf$", 60, 30_000)]
    public void Pattern_WithALargeCount_CostsNoMoreThanBacktracking(string pattern, int words, long maxSteps)
    {
        PayloadType type = Parse("JSON", $"{{'pattern':'{pattern}'}}").TypeAt([]);

        Assert.Null(type.Check(Bytes($"'{string.Join(' ', Enumerable.Repeat("report", words))}.pdf'"), new(maxSteps)));
    }

    [Fact]
    public void Record_WithRememberedResults_AllocatesNothing()
    {
        string kinds = string.Join(
            ',', Enumerable.Range(0, 12).Select(i => $"{{'required':['t{i}'],'properties':{{{Children}}}}}"));
        PayloadType type = Parse("JSON", $"{{'oneOf':[{kinds}]}}").TypeAt([]);
        byte[] tree = Bytes(Enumerable.Range(0, 9).Aggregate("", (child, _) => $"{{'children':[{child}],'t3':1}}"));
        WorkLimit limit = new();

        long least = Enumerable.Range(0, 5).Min(_ =>
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            return type.Check(tree, limit) is null ? GC.GetAllocatedBytesForCurrentThread() - before : -1;
        });

        Assert.Equal(0, least);
    }

    [Theory]
    [InlineData(Events, "{'type':'paid','cents':'450'}", "property cents: a string is not of type integer")]
    [InlineData(Events, "{'type':'paid','item':'tea'}", "property cents is missing")]
    [InlineData(Events, "{'in':'XXX','cents':1,'type':'paid'}", "property in: a string violates 'enum'")]
    [InlineData(Events, "{'cents':1,'type':'ping'}", "property cents: the schema does not allow it")]
    [InlineData(Events, "{'cents':1,'type':'lost'}", "property type: a string violates 'enum'")]
    [InlineData(Events, "{'cents':1}", "property type is missing")]
    [InlineData(Payments, "{'iban':1,'name':'a'}", "property iban: a number is not of type string")]
    [InlineData(Payments, "{'iban':'a'}", "property name is missing")]
    [InlineData(
        Payments, "{'iban':'a','name':'a','bank':{'v':2}}", "property bank: property v: a number violates 'const'")]
    [InlineData(Envelopes, "{'data':{},'meta':{'kind':'b'}}", "property data: property n is missing")]
    [InlineData(
        "{'anyOf':[{'items':[{'const':'neg'},{'type':'number'}]},{'items':[{'const':'say'},false]}]}",
        "['say',1]", "item 1: the schema does not allow it")]
    [InlineData("{'oneOf':[{'type':'null'},{'maxLength':1}]}", "'ab'", "a string violates 'maxLength'")]
    [InlineData("{'anyOf':[{'type':'string'},{'type':'null'}]}", "1", "a number is not of type string")]
    [InlineData("{'anyOf':[{'type':'array'},{'type':'string'}]}", "1", "a number violates 'anyOf'")]
    [InlineData("{'type':['null','string']}", "1", "a number is not of type null or string")]
    [InlineData("{'oneOf':[{},{}]}", "1", "a number violates 'oneOf': it matches more than one branch")]
    public void Refusal_UnderAUnion_DescribesTheBranchThatTheValueHasChosen(string schema, string json, string text) =>
        Assert.Equal(text, Check(schema, json));

    private static byte[] Bytes(string json) => Encoding.UTF8.GetBytes(json.Replace('\'', '"'));

    private static string? Check(string schema, string json, bool isStrict = false) =>
        Parse("JSON", schema).TypeAt([]).Check(Bytes(json), new(), isStrict);

    private static long Steps(string schema, string json)
    {
        WorkLimit limit = new();
        Assert.Null(Parse("JSON", schema).TypeAt([]).Check(Bytes(json), limit, isStrict: true));
        return limit.UsedSteps;
    }
}
