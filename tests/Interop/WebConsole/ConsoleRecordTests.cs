using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Confluent.Kafka;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using Microsoft.Playwright;
using static KRaftSharp.Tests.Interop.WebConsole.ConsoleFixture;

namespace KRaftSharp.Tests.Interop.WebConsole;

/// <summary>Finding and repairing records: each message is true, and each record keeps its bytes and its place.
/// </summary>
[Collection(ThreeNodesGroup.Name)]
[Trait("Category", "Long")]
public sealed class ConsoleRecordTests(ThreeNodes cluster, ConsoleFixture console) : IClassFixture<ConsoleFixture>
{
    private const string Keys = ".records td:nth-child(4)";
    private const string Alert = "dialog [role=alert]";
    private const string Registry = "v1/schema-registry";
    private const string Version1 = """{"type":"record","name":"P","fields":[{"name":"id","type":"long"}]}""";

    private const string Version2 = """
        {"type":"record","name":"P","fields":[{"name":"id","type":"long"},{"name":"n","type":"int","default":0}]}
        """;

    [Fact]
    public async Task Search_SeveralTopics_CountsAndExportsTheHitsOfEach()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("flights-1", Orders(70));
        await console.CreateAsync("flights-2", Orders(40));
        await using ConsolePage page = await console.OpenAsync("topics/flights-1?by=where&q=$.id>9&topics=flights-*");

        await page.Expect(".totals").ToHaveTextAsync("90 hits in 2 topics: 60 in flights-1, 30 in flights-2.");
        await page.ShowsAsync("50 records on this page", ".status");
        await page.AuditWithPhoneAsync("several topics");
        string[] rows = (await ExportAsync(page, "csv", "90 records: 60 of flights-1, 30 of flights-2.")).Split("\r\n");
        string[] lines = (await ExportAsync(page, "jsonl", "90 records")).TrimEnd().Split('\n');

