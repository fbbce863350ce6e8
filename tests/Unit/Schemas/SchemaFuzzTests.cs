using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using KRaftSharp.Schemas;
using KRaftSharp.Schemas.Core;
using KRaftSharp.Tests.Unit.Registry;

namespace KRaftSharp.Tests.Unit.Schemas;

/// <summary>Mutated input must be accepted or rejected with a reason. KRAFTSHARP_SEED selects other input.</summary>
public sealed partial class SchemaFuzzTests
{
    private const int Rounds = 2000;

    private static readonly string[] OddTokens =
        ["null", "true", "[]", "{}", "\"\"", "-1", "1e999", "2147483648", "\"#\"", "\".\"", "\"\\ud800\"", ".", "0x"];

    private readonly Random _random = new(GeneratedValues.First(1));

    [Theory]
    [MemberData(nameof(SampleSchemas.Types), MemberType = typeof(SampleSchemas))]
    [Trait("Category", "Slow")]
    public void Schema_Mutated_IsRejectedOrPrintsStablyAndReadsItself(string type)
    {
        (string sample, string value) = SampleSchemas.ByType[type];
        string[] corpus =
            [.. from one in RecordedCase.Read("pairs") where $"{one["type"]}" == type select $"{one["new"]}"];
        ParsedSchema original = Parse(sample);
        Fuzz(() => Mutate(_random.Next(2) == 0 ? sample : Pick(corpus)), text =>
        {
            ParsedSchema schema = Parse(text);
            ParsedSchema reread = Parse(schema.Print());
            Assert.Equal(schema.Print(), reread.Print());
            Assert.Empty(schema.CheckReads(reread, default));
            schema.CheckReads(original, default);
            original.CheckReads(schema, default);
            Parse(schema.Print(normalize: true));
            Parse(schema.Format(SchemaFormat.Serialized) ?? text);
            _ = schema.TagTargets.ToList();
            schema.Decode(SampleSchemas.Encode(schema, value), [0]);
        });

        ParsedSchema Parse(string text) => SchemaLanguages.Parse(type, text, [], isStrict: true);
    }

    [Theory]
    [MemberData(nameof(SampleSchemas.Types), MemberType = typeof(SampleSchemas))]
    [Trait("Category", "Slow")]
    public void Data_Mutated_IsRejectedOrConverted(string type)
    {
        (string text, string value) = SampleSchemas.ByType[type];
        ParsedSchema schema = SampleSchemas.Parse(type, text);
        byte[] bytes = SampleSchemas.Encode(schema, value);

        Fuzz(() => Mutate(value), json => SampleSchemas.Encode(schema, json));
        Fuzz(() => Mutate(bytes), data =>
            JsonDocument.Parse(schema.Decode(Convert.FromBase64String(data), [0])).Dispose());
    }

    [Fact]
    public void Descriptor_Mutated_IsRejectedOrRead()
    {
        byte[] descriptor = Convert.FromBase64String(
            SampleSchemas.Parse("PROTOBUF", SampleSchemas.ByType["PROTOBUF"].Schema)
                .Format(SchemaFormat.Serialized)!);

        Fuzz(() => Mutate(descriptor), text => SampleSchemas.Parse("PROTOBUF", text).Print(true), Rounds / 5);
    }

    [Fact]
    public async Task Requests_Mutated_CauseNoServerErrorAndLeaveAReadableLog()
    {
        MemoryRegistry registry = new(keepsRuleSets: true);
        var steps = RecordedCase.Read("requests").SelectMany(one => one["steps"]!.AsArray()).ToArray();
        for (int i = 0; i < Rounds; i++)
        {
            var step = steps[i % steps.Length]!;
            string[] line = Fill($"{step["send"]}").Split(' ', 2);
            byte[] body = Encoding.UTF8.GetBytes(Sometimes(Fill(step["body"]?.ToJsonString() ?? "{}")));

            Assert.InRange((await registry.SendAsync(new(line[0], Sometimes(line[1]), body))).Status, 200, 499);

            string Fill(string text) => text.Replace("~", $"n{i / 30}").Replace("$id", "");
        }

        const string All = "GET /schemas?deleted=true&subjectPrefix=:*:";
        await new MemoryRegistry(registry.Records).ExpectAsync(await registry.ExpectAsync("'id'", All), All);

        string Sometimes(string text) => _random.Next(3) == 0 ? Mutate(text) : text;
    }

    [GeneratedRegex(@"""(\\.|[^""\\])*""\s*|[\w.]+\s*|\S\s*")]
    private static partial Regex Token();

    private static void Fuzz(Func<string> generate, Action<string> use, int rounds = Rounds)
    {
        int accepted = 0;
        for (int i = 0; i < rounds; i++)
        {
            string input = generate();
            Exception? error = Record.Exception(() => use(input));
            if (error is not (null or FormatException))
            {
                Assert.Fail($"{input}\n{error}");
            }

            accepted += error is null ? 1 : 0;
        }

        Assert.InRange(accepted, rounds / 200, rounds - 1);
    }

    private T Pick<T>(T[] items) => items[_random.Next(items.Length)];

    private string Mutate(string text)
    {
        string[] tokens = [.. Token().Matches(text).Select(match => match.Value)];
        int[] words = [.. Enumerable.Range(0, tokens.Length).Where(i => tokens[i].Trim().Length > 1).DefaultIfEmpty()];
        do
        {
            int at = _random.Next(4) == 0 ? _random.Next(tokens.Length) : Pick(words);
            tokens[at] = Pick(["", Pick(OddTokens), Pick(tokens), tokens[Pick(words)], tokens[Pick(words)]]);
        }
        while (_random.Next(3) == 0);
        return string.Concat(tokens);
    }

    private string Mutate(byte[] bytes)
    {
        byte[] copy = [.. bytes];
        do
        {
            copy[_random.Next(copy.Length)] = (byte)_random.Next(Pick([20, 256]));
        }
        while (_random.Next(3) == 0);
        return Convert.ToBase64String(copy);
    }
}
