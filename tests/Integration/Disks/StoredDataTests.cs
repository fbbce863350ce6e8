using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Disks;

/// <summary>Opens what each release has stored, and reads the same from it as that release did. Stored/README.md
/// describes the archives.</summary>
public sealed class StoredDataTests
{
    private const string Transactional = "txn.with_dots-and_more";

    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(2);

    /// <summary>The releases of the table in the manual, so that a new release fails here until it has archives.
    /// </summary>
    private static readonly Version[] Releases =
    [
        .. Regex.Matches(
                File.ReadAllText(Repository.PathOf("docs", "operate", "upgrade.md")),
                @"^\| (\d+\.\d+) \| [0-9a-f]{8} \|", RegexOptions.Multiline)
            .Select(row => Version.Parse(row.Groups[1].Value)).Order(),
    ];

    public static TheoryData<string> OlderReleases => [.. Releases[..^1].Select(release => $"{release}")];

    public static TheoryData<string> ReleasesFrom(string first) =>
        [.. Releases.Where(release => release >= Version.Parse(first)).Select(release => $"{release}")];

    [Fact]
    public Task Node_OfTheLastRelease_ServesAllOfItsData() => CheckNodeAsync($"{Releases[^1]}");

    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(OlderReleases))]
    public Task Node_OfAnOlderRelease_ServesAllOfItsData(string release) => CheckNodeAsync(release);

    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(ReleasesFrom), "0.3")]
    public async Task Quorum_OfEachRelease_RemembersItsLostRecordsAndItsDamage(string release)
    {
        string archive = $"{release}-quorum";
        await using StoredCluster cluster = new(archive);
        int[] ids = [1, 2, 3];
        Dictionary<int, int> ports = ids.ToDictionary(id => id, _ => cluster.NewPort());
        Dictionary<int, int> voters = ids.ToDictionary(id => id, _ => cluster.NewPort());

        // Node 2 has lost metadata, so only node 1 may have the newest records.
        KafkaServer third = Create(3);
        Task[] starts = [Create(2).StartAsync(), third.StartAsync()];
        await Wait.UntilAsync(() => third.Node.Quorum.Wait is { Forgetful: [2], Awaited: [1] });
        Assert.DoesNotContain(starts, start => start.IsCompleted);
        await Task.WhenAll([.. starts, Create(1).StartAsync()]).WaitAsync(WaitLimit);

        string servers = $"127.0.0.1:{ports[1]}";
        AssertDigest(archive, "kept", await ReadAsync(servers, "kept"));
        string[] damage = Assert.Single((await RunAsync(servers, "partitions", "accept-loss", "holed")).Rows);
        Assert.Equal(["holed", "0", "1", "100", "199"], damage[..5]);

        KafkaServer Create(int id) => cluster.Create(
            $"{id}", ports[id], ("node.id", $"{id}"),
            ("listeners", $"PLAINTEXT://127.0.0.1:{ports[id]},CONTROLLER://127.0.0.1:{voters[id]}"),
            ("controller.quorum.voters", string.Join(',', voters.Select(one => $"{one.Key}@127.0.0.1:{one.Value}"))));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(ReleasesFrom), "0.2")]
    public async Task TierMirrorAndBackup_OfEachRelease_HaveTheirRecordsAndContinue(string release)
    {
        string archive = $"{release}-copies";
        await using StoredCluster cluster = new(archive);
        int sourcePort = cluster.NewPort();
        cluster.MoveMirrorSource("copy", sourcePort);
        string source = await cluster.StartAsync("source", sourcePort);
        string copy = await cluster.StartAsync(
            "copy", cluster.NewPort(), ("remote.log.storage.system.enable", "true"),
            ("kraftsharp.remote.storage.url", cluster.AttachStore("copy", "tier")),
            ("rlmm.config.remote.log.metadata.topic.replication.factor", "1"),
            ("rlmm.config.remote.log.metadata.topic.min.isr", "1"),
            ("rlmm.config.remote.log.metadata.topic.num.partitions", "2"));

        AssertDigest(archive, "history", await ReadAsync(copy, "history"));
        AssertDigest(archive, "orders", await ReadAsync(copy, "orders"));
        await ProduceLaterAsync("orders", "-p", "0");

        await RunAsync(copy, "backup", "verify", cluster.PathOf("backup"));
        await RestoreAsync("backup", "payments", "newest");
        await RestoreAsync("backup", "payments", "earlier", "--until", File.ReadAllText(cluster.PathOf("time")).Trim());
        if (release == "0.2")
        {
            return;
        }

        // The store's description of a topic has its partitions, its settings and its first offset.
        await RestoreAsync("tier", "described", "from-tier");
        await using KafkaAdmin admin = KafkaAdmin.Create(new ClientOptions { BootstrapServers = copy });
        Assert.Equal(3, (await admin.Topics.DescribeAsync("from-tier")).Partitions.Count);
        await AssertConfigsAsync(admin, ConfigResource.Topic("from-tier"), "max.message.bytes=2000000");

        // The mirror knows its hole, and so does its backup.
        ToolRun status = await ToolCluster.RunLineAsync("mirror status old --timeout-ms 2m", copy);
        Assert.Matches(@"(?m)^holed\t[^\t]*\t[^\t]*\t500\b", status.Output);
        string plan = await RestoreAsync("backup-of-mirror", "holed", "from-mirror", "--accept-loss");
        Assert.Contains("lost 500 offset", plan);

        // The open transaction ends in the copy only if its marker gets the same producer id as its records.
        Assert.Equal(["first", "later"], await ProduceLaterAsync("ledger", "--transactional-id", "ledger"));

        async Task<string> RestoreAsync(string from, string topic, string name, params string[] options)
        {
            string[] restore = ["restore", cluster.PathOf(from), "--topics", topic, "--rename", $"{topic}={name}"];
            ToolRun run = await RunAsync(copy, [.. restore, "--execute", .. options]);
            AssertDigest(archive, name, await ReadAsync(copy, name));
            return run.Output + run.Error;
        }

        // Returns the values of the copy, once the mirror has brought the new one.
        async Task<string[]> ProduceLaterAsync(string topic, params string[] options)
        {
            ToolRun run = await ToolCluster.RunAsync(["produce", topic, .. options], source, "later\n", null);
            Assert.True(run.Code == 0, $"{run}");
            string[] values = [];
            await Wait.UntilAsync(async () =>
            {
                List<ConsumerRecord> records = await ReadAsync(copy, topic);
                values = [.. records.Select(record => Encoding.UTF8.GetString(record.Value!.Value.Span))];
                return values.Contains("later");
            });
            return values;
        }
    }

    private static async Task CheckNodeAsync(string release)
    {
        string archive = $"{release}-node";
        await using StoredCluster cluster = new(archive);
        Uri registry = new($"http://127.0.0.1:{cluster.NewPort()}");
        string servers = await cluster.StartAsync(
            "1", cluster.NewPort(), ("schema.registry.listeners", registry.OriginalString),
            ("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"),
            ("super.users", "User:ANONYMOUS"));

        AssertDigest(archive, "plain", await ReadAsync(servers, "plain"));
        AssertDigest(archive, "committed", await ReadAsync(servers, Transactional));
        AssertDigest(archive, "uncommitted", await ReadAsync(servers, Transactional, IsolationLevel.ReadUncommitted));

        // Compaction keeps only the last record of each key for certain.
        AssertDigest(archive, "compacted", (await ReadAsync(servers, "compacted"))
            .GroupBy(record => Hex(record.Key), (_, records) => records.Last()).Where(last => last.Value is not null));

        await using KafkaAdmin admin = KafkaAdmin.Create(new ClientOptions { BootstrapServers = servers });
        await AssertClusterStateAsync(admin);
        if (IsFrom("0.2"))
        {
            await AssertAclsAsync(servers);
            await AssertSchemasAsync(registry);
        }

        if (IsFrom("0.3"))
        {
            AssertDigest(archive, "segments", await ReadAsync(servers, "segments"));
            await RunAsync(servers, "partitions", "verify");
        }

        if (IsFrom("0.4"))
        {
            await AssertConfigsAsync(admin, ConfigResource.Topic("segments"), "kraftsharp.deletion.protection=true");
        }

        bool IsFrom(string first) => Version.Parse(release) >= Version.Parse(first);
    }

    private static async Task AssertClusterStateAsync(KafkaAdmin admin)
    {
        Assert.Equal([100, 101, 102], (await admin.Groups.ListOffsetsAsync("stored group"))
            .OrderBy(entry => entry.Key.Partition).Select(entry => entry.Value.Offset));
        Assert.Equal("CompleteAbort", (await admin.Transactions.DescribeAsync(["t2"]))["t2"].Value.State);
        Assert.Equal(123_456, Assert.Single(await admin.Quotas.DescribeAsync()).Value["producer_byte_rate"]);
        Assert.Equal(4096, Assert.Single((await admin.Users.DescribeAsync())["somebody"].Value).Iterations);
        await AssertConfigsAsync(admin, ConfigResource.Broker(1), "log.cleaner.backoff.ms=1500");
        await AssertConfigsAsync(admin, ConfigResource.Topic("plain"), "segment.bytes=1048576", "retention.ms=-1");
        await AssertConfigsAsync(
            admin, ConfigResource.Topic("compacted"), "cleanup.policy=compact", "min.cleanable.dirty.ratio=0.01",
            "segment.ms=1000");
    }

    private static async Task AssertConfigsAsync(KafkaAdmin admin, ConfigResource resource, params string[] expected) =>
        Assert.Empty(expected.Except(
            (await admin.Configs.DescribeAsync(resource)).Select(entry => $"{entry.Name}={entry.Value}")));

    private static async Task AssertAclsAsync(string servers) => Assert.Equal(
        [
            "User:somebody,allow,read,group,stored group,prefixed,*",
            "User:somebody,allow,read,topic,pla,prefixed,*",
            "User:somebody,deny,write,topic,compacted,literal,127.0.0.2",
        ],
        (await RunAsync(servers, "acls", "list")).Rows.Select(row => string.Join(',', row))
            .Order(StringComparer.Ordinal));

    private static async Task AssertSchemasAsync(Uri registry)
    {
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = registry };
        await Wait.UntilAsync(async () =>
        {
            using HttpResponseMessage response = await http.GetAsync("/subjects");
            return response.IsSuccessStatusCode;
        });

        // The subject events-value is deleted, but not permanently.
        Assert.Equal("""["carts-value","item","orders-value"]""", await http.GetStringAsync("/subjects"));
        Assert.Equal("""{"compatibilityLevel":"FULL_TRANSITIVE"}""", await http.GetStringAsync("/config/orders-value"));
        JsonNode expected = JsonNode.Parse(await File.ReadAllTextAsync($"{StoredCluster.Archives}/schemas.json"))!;
        JsonNode found = JsonNode.Parse(await http.GetStringAsync("/schemas?deleted=true"))!;
        Assert.Equal(expected.AsArray().Select(Facts), found.AsArray().Select(Facts));

        static string Facts(JsonNode? schema) => string.Join(
            ' ', ((string[])["subject", "version", "id", "guid", "references", "schema"]).Select(key => schema![key]));
    }

    private static async Task<ToolRun> RunAsync(string servers, params string[] arguments)
    {
        ToolRun run = await ToolCluster.RunAsync([.. arguments, "--timeout-ms", "2m"], servers, "", null);
        Assert.True(run.Code == 0, $"{string.Join(' ', arguments)}: {run}");
        return run;
    }

    private static async Task<List<ConsumerRecord>> ReadAsync(
        string servers, string topic, IsolationLevel isolation = IsolationLevel.ReadCommitted)
    {
        using CancellationTokenSource limit = new(WaitLimit);
        await using KafkaConsumer consumer = KafkaConsumer.Create(new ConsumerOptions
        {
            BootstrapServers = servers,
            OffsetReset = OffsetReset.Earliest,
            IsolationLevel = isolation,
        });
        int partitions = (await consumer.TopicAsync(topic, limit.Token)).Partitions.Count;
        var ends = await consumer.EndOffsetsAsync(
            Enumerable.Range(0, partitions).Select(index => new TopicPartition(topic, index)), limit.Token);
        consumer.Assign(ends.Keys);
        List<ConsumerRecord> records = [];
        while (ends.Any(end => (consumer.Position(end.Key) ?? 0) < end.Value.Offset))
        {
            using FetchedRecords fetched = await consumer.PollAsync(TimeSpan.FromMilliseconds(50), limit.Token);
            records.AddRange(fetched.ToRecords());
        }

        return records;
    }

    private static void AssertDigest(string archive, string name, IEnumerable<ConsumerRecord> records)
    {
        string[] lines =
        [
            .. from record in records
               orderby record.Partition, record.Offset
               select $"{record.TopicPartition} {record.Offset} {record.TimestampMs} {Hex(record.Key)} "
                   + Hex(record.Value) + string.Concat(record.Headers.Select(it => $" {Hex(it.Key)}={Hex(it.Value)}")),
        ];
        string hash = Hex(SHA256.HashData(Encoding.ASCII.GetBytes(string.Join('\n', lines))))[..16];
        string row = $"{archive} {name} {lines.Length} {hash}";
        Assert.True(File.ReadLines($"{StoredCluster.Archives}/digests.txt").Contains(row), $"Unknown digest: {row}");
    }

    private static string Hex(ReadOnlyMemory<byte>? bytes) => bytes is { } some ? Convert.ToHexString(some.Span) : "-";
}
