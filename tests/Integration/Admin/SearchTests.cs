using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Client.Producer;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Admin;

[Trait("Category", "Slow")]
public sealed class SearchTests(SearchCluster cluster) : IClassFixture<SearchCluster>
{
    [Theory]
    [InlineData("text=ë-17-", 17)]
    [InlineData("text=zoë-17-")]
    [InlineData("text=ZOË-17-&ignore_case=true", 17)]
    [InlineData("text=K2999&ignore_case=true", 2999)]
    [InlineData("text=t%3D998", 2998, 998)]
    [InlineData("regex=^k1[0-2]$", 12, 11, 10)]
    [InlineData("key=k20", 20)]
    [InlineData("key=K20&header=TRACE%3DT%3D20&where=name=ZOË-20-&ignore_case=true", 20)]
    [InlineData("header=trace%3Dt%3D5&committed=false", 2005, 1005, 5)]
    [InlineData("where=$.id>997&where=$.id<2001&order=oldest", 998, 999, 2000)]
    [InlineData("where=id=1 or (id>4 and id<8)", 7, 6, 5, 1)]
    [InlineData("from_ms=7&to_ms=10", 10, 9, 8, 7)]
    [InlineData("from_ms=99999")]
    [InlineData("at_ms=500&limit=3", 500, 499, 498)]
    [InlineData("from_offset=2&to_offset=3&partitions=0,2", 11, 9, 8, 6)]
    public async Task Search_Condition_FindsItsRecordsOnAllBrokers(string query, params int[] ids) =>
        Assert.Equal(ids, (await cluster.SearchAsync("orders", query)).Ids);

    [Theory]
    [InlineData("where=id=1&where=$.nme", "No searched record has the field $.nme.")]
    [InlineData("where=id or $.nme&limit=1", "So far, no searched record has the field $.nme.")]
    [InlineData("header=trace%3Dnone&header=name", "No searched record has a header named 'name'.")]
    [InlineData("text=$.id = 1", "'$.id = 1' was searched as text.")]
    [InlineData("text=k1|k2", "'k1|k2' was searched as literal text.")]
    [InlineData("key=k1,k2", "'k1,k2' was searched as one exact key.")]
    [InlineData("from_offset=9999", "The given range")]
    [InlineData("from_ms=9&to_ms=8", "The time range ends")]
    [InlineData("where=&limit=1", "An empty 'where'")]
    [InlineData("text=none&key=none&header=trace%3Dnone&where=id=1&from_ms=7&to_ms=7")]
    [InlineData("where=$.nme&before=5.5.5")]
    public async Task Search_PartWithoutEffect_IsTheOnlyOneNamed(string query, params string[] starts) => Assert.Equal(
        starts, (await cluster.SearchAsync("orders", query)).End["warnings"]!.AsArray().Select(one => $"{one}"),
        (start, warning) => warning.StartsWith(start, StringComparison.Ordinal));

    /// <summary>The leaders of the three partitions are read locally, through a peer, and with Fetch.</summary>
    [Fact]
    public async Task Search_RecordsBehindOpenTransactions_AreNamedAndCanBeRead()
    {
        await cluster.CreateAsync("open");
        await cluster.SendAsync("open", 0, 1, 2);
        await using KafkaProducer slow = KafkaProducer.Create(
            new ProducerOptions { BootstrapServers = cluster.Bootstrap, TransactionalId = "slow" });
        await slow.InitTransactionsAsync();
        slow.BeginTransaction();
        await SearchCluster.SendAsync(slow, "open", [3, 4, 5]);
        await cluster.SendAsync("open", 6, 7, 8);

        JsonNode end = (await cluster.SearchAsync("open", "key=k7")).End;
        ToolRun latest = await cluster.ToolAsync("search", "open", "--newest-first", "-n", "1");

        Assert.Equal(
            ["0 1 3", "1 1 3", "2 1 3"],
            end["unread"]!.AsArray().Select(one => $"{one!["partition"]} {one["offset"]} {one["end_offset"]}"));
        Assert.Equal(0, latest.Code);
        Assert.Matches("open transaction.*partition 2 from offset 1.*read_uncommitted", latest.Error);
        foreach (string query in (string[])["committed=false", "to_offset=0"])
        {
            Assert.Equal("[]", $"{(await cluster.SearchAsync("open", query)).End["warnings"]}");
        }

        await slow.CommitTransactionAsync();
        await SearchCluster.UntilAsync(async () => $"{(await cluster.SearchAsync("open", "")).End["unread"]}" == "[]");
    }

    [Fact]
    public async Task Tool_PartWithoutEffect_WarnsOnceAndSucceeds()
    {
        ToolRun run = await cluster.ToolAsync("search", "orders", "-w", "$.id = 1 or $.di = 2", "-f", "%k");
        Assert.Equal(
            (0, "k1", "kraftsharp search: No searched record has the field $.di."),
            (run.Code, run.Output, run.Error.TrimEnd()));
    }

