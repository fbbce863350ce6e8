using System.Text;
using System.Text.Json;

namespace KRaftSharp.Benchmarks.Http;

/// <summary>An HTTP request that a number of connections repeat.</summary>
internal sealed record HttpPattern(string Name, int Connections, byte[] Bytes)
{
    public const string Cluster = "/v3/clusters/MkU3OEVBNTcwNTJENDM2Qk";
    private const string Page = "GET /v1/topics/pages/partitions/0/records?offset=0&limit=1000";

    public bool UsesRegistryPort { get; init; }

    public bool ReadsResponse { get; init; } = true;

    /// <summary>True if it keeps all the memory that it gets, so that other requests get 503.</summary>
    public bool Hoards { get; init; }

    /// <summary>The requests for the topics and schemas of <see cref="HttpData"/>.</summary>
    public static HttpPattern[] All() =>
    [
        Check("objects", "none", $$"""{"schema":"\"int\"","x":[{{Repeat("{\"a\":1}", 520_000)}}]}"""),
        Check("fields", "wide", Body("AVRO", WideRecord(fields: 15_000, "other"))),
        Check("pattern", "names", Body("JSON", """{"patternProperties":{"^(\\w+_?)*\\1$":{"type":"string"}}}""")),
        new("schemas", 2, Request("GET /schemas")) { UsesRegistryPort = true },
        new("page", 4, Request(Page)),
        new("unread", 4, Request(Page)) { ReadsResponse = false, Hoards = true },
        new("decode", 4, Request("GET /v1/topics/flags/search?limit=50&preview=200")),
        new("search", 2, Request("GET /v1/topics/pages/search?limit=0")),
        new("configs", 2, Request($"GET {Cluster}/topics/-/configs?page_size=10000")),
        new("metrics", 2, Request("GET /metrics")),
        new("batch", 2, Request(
            $"POST {Cluster}/topics/pages/records:batch?dry_run=true",
            $$"""{"entries":[{{Repeat("{\"id\":\"a\"}", 90_000)}}]}""")),
        new("encode", 2, Request(
            $"POST {Cluster}/topics/loop/records?dry_run=true",
            $$$"""{"value":{"schema_id":{{{HttpData.LoopId}}},"data":[{{{Repeat("0", 750)}}}]}}""")),
        new("headers", 64, Encoding.ASCII.GetBytes("GET /" + new string('a', 250_000))) { Hoards = true },
    ];

    public static string Body(string schemaType, string schema) => JsonSerializer.Serialize(new { schemaType, schema });

    public static string WideRecord(int fields, string doc) =>
        $$"""{"type":"record","name":"R","doc":"{{doc}}","fields":[{{string.Join(
            ',', Enumerable.Range(0, fields).Select(i => $$"""{"name":"f{{i}}","type":"int"}"""))}}]}""";

    private static HttpPattern Check(string name, string subject, string body) =>
        new(name, 4, Request($"POST /compatibility/subjects/{subject}/versions", body)) { UsesRegistryPort = true };

    private static string Repeat(string item, int count) => string.Join(',', Enumerable.Repeat(item, count));

    private static byte[] Request(string line, string body = "") => Encoding.ASCII.GetBytes(
        $"{line} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\n"
        + $"Content-Length: {body.Length}\r\n\r\n{body}");
}
