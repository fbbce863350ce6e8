using System.Buffers;
using Avro.Generic;
using Confluent.Kafka;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop;

/// <summary>Confluent's serializers for .NET and two npm clients, against the registry of three processes.</summary>
public sealed class SchemaRegistryTests(SchemaRegistryTests.Nodes cluster) : IClassFixture<SchemaRegistryTests.Nodes>
{
    [Fact]
    public async Task ConfluentProducer_WithAvro_WritesOurBytesAndIsReadByTheTool()
    {
        await cluster.CreateTopicAsync("avro");
        using CachedSchemaRegistryClient theirs = Connect();
        using SchemaRegistryClient ours = new(cluster.Urls);
        GenericRecord record = RecordWith("name");
        using var producer = new ProducerBuilder<Null, GenericRecord>(
            new ProducerConfig { BootstrapServers = cluster.Bootstrap })
            .SetValueSerializer(new AvroSerializer<GenericRecord>(theirs)).Build();
        await producer.ProduceAsync("avro", new() { Value = record });
        ArrayBufferWriter<byte> bytes = new();
        (await AvroSerdes.GenericSerializerAsync(ours, new("avro"), record.Schema)).Serialize(record, bytes);

        Assert.Equal((await WriteAsync("name"))[0], bytes.WrittenSpan.ToArray());
        Assert.Equal("{\"name\":\"text\"}\n", await cluster.ToolAsync(
            "consume", "avro", "--from-beginning", "--until-end", "--format", "avro", "--registry", cluster.Urls));
    }

    [Fact]
    public async Task Manual_FirstCommands_PrintTheRecord()
    {
        string[] lines = [.. MarkdownPage.Read(Repository.Root, "docs/develop/schema-registry.md").Lines("console")];

        string output = await Shell.RunAsync("bash", ["-ec", $"""
            export PATH=$PWD/scripts:$PATH KRAFTSHARP_BOOTSTRAP={cluster.Bootstrap} KRAFTSHARP_REGISTRY={cluster.Urls}
            cd {cluster.PathOf()}
            {string.Join('\n', lines.Where(line => line.StartsWith('$')).Select(line => line[2..]))}
            """], timeout: TimeSpan.FromMinutes(5));

        Assert.EndsWith(lines.Last(line => line.Length > 0), output.TrimEnd(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Clients_WhileEachNodeIsKilled_KeepTheirIdsAndLoseNothing()
    {
        Require.All(Installed.SchemaClients);
        string running = cluster.PathOf("running");
        Dictionary<string, byte[][]> written = new() { ["net"] = await WriteAsync("net") };
        Task<string> node = Shell.RunAsync(
            "node", [Repository.PathOf("tests", "Interop", "KafkaJs", "schemas.js"), cluster.Urls, running], null,
            TimeSpan.FromMinutes(5),
            new Dictionary<string, string> { ["NODE_PATH"] = $"{Installed.SchemaClientsFolder}/node_modules" });
        await Wait.UntilAsync(() => node.IsCompleted || File.Exists(running));
        Task killing = cluster.KillEachInTurnAsync();
        while (await Task.WhenAny(killing, Task.Delay(200)) != killing)
        {
            string field = $"net{written.Count}";
            written[field] = await WriteAsync(field);
        }

        File.Delete(running);
        await killing;
        using CachedSchemaRegistryClient theirs = Connect();
        foreach ((string field, byte[][] bytes) in written)
        {
            GenericRecord record = await new AvroDeserializer<GenericRecord>(theirs)
                .DeserializeAsync(bytes[0], false, new(MessageComponentType.Value, field));
            Note note = await new JsonDeserializer<Note>(theirs)
                .DeserializeAsync(bytes[1], false, new(MessageComponentType.Key, field));
            Assert.Equal(("text", field), ((string)record[field], note.Text));
            Assert.Equal(bytes, await WriteAsync(field));
        }

        // The client for KafkaJS omits the path to a Protobuf message, so only it can read its Protobuf data.
        using SchemaRegistryClient ours = new(cluster.Urls);
        foreach (string[] line in (await node).TrimEnd().Split('\n').Where(line => !line.Contains("jsproto"))
            .Select(line => line.Split('\t')))
        {
            Assert.Equal(
                $"{{\"{line[0]}\":\"text\"}}",
                await JsonTextSerdes.Deserializer(ours).DeserializeAsync(Convert.FromHexString(line[1]), default));
        }
    }

    private static GenericRecord RecordWith(string field)
    {
        GenericRecord record = new((Avro.RecordSchema)Avro.Schema.Parse(
            $$"""{"type":"record","name":"R","fields":[{"name":"{{field}}","type":"string"}]}"""));
        record.Add(field, "text");
        return record;
    }

    private CachedSchemaRegistryClient Connect() =>
        new(new SchemaRegistryConfig { Url = cluster.Urls, RetriesWaitMs = 10 });

    /// <summary>Serializes an Avro value and a JSON key with a new client, which has no cached ids.</summary>
    private async Task<byte[][]> WriteAsync(string field)
    {
        using CachedSchemaRegistryClient registry = Connect();
        return await Task.WhenAll(
            new AvroSerializer<GenericRecord>(registry)
                .SerializeAsync(RecordWith(field), new(MessageComponentType.Value, field)),
            new JsonSerializer<Note>(registry).SerializeAsync(new Note(field), new(MessageComponentType.Key, field)));
    }

    public sealed record Note(string Text);

    public sealed class Nodes : ThreeNodes
    {
        public string Urls => string.Join(',', Enumerable.Range(1, Count).Select(id => UrlOf($"{id}")));

        protected override string Configs => Patience + $"schema.registry.listeners={UrlOf("{id}")}\n";

        public async Task KillEachInTurnAsync()
        {
            for (int node = 1; node <= Count; node++)
            {
                await KillAsync(node);
                await StartAsync(node);
                using IAdminClient admin = CreateAdmin();
                await Wait.UntilAsync(() => admin.GetMetadata(Wait.Timeout).Topics.TrueForAll(
                    topic => topic.Partitions.TrueForAll(partition => partition.InSyncReplicas.Length == Count)));
            }
        }

        private string UrlOf(string id) => $"http://127.0.0.{id}:{SparePort}";
    }
}
