using System.Buffers;
using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Avro.Generic;
using Confluent.Kafka;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Google.Protobuf.WellKnownTypes;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.SchemaRegistry;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using SchemaType = KRaftSharp.Client.SchemaRegistry.SchemaType;

namespace KRaftSharp.Tests.Interop;

/// <summary>Real serializers and producers write to topics that check each payload, on three processes.</summary>
public sealed class ValidatedTopicTests(SchemaRegistryTests.Nodes cluster) : IClassFixture<SchemaRegistryTests.Nodes>
{
    private const int GeneratedRounds = 40;

    private static readonly string[] Languages = ["avro", "json", "protobuf"];
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task Kcat_LineOfText_FailsAndTheEventNamesIt()
    {
        Require.All(Installed.Kcat);
        await CreateAsync("text");

        string output = await Shell.RunAsync(
            "bash", ["-c", $"echo hello | kcat -b {cluster.Bootstrap} -P -t text -X client.id=typist 2>&1; echo $?"]);

        Assert.EndsWith("Broker failed to validate record\n1\n", output, StringComparison.Ordinal);
        await Wait.UntilAsync(async () =>
            (await cluster.ToolAsync("events", "--timeout-ms", "120000")).Split('\n').Any(line =>
                line.Contains("typist", StringComparison.Ordinal)
                && line.Contains("no schema id", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Serializers_WhileNodesAreKilledAndVersionsRegistered_AreNeverRefused()
    {
        Require.All(Installed.SchemaClients, Installed.KafkaJs);
        string[] clients = ["node", "net", "ours"];
        await CreateAsync([.. from client in clients from language in Languages select $"{client}-{language}"]);
        using SchemaRegistryClient registry = Connect();
        await registry.SetCompatibilityAsync(null, "NONE");
        string running = cluster.PathOf("running");
        Task<string> node = RunNodeAsync("validated.js", running);
        await Wait.UntilAsync(() => node.IsCompleted || File.Exists(running));

        Task killing = cluster.KillEachInTurnAsync();
        int[] rounds =
            await Task.WhenAll(Task.Run(() => WriteInTransactionsAsync(killing)), WriteWithOursAsync(killing));
        File.Delete(running);
        await killing;

        Assert.NotEqual("0", (await node).Trim());
        foreach (string language in Languages)
        {
            Assert.Equal(Enumerable.Range(0, rounds[0]), CommittedKeys($"net-{language}", rounds[0]));
            Assert.Equal(Enumerable.Range(0, rounds[1]), CommittedKeys($"ours-{language}", rounds[1]));
        }
    }

    [Fact]
    public async Task GeneratedClasses_WhatConfluentsSerializerForNetAccepts_IsNotRefused()
    {
        const string Topic = "generated-net";
        await CreateAsync(Topic);
        using SchemaRegistryClient ours = Connect();
        await ours.SetCompatibilityAsync($"{Topic}-value", "NONE");
        using CachedSchemaRegistryClient registry = new(new SchemaRegistryConfig { Url = cluster.Urls });
        await using KafkaProducer producer = KafkaProducer.Create(new() { BootstrapServers = cluster.Bootstrap });
        GeneratedClasses classes = new(new(GeneratedValues.First(1)));
        SerializationContext to = new(MessageComponentType.Value, Topic);
        List<Task<string?>> refusals = [];
        for (int round = 0; round < GeneratedRounds; round++)
        {
            System.Type type = classes.NewClass();
            dynamic serializer = Activator.CreateInstance(
                typeof(JsonSerializer<>).MakeGenericType(type), registry, null, null, null)!;
            for (int i = 0; i < 10; i++)
            {
                dynamic instance = classes.NewInstance(type);
                try
                {
                    refusals.Add(SendAsync((byte[])await serializer.SerializeAsync(instance, to)));
                }
                catch (Exception error)
                    when (error is InvalidDataException or InvalidCastException or OverflowException)
                {
                    // The serializer's own validation has refused the record, or has failed to convert a number.
                }
            }
        }

        Assert.InRange(refusals.Count, 3 * GeneratedRounds, (10 * GeneratedRounds) - 1);
        Assert.Equal("", string.Join('\n', (await Task.WhenAll(refusals)).OfType<string>()));

        async Task<string?> SendAsync(byte[] value) =>
            await Record.ExceptionAsync(() => producer.SendAsync(new() { Topic = Topic, Value = value }).AsTask()) is
            { } error ? $"{Encoding.UTF8.GetString(value.AsSpan(5))}: {error.Message}" : null;
    }

    [Fact]
    public async Task GeneratedSchemas_WhatConfluentsSerializersForNodeAccept_IsNotRefused()
    {
        Require.All(Installed.SchemaClients, Installed.KafkaJs);
        await CreateAsync([.. Languages.Select(language => $"generated-{language}")]);
        await cluster.ToolAsync(
            "topics", "alter", "generated-protobuf",
            "--config", "confluent.value.subject.name.strategy=TopicRecordNameStrategy");
        using SchemaRegistryClient registry = Connect();
        await registry.SetCompatibilityAsync(null, "NONE");

        string[] counts = (await RunNodeAsync("generated.js", $"{GeneratedRounds / 2}")).Trim().Split('\n');

        Assert.Equal(Languages.Length, counts.Count(count => int.Parse(count, provider: null) >= GeneratedRounds));
    }

    private static SchemaDefinition SchemaOf(string language, string field) => language switch
    {
        "avro" => new(
            SchemaType.Avro, $$"""{"type":"record","name":"R","fields":[{"name":"{{field}}","type":"string"}]}"""),
        "json" => new(SchemaType.Json, $$"""{"required":["{{field}}"]}"""),
        _ => new(SchemaType.Protobuf, $$"""syntax = "proto3"; message M { string {{field}} = 1; }"""),
    };

    private SchemaRegistryClient Connect() =>
        new(new SchemaRegistryOptions { Urls = cluster.Urls, Timeout = Patience });

    private Task<string> RunNodeAsync(string script, string argument) => Shell.RunAsync(
        "node", [Repository.PathOf("tests", "Interop", "KafkaJs", script), cluster.Bootstrap, cluster.Urls, argument],
        null, 2 * Patience, new Dictionary<string, string>
        {
            ["NODE_PATH"] = $"{Installed.SchemaClientsFolder}/node_modules{Path.PathSeparator}"
                + $"{Installed.KafkaJsFolder}/node_modules",
        });

    private async Task CreateAsync(params string[] topics) => await cluster.ToolAsync(
    [
        "topics", "create", .. topics, "--partitions", "1", "--config", "confluent.value.schema.validation=true",
        "--config", "kraftsharp.schema.validation=payload", "--config", "kraftsharp.schema.validation.strict=true",
        "--timeout-ms", "120000",
    ]);

    private async Task<int> WriteWithOursAsync(Task until)
    {
        using SchemaRegistryClient registry = Connect();
        await using KafkaProducer producer = KafkaProducer.Create(new() { BootstrapServers = cluster.Bootstrap });
        int round = 0;
        for (; round == 0 || !until.IsCompleted; round++)
        {
            foreach (string language in Languages)
            {
                string topic = $"ours-{language}";
                TypedProducer<string?, string?> writer = new(
                    producer, KRaftSharp.Client.Serialization.Serializers.Utf8,
                    await JsonTextSerdes.SerializerAsync(registry, new(topic), SchemaOf(language, $"f{round}")));
                await writer.SendAsync(topic, $"{round}", $$"""{"f{{round}}":"text"}""");
            }

            await Task.WhenAny(until, Task.Delay(200));
        }

        return round;
    }

    private async Task<int> WriteInTransactionsAsync(Task until)
    {
        ConcurrentQueue<ErrorCode> results = [];
        using IProducer<string, byte[]> producer = new ProducerBuilder<string, byte[]>(
            new ProducerConfig { BootstrapServers = cluster.Bootstrap, TransactionalId = "validated" }).Build();
        producer.InitTransactions(Patience);
        int round = 0;
        while (round == 0 || !until.IsCompleted)
        {
            byte[][] values = await SerializeWithTheirsAsync(round);
            producer.BeginTransaction();
            try
            {
                foreach ((string language, byte[] value) in Languages.Zip(values))
                {
                    producer.Produce(
                        $"net-{language}", new() { Key = $"{round}", Value = value },
                        report => results.Enqueue(report.Error.Code));
                }

                producer.CommitTransaction(Patience);
                round++;
            }
            catch (KafkaException)
            {
                producer.AbortTransaction(Patience);
            }

            Assert.DoesNotContain(ErrorCode.InvalidRecord, results);
            await Task.WhenAny(until, Task.Delay(200));
        }

        return round;
    }

    /// <summary>Each round has a new Avro version. The other two languages alternate between two classes.</summary>
    private async Task<byte[][]> SerializeWithTheirsAsync(int round)
    {
        using CachedSchemaRegistryClient registry =
            new(new SchemaRegistryConfig { Url = cluster.Urls, RetriesWaitMs = 10 });
        GenericRecord record = new((Avro.RecordSchema)Avro.Schema.Parse(SchemaOf("avro", $"f{round}").Text));
        record.Add($"f{round}", "text");
        SerializationContext[] to = Array.ConvertAll(
            Languages, language => new SerializationContext(MessageComponentType.Value, $"net-{language}"));
        return await Task.WhenAll(
            new AvroSerializer<GenericRecord>(registry).SerializeAsync(record, to[0]),
            round % 2 == 0
                ? new JsonSerializer<Note>(registry).SerializeAsync(new("text"), to[1])
                : new JsonSerializer<Tally>(registry).SerializeAsync(new(round, [new("text")]), to[1]),
            round % 2 == 0
                ? SerializeAsync(new Duration { Seconds = round })
                : SerializeAsync(new ListValue { Values = { Value.ForString("text"), Value.ForNumber(round) } }));
    }

    /// <summary>Google.Protobuf writes the payload, and our serializer the id.</summary>
    private async Task<byte[]> SerializeAsync<T>(T message)
        where T : class, Google.Protobuf.IMessage<T>, new()
    {
        using SchemaRegistryClient registry = Connect();
        ArrayBufferWriter<byte> bytes = new();
        (await ProtobufSerdes.SerializerAsync<T>(registry, new("net-protobuf"))).Serialize(message, bytes);
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Reads until the key of the last round.</summary>
    private List<int> CommittedKeys(string topic, int rounds)
    {
        using IConsumer<byte[], Ignore> consumer = new ConsumerBuilder<byte[], Ignore>(
            new ConsumerConfig { BootstrapServers = cluster.Bootstrap, GroupId = topic, EnableAutoCommit = false })
            .Build();
        consumer.Assign(new TopicPartitionOffset(topic, 0, Offset.Beginning));
        List<int> keys = [];
        while (!keys.Contains(rounds - 1) && consumer.Consume(Patience) is { } record)
        {
            keys.Add(int.Parse(Encoding.UTF8.GetString(record.Message.Key), CultureInfo.InvariantCulture));
        }

        return keys;
    }

    public sealed record Note(string Text);

    public sealed record Tally(int Count, Note[] Notes);
}
