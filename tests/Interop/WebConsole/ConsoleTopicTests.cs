using System.Buffers.Binary;
using Confluent.Kafka;
using Confluent.SchemaRegistry;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using Microsoft.Playwright;
using static KRaftSharp.Tests.Interop.WebConsole.ConsoleFixture;

namespace KRaftSharp.Tests.Interop.WebConsole;

/// <summary>The tasks on the page of a topic.</summary>
[Collection(ThreeNodesGroup.Name)]
public sealed class ConsoleTopicTests(ThreeNodes cluster, ConsoleFixture console) : IClassFixture<ConsoleFixture>
{
    private const string Keys = ".records td:nth-child(4)";
    private const string Exact = """{"id":9007199254740993,"price":1.10,"tag":"<img src=x>"}""";

    [Fact]
    public async Task Records_PagedAndSearched_ComeFromAllPartitionsInTimeOrder()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("console-pages", Orders(120));
        await using ConsolePage page = await console.OpenAsync("topics/console-pages");
        Task ListsAsync(int newest, int count) =>
            page.Expect(Keys).ToHaveTextAsync(Enumerable.Range(0, count).Select(i => $"k{newest - i}"));

        await ListsAsync(119, 50);
        await page.ClickAsync("Older");
        await ListsAsync(69, 50);
        await page.ClickAsync("Older");
        await page.Page.ReloadAsync();
        await ListsAsync(19, 20);
        await page.ClickAsync("Newer");
        await ListsAsync(69, 50);
        foreach ((string by, string text, int newest, int count) in new[]
        {
            ("text", "n17.", 17, 1), ("regex", @"n2\d\.", 29, 10), ("key", "k5", 5, 1), ("header", "trace=9", 9, 1),
            ("text", "$.id > 116", 119, 3),
        })
        {
            await page.FillAsync("Search by", by, "Search", text);
            await page.Page.Keyboard.PressAsync("Enter");
            await ListsAsync(newest, count);
        }

