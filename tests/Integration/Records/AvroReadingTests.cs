using System.Text.Json.Nodes;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary>Avro with dates, and Avro without a schema id.</summary>
[Collection(nameof(RecordsGroup))]
public sealed class AvroReadingTests(RecordsNode node)
{
    private const string Numbers = """{"day":20820,"at":1798884000500}""";
    private const string Dates = """{"day":"2027-01-02","at":"2027-01-02T10:00:00.500Z"}""";

    private const string Schema = "{'type':'record','name':'D','fields':[{'name':'day','type':{'type':'int',"
        + "'logicalType':'date'}},{'name':'at','type':['null',{'type':'long','logicalType':'timestamp-millis'}]}]}";

    [Fact]
    public async Task Dates_AreTextOnlyForPeople_AndAreFoundInBothForms()
    {
        await node.RegisterAsync("dated-value", SchemaType.Avro, Schema);
        await node.DoAsync("produce dated -f avro", Numbers);

        foreach (string read in (string[])["search dated", "consume dated --from-beginning -e --decode"])
        {
            Assert.Equal(Numbers, (await node.DoAsync(read)).Output.Trim());
            Assert.Equal(Dates, (await node.RunAsync(read, onTerminal: true)).Output.Trim());
            Assert.Contains("20820", (await node.RunAsync($"{read} -f json", onTerminal: true)).Output);
        }

        JsonNode hit = (await node.SearchAsync("dated", "field=day&dates=true")).Hits[0];
        Assert.Equal(
            (Numbers, Dates, "2027-01-02"),
            ($"{hit["value"]!["text"]}", $"{hit["value"]!["shown"]!["text"]}", $"{hit["fields"]!["$.day"]}"));
        foreach ((string query, int hits) in new[]
        {
            ("text=2027-01-02", 1), ("text=20820", 1), ("where=day=2027-01-02 and at > 1798884000000", 1),
            ("where=day!=20820", 0), ("where=day!=2027-01-02", 0), ("where=at>2027-01-02T10:00:00Z", 1),
            ("where=at=2027-01-02T09:00:00.5-01:00", 1), ("regex=%5Cx00", 0),
        })
        {
            (JsonNode[] found, JsonNode end) = await node.SearchAsync("dated", query);
            Assert.Equal((query, hits, "[]"), (query, found.Length, $"{end["warnings"]}"));
        }
    }

    [Fact]
    public async Task Values_WithoutAnId_AreDecodedByTheNamedSchema()
    {
        const string Read = "consume bare --from-beginning -e";
        await node.RegisterAsync("bare-schema", SchemaType.Avro, Schema);
        await node.ProduceAsync(new ProducerRecord { Topic = "bare", Value = new byte[] { 0, 2, 0x80, 0x80, 1 } });
        DirectoryInfo directory = Directory.CreateTempSubdirectory();
        string file = Path.Combine(directory.FullName, "d.avsc");
        await File.WriteAllTextAsync(file, Schema.Replace('\'', '"'));

        foreach (string option in (string[])["--subject bare-schema", $"--schema {file}"])
        {
            Assert.Equal("""{"day":0,"at":8192}""", (await node.DoAsync($"{Read} {option}")).Output.Trim());
        }

        directory.Delete(recursive: true);
        Assert.Contains("no subject 'absent'", (await node.RunAsync($"{Read} --subject absent")).Error);
    }
}
