using System.Text;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary><c>produce</c> stores what was meant, or nothing, and specifies the option that settles its doubt.
/// </summary>
[Collection(nameof(RecordsGroup))]
public sealed class DoubtfulInputTests(RecordsNode node) : IDisposable
{
    private const string Avro = "{'type':'record','name':'V','fields':[{'name':'id','type':'int'}]}";
    private const string Json = "{'type':'object','properties':{'id':{'type':'integer'}}}";
    private const string Proto = "syntax = 'proto3'; message Line { bool b = 1; } message Order { int32 id = 1; }";

    private readonly string _topic = $"doubt-{Guid.NewGuid():n}";
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("a.json", "{\n 'id': 7\n}\n", "--whole")]
    [InlineData(null, "[{'id':1},\n{'id':2}]", "jq -c '.[]'")]
    [InlineData(null, "{'id': 7,\n'n': 1}", "jq -c .")]
    [InlineData("a.jsonl", "{'id':1}\n{'id':2,'na", "line 2: invalid JSON")]
    [InlineData("a.jsonl", "1\nid", "line 2: invalid JSON")]
    [InlineData("a.log", "{'id':1}\n{'id':2}{'id':3}", "line 2: invalid JSON")]
    [InlineData("a.jsonl", "{'id':1}\n{'n':'Müller'}", "--encoding")]
    [InlineData("a.txt", "Meier\nMüller", "line 2: the text is not UTF-8")]
    [InlineData(null, "a\0b\0", "--encoding")]
    [InlineData("a.log", "\u001f\u008b\n", "gunzip")]
    [InlineData("a.xlsx", "PK\u0003\u0004\n", "spreadsheet")]
    [InlineData("a.csv", "Kunden\nname;ort\nAnn;Ulm", "--format csv")]
    [InlineData("a.csv", "1;'a\nb'", "--format csv")]
    [InlineData(null, "id;name\n1;Ann", "--format csv")]
    [InlineData(null, "{'topic':'t','partition':0,'offset':7,'key':'k','value':'v'}", "--format json")]
    public async Task Input_ThatIsNoRecordInEachLine_IsRefusedUnlessTheFormatIsGiven(
        string? name, string text, string hint)
    {
        await node.DoAsync($"topics create {_topic}");
        text = text.Replace('\'', '"');
        string file = name is null ? "" : $" --file {await WriteAsync(name, text)}";

        await RefuseAsync(file, text, hint);
        await ProduceAsync($"{file} -f string", text);

        Assert.Equal(text.TrimEnd('\n').Split('\n').Length, (await node.StoredAsync(_topic)).Length);
    }

    [Theory]
    [InlineData(null, "\n{'id':1}\n\n \n{'id':2}\n\n", "{'id':1}|{'id':2}")]
    [InlineData(null, "\na\n\n\nb\n\n\n", "|a|||b")]
    [InlineData(null, "\n", "")]
    [InlineData(null, "null", "null")]
    [InlineData(null, "[{'id':1},{'id':2}]", "[{'id':1},{'id':2}]")]
    [InlineData(null, "{'topic':'t','partition':0,'offset':7}", "{'topic':'t','partition':0,'offset':7}")]
    [InlineData(null, "{'topic':'t','value':1}", "{'topic':'t','value':1}")]
    [InlineData(null, "{'id':1}\n  at Main()\n[INFO] up", "{'id':1}|  at Main()|[INFO] up")]
    [InlineData(null, "a,b\n\nc,d", "a,b||c,d")]
    [InlineData(null, "hello, world\nport, 80", "hello, world|port, 80")]
    [InlineData("a.csv", "1,5' pipe\n2,tea", "1,5' pipe|2,tea")]
    [InlineData("a.tsv", "LAS\t{'n':1}", "LAS\t{'n':1}")]
    public async Task Input_WithoutEvidenceOfAMistake_IsSent(string? name, string text, string expected)
    {
        text = text.Replace('\'', '"');

        await ProduceAsync(name is null ? "" : $" --file {await WriteAsync(name, text)}", text);

        Assert.Equal(expected.Replace('\'', '"').Split('|'), await ValuesAsync());
    }

    [Fact]
    public async Task Array_InOneLine_IsRefusedOnlyAmongObjects()
    {
        const string Items = """[{"id":2},{"id":3}]""";
        await ProduceAsync("", """{"id":1}""");

        await RefuseAsync("", Items, "jq -c '.[]'");
        await ProduceAsync(" --whole", Items);
        await ProduceAsync("", Items);

        Assert.Equal(3, (await ValuesAsync()).Length);
    }

    [Fact]
    public async Task Array_InAJsonFile_IsRefusedUntilTheTopicHasSuchValues()
    {
        await node.DoAsync($"topics create {_topic}");
        string file = $" --file {await WriteAsync("export.json", """[{"id":2},{"id":3}]""")}";

        await RefuseAsync(file, "", "jq -c '.[]'");
        await ProduceAsync($"{file} -f string", "");
        await ProduceAsync(file, "");

        Assert.Equal(2, (await ValuesAsync()).Length);
    }

    [Theory]
    [InlineData("'{\"id\":2}' ")]
    [InlineData("\"{\\\"id\\\":2}\"")]
    [InlineData("{'id': 2}")]
    [InlineData("{id:2}")]
    public async Task Object_WithWrongQuotes_IsRefusedOnlyAmongJsonObjects(string line)
    {
        await ProduceAsync("", """{"id":1}""");

        await RefuseAsync("", line, "double quotes");
        await ProduceAsync(" -f string", line);
        await ProduceAsync("", line);

        Assert.Equal(["""{"id":1}""", line, line], await ValuesAsync());
    }

    [Theory]
    [InlineData("", "\0\0\0\0\u0001\u0002\nabcde\n")]
    [InlineData("", "\0\0\0\0\u0001\u0002\n\n")]
    [InlineData("", "\0\0\0\0\u0001\n\n\0\0\0\0\u0001\u0002\n")]
    [InlineData(" -k :", "a:\0\0\0\0\u0001\u0002\nab:de\n")]
    public async Task BinaryValue_ThatANewlineHasCut_IsRefused(string options, string input)
    {
        await node.DoAsync($"topics create {_topic}");

        await RefuseAsync(options, input, "line 1: the value has a schema id but the next line has none");
    }

    [Theory]
    [InlineData("", "\0\0\0\0\u0001\u0002\n\0\0\0\0\u0001\u0004\n")]
    [InlineData(" -k :", "a:\0\0\0\0\u0001\u0002\nb:\0\0\0\0\u0001\u0004")]
    public async Task BinaryValues_WithoutANewline_AreSent(string options, string input)
    {
        await ProduceAsync(options, input);

        Assert.Equal(["\0\0\0\0\u0001\u0002", "\0\0\0\0\u0001\u0004"], await ValuesAsync());
    }

    [Theory]
    [InlineData(" -k alice", "with --key,")]
    [InlineData(" -f orders.txt", "--file")]
    [InlineData(" -f tsv", "csv also reads")]
    [InlineData(" -f jsonl", "leave out --format")]
    public async Task Option_AsAnotherToolHasIt_GetsAPointer(string options, string hint)
    {
        await node.DoAsync($"topics create {_topic}");

        await RefuseAsync(options, "tea", hint);
    }

    [Theory]
    [InlineData(" --key id", "{'id':1}\n{'id':2}", "--key-field id", " --key-format string")]
    [InlineData(" -k alice", "hello from alice today", "with --key,", " -f string")]
    [InlineData(" -f csv", "{'id':1}\n{'id':2}", "JSON lines", " --columns a --first-row data")]
    [InlineData(" -f csv --delimiter ,", "id;name\n1;Ann", "leave out --delimiter", " --first-row header")]
    public async Task Option_ThatTheInputContradicts_IsRefusedUntilItIsConfirmed(
        string options, string input, string hint, string remedy)
    {
        await node.DoAsync($"topics create {_topic}");
        input = input.Replace('\'', '"');

        await RefuseAsync(options, input, hint);
        await ProduceAsync(options + remedy, input);
    }

    [Theory]
    [InlineData(" --key status", "{'status':'up'}")]
    [InlineData(" --key status", "{'status':'up'}\n{'load':1}")]
    [InlineData(" -k SEP", "aliceSEPtea")]
    [InlineData(" -k :", "alice : tea")]
    public async Task Key_WithoutEvidenceOfAMistake_IsSent(string options, string input)
    {
        await ProduceAsync(options, input.Replace('\'', '"'));

        Assert.Equal(input.Split('\n').Length, (await ValuesAsync()).Length);
    }

    [Theory]
    [InlineData("note\ntea, milk")]
    [InlineData("note, short\ntea")]
    [InlineData("\"Last, First\"\n\"Bond, James\"")]
    public async Task Table_WithOneColumnAndSomeCommas_IsSent(string input)
    {
        await ProduceAsync(" -f csv --delimiter ;", input);

        Assert.Single(await ValuesAsync());
    }

    [Fact]
    public async Task Table_PackedWithGzip_IsRefusedAsSuch()
    {
        await node.DoAsync($"topics create {_topic}");

        await RefuseAsync($" -f csv --file {await WriteAsync("a.csv", "\u001f\u008b\b\0\n")}", "", "gunzip");
    }

    [Fact]
    public async Task Consume_TopicWithATypo_GetsASuggestion()
    {
        await node.DoAsync($"topics create {_topic}");

        Assert.Contains($"'{_topic}'", (await node.RunAsync($"consume {_topic}x --from-beginning -e")).Error);
    }

    [Fact]
    public async Task EmptyValue_ForACompactedTopic_IsRefusedOnlyAmongOtherValues()
    {
        await node.DoAsync($"topics create {_topic} -p 1 -c cleanup.policy=compact");
        await ProduceAsync(" -k :", "bob:");
        await ProduceAsync(" -k :", "alice:1");

        await RefuseAsync(" -k :", "alice:", "--tombstone");
        await ProduceAsync(" -k : -f string", "alice:");
    }

    [Theory]
    [InlineData("", "--format string")]
    [InlineData(" -f string --key a", "--key-format string")]
    public async Task Text_ForAnEmptyTopicWhileTheRegistryIsDown_NeedsItsForm(string options, string remedy)
    {
        await node.DoAsync($"topics create {_topic} -p 1");
        options += $" --registry http://127.0.0.1:{TestServer.FreePort()}";

        await RefuseAsync(options, "tea", $"as in {remedy}");
        await ProduceAsync($"{options} {remedy}", "tea");
        await ProduceAsync(options, "tea");
    }

    [Fact]
    public async Task Text_ForAnEmptyTopicAtAnAddressWithoutARegistry_IsSent()
    {
        await ProduceAsync($" --registry {node.AdminAddress}none", "tea");

        Assert.Equal(["tea"], await ValuesAsync());
    }

    [Theory]
    [InlineData(SchemaType.Avro, Avro, "")]
    [InlineData(SchemaType.Protobuf, Proto, " --message Order")]
    [InlineData(SchemaType.Json, "{'properties':{'k':{},'id':{'type':'integer','maximum':9}}}", "")]
    public async Task Table_WithANumberOutOfRange_NamesItsColumn(SchemaType type, string schema, string options)
    {
        await node.DoAsync($"topics create {_topic}");
        await node.RegisterAsync($"{_topic}-value", type, schema);

        await RefuseAsync($" -f csv --key-field k{options}", "k,ID\na,3000000000", "line 2: column 2 (ID): ");
    }

    [Fact]
    public async Task Register_WithTheFileBeforeTheSubject_GivesTheOrder() => Assert.Contains(
        "the subject first", (await node.RunAsync($"schemas register {await WriteAsync("v.avsc", "")} v")).Error);

    [Fact]
    public async Task Lines_WithTheirEncoding_AreStoredAsUtf8()
    {
        await ProduceAsync($" --encoding windows-1250 --file {await WriteAsync("a.txt", "£ukasz")}", "");

        Assert.Equal(["Łukasz"], await ValuesAsync());
    }

    [Theory]
    [InlineData("", "{'id':1}", "--format avro", " -f avro")]
    [InlineData(" -f json", "{'value':{'id':1}}", "--value-format schema", " --value-format schema")]
    public async Task PlainJson_ForATopicOfAvro_IsRefusedBeforeAndAfterItsFirstRecord(
        string format, string line, string hint, string remedy)
    {
        await node.RegisterAsync($"{_topic}-value", SchemaType.Avro, Avro);
        line = line.Replace('\'', '"');

        ToolRun first = await node.RunAsync($"produce {_topic}{format} --timeout-ms 30s", line);
        await ProduceAsync(format + remedy, line);
        await RefuseAsync(format, line, hint);

        Assert.Contains(hint, first.Error);
        Assert.Equal(6, Assert.Single(await node.StoredAsync(_topic)).Value!.Length);
    }

    [Fact]
    public async Task Keys_InATopicThatLibrdkafkaWrote_NeedAPartitioner()
    {
        await node.DoAsync($"topics create {_topic} -p 6 -c cleanup.policy=compact");
        await ProduceAsync(" --key alice --partitioner crc32", "old");

        await RefuseAsync(" --key alice", "new", "add --partitioner crc32");
        await ProduceAsync(
            $" --key alice --command-config {await WriteAsync("c", "partitioner=consistent_random")}", "new");

        Assert.Equal("55", (await node.DoAsync($"consume {_topic} -o 0 -e -f %p")).Output);
    }

    [Fact]
    public async Task Null_AsTextForACompactedTopic_NeedsTheFormat()
    {
        await node.DoAsync($"topics create {_topic} -c cleanup.policy=compact");

        await RefuseAsync(" -k :", "alice:null", "--tombstone");
        await ProduceAsync(" -k : -f string", "alice:null");

        Assert.Equal(["null"], await ValuesAsync());
    }

    [Fact]
    public async Task Dump_OlderThanTheRetention_NeedsAChoiceOfTimestamps()
    {
        await node.DoAsync($"topics create {_topic}");
        string file = await WriteAsync("dump", "{\"value\":1}\n{\"value\":2,\"timestamp\":1000000000000}");

        await RefuseAsync($" -f json --file {file}", "", "--timestamps now");
        await ProduceAsync($" -f json --timestamps now --file {file}", "");

        Assert.DoesNotContain("1000000000000", (await node.DoAsync($"consume {_topic} -o 0 -e -f json")).Output);
    }

    [Theory]
    [InlineData(SchemaType.Avro, Avro, "", "\0\0\0\0?\u000e")]
    [InlineData(SchemaType.Avro, Avro, " --value-format string", """{"id":"7"}""")]
    [InlineData(SchemaType.Json, Json, "", "\0\0\0\0?{\"id\":7}")]
    [InlineData(SchemaType.Json, Json, " --value-format string", """{"id":7}""")]
    [InlineData(SchemaType.Protobuf, Proto, " --message Order", "\0\0\0\0?\u0002\u0002\u0008\u0007")]
    public async Task Table_ForATopicWithASubject_GetsItsTypes(
        SchemaType type, string schema, string options, string expected)
    {
        int id = (await node.RegisterAsync($"{_topic}-value", type, schema)).Id;

        await ProduceAsync($" -f csv{options}", "id\n7");

        Assert.Equal([expected.Replace('?', (char)id)], await ValuesAsync());
    }

    [Fact]
    public async Task Table_ForATopicThatValidatesPlainJson_IsTypedWithoutAnId()
    {
        await node.RegisterAsync($"{_topic}-value", SchemaType.Json, Json);
        await node.DoAsync($"topics create {_topic} -c kraftsharp.schema.validation=payload");

        await ProduceAsync(" -f csv", "id\n7");

        Assert.Equal(["""{"id":7}"""], await ValuesAsync());
    }

    [Fact]
    public async Task Table_WithABadCell_SendsAndRegistersNothing()
    {
        await node.DoAsync($"topics create {_topic}");
        string options = $" -f csv --schema {await WriteAsync("v.avsc", Avro.Replace('\'', '"'))} --file ";

        await RefuseAsync(options + await WriteAsync("bad.csv", "id\n1\nx"), "", "line 3: column 1 (id): 'x'");
        await Assert.ThrowsAsync<SchemaRegistryException>(() => node.Registry.GetVersionAsync($"{_topic}-value"));
        await ProduceAsync(options + await WriteAsync("good.csv", "id\n1"), "");

        Assert.Equal("{\"id\":1}\n", (await node.DoAsync($"consume {_topic} -o 0 -e -f avro")).Output);
    }

    [Theory]
    [InlineData(" -f protobuf", """{"id":1}""", "--message Order")]
    [InlineData(" -f csv --date-format yyyyMMddHHmm", "id\n1", "takes only the date")]
    [InlineData(" -f csv", "id\n1", "several Protobuf messages (Line, Order)")]
    [InlineData(" -f csv --registry http://127.0.0.1:PORT", "id\n1", "--value-format string")]
    public async Task Schema_ThatIsOpen_IsAskedFor(string options, string input, string hint)
    {
        await node.DoAsync($"topics create {_topic}");
        await node.RegisterAsync($"{_topic}-value", SchemaType.Protobuf, Proto);

        await RefuseAsync(options.Replace("PORT", $"{TestServer.FreePort()}"), input, hint);
    }

    [Theory]
    [InlineData(1_000_000, 1)]
    [InlineData(100_000, 2)]
    public async Task File_OfManyLines_IsSentInTheLargestBatchesThatTheTopicAllows(int maxBytes, int expected)
    {
        await using KafkaTestCluster own = await KafkaTestCluster.StartAsync();
        await ToolCluster.RunLineAsync($"topics create big -p 1 -c max.message.bytes={maxBytes}", own.BootstrapServers);
        string file = await WriteAsync("lines", string.Concat(Enumerable.Repeat(new string('x', 999) + "\n", 150)));
        int requests = 0;
        own.Requests.Sweep = async (request, next) =>
        {
            Interlocked.Add(ref requests, request.Message is ProduceRequest ? 1 : 0);
            return await next();
        };

        await ToolCluster.RunLineAsync($"produce big --linger-ms 60000 --file {file}", own.BootstrapServers);

        Assert.Equal(expected, requests);
    }

    private Task<ToolRun> ProduceAsync(string options, string input) =>
        node.DoAsync($"produce {_topic}{options} --timeout-ms 30s", input);

    private async Task RefuseAsync(string options, string input, string hint)
    {
        int before = (await node.StoredAsync(_topic)).Length;

        ToolRun run = await node.RunAsync($"produce {_topic}{options} --timeout-ms 30s", input);

        Assert.Contains(hint, run.Error);
        Assert.NotEqual(0, run.Code);
        Assert.Equal(before, (await node.StoredAsync(_topic)).Length);
    }

    private async Task<string[]> ValuesAsync() =>
        [.. (await node.StoredAsync(_topic)).Select(record => record.Value is [0, ..]
            ? Encoding.Latin1.GetString(record.Value)
            : Encoding.UTF8.GetString(record.Value!))];

    private async Task<string> WriteAsync(string name, string latin1)
    {
        string path = Path.Combine(_folder.FullName, name);
        await File.WriteAllBytesAsync(path, Encoding.Latin1.GetBytes(latin1));
        return path;
    }
}
