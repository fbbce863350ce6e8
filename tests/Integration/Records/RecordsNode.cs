using System.Text;
using System.Text.Json.Nodes;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Records;

/// <summary>One node with an admin endpoint and a schema registry, and both front ends for it.</summary>
public sealed class RecordsNode : IAsyncLifetime
{
    // The id of any other schema depends on the order of the tests. It can be a newline, a space or no ASCII at all.
    // These two have the ids 1 and 2, so a test can write those as text.
    public const string FirstAvro = "{'type':'record','name':'V','fields':[{'name':'id','type':'int'}]}";
    public const string FirstProto = "syntax = 'proto3'; message A { int32 id = 1; } message B { int32 id = 1; }";

    private readonly HttpClient _http = new();
    private TestServer? _server;
    private string _cluster = "";

    public string Bootstrap => $"127.0.0.1:{_server!.ClientPort}";

    public Uri AdminAddress => _http.BaseAddress!;

    public SchemaRegistryClient Registry { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        string registry = $"http://127.0.0.1:{TestServer.FreePort()}";
        _server = await TestServer.StartAsync(
            ("kraftsharp.admin.listeners", $"http://127.0.0.1:{TestServer.FreePort()}"),
            ("schema.registry.listeners", registry), ("offsets.topic.replication.factor", "1"),
            ("offsets.topic.num.partitions", "1"), ("transaction.state.log.num.partitions", "1"),
            ("transaction.state.log.replication.factor", "1"), ("transaction.state.log.min.isr", "1"));
        _http.BaseAddress = _server.AdminAddress;
        Registry = new(registry);
        await RegisterAsync("first-avro", SchemaType.Avro, FirstAvro);
        await RegisterAsync("first-proto", SchemaType.Protobuf, FirstProto);
        JsonNode clusters = JsonNode.Parse(await _http.GetStringAsync("/v3/clusters"))!;
        _cluster = $"/v3/clusters/{clusters["data"]![0]!["cluster_id"]}";
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        Registry.Dispose();
        await _server!.DisposeAsync();
    }

    /// <summary>Runs a command line that has no spaces within its arguments.</summary>
    public Task<ToolRun> RunAsync(string line, string input = "", bool onTerminal = false) =>
        ToolCluster.RunLineAsync(line, Bootstrap, input, onTerminal);

    /// <summary>Runs a command that must succeed.</summary>
    public async Task<ToolRun> DoAsync(string line, string input = "")
    {
        ToolRun run = await RunAsync(line, input);
        Assert.True(run.Code == 0, $"{line}: {run.Code} {run.Error}");
        return run;
    }

    /// <summary>Sends "METHOD PATH", where ~ stands for the cluster's path in v3.</summary>
    public async Task<(int Status, string Body, string Warnings)> SendAsync(string request, string body = "")
    {
        string[] words = request.Split(' ');
        using HttpRequestMessage message = new(new(words[0]), words[1].Replace("~", _cluster));
        message.Content = body is "" ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await _http.SendAsync(message);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync(), string.Join(
            ' ', response.Headers.NonValidated.Where(one => one.Key.EndsWith("Warning", StringComparison.Ordinal))
                .SelectMany(one => one.Value)));
    }

    /// <summary>Returns the hits of a search, oldest first, and its last line.</summary>
    public async Task<(JsonNode[] Hits, JsonNode End)> SearchAsync(string topic, string query = "")
    {
        string text = await _http.GetStringAsync($"/v1/topics/{topic}/search?order=oldest&msgpack=true&{query}");
        JsonNode[] lines = [.. text.TrimEnd().Split('\n').Select(line => JsonNode.Parse(line)!)];
        return (Array.FindAll(lines, line => $"{line["type"]}" == "record"), lines[^1]);
    }

    /// <summary>Registers a schema whose quotes are written as apostrophes.</summary>
    public Task<RegisteredSchema> RegisterAsync(string subject, SchemaType type, string text) =>
        Registry.RegisterAsync(subject, new(type, text.Replace('\'', '"')));

    public async Task ProduceAsync(params ProducerRecord[] records)
    {
        await using KafkaProducer producer = KafkaProducer.Create(new ProducerOptions { BootstrapServers = Bootstrap });
        await Task.WhenAll(records.Select(record => producer.SendAsync(record).AsTask()));
    }

    /// <summary>Returns the key and the value of each record as they are stored.</summary>
    public async Task<(byte[]? Key, byte[]? Value)[]> StoredAsync(string topic)
    {
        return [.. (await DoAsync($"consume {topic} --from-beginning -e -f json")).Rows
            .Select(row => JsonNode.Parse(row[0])!).Select(line => (BytesOf(line, "key"), BytesOf(line, "value")))];

        static byte[]? BytesOf(JsonNode line, string name) => line[$"{name}Base64"] is { } encoded
            ? Convert.FromBase64String($"{encoded}")
            : line[name] is { } text ? Encoding.UTF8.GetBytes((string)text!) : null;
    }
}

[CollectionDefinition(nameof(RecordsGroup))]
public sealed class RecordsGroup : ICollectionFixture<RecordsNode>;
