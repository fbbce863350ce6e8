using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using KRaftSharp.Operations.Search.Matching;

namespace KRaftSharp.Tests.Unit.Search;

public sealed class ShownTextTests
{
    private static readonly string[] Pieces =
        ["a", "B", "7", " ", "'", "\"", "\\", "/", "\n", "+", "ü", "Ü", "漢", "😀", "u0041", "\\u0041", ": "];

    [Theory]
    [InlineData("""{"a":"O\u0027Brien"}""", "O'Brien", true)]
    [InlineData("""{"a":"\u0041nna"}""", "Anna", true)]
    [InlineData("""{"a":"\ud83d\uDE00"}""", "😀", true)]
    [InlineData("""{"a":"http:\/\/x"}""", "http://x", true)]
    [InlineData("""{"a":"\u0027 \"q\""}""", "' \\\"q\\\"", true)]
    [InlineData("""{"a":"M\u00fcller"}""", @"M\u00fc", true)]
    [InlineData("""{"a":"\u00fc","b":[1]}""", "\"a\": \"ü\",\n  \"b\": [\n", true)]
    [InlineData("""{"a": 1, "s": ["x y", 2]}""", "\"a\": 1,\n  \"s\": [\n    \"x y\",\n    2\n  ]", true)]
    [InlineData("""{"name": "a b", "n": 1}""", "ame\":\"a b\",\"n\":1", true)]
    [InlineData("""{"name":"ab"}""", "\"name\": \"a b\"", false)]
    [InlineData("""{"a":"\\u0027"}""", "'", false)]
    [InlineData(@"C:\users\u0027", "'", false)]
    [InlineData("{\"a\":\"\\ud83d \\u00 \\", "😀", false)]
    [InlineData("""{"p":"{\u0022n\u0022:\u0022J\\u00FCrgen\u0022}"}""", "Jürgen", true)]
    [InlineData("""{"q":"\"","p":"{\"id\":9001}"}""", "\"id\": 9001", true)]
    [InlineData("""["[\"[\\\"\\\\u002B49\\\"]\"]"]""", "+49", true)]
    [InlineData("""{"cents":"450"}""", "\"cents\":450", true)]
    [InlineData("id=3f2504e0-4f89-41d3-9a0c-0305e82c3301", "3F2504E0-4F89-41D3-9A0C-0305E82C3301", true)]
    [InlineData("3F2504E04F8941D39A0C0305E82C3301", "{3f2504e0-4f89-41d3-9a0c-0305e82c3301}", true)]
    [InlineData("3f2504e0-4f89-41d3-9a0c-0305e82c3302", "3F2504E0-4F89-41D3-9A0C-0305E82C3301", false)]
    [InlineData("at 2027-01-02 10:00:00.000.", "2027-01-02T10:00:00Z", true)]
    [InlineData("2027-01-02T10:15:00Z 2027-01-02T15:45+05:45", "2027-01-02T10:00:00Z", true)]
    [InlineData("2026-12-31 23:30:00 -01:00", "2027-01-01T00:30:00Z", true)]
    [InlineData("2027-01-02 10:00:00 +01:00", "2027-01-02T10:00:00Z", false)]
    [InlineData("""["2027-01-02T11:00:00\u002B01:00"]""", "2027-01-02T10:00:00Z", true)]
    [InlineData("""["2027-01-02T10:00:00\u002B01:00"]""", "2027-01-02T10:00:00Z", false)]
    [InlineData("2027-01-02T10:00:00.001Z", "2027-01-02T10:00:00Z", false)]
    [InlineData("""{"at":1798884000000}""", "2027-01-02 11:00 +01:00", true)]
    [InlineData("2027-01-02 10:00:00 +0500", "2027-01-02T10:00:00Z", false)]
    [InlineData("2027-01-02 10:00:00 -05", "2027-01-02T10:00:00Z", false)]
    [InlineData("2027-01-02 15:00:00 +0500 PKT", "2027-01-02T10:00:00Z", true)]
    [InlineData("2027-01-02T10:00:00.0Z -1", "2027-01-02T10:00:00Z", true)]
    [InlineData("""["2027-01-02 10:00:00 \u002B0500"]""", "2027-01-02T10:00:00Z", false)]
    [InlineData("2027-01-02T10:00:00,734", "2027-01-02T10:00:00Z", false)]
    [InlineData("2027-01-02 10:00:00,734 INFO", "2027-01-02T10:00:00.734Z", true)]
    [InlineData("2027-01-02T10:00:00.000,734", "2027-01-02T10:00:00Z", true)]
    [InlineData("2027-01-02T10:00:00,tea", "2027-01-02T10:00:00Z", true)]
    [InlineData("1798884000000731", "2027-01-02T10:00:00Z", false)]
    [InlineData("71798884000000", "2027-01-02T10:00:00Z", false)]
    [InlineData("1798884000000731 1798884000000", "2027-01-02T10:00:00Z", true)]
    [InlineData("""{"n":"70x"}""", "\"n\":7", false)]
    [InlineData("""{"n":1000}""", "1970-01-01T00:00:01Z", false)]
    public void Text_MatchesWhatTheConsoleShows(string stored, string text, bool expected)
    {
        ShownText shown = new(text, isRegex: false, ignoresCase: false);
        byte[] bytes = Encoding.UTF8.GetBytes(stored);

        Assert.Equal(expected, shown.IsIn(bytes));
        Assert.True(!expected || shown.MayOccurIn(bytes));
    }

