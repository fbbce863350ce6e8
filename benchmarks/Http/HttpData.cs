using System.Net.Sockets;
using System.Text;
using KRaftSharp.Benchmarks.Greedy;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Protocol.Records;

namespace KRaftSharp.Benchmarks.Http;

/// <summary>Fills a new node with the topics and schemas that make small requests expensive.</summary>
internal static class HttpData
{
    public const int LoopId = 2;
    private const int FlagsId = 1;

    public static async Task FillAsync(CappedNode node, HttpClient admin)
    {
        string names = string.Join(
            ',', Enumerable.Range(0, 9000).Select(static i => $$"""
                "customer_ad_{{i:D4}}-":{"type":"string"}
                """));
        await RegisterAsync("flags-value", "AVRO", """
            {"type":"array","items":{"type":"record","name":"R","fields":[{"name":"a","type":"boolean"}]}}
            """);
        await RegisterAsync("loop-value", "JSON", """{"allOf":[{"not":{"enum":[1]}},{"$ref":"#"}]}""");
        await RegisterAsync("wide", "AVRO", HttpPattern.WideRecord(fields: 15_000, "first"));
        await RegisterAsync("names", "JSON", $$$"""{"additionalProperties":false,"properties":{ {{{names}}} }}""");
        for (int i = 0; i < 100; i++)
        {
            await RegisterAsync($"long-{i}", "AVRO", HttpPattern.WideRecord(fields: 1, i + new string('x', 200_000)));
        }

        FillTopics(node);

        async Task RegisterAsync(string subject, string type, string schema)
        {
            using StringContent body = new(HttpPattern.Body(type, schema), Encoding.UTF8, "application/json");
            using var response = await admin.PostAsync($"/v1/schema-registry/subjects/{subject}/versions", body);
            if (!response.IsSuccessStatusCode)
            {
                throw new IOException($"cannot register {subject}: {await response.Content.ReadAsStringAsync()}");
            }
        }
    }

    private static void FillTopics(CappedNode node)
    {
        CreateTopicsRequest request = new() { TimeoutMs = 60_000 };
        string[] names = ["pages", "flags", "loop", ProducerProbe.Topic];
        foreach (string name in Enumerable.Range(0, 500).Select(static i => $"idle-{i}").Concat(names))
        {
            request.Topics.Add(new() { Name = name, NumPartitions = 1, ReplicationFactor = 1 });
        }

        using Socket socket = node.Connect();
        ProducerProbe.Call(socket, GreedyPattern.Encode(request, 4), new byte[1 << 20]);
        ProducerProbe.Fill(socket, ProducerProbe.Topic, 0, GreedyPattern.Batch(1));
        byte[] text = Encoding.ASCII.GetBytes($$"""{"a":"{{new string('x', 100_000)}}"}""");
        ProducerProbe.Fill(socket, "pages", 0, Batch(text, count: 600)); // 60 MB in 70 KB

        // An array of 600,000 records, and one of 150,000 whose JSON is just within the limit.
        ProducerProbe.Fill(socket, "flags", 0, Batch([0, 0, 0, 0, FlagsId, 0x80, 0x9F, 0x49, .. new byte[600_001]], 4));
        ProducerProbe.Fill(socket, "flags", 0, Batch([0, 0, 0, 0, FlagsId, 0xE0, 0xA7, 0x12, .. new byte[150_001]], 4));
    }

    private static byte[] Batch(byte[] value, int count)
    {
        using RecordBatchBuilder builder = new(new RecordBatchOptions { Compression = CompressionCodec.Gzip });
        for (int i = 0; i < count; i++)
        {
            builder.Append(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), null, value);
        }

        return builder.Build().ToArray();
    }
}
