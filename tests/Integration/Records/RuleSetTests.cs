using System.Buffers;
using System.Text.Json.Nodes;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Tests.Integration.Stores;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary>A schema with a rule that encrypts a field, on a node with the default settings.</summary>
[Collection(nameof(RecordsGroup))]
public sealed class RuleSetTests(RecordsNode node)
{
    private const string Rule = "rule 'hide' of type ENCRYPT";
    private const string Customer = """{"card":"4111"}""";
    private const string Schema = """{"type":"record","name":"Customer","fields":[{"name":"card","type":"string"}]}""";

    [Fact]
    public async Task Writers_SchemaWithARule_StoreNothing()
    {
        await RegisterAsync("cards-value", Schema);
        await RegisterAsync("card-keys-key", "\"string\"");
        await node.RegisterAsync("card-keys-value", SchemaType.Avro, Schema);
        await node.DoAsync("topics create cards card-keys");

        ToolRun[] runs =
        [
            await node.RunAsync("produce cards -f avro", Customer),
            await node.RunAsync("produce card-keys -f avro --key 4111", Customer),
        ];
        (int status, string body, _) = await node.SendAsync(
            "POST ~/topics/cards/records", $$$"""{"value":{"subject":"cards-value","data":{{{Customer}}} }}""");

        Assert.All(runs, run => Assert.True(run.Code == 1 && run.Error.Contains(Rule), $"{run.Code} {run.Error}"));
        Assert.True(body.Contains("ENCRYPT"), $"{status} {body}");
        Assert.Empty(await node.StoredAsync("cards"));
        Assert.Empty(await node.StoredAsync("card-keys"));
    }

    [Fact]
    public async Task Serializer_SchemaWithARule_IsCreatedOnlyIfItMayIgnoreRules()
    {
        await RegisterAsync("wallets-value", Schema);
        SchemaSerializerOptions options = new("wallets");

        foreach (SchemaDefinition? schema in (SchemaDefinition?[])[null, new(SchemaType.Avro, Schema)])
        {
            NotSupportedException error = await Assert.ThrowsAsync<NotSupportedException>(
                () => JsonTextSerdes.SerializerAsync(node.Registry, options, schema));
            Assert.Contains(Rule, error.Message);
        }

        var serializer = await JsonTextSerdes.SerializerAsync(node.Registry, options with { IgnoreRules = true });
        Assert.True(serializer.Serialize(Customer, new ArrayBufferWriter<byte>()));
    }

    [Fact]
    public async Task Writers_VersionFromBeforeTheRule_StoreNothing()
    {
        await node.RegisterAsync("later-value", SchemaType.Avro, Schema);
        await RegisterAsync("later-value", Schema);
        await node.DoAsync("topics create later");
        DirectoryInfo folder = Directory.CreateTempSubdirectory();
        string file = Path.Combine(folder.FullName, "customer.avsc");
        File.WriteAllText(file, Schema);

        ToolRun run = await node.RunAsync($"produce later -f avro --schema {file}", Customer);
        folder.Delete(recursive: true);
        (_, string body, _) = await node.SendAsync(
            "POST ~/topics/later/records", $$$"""{"value":{"schema_version":1,"data":{{{Customer}}} }}""");

        Assert.Contains(Rule, run.Error);
        Assert.Contains("ENCRYPT", body);
        Assert.Empty(await node.StoredAsync("later"));
        await Assert.ThrowsAsync<NotSupportedException>(() => SerializerAsync(new("later")));
        await Assert.ThrowsAsync<NotSupportedException>(() => SerializerAsync(new("later") { AutoRegister = false }));
        Assert.Null((await SerializerAsync(new("later") { IgnoreRules = true })).Schema.Schema.RuleSetText);

        Task<SchemaSerializer<string?>> SerializerAsync(SchemaSerializerOptions options) =>
            JsonTextSerdes.SerializerAsync(node.Registry, options, new(SchemaType.Avro, Schema));
    }

    [Theory]
    [InlineData(403, "")]
    [InlineData(404, """{"error_code":40401,"message":"Subject not found."}""")]
    public async Task Serializer_UserMayOnlyRegisterOrTheNodeLags_IsCreated(int status, string body)
    {
        using HttpMock mock = new((request, _) => request.Method == "POST" ? (200, """{"id":7}""") : (status, body));
        using SchemaRegistryClient registry = new(mock.Url);

        var serializer = await JsonTextSerdes.SerializerAsync(registry, new("cards"), new(SchemaType.Avro, Schema));

        Assert.Equal(7, serializer.Schema.Id);
    }

    [Fact]
    public async Task Schema_ReadAndRegisteredAgain_KeepsItsRulesAndTags()
    {
        await RegisterAsync("original", Schema);

        await node.Registry.RegisterAsync("copied", (await node.Registry.GetVersionAsync("original")).Schema);

        string shown = (await node.DoAsync("schemas show copied --output json")).Output;
        Assert.Contains("ENCRYPT", shown);
        Assert.Contains("Customer.card", shown);
    }

    private async Task RegisterAsync(string subject, string schema)
    {
        JsonNode body = JsonNode.Parse("""
            {"metadata":{"tags":{"Customer.card":["PII"]}},
             "ruleSet":{"domainRules":[{"name":"hide","type":"ENCRYPT","tags":["PII"]}]}}
            """)!;
        body["schema"] = schema;
        (int status, string response, _) =
            await node.SendAsync($"POST /v1/schema-registry/subjects/{subject}/versions", body.ToJsonString());
        Assert.True(status == 200, response);
    }
}