    [Theory]
    [InlineData("MÜLLER", false, true)]
    [InlineData("o'b", false, true)]
    [InlineData("M.ller O'", true, false)]
    public void Text_WithoutCaseOrAsExpression_MatchesEscapes(string text, bool isRegex, bool ignoresCase)
    {
        ShownText shown = new(text, isRegex, ignoresCase);

        Assert.True(shown.MayOccurIn(Stored()) && shown.IsIn(Stored()));

        static ReadOnlySpan<byte> Stored() => """["M\u00fcller O\u0027Brien"]"""u8;
    }

    [Fact]
    public void Batch_WithEscapesOfOtherCharacters_IsSkippedForAPlainWord() => Assert.False(
        new ShownText("refunded", false, false).MayOccurIn(
            """{"a":"O\u0027Brien\n\u6f62 \"paid\" refunXed","b":"enough bytes for a whole vector"}"""u8));

    [Fact]
    public void Text_AnyPartOfAnyStringInAnyEscaping_IsFoundAtAnyPlaceOfABatch()
    {
        Random random = new(GeneratedValues.First(1));
        JavaScriptEncoder[] encoders =
            [JavaScriptEncoder.Default, JavaScriptEncoder.UnsafeRelaxedJsonEscaping, JavaScriptEncoder.Create([])];
        for (int i = 0; i < 3000; i++)
        {
            string[] parts = random.GetItems(Pieces, random.Next(1, 8));
            int start = random.Next(parts.Length);
            ShownText shown = new(
                string.Concat(parts[start..random.Next(start + 1, parts.Length + 1)]), false, ignoresCase: i % 2 == 0);
            JsonEncodedText text = JsonEncodedText.Encode(string.Concat(parts), encoders[i % 3]);
            byte[] json = Encoding.UTF8.GetBytes($"[\"{text}\"]");

            Assert.True(shown.IsIn(json), $"{shown.Text} in {Encoding.UTF8.GetString(json)}");
            Assert.True(shown.MayOccurIn([.. new byte[random.Next(150)], .. json, .. new byte[random.Next(150)]]));
        }
    }

    [Fact]
    public void Forms_OfAnyText_NeverNameItsOwnBytesOrThrow()
    {
        Random random = new(GeneratedValues.First(1));
        for (int i = 0; i < 10_000; i++)
        {
            string text = string.Concat(random.GetItems<string>(
                ["0", "2a", "A", " ", "=", "\\", "\\x", "\\u", "hex ", "-", "e", ".", "\n", "ü"], random.Next(9)));

            Assert.False(new BinaryForms(text, isWhole: true).Names(Encoding.UTF8.GetBytes(text)));
        }
    }

    [Fact]
    public void Time_WithAnyEdit_IsNoTimeOrEqualsItself()
    {
        Random random = new(GeneratedValues.First(1));
        for (int i = 0; i < 10_000; i++)
        {
            byte[] text = "2027-01-02T10:00:00.123+01:30"u8[(11 * (i % 2))..^random.Next(15)].ToArray();
            text[random.Next(text.Length)] = "0123456789:-.TZ "u8[random.Next(16)];

            Assert.True(WholeValue.Of(Encoding.UTF8.GetString(text))?.IsIn(text) ?? true);
            Assert.True(JsonTime.Parse(text) is not { } time || time.OrderTo(time) == 0);
        }
    }

    [Fact]
    public void Escapes_AnyBytes_NeverGrowOrThrow()
    {
        Random random = new(GeneratedValues.First(1));
        for (int i = 0; i < 20_000; i++)
        {
            byte[] bytes = random.GetItems<byte>([.. """\\\uuudD8c0f" n"""u8, 0xC3, 0], random.Next(30));

            Assert.InRange(JsonEscapes.Unescape(bytes, new byte[bytes.Length]), 0, bytes.Length);
            Assert.False(new ShownText("x\"", false, false).IsIn(bytes, mayHoldJson: true));
            Assert.InRange(JsonEscapes.Normalize(bytes).Length, 0, 2 * bytes.Length);
        }
    }

    [Theory]
    [InlineData("""{"id":7}""", """{"id": 7}""", false, true)]
    [InlineData("{\n  \"n\": \"O'B\"\n}", """{"n":"O\u0027B"}""", false, true)]
    [InlineData("""{"id":7}""", """{"id":77}""", false, false)]
    [InlineData("""{"n":"a b"}""", """{"n":"ab"}""", false, false)]
    [InlineData("""["a","b"]""", """["a\u0022,\u0022b"]""", false, false)]
    [InlineData("[a b]", "[ab]", false, false)]
    [InlineData("abc", "\"abc\"", false, false)]
    [InlineData("abc", "\"abc\"", true, true)]
    [InlineData("a\"c", "\"a\\\"c\"", true, true)]
    public void Key_NamesEachSpellingOfItsJson_AndNoOtherKey(string given, string key, bool isDecoded, bool expected)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(key);

        Assert.Equal(expected, new ShownKey(given).Names(bytes, isDecoded));
        Assert.True(!expected || isDecoded || new ShownKey(given).MayOccurIn(bytes));
    }
}