        await page.ClickAsync("Filters");
        await page.FillAsync("Search", "", "To time", $"{console.Start.AddHours(5.5).AddSeconds(8):s}");
        await page.ShowsAsync($"= {console.Start:yyyy-MM-dd} 05:30:08 +05:30", ".filters");
        await page.FillAsync("From offset", "1");
        await page.ClickAsync("Search");
        await ListsAsync(8, 3);
        await page.ShowsAsync($"{console.Start:yyyy-MM-dd} 05:30:08.000 +05:30", ".records");
        await page.Page.GoBackAsync();
        await ListsAsync(119, 3);
    }

    [Fact]
    public async Task Link_FollowedWhileThePageChangesItsQuery_OpensItsTarget()
    {
        Require.All(Installed.Chromium);
        await using ConsolePage page = await console.OpenAsync("topics");

        await page.Field("Layout").EvaluateAsync("""
            select => {
              document.querySelector('nav a[href="#/groups"]').click();
              select.dispatchEvent(new Event('change'));
            }
            """);

        await page.Expect("h1").ToHaveTextAsync("Groups");
    }

    [Fact]
    public async Task Records_WithNumbersAsKeys_AreFoundAndShownInTheChosenForm()
    {
        Require.All(Installed.Chromium);
        Message<byte[], byte[]> record = Record("", "tea", "trace=abc");
        record.Key = [0, 0, 0, 0, 0, 0, 0, 42];
        await console.CreateAsync("console-numbers", record, Record("alice", "milk"));
        await using ConsolePage page = await console.OpenAsync("topics/console-numbers?by=key&q=42");
        await page.Expect(Keys).ToHaveTextAsync(["hex 00 00 00 00 00 00 00 2a"]);
        await page.Expect(".records td:last-child").ToHaveTextAsync(["19"]);

        await page.FillAsync("Key format", "long");
        await page.Expect(Keys).ToHaveTextAsync(["42"]);
        await page.GoAsync("topics/console-numbers?order=oldest");
        await page.Expect(Keys).ToHaveTextAsync(["42", "alice"]);
        await page.Page.Locator(".records a").First.ClickAsync();
        await page.ShowsAsync("Headers 1", "dialog");
        await page.Expect("dialog [aria-pressed=true]").ToHaveTextAsync(["long", "Text"]);

        await page.GoAsync("topics/console-numbers?order=oldest&record=0-0");
        await page.BeginAsync("Produce again", "Key", "43");
        await page.SubmitAsync("Produced");
        await page.GoAsync("topics/console-numbers?by=key&q=000000000000002b&key_format=hex");
        await page.Expect(Keys).ToHaveTextAsync(["000000000000002b"]);
    }

    [Fact]
    public async Task Records_InAnEnvelope_ShowTheirFieldsAndStepAcrossPages()
    {
        Require.All(Installed.Chromium);
        const string Titles = ".records th:nth-child(n+5)";
        string pad = @"\u65e5\u202e\\u65e5" + new string('x', 3000);
        await console.CreateAsync("console-events", Enumerable.Range(0, 52).Select(i => Record(
            $"k{i}",
            $$"""{"specversion":"1.0","type":"paid","data":{"pad":"{{pad}}","n":{{i}} } }""")));
        await using ConsolePage page = await console.OpenAsync("topics/console-events");
        await page.Expect(Titles).ToHaveTextAsync(["type", "data", "Bytes"]);
        await page.ShowsAsync(@"日\u202e\\u65e5", ".records");
        await page.BeginAsync("Columns");
        await page.Field("$.data").UncheckAsync();
        await page.Field("$.data.n").CheckAsync();
        await page.ClickAsync("Show");
        await page.Expect(Titles).ToHaveTextAsync(["type", "data.n", "Bytes"]);

        await page.Page.Locator(".records a").Last.ClickAsync();
        await page.ClickAsync("Next");
        await page.ShowsAsync("k1paid1", "tr:has([aria-current])");
        await page.ClickAsync("Previous");
        await page.ShowsAsync("\"n\": 2", "dialog");
        await page.AuditAsync("record beside the list");

        await page.GoAsync("topics/console-events?by=where&q=data.n=7+or+data.n=9");
        await page.ClickAsync("Save search");
        await page.GoAsync("topics/console-events");
        await page.Page.Locator(".saved a").ClickAsync();
        await page.Expect(".records td:nth-child(6)").ToHaveTextAsync(["9", "7"]);
        await page.BeginAsync("Columns");
        await page.ClickAsync("Move data.n left");
        await page.ClickAsync("Show");
        await page.Expect(Titles).ToHaveTextAsync(["data.n", "type", "Bytes"]);

        await page.BeginAsync("Export", "Format", "csv");
        IDownload file = await page.Page.RunAndWaitForDownloadAsync(() => page.SubmitAsync("Exported"));
        string csv = await File.ReadAllTextAsync(await file.PathAsync());
        Assert.Contains(",value_format,\"value.data.n\",\"value.type\"\r\n", csv);
        Assert.EndsWith(",9,\"paid\"\r\n", csv);
    }

    [Fact]
    public async Task Topic_FromCreationToDeletion_KeepsWhatWasTyped()
    {
        Require.All(Installed.Chromium);
        await using ConsolePage page = await console.OpenAsync("topics");
        await page.BeginAsync("Create topic", "Name", "console-life", "Partitions", "abc");
        await page.SubmitAsync("Partitions must be a whole number", "dialog");
        await page.FillAsync("Partitions", "1", "Cleanup", "compact,delete");
        await page.SubmitAsync("This topic has no records", "main");
        await page.BeginAsync("Produce", "Key", "a", "Value", Exact, "Headers, one per line", "token=abc==");
        await page.SubmitAsync(Exact, ".records");
        await page.Page.Locator(".records a").PressAsync("Enter");
        await page.ShowsAsync("\"id\": 9007199254740993, \"price\": 1.10, \"tag\": \"<img src=x>\"", "dialog");
        await page.ShowsAsync("tokenabc==", "dialog");
        await page.ClickAsync("Copy value");
        await page.ShowsAsync("Copied");
        Assert.Equal(Exact, await page.Page.EvaluateAsync<string>("navigator.clipboard.readText()"));
        await page.BeginAsync("Produce again", "Value", new string('x', 2000) + "end");
        await page.SubmitAsync("at offset 1");
        await page.GoAsync("topics/console-life?record=0-1");
        await page.ShowsAsync("xend", "dialog");
        await page.Field("Value view").GetByText("Hex").ClickAsync();
        await page.ShowsAsync("000007d0 65 6e 64", "dialog");

        await page.GoAsync("topics/console-life/configs?filter=retention.bytes");
        await page.Page.Locator("[data-key='retention.bytes'] button").ClickAsync();
        await page.FillAsync("retention.bytes", "many");
        await page.ClickAsync("Save");
        await page.ShowsAsync("many for retention.bytes: write a size such as 500MB", "td [role=alert]");
        await page.FillAsync("retention.bytes", "9007199254740993");
        await page.ClickAsync("Save");
        await page.ShowsAsync("deletes no records now", "dialog");
        await page.SubmitAsync("9007199254740993", "[data-key='retention.bytes']");
        await page.GoAsync("topics/console-life/configs?filter=min.insync&edit=min.insync.replicas");
        await page.FillAsync("min.insync.replicas", "1");
        await page.ClickAsync("Save");
        await page.ShowsAsync("Cluster: 2", "td.default");
        await page.GoAsync("topics/console-life/story");
        await page.ShowsAsync("cleanup.policy = compact,delete");
        await page.GoAsync("topics/console-life/partitions");
        await page.BeginAsync("Add partitions", "New number of partitions", "2");
        await page.SubmitAsync("Partition 1", "tbody");
        await page.Expect(".replica[title$=B]").ToHaveCountAsync(6);
        await page.BeginAsync("Reassign", "Brokers, preferred leader first", "1, two");
        await page.ShowsAsync("must be a whole number", "dialog");
        await page.FillAsync("Brokers, preferred leader first", "1, 2");
        await page.SubmitAsync("Changed 1 partition");
        await page.Expect(".replica").ToHaveCountAsync(5);
        await page.BeginAsync("Empty", "Type console-life to confirm", "console-life");
        await page.SubmitAsync("Deleted 2 records");
        await page.BeginAsync("Delete", "Type console-life to confirm", "console");
        await page.ShowsAsync("permanently", "dialog");
        await page.Expect("dialog .primary").ToBeDisabledAsync();
        await page.FillAsync("Type console-life to confirm", "console-life");
        await page.SubmitAsync("Deleted topic");
    }

    [Fact]
    public async Task Export_EachFormat_KeepsNumbersTextAndBytes()
    {
        Require.All(Installed.Chromium);
        Message<byte[], byte[]> binary = Record("a\r\nb", "", "h=1\n2");
        binary.Value = [0x92, 255, 10]; // MessagePack, which the page shows as JSON
        binary.Headers.Add("none", null);
        await console.CreateAsync("console-export", Record("007", Exact), Record("=1+1", "a,\"b\""), binary, new());
        await console.CreateAsync("console-import");
        await using ConsolePage page = await console.OpenAsync("topics/console-export");
        async Task<string> ExportAsync(string format)
        {
            await page.BeginAsync("Export", "Format", format);
            IDownload file = await page.Page.RunAndWaitForDownloadAsync(() => page.SubmitAsync("Exported"));
            await file.SaveAsAsync(cluster.PathOf("export"));
            return await File.ReadAllTextAsync(cluster.PathOf("export"));
        }

        Assert.Contains($"\"key\":\"007\",\"value\":{Exact}", await ExportAsync("jsonl"));
        Assert.Matches(""""(?s),"'007",.*,"'=1\+1","a,""b""","""", await ExportAsync("csv"));
        string original = await ExportAsync("produce.jsonl");
        await cluster.ToolAsync("produce", "console-import", "--format", "json", "--file", cluster.PathOf("export"));
        await page.GoAsync("topics/console-import?record=2-0");
        await page.BeginAsync("Produce again");
        await page.SubmitAsync("Produced to console-import-2 ");

        string copy = await ExportAsync("produce.jsonl");
        Assert.StartsWith(original.Replace("console-export", "console-import"), copy);
        Assert.EndsWith("""
            "key":"a\r\nb","valueBase64":"kv8K","headers":[{"key":"h","value":"1\n2"},{"key":"none","value":null}]}
            """, copy.TrimEnd());
    }

    [Fact]
    public async Task Schemas_TwoVersions_AreComparedAndEncodeRecords()
    {
        Require.All(Installed.Chromium);
        const string Start = """{"type":"record","name":"P","fields":[{"name":"id","type":"long"}""";
        await console.CreateAsync("console-avro");
        await using ConsolePage page = await console.OpenAsync("schemas");
        await page.BeginAsync("Register schema", "Subject", "console-avro-value", "Schema", Start + "]}");
        await page.SubmitAsync("Registered");
        await page.BeginAsync("New version", "Schema", Start + """,{"name":"n","type":"int"}]}""");
        await page.ShowsAsync("not compatible", "dialog");
        await page.FillAsync("Schema", Start + """,{"name":"n","type":"int","default":0}]}""");
        await page.SubmitAsync("latest is 2", "main");
        await page.FillAsync("Compare with", "1");
        await page.ShowsAsync("5 lines added, 0 removed");
        await page.AuditAsync("subject");

        await page.GoAsync("topics/console-avro?by=where&q=$.n=3");
        await page.BeginAsync("Produce", "Value", """{"id":"text","n":3}""");
        await page.SubmitAsync("value:", "dialog [role=alert]");
        await page.FillAsync("Value", """{"id":9007199254740993,"n":3}""");
        await page.SubmitAsync("""AVRO {"id":9007199254740993,"n":3}""", ".records");
        await page.BeginAsync("Export", "Format", "jsonl");
        IDownload file = await page.Page.RunAndWaitForDownloadAsync(() => page.SubmitAsync("Exported"));
        await file.SaveAsAsync(cluster.PathOf("decoded"));

        // These nodes serve the registry only on their admin endpoints.
        await cluster.ToolAsync("produce", "console-avro", "--format", "json", "--file", cluster.PathOf("decoded"));
        string stored = await cluster.ToolAsync("consume", "console-avro", "-f", "hex", "--from-beginning", "-e");
        Assert.Matches(@"^(00\w+)\n\1\s*$", stored);
        await page.GoAsync("events?filter=subject+console-avro");
        await page.ShowsAsync("subject console-avro-value: registered version 2", "main");
    }

    [Fact]
    public async Task ProduceAgain_KeyWithItsSchemaIdInAHeader_KeepsTheHeaderOnlyWhileItHasThatSchema()
    {
        Require.All(Installed.Chromium);
        const string Topic = "console-header";
        using CachedSchemaRegistryClient registry = new(
            new SchemaRegistryConfig { Url = $"http://{cluster.AdminAddressOf(1)}/v1/schema-registry" });
        int id = await registry.RegisterSchemaAsync($"{Topic}-key", new Schema(
            """{"type":"record","name":"K","fields":[{"name":"id","type":"long"}]}""", SchemaType.Avro));
        byte[] header = new byte[5];
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(1), id);
        Message<byte[], byte[]> original = Record("\u0002", "v"); // Avro stores the number 1 as the byte 2
        original.Headers.Add("__key_schema_id", header);
        await console.CreateAsync(Topic, original);
        await using ConsolePage page = await console.OpenAsync($"topics/{Topic}?record=0-0");

        await page.BeginAsync("Produce again", "Key", """{"id":2}""", "Partition", "0");
        await page.SubmitAsync("at offset 1");
        await page.GoAsync($"topics/{Topic}?record=0-1");
        await page.BeginAsync("Produce again", "Key format", "STRING", "Key", "text", "Partition", "0");
        await page.SubmitAsync("The key has no schema, but", "dialog");
        await page.Page.Locator("dialog [name=consent]").CheckAsync();
        await page.SubmitAsync("at offset 2");

        using IConsumer<string, Ignore> consumer = new ConsumerBuilder<string, Ignore>(
            new ConsumerConfig { BootstrapServers = cluster.Bootstrap, GroupId = Topic }).Build();
        consumer.Assign(new TopicPartitionOffset(Topic, 0, 1));
        Message<string, Ignore> edited = consumer.Consume(TimeSpan.FromMinutes(1)).Message;
        Message<string, Ignore> plain = consumer.Consume(TimeSpan.FromMinutes(1)).Message;
        Assert.Equal("\u0004", edited.Key);
        Assert.Equal(header, Assert.Single(edited.Headers).GetValueBytes());
        Assert.Equal("text", plain.Key);
        Assert.Empty(plain.Headers);
    }

    [Fact]
    public async Task DeadLetters_MoreThanOneBatch_AreReplayedOnce()
    {
        Require.All(Installed.Chromium);
        await console.CreateAsync("console-work");
        await console.CreateAsync("console-work.g.dlq", Enumerable.Range(0, 101).Select(i => Record(
            "k", $"{i}", "__dlq.errors.topic=console-work", "__dlq.errors.partition=0", $"__dlq.errors.offset={i}",
            "__dlq.errors.group=g", "__dlq.errors.delivery.count=1", "__dlq.errors.message=late")));
        await using ConsolePage page = await console.OpenAsync("topics/console-work.g.dlq");
        await page.ShowsAsync("late", ".records");
        await page.BeginAsync("Replay dead letters");
        await page.SubmitAsync("Replayed 101 records");
        await page.BeginAsync("Replay dead letters");
        await page.ShowsAsync("replayed already", "dialog");
    }

    [Fact]
    public async Task JsonAndDiff_GeneratedInput_LoseNothing()
    {
        Require.All(Installed.Chromium);
        await using ConsolePage page = await console.OpenAsync("transactions");
        Assert.Null(await page.Page.EvaluateAsync<string?>("""
            async () => {
              const { parse, stringify, pretty, compact } = await import('/console/lib/json.js');
              const { diff } = await import('/console/lib/diff.js');
              let seed = 1;
              const next = n => (seed = seed * 48271 % 2147483647) % n, pick = list => list[next(list.length)];
              const some = make => Array.from({ length: next(5) }, (_, i) => make(i));
              const text = () => some(() => pick(['"', '\\', ':9007199254740993', '{ }', '\n', ','])).join('');
              const json = depth => pick([
                () => JSON.stringify(text()), () => pick(['null', '0.5', '-9223372036854775808', '9007199254740993']),
                () => `[${some(() => json(depth - 1))}]`, () => `{${some(i => `"k${i}":${json(depth - 1)}`)}}`,
              ].slice(0, depth ? 4 : 2))();
              for (let i = 0; i < 2000; i++) {
                const a = json(3), b = pretty(json(3).slice(next(2))), lines = diff(pretty(a), b);
                const without = sign => lines.filter(line => line[0] !== sign).map(line => line[1]).join('\n');
                if (stringify(parse(`[${a}]`)) !== `[${a}]` || compact(without('+')) !== a || without('-') !== b) {
                  return `${a} ${b}`;
                }
              }
              return null;
            }
            """));
    }
}
