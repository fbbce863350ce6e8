using System.Globalization;
using System.Text;
using KRaftSharp.Operations.Search.Matching;

namespace KRaftSharp.Tests.Unit.Search;

public sealed class JsonConditionTests
{
    private const string Order = """
        {"skip":{"id":5,"a":[{}]},"id":9007199254740993,"total":100.50,"customer":{"id":17,"name":"Zo\u00eb A"},
         "items":[{"sku":"a","n":{"x":1}},7,[1],{"sku":"b"}],"a.b":true,"long":"42","none":null}
        """;

    private static readonly byte[] OrderBytes = Encoding.UTF8.GetBytes(Order);

    private long _seen;

    [Theory]
    [InlineData(true, "customer.name = 'ZOË a'", "customer.name ~ OË", "customer.name > z", "items[0].sku < B")]
    [InlineData(false, "customer.name = z", "customer.name = 'zoë ab'", "items[0].sku != A", "ID")]
    public void IsMatch_IgnoringCase_AppliesToValues(bool expected, params string[] conditions) => Assert.All(
        conditions, text => Assert.Equal(expected, JsonFilter.Parse(text, true).IsMatch(OrderBytes, ref _seen)));

    [Theory]
    [InlineData(true, "$.customer.id = 17", "customer.id==17.0", "$.total > 100", "$.total = 1.005e2", "$.long < 100")]
    [InlineData(true, "$.id > 9007199254740992", "$.items[*].sku = b", "$.items[1] >= 7", "$['a.b'] = true", "$.none")]
    [InlineData(true, "$.customer.name = \"Zoë A\"", "$.customer.name ~ ë", "$.*.id = 17", "$.none != 1")]
    [InlineData(false, "$.id = 9007199254740992", "$.id = 5", "$.items[0].sku = b", "$.missing != 1", "$.items.sku")]
    [InlineData(false, "$.customer.id = '17'", "$.customer > 1", "$.items[*].n = 1", "$.total <= 100", "$[0]")]
    public void IsMatch_Conditions_FollowTheDocument(bool expected, params string[] conditions) => Assert.All(
        conditions, text => Assert.Equal(expected, new JsonCondition(text).IsMatch(OrderBytes, ref _seen)));

    [Theory]
    [InlineData("$.a =", "a value is missing")]
    [InlineData("$.a <> 1", "<> is no operator")]
    [InlineData("$..a", "a field name is missing")]
    [InlineData("$.a[1", "closing ]")]
    [InlineData("$.a = 'x", "closing quote")]
    [InlineData("$.a = 1 xor $.b = 2", "join conditions with and")]
    [InlineData("($.a = 1 or $.b = 2", "closing )")]
    [InlineData("(((((((((((((((((a", "limited to 16")]
    [InlineData("$.a is 1", "expected one of")]
    public void Parse_Malformed_NamesTheCause(string text, string cause) =>
        Assert.Contains(cause, Assert.Throws<FormatException>(() => JsonFilter.Parse(text)).Message);

    [Theory]
    [InlineData("$.total > 100 and $.customer.id = 17", true, true)]
    [InlineData("total>100&&customer.id=18 AND none", true, false, true)]
    [InlineData("$.long != 'a and b' && $['x && y'] and $.long != \"\\\" and \"", true, false, true)]
    [InlineData("$.long != and and $.long != O'Neil and $.and", true, true, false)]
    public void Parse_JoinedConditions_SplitsOutsideQuotes(string text, params bool[] expected) => Assert.Equal(
        expected, JsonFilter.Parse(text).Conditions.Select(one => one.IsMatch(OrderBytes, ref _seen)));

    [Theory]
    [InlineData(true, "x or id", "id OR x and y", "x and y || id", "(x or long = 42) and (id)", "id and(x or (id))")]
    [InlineData(true, "long != or", "long != a||b", "long != f(x)", "(long != ')') and ('a.b' = true)")]
    [InlineData(false, "x or y", "(id or x) and y", "x and (y or id)", "long = 'x or id'")]
    public void Filter_Alternatives_BindLessThanAnd(bool expected, params string[] filters) => Assert.All(
        filters, text => Assert.Equal(expected, JsonFilter.Parse(text).IsMatch(OrderBytes, ref _seen)));

    [Theory]
    [InlineData("id", "9007199254740993")]
    [InlineData("$.customer.name", "Zoë A")]
    [InlineData("$.items[*].sku", "a, b")]
    [InlineData("$.skip.*", "5, [{}]")]
    [InlineData("$.none", "null")]
    [InlineData("$.missing", null)]
    public void Select_Path_GivesItsExactText(string path, string? expected) =>
        Assert.Equal(expected, JsonCondition.ParsePath(path).Select(Encoding.UTF8.GetBytes(Order)));

    [Fact]
    public void ParseAndMatch_RandomInput_ThrowOnlyFormatErrorsWhileParsing()
    {
        Random random = new(1);
        string[] parts =
        [
            "$", ".", "[", "]", "*", "\"", "'", "\\", "\\ud800", "=", ">", " ", "1", "e", "-", ".*", "id", "&&",
            " or ", "(", ")",
        ];
        for (int i = 0; i < 5000; i++)
        {
            JsonCondition condition = new("$.*.* ~ q");
            string text = string.Concat(random.GetItems(parts, random.Next(7)));
            Exception? error = Record.Exception(() => condition = JsonFilter.Parse(text).Conditions.First());
            Assert.True(error is null or FormatException, text);
            byte[] json = Encoding.UTF8.GetBytes(Order);
            json[random.Next(json.Length)] = (byte)random.Next(256);
            condition.IsMatch(json, ref _seen);
            condition.Select(json);
        }
    }

    [Fact]
    public void JsonNumber_RandomPairs_CompareAsDecimals()
    {
        Random random = new(2);
        for (int i = 0; i < 20_000; i++)
        {
            (string a, string b) = (Next(), Next());
            int order = new JsonNumber(Encoding.UTF8.GetBytes(a)).CompareTo(new(Encoding.UTF8.GetBytes(b)));
            Assert.True(Math.Sign(order) == Parse(a).CompareTo(Parse(b)), $"{a} {b}");
        }

        string Next() =>
            Pick("", "-") + Pick("0", "1", "10", "101") + Pick("", ".0", ".01", ".10") + Pick("", "e1", "E-2");
        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
        static decimal Parse(string text) => decimal.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
    }
}
