using KRaftSharp.Client.SchemaRegistry;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary>Validation, the search, the CLI and HTTP agree on the subject of a topic.</summary>
[Collection(nameof(RecordsGroup))]
public sealed class TopicSubjectTests(RecordsNode node)
{
    private const string Order = """{"customer":"c-17","cents":450}""";
    private const string Strategy = " -c confluent.value.subject.name.strategy=";

    [Theory]
    [InlineData("by-context", "", "by-context-value")]
    [InlineData("by-both", Strategy + "TopicRecordNameStrategy", "by-both-Order")]
    public async Task Record_OfATopicWithAContext_IsWrittenAndReadByItsSubject(
        string topic, string configs, string subject)
    {
        // Each context counts its ids from 1, so the other schema has the same id, and fits the same bytes.
        await node.RegisterAsync($":.a-{topic}:{topic}-value", SchemaType.Avro, Schema("sku", "count"));
        await node.RegisterAsync($":.{topic}:{subject}", SchemaType.Avro, Schema("customer", "cents"));
        await CreateAsync(topic, $" -c confluent.schema.validation.context.name={topic}{configs}");

        await node.DoAsync($"produce {topic} -f avro", Order);
        var posted = await node.SendAsync(
            $"POST ~/topics/{topic}/records", $$$"""{"value":{"type":"AVRO","data":{{{Order}}}}}""");

        Assert.Contains($"\"subject\":\":.{topic}:{subject}\"", posted.Body);
        Assert.Equal($"{Order}\n{Order}\n", (await node.DoAsync($"search {topic}")).Output);
        Assert.Equal(
            $"{Order}\n{Order}\n", (await node.DoAsync($"consume {topic} --from-beginning -e --decode")).Output);
    }

    [Fact]
    public async Task Produce_WithASubjectForEachType_TakesTheTypeOfTheGivenSchemaOrAsks()
    {
        await CreateAsync("by-type", $" -c confluent.schema.validation.context.name=t{Strategy}RecordNameStrategy");
        DirectoryInfo directory = Directory.CreateTempSubdirectory();
        string file = Path.Combine(directory.FullName, "order.avsc");
        await File.WriteAllTextAsync(file, Schema("customer", "cents").Replace('\'', '"'));

        Assert.Contains("--subject", (await node.RunAsync("produce by-type -f avro", Order)).Error);
        await node.DoAsync($"produce by-type -f avro --schema {file}", Order);
        directory.Delete(recursive: true);

        Assert.Equal(":.t:Order", $"{(await node.SearchAsync("by-type")).Hits[0]["value"]!["schema"]!["subject"]}");
    }

    private static string Schema(string text, string number) =>
        $"{{'type':'record','name':'Order','fields':[{{'name':'{text}','type':'string'}},"
        + $"{{'name':'{number}','type':'long'}}]}}";

    private async Task CreateAsync(string topic, string configs) =>
        await node.DoAsync($"topics create {topic} -p 1 -c kraftsharp.schema.validation=payload{configs}");
}
