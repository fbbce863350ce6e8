using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace KRaftSharp.Tests.Integration.Admin;

/// <summary>Requests with a field or a path that no route knows. In a path, ~ is the cluster and ^ the registry.
/// </summary>
public sealed partial class UnknownFieldTests(AdminFixture admin) : IClassFixture<AdminFixture>, IAsyncLifetime
{
    private const string Produce = "POST ~/topics/t/records";
    private const string Reset = "POST /v1/groups/t/offsets:reset";
    private const string Create = "POST ~/topics?dry_run=true";
    private const string Register = "POST ^/subjects/s/versions";

    public async ValueTask InitializeAsync()
    {
        if ((await SendAsync("GET ~/topics/t", "")).Status == 404)
        {
            await admin.CreateTopicAsync("t");
            await SendAsync(Produce, "{'value':{'data':1}}");
            await SendAsync(Reset, "{'to':'earliest','topics':['t']}");
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Bodies_EachFieldOfTheDocumentMisspelt_AreRejectedAndChangeNothing()
    {
        JsonNode document = await admin.GetAsync("/openapi/v1.json");
        (string before, int fields) = (await StateAsync(), 0);
        foreach ((string request, JsonNode schema) in
            from path in document["paths"]!.AsObject()
            from method in path.Value!.AsObject()
            let schema = method.Value!["requestBody"]?["content"]!["application/json"]!["schema"]
            where schema is not null
            select ($"{method.Key.ToUpperInvariant()} {Fill(path.Key)}", schema))
        {
            JsonNode body = Example(schema, document["components"]!["schemas"]!);
            Reply right = await SendAsync($"{request}?dry_run=true", body.ToJsonString());
            Assert.DoesNotMatch("is unknown here|is ignored|is missing", $"{request} {right}");
            foreach ((JsonObject owner, string name) in FieldsOf(body).ToList())
            {
                fields++;
                foreach (string wrong in Misspell(name))
                {
                    Rename(owner, name, wrong);
                    Reply reply = await SendAsync(request, body.ToJsonString());
                    Rename(owner, wrong, name);
                    Assert.True(
                        reply.Status == 400 && reply.Message.Contains($"{wrong}' is unknown", StringComparison.Ordinal),
                        $"{request} with {wrong} for {name}: {reply}");
                }
            }
        }

        Assert.InRange(fields, 130, int.MaxValue);
        Assert.Equal(before, await StateAsync());
    }

    [Theory]
    [InlineData(Produce, "{'records':[{'value':1}]}", "'records'")]
    [InlineData(Produce, "{'comment':'a plain document'}", "'comment'")]
    [InlineData(Produce, "{'key':{'data':1},'value':{'price':5}}", "'value.price'")]
    [InlineData(Produce, "{'key':{'data':1},'value':{'type':'click'}}", "'value.data'")]
    [InlineData(Produce, "{'key':{'data':1},'price':5}", "'price'")]
    [InlineData(Produce, "{'value':{'data':1},'partition':0}", "'partition_id'")]
    [InlineData(Produce, "{'value':{'data':'a'},'type':'STRING'}", "into 'key' or 'value'")]
    [InlineData(Produce, "{'value':{'data':1,'headers':[]}}", "out to 'headers'")]
    [InlineData(Produce + ":batch", "{'entries':[{'id':'a','value':{'data':1}},{'id':'b','v':1}]}", "'entries[1].v'")]
    [InlineData(Reset, "{'to':'latest','dry_run':true}", "?dry_run=true")]
    [InlineData(Reset, "{'to':'latest','topics':['t'],'execute':false}", "?dry_run=true")]
    [InlineData(Reset, "{'to':'latest','topics':['t'],'options':{'dryRun':true}}", "?dry_run=true")]
    [InlineData(Reset, "{'to':'latest','topics':['t'],'scope':{'partitions':[1]}}", "'partitions' out")]
    [InlineData(Reset, "{'to':'latest','just':'mails'}", "'topics'")]
    [InlineData(Reset, "{'to':'earliest','t\\u006f':'latest'}", "twice")]
    [InlineData(Reset + "?topic=mails", "{'to':'latest'}", "'topics' in the body")]
    [InlineData(Create, "{'topic_name':'n','num_partitions':6}", "'partitions_count'")]
    [InlineData(Create, "{'topic_name':'n','rf':3}", "'replication_factor'")]
    [InlineData(Create, "{'topic_name':'n','retention_ms':3}", "retention.ms in 'configs'")]
    [InlineData(
        Create, "{'topic_name':'n','partitions_count':2,'replicas_assignments':[{'partition_id':0,'broker_ids':[1]}]}",
        "contradicts")]
    [InlineData("DELETE ~/topics/t", "{'dry_run':true}", "?dry_run=true")]
    [InlineData("DELETE ~/topics/t", "dry_run=true", "?dry_run=true")]
    [InlineData("DELETE /v1/topics/t/records", "{'partition':3}", "'partition'")]
    [InlineData("DELETE /v1/topics/t/records?partition=3", "", "'partition'")]
    [InlineData("DELETE /v1/groups/t", "{'topics':['mails']}", "'topics'")]
    [InlineData("DELETE ~/topics/t", "{'topic_name':'other'}", "than the URL")]
    [InlineData("PUT ~/topics/t/configs/retention.ms", "{'name':'retention.bytes','value':'-1'}", "than the URL")]
    [InlineData(Reset, "{'to':'latest','topics':['t'],'group':'other'}", "than the URL")]
    [InlineData(Reset, "{'to':'latest','topics':['t'],'exclude_partitions':[0]}", "not limit")]
    [InlineData("PUT /v1/users/bob", "{'user':'eve','password':'secret'}", "than the URL")]
    [InlineData("DELETE ~/acls?principle=User:a", "", "?principal=")]
    [InlineData(Register, "{'schema':'{}',/* a comment */'schema_type':'JSON'}", "'schemaType'")]
    [InlineData(Register, "{'schema':'[]','normalize':true}", "?normalize=")]
    [InlineData(Register, "{'schema':'[]','dry_run':true}", "no dry run")]
    [InlineData("PUT ^/mode/s", "{'state':'READONLY'}", "'mode'")]
    [InlineData("PUT ^/config", "{'subject':'s','compatibility':'NONE'}", "'subject'")]
    [InlineData("DELETE ^/subjects/s", "{'version':1}", "'version'")]
    [InlineData("DELETE ^/subjects/s?version=2", "", "'version'")]
    [InlineData("DELETE ^/subjects/s?id=2", "", "'id'")]
    [InlineData("DELETE ^/subjects/s?permanant=true", "", "?permanent=")]
    [InlineData("DELETE ^/config?subject=s", "", "not limit")]
    [InlineData("PUT ^/config?subject=s", "{'compatibility':'NONE'}", "not limit")]
    [InlineData("PUT ^/mode?subject=s", "{'mode':'READONLY'}", "not limit")]
    [InlineData(Register + "?schemaType=JSON", "{'schema':'{}'}", "'schemaType' in the body")]
    [InlineData(Produce, "{'value':{'data':1},'value_schema_id':1}", "'value_schema_id'")]
    [InlineData(Produce, "{'value':{'data':1},'key_schema':'int'}", "'key_schema'")]
    [InlineData(Produce, "{'value':{'data':1,'guid':'a'}}", "'value.guid'")]
    [InlineData(Produce + "?schema_id=1", "{'value':{'data':1}}", "Name the schema")]
    [InlineData(Produce + ":batch", "{'value_schema_id':1,'entries':[{'id':'a','value':{'data':1}}]}", "schema")]
    [InlineData(Produce, "{'value':{'data':1},'timestamp':5}", "must be a time as a string")]
    [InlineData(Reset, "{'to':'latest','topics':'t'}", "must be a list")]
    [InlineData(Reset, "{'to':'offset','offset':5}", "For example: {")]
    [InlineData(Create, "{'topic_name':'n','configs':[{'name':'retention.ms','value':-1}]}", "must be a string")]
    [InlineData(Create, "{'topic_name':'n','configs':{'retention.ms':'-1'}}", "For example: {")]
    [InlineData(Create, "{'topic_name':'n','topic_configs':{'retention.ms':'-1'}}", "'configs'")]
    [InlineData("PATCH ~/topics/t", "{'partitions_count':2,'configs':[{'name':'a'}]}", "only adds partitions")]
    [InlineData("PATCH ~/topics/t", "{'partitions_count':2,'replication_factor':3}", "only adds partitions")]
    public async Task Request_ThatWouldBeMisread_IsRejected(string request, string body, string advice)
    {
        string before = await StateAsync();

        Reply reply = await SendAsync(request, body);

        Assert.True(reply.Status == 400 && reply.Message.Contains(advice, StringComparison.Ordinal), $"{reply}");
        Assert.Equal(before, await StateAsync());
    }

    [Theory]
    [InlineData(Produce, "{'key':{'data':1},'value':null}", "^$")]
    [InlineData(Produce, "{'value':{'data':{'dry_run':true,'a':1,'a':2}}}", "^$")]
    [InlineData(Produce, "{'key':{'data':1},'trace_id':'a'}", "^299 - \"The field 'trace_id' is ignored\"$")]
    [InlineData(Produce, "{'value':{'data':'AAAAAAEC','type':'BINARY','schema_id':1}}", "schema_id' has no effect")]
    [InlineData(Produce, "{'value':{'data':1},'q\\r\\n\\u0022é':1}", @"'q\?{4}'")]
    [InlineData(Produce, "{'value':{'data':1},'type':'order','topic_name':'source'}", "'type'.*'topic_name'")]
    [InlineData(Produce, "{}", "the record is empty")]
    [InlineData(Reset, "{'to':'earliest','comment':'a','group':'t','dry_run':false}", "comment.*group.*dry_run")]
    [InlineData(Reset, "{'to':'earliest','value':5}", "'value' has no effect")]
    [InlineData(Create, "{'topic_name':'n','colour':'red','dry_run':true}", "colour.*dry_run")]
    [InlineData("GET /v1/topics", "{'name':'t'}", "takes none")]
    [InlineData(Register, "{'schema':'{}','schemaType':'JSON','references':[],'metadata':null,'ruleSet':null}", "^$")]
    public async Task Request_WithHarmlessExtras_SucceedsAndNamesThem(string request, string body, string warnings)
    {
        Reply reply = await SendAsync(request, body);

        Assert.True(reply.Status == 200, $"{reply}");
        Assert.Matches(warnings, reply.Warnings);
    }

    [Theory]
    [InlineData("~/topics/t", "PATCH ~/topics/t?dry_run=true")]
    [InlineData("~/topics/t", "DELETE ~/topics/t?dry_run=true&force=true")]
    [InlineData("~/topics/t/configs/retention.ms", "PUT ~/topics/t/configs/retention.ms?dry_run=true")]
    [InlineData("/v1/groups/t", "DELETE /v1/groups/t?dry_run=true")]
    public async Task Response_SentBack_Succeeds(string source, string request)
    {
        string body = (await SendAsync($"GET {source}", "")).Text;

        Reply reply = await SendAsync(request, body.Replace("count\":1", "count\":2", StringComparison.Ordinal));

        Assert.True(reply is { Status: < 300, Warnings.Length: > 0 }, $"{reply}");
    }

    [Fact]
    public async Task RegistryConfig_SentBack_IsApplied()
    {
        await SendAsync("PUT ^/config/back", "{'compatibilityLevel':'FULL'}");

        Assert.Equal("""{"compatibilityLevel":"FULL"}""", (await SendAsync("GET ^/config/back", "")).Text);
    }

    [Fact]
    public async Task Stream_AfterItsHeaders_WarnsAndRejectsInTheResults()
    {
        Reply reply = await SendAsync(Produce, "{'key':null}{'key':null,'note':1}{'key':null}{'vaule':{'data':1}}");

        JsonNode[] results = Array.ConvertAll(reply.Text.Split("\r\n"), line => JsonNode.Parse(line)!);
        Assert.Equal([200, 200, 200, 40002], results.Select(one => (int)one["error_code"]!));
        Assert.Equal(["", "The field 'note' is ignored", ""], results[..3].Select(one => $"{one["message"]}"));
    }

    [Theory]
    [InlineData("GET /v1", 404, "/openapi/v1.json")]
    [InlineData("GET /v1/brokers", 404, "mean GET /v3/clusters/{cluster_id}/brokers?")]
    [InlineData("GET /v1/topics/t", 404, "mean GET /v3/clusters/{cluster_id}/topics/{topic_name}?")]
    [InlineData("DELETE /v1/topics/t", 404, "mean DELETE /v3/clusters/{cluster_id}/topics/{topic_name}?")]
    [InlineData("POST /v1/topics", 405, "mean POST /v3/clusters/{cluster_id}/topics?")]
    [InlineData("POST /v1/groups/t/offsets/reset", 404, "mean POST /v1/groups/{group_id}/offsets:reset?")]
    [InlineData("GET ^/subject/s/version", 404, "mean GET /subjects/*/versions?")]
    [InlineData("POST ^/config", 405, "PUT /config")]
    public async Task Route_Unknown_NamesTheOneThatExists(string request, int status, string hint)
    {
        Reply reply = await SendAsync(request, "");

        Assert.True(
            reply.Status == status && (reply.Message + reply.Warnings).Contains(hint, StringComparison.Ordinal),
            $"{reply}");
    }

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Argument();

    private static string Fill(string path) => Argument().Replace(
        path.Replace("/v3/clusters/{cluster_id}", "~", StringComparison.Ordinal),
        name => name.Value == "{broker_id}" ? "1" : "t");

    private static IEnumerable<string> Misspell(string name) => new[]
    {
        name[..^1], name + "s", $"{name[1]}{name[0]}{name[2..]}", $"{name[..^1]}q", name.ToUpperInvariant(),
        string.Concat(name.Split('_').Select((word, i) => i == 0 ? word : char.ToUpperInvariant(word[0]) + word[1..])),
    }.Except([name]);

    /// <summary>Builds a body that has every field of a schema.</summary>
    private static JsonNode Example(JsonNode schema, JsonNode named)
    {
        schema = schema["oneOf"]?[1] ?? schema;
        schema = schema["$ref"] is { } link ? named[$"{link}".Split('/')[^1]]! : schema;
        return $"{(schema["type"] as JsonArray)?[0] ?? schema["type"]}" switch
        {
            "object" => new JsonObject((schema["properties"]?.AsObject() ?? [])
                .Select(one => KeyValuePair.Create<string, JsonNode?>(one.Key, Example(one.Value!, named)))),
            "array" => new JsonArray(Example(schema["items"]!, named)),
            "integer" or "number" => JsonValue.Create(1),
            "boolean" => JsonValue.Create(true),
            _ => JsonValue.Create($"{schema["format"]}" == "date-time" ? "2020-01-01T00:00:00Z" : "t"),
        };
    }

    private static IEnumerable<(JsonObject Owner, string Name)> FieldsOf(JsonNode? node) => node switch
    {
        JsonObject owner => owner.SelectMany(one => FieldsOf(one.Value).Prepend((owner, one.Key))),
        JsonArray items => items.SelectMany(FieldsOf),
        _ => [],
    };

    private static void Rename(JsonObject owner, string from, string to)
    {
        JsonNode? value = owner[from];
        owner.Remove(from);
        owner[to] = value;
    }

    private async Task<string> StateAsync() => string.Concat<Reply>(await Task.WhenAll(
        from path in (string[])["~/topics", "~/topics/t/configs", "/v1/groups/t", "/v1/users", "/v1/quotas"]
        select SendAsync($"GET {path}", "")));

    private async Task<Reply> SendAsync(string line, string body)
    {
        string[] parts = line.Replace("~", admin.Cluster, StringComparison.Ordinal)
            .Replace("^", "/v1/schema-registry", StringComparison.Ordinal).Split(' ');
        using HttpRequestMessage request = new(new HttpMethod(parts[0]), parts[1]);
        request.Content = new StringContent(body.Replace('\'', '"'), Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await admin.Http.SendAsync(request);
        return new Reply(
            (int)response.StatusCode, await response.Content.ReadAsStringAsync(), $"{response.Headers.Warning}");
    }

    private sealed record Reply(int Status, string Text, string Warnings)
    {
        public string Message => Status >= 400 ? $"{JsonNode.Parse(Text)!["message"]}" : "";
    }
}