    [Theory]
    [InlineData("regex=(", "Invalid regex")]
    [InlineData("regex=(a)%5C1", "backreference")]
    [InlineData("regex=абвгдеёжзийклмнопрстуфхцчшщъыьэюяαβγδεζηθικλμνξοπρστυφχψωàáâãäåæçèé", "too complex")]
    [InlineData("partitions=3", "partitions 0 to 2")]
    [InlineData("before=x", "Invalid before")]
    [InlineData("txt=a", "Unknown parameter txt")]
    public async Task Search_InvalidParameter_NamesTheCause(string query, string cause)
    {
        using HttpResponseMessage response = await cluster.Http.GetAsync($"/v1/topics/orders/search?{query}");
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains(cause, await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Search_MessagePack_MatchesOnAllBrokersAndStaysBytesUnlessAsked()
    {
        await cluster.CreateAsync("packed");
        await using KafkaProducer producer = KafkaProducer.Create(new() { BootstrapServers = cluster.Bootstrap });
        byte[] value = [0x92, 0xa1, (byte)'a', 0xcd, 0x12, 0x67];
        await Task.WhenAll(Enumerable.Range(0, 3).Select(partition => producer.SendAsync(
            new ProducerRecord { Topic = "packed", Partition = partition, TimestampMs = 1, Value = value }).AsTask()));

        var stored = await cluster.SearchAsync("packed", "where=$[1]=4711&where_fields=true&field=$[0]&preview=1");
        var shown = await cluster.SearchAsync("packed", "text=4711&msgpack=true");

        Assert.Equal(
            Enumerable.Repeat("""base64 {"$[1]":"4711","$[0]":"a"}""", 3),
            stored.Hits.Select(hit => $"{hit["value"]!["format"]} {hit["fields"]!.ToJsonString()}"));
        Assert.Equal(Enumerable.Repeat("""["a",4711]""", 3), shown.Hits.Select(hit => $"{hit["value"]!["text"]}"));
    }

    [Fact]
    public async Task Pages_OlderThenNewer_HaveEachCommittedRecordOnce()
    {
        int[] all = [.. Enumerable.Range(0, SearchCluster.Count).Where(id => !SearchCluster.IsAborted(id))];
        JsonNode? end = null;
        foreach (int[] expected in all.OrderDescending().Chunk(700))
        {
            (int[] ids, _, end) = await cluster.SearchAsync("orders", $"limit=700&before={end?["older"]}");
            Assert.Equal(expected, ids);
            Assert.Equal(expected.Length == 700, (bool)end["has_more"]!);
        }

        Assert.NotNull(end);
        await SearchCluster.UntilAsync(async () =>
            (await cluster.SearchAsync("orders", "limit=1")).End["fetched_from"]!.ToJsonString() == "[3]");
        Assert.Equal(
            all[600..], (await cluster.SearchAsync("orders", $"limit=0&order=oldest&after={end["newer"]}")).Ids);
    }

    [Fact]
    public async Task Preview_InsideACharacter_CutsBeforeIt()
    {
        JsonNode value = (await cluster.SearchAsync("orders", "key=k1&preview=19")).Hits[0]["value"]!;
        Assert.Equal("""json true {"id":1,"name":"Zo""", $"{value["format"]} {value["is_cut"]} {value["text"]}");
    }

    [Fact]
    public async Task Follow_StartsAtTheEnd_AndStopsWhenTheTopicIsDeleted()
    {
        await cluster.CreateAsync("tail");
        await cluster.SendAsync("tail", 0, 1, 2);
        using StreamReader reader = new(await cluster.Http.GetStreamAsync("/v1/topics/tail/search?follow=true"));
        Assert.Contains("\"newer\":\"1.1.1\"", await reader.ReadLineAsync());
        for (int id = 3; id < 6; id++)
        {
            await cluster.SendAsync("tail", id);
            string? line;
            do
            {
                line = await reader.ReadLineAsync();
            }
            while (line!.Contains("progress"));
            Assert.Contains($"\"k{id}\"", line);
        }

        await cluster.ToolAsync("topics", "delete", "tail");
        Assert.Contains("The topic was deleted", await reader.ReadToEndAsync());
    }

    [Fact]
    public async Task Search_AvroAndBinaryRecords_MatchAsJsonAndPrintAsConsumeDoes()
    {
        await cluster.CreateAsync("avro");
        JsonObject schema =
            new() { ["schema"] = """{"type":"record","name":"R","fields":[{"name":"n","type":"int"}]}""" };
        using StringContent body = new(schema.ToJsonString(), Encoding.UTF8, "application/json");
        (await cluster.Http.PostAsync("/v1/schema-registry/subjects/avro-value/versions", body))
            .EnsureSuccessStatusCode();
        await using var producer = KafkaProducer.Create(new ProducerOptions { BootstrapServers = cluster.Bootstrap });
        byte[]?[] values = [[0, 0, 0, 0, 1, 34], [0, 0, 0, 0, 1, 36], [0, 0, 0, 0, 1, 38], [255], [], null];
        foreach ((int i, byte[]? data) in values.Index())
        {
            await producer.SendAsync(
                new() { Topic = "avro", Partition = i % 3, TimestampMs = i, Value = data, Headers = [new("h", data)] });
        }

        Assert.Equal("2 1 0", string.Join(' ', (await cluster.SearchAsync("avro", "text=\"n\":1")).Ids));
        Assert.Equal("{\"n\":18}\n", (await cluster.ToolAsync("search", "avro", "-w", "$.n = 18")).Output);
        ToolRun consumed = await cluster.ToolAsync("consume", "avro", "--from-beginning", "-e", "-f", "json");
        ToolRun found = await cluster.ToolAsync("search", "avro", "--raw", "-f", "json");
        Assert.Equal(consumed.Rows.Select(row => row[0]).Order(), found.Rows.Select(row => row[0]).Order());
    }

    [Theory]
    [InlineData("orders -iE K1[0-2]$ -f %k,", 0, "k10,k11,k12,")]
    [InlineData("orders --newest-first -n 2 --until 50 -p 1 -f %k,", 0, "k49,k46,")]
    [InlineData("orders -H trace=t=5 --isolation-level read_uncommitted -f %k,", 0, "k5,k1005,k2005,")]
    [InlineData("orders -w $.a=", 2, "kraftsharp search: Invalid where")]
    [InlineData("order x", 1, "kraftsharp search: topic 'order' does not exist")]
    public async Task Tool_FindsTheEndpoint_AndPrintsHitsOrTheCause(string arguments, int code, string text)
    {
        ToolRun run = await cluster.ToolAsync(["search", .. arguments.Split(' ')]);
        Assert.Equal((code, text), (run.Code, run.Code == 0 ? run.Output : run.Error[..text.Length]));
    }

    [Fact]
    public async Task ListsAndHistory_GroupsOnAllBrokers_ShowSizeRateAndLag()
    {
        await cluster.CreateAsync("list-a");
        await cluster.CreateAsync("list-b");
        await cluster.SendAsync("list-b", [.. Enumerable.Range(0, 30)]);
        for (int i = 0; i < 3; i++)
        {
            using StringContent body = new($$"""{"to":"offset","value":{{5 - i}},"topics":["list-b"]}""");
            (await cluster.Http.PostAsync($"/v1/groups/g{i}/offsets:reset", body)).EnsureSuccessStatusCode();
        }

        await SearchCluster.UntilAsync(
            async () => await RowsAsync("groups?sort=lag", "id", "lag") == "g2 21,g1 18,g0 15");
        Assert.Equal("g1 0", await RowsAsync("groups?topic=list-b&offset=1&limit=1", "id", "members"));
        Assert.Equal("", await RowsAsync("groups?topic=list-a", "id"));
        Assert.Equal(
            "list-b 20 21,list-a 0 ", await RowsAsync("topics?filter=LIST&sort=size", "name", "records", "lag"));
        Assert.Equal("[3]", (await cluster.GetAsync("/v1/lists/topics"))["missing_nodes"]!.ToJsonString());
        Assert.Equal(9, (await cluster.GetAsync("/v1/topics/list-b/sizes")).AsArray().Count);

        string size = await RowsAsync("topics?name=list-b", "size_bytes");
        await SearchCluster.UntilAsync(async () =>
            $"{(await cluster.GetAsync("/v1/topics/list-b/history?minutes=1"))["series"]!["size_bytes"]?[5]}" == size);
        Assert.Equal("[3]", (await cluster.GetAsync("/v1/topics/list-b/history"))["missing_nodes"]!.ToJsonString());
        Assert.Equal([1, 2], (await cluster.GetAsync("/v1/history")).AsArray().Select(node => (int)node!["node"]!));
        await SearchCluster.UntilAsync(async () =>
        {
            await cluster.SendAsync("list-b", 0, 1, 2);
            return (double?)(await cluster.GetAsync("/v1/lists/groups"))["items"]![0]!["produce_rate"] > 0
                && await RowsAsync("topics?filter=list&sort=rate&limit=1", "name") == "list-b";
        });
    }

    [Fact]
    public async Task DeleteRecords_EmptiesTheTopic_UnlessItIsADryRun()
    {
        await cluster.CreateAsync("emptied");
        await cluster.SendAsync("emptied", 0, 1, 2, 3);
        foreach ((string query, int left) in new[] { ("?dry_run=true", 4), ("", 0) })
        {
            using HttpResponseMessage response = await cluster.Http.DeleteAsync($"/v1/topics/emptied/records{query}");
            Assert.StartsWith("""{"records":4,""", await response.Content.ReadAsStringAsync());
            Assert.Equal(left, (await cluster.SearchAsync("emptied", "")).Ids.Length);
        }
    }

    private async Task<string> RowsAsync(string list, params string[] columns) => string.Join(
        ',', (await cluster.GetAsync($"/v1/lists/{list}"))["items"]!.AsArray()
            .Select(row => string.Join(' ', columns.Select(column => row![column]))));
}