        Assert.StartsWith("topic,partition,", rows[0]);
        Assert.Equal(30, rows.Count(row => row.StartsWith("\"flights-2\",", StringComparison.Ordinal)));
        Assert.Equal([60, 30], lines.CountBy(line => $"{JsonNode.Parse(line)!["topic"]}").Select(one => one.Value));
        await page.BeginAsync("Export", "Maximum number of records of each topic", "40");
        await page.SubmitAsync("40 of flights-1, 30 of flights-2. The limit was reached in flights-1.");
        await page.Page.GetByText("Show all 30").ClickAsync();
        await page.Expect(Keys).ToHaveCountAsync(30);
    }

    [Fact]
    public async Task ExportAndCopy_ProducedAgain_HaveTheSameBytes()
    {
        Require.All(Installed.Chromium);
        string[] values =
        [
            """{"id": 1, "total": 1.10}""", "{\r\n  \"a\": [\n  ],\n\t\"b\": { }\n}\n", """ ["\u00e9\/", 1E+2] """,
            $"{new string('[', 100)}1{new string(']', 100)}", "\ufeff{\"a\": 1}", "{not json}",
        ];
        await console.CreateAsync("same-bytes", values.Select(value => Record("{ \"k\": 1 }", value)));
        await console.CreateAsync("same-bytes-copy");
        await using ConsolePage page = await console.OpenAsync("topics/same-bytes?record=0-0");
        await page.ClickAsync("Copy record");
        await page.ShowsAsync("Copied");
        string copied = await page.Page.EvaluateAsync<string>("navigator.clipboard.readText()");
        await page.ClickAsync("Close");

        string file = cluster.PathOf("same-bytes");
        await File.WriteAllTextAsync(file, await ExportAsync(page, "jsonl", "6 records") + copied);
        await cluster.ToolAsync("produce", "same-bytes-copy", "--format", "json", "--file", file);

        string stored = await cluster.ToolAsync("consume", "same-bytes-copy", "-f", @"%k %x\n", "-o", "0", "-e");
        Assert.Equal(
            values.Append(values[0])
                .Select(value => $"{{ \"k\": 1 }} {Convert.ToHexStringLower(Encoding.UTF8.GetBytes(value))}").Order(),
            stored.TrimEnd().Split('\n').Order());
    }

    [Fact]
    public async Task Export_Csv_GuardsOnlyTheStartOfACell()
    {
        Require.All(Installed.Chromium);
        const string Value = """{"tel":"+491701234","to":"@ann","zone":"UTC -05:00","sum":"a;=1+1"}""";
        await console.CreateAsync("console-csv", Record("=1+1 -x", Value));
        await using ConsolePage page = await console.OpenAsync("topics/console-csv");

        string text = await ExportAsync(page, "csv", "1 record");

        Assert.Contains($",\"'=1+1 -x\",\"{Value.Replace("\"", "\"\"")}\",", text);
    }

    [Fact]
    public async Task ExportAndLiveTail_SearchTypedButNotSubmitted_UseIt()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("console-typed", Orders(20));
        await using ConsolePage page = await console.OpenAsync("topics/console-typed");

        await page.FillAsync("Search", "n17.");
        await ExportAsync(page, "jsonl", "1 record.");
        await page.FillAsync("Search", "n18.");
        await page.ClickAsync("Live tail");

        await page.ShowsAsync("Live", ".status");
        await page.Expect(Keys).ToHaveTextAsync(["k18"]);
    }

    [Fact]
    public async Task Produce_KeysOfAnotherClient_GoToThePartitionsThatHaveThem()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("console-keys");
        using IProducer<string, string> other =
            new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = cluster.Bootstrap }).Build();
        await Task.WhenAll(Enumerable.Range(0, 30).Select(
            i => other.ProduceAsync("console-keys", new() { Key = $"item{i}", Value = "old" })));
        await using ConsolePage page = await console.OpenAsync("topics/console-keys");

        // Of six partitions, murmur2 puts alice into 3, and librdkafka into 5.
        await page.BeginAsync("Produce", "Key", "alice", "Value", "new");
        await page.SubmitAsync("Produced to console-keys-5 ");
        await other.ProduceAsync(new TopicPartition("console-keys", 1), new() { Key = "alice", Value = "moved" });
        await page.BeginAsync("Produce", "Key", "alice", "Value format", "NULL");
        await page.SubmitAsync("Produced to console-keys-1 ");
        await page.ShowsAsync("is not compacted", "#toast");
    }

    [Fact]
    public async Task LiveTail_TopicCreatedAgain_ShowsOnlyTheNewRecords()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("console-reborn", Orders(20));
        await using ConsolePage page = await console.OpenAsync("topics/console-reborn?live=true");
        await page.Expect(Keys).ToHaveCountAsync(20);

        await RecreateAsync("console-reborn", 8);

        await page.ShowsAsync("This topic was deleted and created again.");
        await page.Expect(Keys).ToHaveCountAsync(8);
        Assert.Equal(
            Enumerable.Range(0, 8).Select(i => $"k{i}"), (await page.Page.Locator(Keys).AllInnerTextsAsync()).Order());
        await page.ShowsAsync("Live", ".status");
    }

    [Fact]
    public async Task LiveTail_PausedAndLeft_ReturnsToItsRecordsAndTellsOfNewerOnes()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("console-paused", Orders(3));
        await using ConsolePage page = await console.OpenAsync("topics/console-paused?live=true");
        await page.ClickAsync("Pause");
        await page.GoAsync("topics/console-paused/partitions");
        await cluster.ProduceAsync("console-paused", ["k\tlater"]);

        await page.Page.GoBackAsync();

        await page.Expect(Keys).ToHaveTextAsync(["k2", "k1", "k0"]);
        await page.GoAsync("topics/console-paused");
        await cluster.ProduceAsync("console-paused", ["k\tlatest"]);
        await page.ShowsAsync("Newer records have arrived.", ".status");
        await page.ClickAsync("Newer");
        await page.Expect(".records td.value").ToHaveTextAsync(["latest"]);
    }

    [Fact]
    public async Task Write_WhoseResponseIsLost_SaysThatItMayHaveHappened()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("console-lost");
        await using ConsolePage page = await console.OpenAsync("topics/console-lost");
        await page.Page.RouteAsync("**/v3/**", async route =>
        {
            if (route.Request.Method == "GET" || route.Request.Url.Contains("dry_run", StringComparison.Ordinal))
            {
                await route.ContinueAsync();
                return;
            }

            await route.FetchAsync();
            await (route.Request.Method == "POST" ? route.AbortAsync() : route.FulfillAsync(new() { Status = 503 }));
        });

        await page.BeginAsync("Produce", "Value", "once");
        await page.SubmitAsync("The record may have been stored. Look at the newest records", Alert);
        await page.ShowsAsync("once", ".records");
        await page.ClickAsync("Cancel");
        await page.BeginAsync("Add partitions", "New number of partitions", "7");
        await page.SubmitAsync("HTTP 503. The change may have been made", Alert);
        await page.ShowsAsync("Partitions7", ".strip");
        await page.Page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.IgnoreErrors });
    }

    [Fact]
    public async Task Produce_TopicChangedToAnInternalOne_IsRefused()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("console-outer");
        await RegisterAsync("console-inner-value", Version1);
        await using ConsolePage page = await console.OpenAsync("topics/console-outer");

        await page.BeginAsync("Produce", "Value", "hello", "Topic", "_schemas");

        await page.SubmitAsync("'_schemas' is an internal topic.", Alert);
    }

    [Fact]
    public async Task Export_OfAvroRecords_IsProducedAgainWithoutTheRegistrysAddress()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("console-reexport");
        await RegisterAsync("console-reexport-value", Version1);
        await using ConsolePage page = await console.OpenAsync("topics/console-reexport");
        await page.BeginAsync("Produce", "Value", """{"id":7}""");
        await page.SubmitAsync("AVRO", ".records");
        string file = cluster.PathOf("console-reexport");
        await File.WriteAllTextAsync(file, await ExportAsync(page, "jsonl", "1 record"));

        await cluster.ToolAsync("produce", "console-reexport", "--format", "json", "--file", file);

        string stored = await cluster.ToolAsync("consume", "console-reexport", "-f", @"%x\n", "-o", "0", "-e");
        Assert.Matches(@"^(00[0-9a-f]{8}0e\n)\1$", stored);
    }

    [Fact]
    public async Task Produce_Mistakes_AreRefusedInPlainWords()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("console-wrong");
        await console.CreateAsync("console-plain");
        await RegisterAsync("console-wrong-value", Version1);
        await using ConsolePage page = await console.OpenAsync("topics/console-wrong");

        await page.BeginAsync("Produce", "Partition", "7");
        await page.SubmitAsync("Topic console-wrong has no partition 7. It has 6 partitions", Alert);
        await page.FillAsync("Partition", "", "Value", "");
        await page.SubmitAsync("The value is empty.", Alert);
        await page.FillAsync("Value", "hello");
        await page.SubmitAsync("The value is not valid JSON, which console-wrong-value needs.", Alert);
        await page.FillAsync("Value format", "BINARY", "Value", "a b?");
        await page.SubmitAsync("The value is not valid Base64.", Alert);

        await page.GoAsync("topics/console-plain");
        await page.BeginAsync("Produce", "Value", "hello", "Topic", "console-wrong");
        await page.SubmitAsync("The value has no schema, but topic 'console-wrong' has the subject", Alert);
        await page.Expect(Alert).Not.ToContainTextAsync("may have been");
        await page.FillAsync("Topic", "console-plain", "Value format", "EMPTY");
        await page.SubmitAsync("empty", ".records");
        Assert.Equal("", await cluster.ToolAsync("consume", "console-wrong", "--from-beginning", "-e"));

        await page.GoAsync("topics");
        await page.BeginAsync("Create topic", "Name", "console-days", "Keep records for", "two days");
        await page.SubmitAsync("two days for retention.ms: write a duration such as 90s", Alert);
    }

    [Fact]
    public async Task Records_OfOnePartitionAndThenAll_AreDeletedAsPreviewed()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("console-trim", Orders(18));
        await using ConsolePage page = await console.OpenAsync("topics/console-trim/partitions/1");
        await page.BeginAsync(
            "Delete records", "First offset to keep", "9", "Type console-trim to confirm", "console-trim");
        await page.ShowsAsync("Partition 1 ends at offset 3", Alert);
        await page.FillAsync("Delete", "time", "Local time", $"{console.Start.AddHours(5.5).AddSeconds(8):s}");
        await page.ShowsAsync("deletes up to 2 records, and keeps 1 record", "dialog");
        await page.AuditAsync("delete records");
        await page.SubmitAsync("Deleted 2 records, and kept 1 newer record.");

        await page.GoAsync("topics/console-trim?record=0-0");
        await page.Expect(Keys).ToHaveCountAsync(16);
        await page.Page.Locator(".top").GetByText("Empty").ClickAsync();
        await Assertions.Expect(page.Field("Type console-trim to confirm")).ToBeFocusedAsync();
        await page.FillAsync("Type console-trim to confirm", "console-trim");
        await page.ShowsAsync("deletes up to 16 records", "dialog:modal");
        await cluster.ProduceAsync("console-trim", ["k\tunseen"]);
        await page.SubmitAsync("Deleted 16 records, and kept 1 newer record.");
        await page.ShowsAsync("There is no record at this offset", "dialog");
        await page.Expect(".records td.value").ToHaveTextAsync(["unseen"]);

        await cluster.ToolAsync("topics", "delete-records", "console-trim", "--all");
        await page.ShowsAsync("This topic has no records", ".records");
    }

    [Theory]
    [InlineData("Empty")]
    [InlineData("Delete")]
    public async Task Deletion_TopicCreatedAgainWhileTheDialogIsOpen_IsRefused(string action)
    {
        Require.All(Installed.Chromium);
        string topic = $"swapped-{action}";
        await console.CreateAsync(topic, Orders(6));
        await using ConsolePage page = await console.OpenAsync($"topics/{topic}");
        await page.BeginAsync(action, $"Type {topic} to confirm", topic);
        await page.Expect("dialog .primary").ToBeEnabledAsync();

        await RecreateAsync(topic, 7);

        await page.SubmitAsync("was deleted and created again", Alert);
        await page.ShowsAsync("Records7", ".strip");
    }

    [Fact]
    public async Task Setting_TopicCreatedAgainWhileItsEditorIsOpen_IsRefusedUntilItOpensAgain()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("swapped-setting");
        await using ConsolePage page = await console.OpenAsync("topics/swapped-setting/configs?filter=segment.ms");
        await page.ClickAsync("Edit");
        await page.FillAsync("segment.ms", "2d");

        await RecreateAsync("swapped-setting", 7);
        await page.ShowsAsync("Records7", ".strip");

        await page.ClickAsync("Save");
        await page.ShowsAsync("was deleted and created again", ".configs");
        await page.ClickAsync("Cancel");
        await page.ClickAsync("Edit");
        await page.FillAsync("segment.ms", "2d");
        await page.ClickAsync("Save");
        await page.ShowsAsync("Saved segment.ms", "#toast");
    }

    [Fact]
    public async Task Subject_GetsAVersionBeforeItsDeletion_IsDeletedAfterANewCheck()
    {
        Require.All(Installed.Chromium);
        const string Subject = "console-again-value";
        await RegisterAsync(Subject, Version1);
        await using ConsolePage page = await console.OpenAsync($"schemas/{Subject}");
        await page.BeginAsync("Delete subject", $"Type {Subject} to confirm", Subject);
        await page.ShowsAsync("This deletes version 1 with", "dialog");
        await RegisterAsync(Subject, Version2);
        await page.SubmitAsync("has changed: its version 2", Alert);

        await page.ClickAsync("Check again");

        await page.ShowsAsync("This deletes 2 versions, up to version 2 with", "dialog");
        await page.SubmitAsync($"Deleted {Subject}.");
    }

    [Fact]
    public async Task Subject_HasBecomeAnAlias_IsNotDeletedInPlaceOfItsTarget()
    {
        Require.All(Installed.Chromium);
        await RegisterAsync("console-former", Version1);
        await RegisterAsync("console-renamed", Version1);
        await SendAsync(HttpMethod.Put, "v1/schema-registry/config/console-former", new { alias = "console-renamed" });
        await using ConsolePage page = await console.OpenAsync("schemas/console-former");

        await page.BeginAsync("Delete subject", "Type console-former to confirm", "console-former");

        await page.ShowsAsync("is an alias, so this would delete from console-renamed", "dialog");
        await page.Expect("dialog .primary").ToBeDisabledAsync();
    }

    [Fact]
    public async Task Subject_RegisteredResetAndDeleted_SaysWhatHasHappened()
    {
        Require.All(Installed.Chromium);
        const string Subject = "console-truth-value";
        await console.CreateAsync("console-truth");
        await RegisterAsync(Subject, Version1);
        await using ConsolePage page = await console.OpenAsync("topics/console-truth");
        await page.BeginAsync("Produce");
        await page.SubmitAsync("AVRO", ".records");
        await page.GoAsync($"schemas/{Subject}");
        await RegisterAsync(Subject, Version2);
        await page.ShowsAsync("latest is 2", ".figures");

        await page.BeginAsync("New version", "Schema", Version1);
        await page.ShowsAsync("This schema is version 1 already", "dialog");
        await page.SubmitAsync("Nothing was registered: the schema is version 1 already. The latest version is 2.");
        await page.BeginAsync("Set compatibility", "Level", "NONE");
        await page.SubmitAsync("CompatibilityNONE", ".figures");
        await page.BeginAsync("Set compatibility", "Level", "The default");
        await page.SubmitAsync("CompatibilityBACKWARD default", ".figures");
        await SendAsync(
            HttpMethod.Put, $"{Registry}/config/{Subject}", new { compatibility = "FULL", normalize = true });
        await page.ShowsAsync("CompatibilityFULL", ".figures");
        await page.BeginAsync("Set compatibility", "Level", "The default");
        await page.SubmitAsync("would also lose its other settings: normalize.", Alert);

        await page.GoAsync("topics/console-truth");
        await page.Page.Locator(".records a").ClickAsync();
        await page.ShowsAsync($"{Subject}, version 1", "dialog a");
        await SendAsync(HttpMethod.Delete, $"{Registry}/subjects/{Subject}");
        await page.ShowsAsync("(deleted)", "dialog");
        await page.Expect("dialog a").ToHaveCountAsync(0);
    }

    [Fact]
    public async Task DeadLetters_OneWithoutItsOrigin_IsShownAsSkippedAndTheListCountsTheRest()
    {
        Require.All(Installed.Chromium);
        const string Row = "tr[data-key='console-post.dlq']";
        await console.CreateAsync("console-post");
        string[] origins = ["console-post", "console-gone"];
        await console.CreateAsync("console-post.dlq", origins.Select(origin => Record(
            "k", "v", $"__dlq.errors.topic={origin}", "__dlq.errors.partition=0", "__dlq.errors.offset=0")));
        await using ConsolePage page = await console.OpenAsync("operations?filter=console-post");
        await page.Expect($"{Row} td:nth-child(3)").ToHaveTextAsync("2");

        await page.BeginAsync("Replay");

        await page.ShowsAsync("Skipped: There is no topic console-gone", "dialog");
        await page.ShowsAsync("It skips 1 record.", "dialog");
        await page.SubmitAsync("Replayed 1 record, skipped 1.");
        await page.Expect($"{Row} td:nth-child(3)").ToHaveTextAsync("0");
    }

    [Fact]
    public async Task ShareGroup_Page_SpeaksOfStartOffsetsAndNotOfCommits()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("console-queue", Orders(6));
        await cluster.ToolAsync("consume", "console-queue", "--share-group", "console-queue", "-n", "1");

        // The group has no work left, except in five partitions where it has no start offset.
        await console.CreateAsync("console-unfetched", Orders(6));
        const string Reset = "v1/groups/console-queue/offsets:reset";
        await SendAsync(HttpMethod.Post, Reset, new { to = "latest", topics = (string[])["console-queue"] });
        await SendAsync(
            HttpMethod.Post, Reset,
            new { to = "latest", topics = (string[])["console-unfetched"], partitions = (int[])[0] });

        await using ConsolePage page = await console.OpenAsync("groups/console-queue");

        await page.ShowsAsync("without a start offset", ".lead");
        await page.ShowsAsync("Unknown: no start offset in 5 partitions", ".figures");
        await page.ShowsAsync("kraftsharp-cli left", "main");
        await page.Expect("main").Not.ToContainTextAsync("commit");
        await page.BeginAsync("Delete");
        await page.ShowsAsync("deletes the group and its offsets", "dialog");
    }

    private static async Task<string> ExportAsync(ConsolePage page, string format, string count)
    {
        await page.BeginAsync("Export", "Format", format);
        IDownload file = await page.Page.RunAndWaitForDownloadAsync(() => page.SubmitAsync($"Exported {count}"));
        return await File.ReadAllTextAsync(await file.PathAsync());
    }

    private async Task RecreateAsync(string topic, int records)
    {
        await cluster.ToolAsync("topics", "delete", topic);
        await cluster.CreateTopicAsync(topic);

        // The fixture's producer would continue the sequence numbers of the old topic.
        using IProducer<byte[], byte[]> producer =
            new ProducerBuilder<byte[], byte[]>(new ProducerConfig { BootstrapServers = cluster.Bootstrap }).Build();
        await Task.WhenAll(Orders(records).Select(record => producer.ProduceAsync(topic, record)));
    }

    private Task RegisterAsync(string subject, string schema) =>
        SendAsync(HttpMethod.Post, $"{Registry}/subjects/{subject}/versions", new { schema });

    private async Task SendAsync(HttpMethod method, string path, object? body = null)
    {
        using HttpClient http = new();
        using HttpRequestMessage request = new(method, $"http://{cluster.AdminAddressOf(1)}/{path}");
        request.Content = body is null ? null : JsonContent.Create(body);
        using HttpResponseMessage response = await http.SendAsync(request);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }
}
