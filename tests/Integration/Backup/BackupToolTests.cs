using System.Text;
using System.Text.Json;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Compression;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;
using static KRaftSharp.Tests.Integration.Backup.BackupClusters;

namespace KRaftSharp.Tests.Integration.Backup;

/// <summary>The commands of backup and restore, between two clusters of three nodes.</summary>
[Trait("Category", "Slow")]
public sealed class BackupToolTests(BackupClusters clusters) : IClassFixture<BackupClusters>
{
    private KafkaTestCluster Source => clusters.Source;

    private KafkaTestCluster Target => clusters.Target;

    [Fact]
    public async Task Restore_RecordsOfEveryKind_HaveTheirOffsetsConfigsAndGroups()
    {
        await Source.CreateTopicAsync("kinds", 3, new Dictionary<string, string> { ["segment.ms"] = "123456789" });

        // A new record in the same segment keeps the source's retention from deleting the old ones.
        await WriteAsync("kinds", 0, 1);
        await WriteAsync("kinds", 0, 19, timestamp: 1_000_000);
        await WriteAsync("kinds", 1, 5, CompressionCodec.Zstd);
        await WriteAsync("kinds", 2, 4);
        await using KafkaAdmin source = Source.CreateAdmin();
        await using KafkaAdmin target = Target.CreateAdmin();
        Dictionary<TopicPartition, long> starts = new() { [new("kinds", 0)] = 7, [new("kinds", 2)] = 4 };
        (await source.Logs.DeleteRecordsAsync(starts)).ThrowIfAnyFailed();
        await CommitAsync("kinds", new(12, "a note", LeaderEpoch: 0), new(99));
        await clusters.SaveAsync("kinds");
        await WriteAsync("kinds", 1, 5, CompressionCodec.Lz4);
        await source.Configs.AlterAsync(ConfigResource.Topic("kinds"), [ConfigChange.Set("max.message.bytes", "64")]);
        await clusters.SaveAsync("kinds");

        ToolRun plan = await RunAsync(Target, "restore", clusters.FolderOf("kinds"), "--output", "json");
        Assert.Equal(23, plan.Json[0].GetProperty("offsets").GetInt64());
        Assert.Contains("not checked: the checksums of the records", plan.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(await target.Topics.ListAsync(), topic => topic.Name == "kinds");
        ToolRun run = Succeeded(await clusters.RestoreAsync("kinds", "--rename", "kinds=sorts"));

        Assert.Equal(await ReadAsync(Source, "kinds"), await ReadAsync(Target, "sorts"));
        TopicPartition[] restored = [new("sorts", 0), new("sorts", 1), new("sorts", 2)];
        var listed = await target.Logs.ListOffsetsAsync(restored, OffsetSpec.Earliest);
        Assert.Equal([7, 0, 4], restored.Select(one => listed[one].Value.Offset));
        var offsets = await target.Groups.ListOffsetsAsync("kinds");
        Assert.Equal((new(12, "a note"), new(10)), (offsets[restored[0]], offsets[restored[1]]));
        Assert.Equal("123456789", await ConfigAsync("sorts", "segment.ms"));
        Assert.Equal("-1", await ConfigAsync("sorts", "retention.ms"));
        Assert.Contains("kraftsharp topics alter sorts --config retention.ms=604800000", run.Output);
        Assert.Contains("the groups of kinds get offsets for sorts", run.Output);
        Assert.DoesNotContain(
            "their lag includes", (await RunAsync(Target, "restore", clusters.FolderOf("kinds"))).Output);
        await target.Configs.AlterAsync(ConfigResource.Topic("sorts"), [ConfigChange.Delete("max.message.bytes")]);
        await Wait.UntilAsync(
            async () => await Record.ExceptionAsync(() => Target.ProduceAsync("sorts", "k", "v")) is null);
        ToolRun again = await clusters.RestoreAsync("kinds", "--rename", "kinds=sorts");
        Assert.True(again.Code == 1 && again.Error.Contains("has the topic sorts already"), again.Error);
    }

    [Theory]
    [InlineData("--new-offsets=false")]
    [InlineData("--new-offsets=true")]
    public async Task Restore_ValidationThatTheClusterRefuses_IsLeftOutAndNamed(string option)
    {
        string name = $"checked-{option.Split('=')[1]}";
        await Source.CreateTopicAsync(
            name, 1, new Dictionary<string, string> { ["kraftsharp.schema.validation"] = "id" });
        await clusters.SaveAsync(name);
        await using KafkaTestCluster empty = await KafkaTestCluster.StartAsync();

        // The cluster refuses the validation of this one topic, as release 0.6 does for all topics.
        ToolRun run = Succeeded(await RunAsync(
            empty, "restore", clusters.FolderOf(name), "--rename", $"{name}=_schemas", "--execute", option));

        Assert.Contains("kraftsharp.schema.validation=id is unknown or invalid here", run.Error);
        Assert.DoesNotContain("it validates schemas", run.Error);
    }

    [Fact]
    public async Task Restore_UntilATime_HasOnlyTheTransactionsThatWereCommittedThen()
    {
        await Source.CreateTopicAsync("txn", 2);
        await using KafkaProducer producer = Source.CreateProducer(new() { TransactionalId = "txn" });
        await producer.InitTransactionsAsync();
        await TransactAsync(producer, "txn", "first", producer.CommitTransactionAsync);
        await TransactAsync(producer, "txn", "open at the point", async _ =>
        {
            await clusters.SaveAsync("txn");
            await producer.CommitTransactionAsync(default);
        });
        await TransactAsync(producer, "txn", "aborted", producer.AbortTransactionAsync);
        long until = 0;
        await TransactAsync(producer, "txn", "open at the time", async _ =>
        {
            until = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            await Wait.UntilAsync(() => Source.Clock.GetUtcNow().ToUnixTimeMilliseconds() > until + 1);
            await producer.CommitTransactionAsync(default);
        });
        await clusters.SaveAsync("txn");

        Succeeded(await clusters.RestoreAsync("txn", "--until", $"{until}"));

        Assert.Equal(
            ["first", "open at the point", "first", "open at the point"],
            (await Target.ReadAllAsync("txn", new() { IsolationLevel = IsolationLevel.ReadCommitted }))
                .Select(one => one.Value));
        Assert.Equal(
            await ReadAsync(Source, "txn", IsolationLevel.ReadUncommitted),
            await ReadAsync(Target, "txn", IsolationLevel.ReadUncommitted));
        Assert.Contains("before the first restore point", (await clusters.RestoreAsync("txn", "--until", "0")).Error);
    }

    [Fact]
    public async Task Restore_NewOffsets_ProducesTheCommittedRecordsAndMovesTheGroup()
    {
        await Source.CreateTopicAsync("fresh", 2, new Dictionary<string, string> { ["retention.ms"] = "-1" });
        await WriteAsync("fresh", 0, 3, CompressionCodec.Gzip, timestamp: 5000);
        await using KafkaProducer producer = Source.CreateProducer(new() { TransactionalId = "fresh" });
        await producer.InitTransactionsAsync();
        await TransactAsync(producer, "fresh", "aborted", producer.AbortTransactionAsync);
        await TransactAsync(producer, "fresh", "committed", producer.CommitTransactionAsync);
        await CommitAsync("fresh", new(4, "a note"), new(3));
        await using KafkaAdmin source = Source.CreateAdmin();
        await source.Configs.AlterAsync(ConfigResource.Topic("fresh"), [
            ConfigChange.Set("message.timestamp.type", "LogAppendTime"), ConfigChange.Set("max.message.bytes", "64")]);
        await Wait.UntilAsync(async () => await ConfigAsync("fresh", "max.message.bytes", Source) == "64");
        string[] original = await ReadAsync(Source, "fresh");
        await clusters.SaveAsync("fresh");

        using (Target.Faults.Fail(ApiKey.OffsetCommit, ErrorCode.GroupAuthorizationFailed))
        {
            Assert.Equal(1, (await clusters.RestoreAsync("fresh", "--new-offsets")).Code);
        }

        Succeeded(await clusters.RestoreAsync("fresh", "--new-offsets"));

        string[] restored = await ReadAsync(Target, "fresh");
        Assert.Equal(["0/0", "0/1", "0/2", "0/3", "1/0"], restored.Select(one => one[..3]));
        Assert.Equal(original.Select(one => one[3..]), restored.Select(one => one[3..]));
        await using KafkaAdmin target = Target.CreateAdmin();
        var offsets = await target.Groups.ListOffsetsAsync("fresh");
        Assert.Equal((new(3, "a note"), new(1)), (offsets[new("fresh", 0)], offsets[new("fresh", 1)]));
        await Wait.UntilAsync(async () => await ConfigAsync("fresh", "message.timestamp.type") == "LogAppendTime"
            && await ConfigAsync("fresh", "retention.ms") == "-1");
    }

    [Fact]
    public async Task Restore_DamagedFile_StopsAndStaysClosedUntilTheSameCommandFinishes()
    {
        await Source.CreateTopicAsync("damage");
        for (int i = 0; i < 2; i++)
        {
            await WriteAsync("damage", 0, 10);
            await clusters.SaveAsync("damage");
        }

        string folder = clusters.FolderOf("damage");
        string file = Directory.GetFiles(folder, "*.batches", SearchOption.AllDirectories).Order().Last();
        byte[] bytes = await File.ReadAllBytesAsync(file);
        await File.WriteAllBytesAsync(file, [.. bytes[..7], (byte)(bytes[7] + 1), .. bytes[8..]]);
        string key = Portable.Slashes(Path.GetRelativePath(folder, file));

        ToolRun verified = await RunAsync(Source, "backup", "verify", folder);
        ToolRun stopped = await clusters.RestoreAsync("damage");

        Assert.True(verified.Code == 1 && verified.Output.Contains(key), verified.Output);
        Assert.True(stopped.Code == 1 && stopped.Error.Contains(key), stopped.Error);
        var closed = await Assert.ThrowsAsync<KafkaException>(() => Target.ProduceAsync("damage", null, "v"));
        Assert.Equal(ErrorCode.PolicyViolation, closed.Code);
        await File.WriteAllBytesAsync(file, bytes);
        Succeeded(await clusters.RestoreAsync("damage"));
        Assert.Equal(await ReadAsync(Source, "damage"), await ReadAsync(Target, "damage"));
        Assert.Equal(20, (await Target.ProduceAsync("damage", null, "v")).Offset);
    }

    [Fact]
    public async Task CreateAndRestore_ResponsesAreLostAndALeaderIsKilled_Continue()
    {
        await Source.CreateTopicAsync("kills", 3);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(i => WriteAsync("kills", i, 30, valueBytes: 100_000)));
        string[] original = await ReadAsync(Source, "kills");

        await KillDuringAsync(Source, "kills", () => clusters.SaveAsync("kills"), ApiKey.ListOffsets);
        await KillDuringAsync(Target, "kills", () => clusters.RestoreAsync("kills"), ApiKey.WriteTxnMarkers);

        Assert.Equal(original, await ReadAsync(Target, "kills"));
    }

    [Fact]
    public async Task Create_TopicTrimmedThenCreatedAgain_CountsTheLossAndKeepsTheOldTopic()
    {
        string folder = clusters.FolderOf("again");
        await using KafkaAdmin admin = Source.CreateAdmin();
        await Source.CreateTopicAsync("again");
        await WriteAsync("again", 0, 5);
        await clusters.SaveAsync("again");
        await WriteAsync("again", 0, 10);
        await admin.Logs.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new("again", 0)] = 8 });
        Assert.Contains("3 offsets before it can no longer be saved", (await clusters.SaveAsync("again")).Error);
        string[] old = await ReadAsync(Source, "again");
        await admin.Topics.DeleteAsync("again");
        await Source.CreateTopicAsync("again");
        await WriteAsync("again", 0, 30);
        await clusters.SaveAsync("again");
        await clusters.SaveAsync("again");

        string metrics = clusters.FolderOf("again.prom");
        ToolRun list = await RunAsync(Source, "backup", "list", folder, "--output", "json", "--metrics-file", metrics);
        JsonElement[] points = [.. list.Json.EnumerateArray()];
        long[] times = Array.ConvertAll(points, point => point.GetProperty("time").GetInt64());
        Assert.Equal([0, 3, 0, 0], points.Select(point => point.GetProperty("lost").GetInt64()));
        Assert.Equal(0, points[^1].GetProperty("bytes").GetInt64());
        Assert.Contains($"/again\"}} {times[^1] / 1000}", await File.ReadAllTextAsync(metrics));
        Succeeded(await RunAsync(Source, "backup", "prune", folder, "--before", $"{times[1]}", "--execute"));
        ToolRun late = await RunAsync(Target, "restore", folder, "--until", $"{times[^1] + 1}");
        Assert.Contains("the backup ends at", Succeeded(late).Error);
        ToolRun broken = await clusters.RestoreAsync("again", "--until", $"{times[1] + 1}");
        Assert.True(broken.Code == 1 && broken.Error.Contains("lost: topic again"), broken.Error);
        Succeeded(await clusters.RestoreAsync("again", "--until", $"{times[1]}"));
        Assert.Equal(old, await ReadAsync(Target, "again"));
        Assert.Contains("3 restore points", Succeeded(await RunAsync(Source, "backup", "verify", folder)).Output);
        ToolRun foreign = await RunAsync(Target, "backup", "create", folder, "--every", "1h");
        Assert.True(foreign.Code == 1 && foreign.Error.Contains(Source.ClusterId), foreign.Error);
    }

    [Fact]
    public async Task Create_TopicsOrTheVolumeDropOut_SaysSo()
    {
        (string folder, string metrics) = (clusters.FolderOf("less"), clusters.FolderOf("less.prom"));
        Assert.Equal(1, (await CreateAsync("less")).Code);
        Assert.Matches("timestamp_seconds.*} 0\n", await File.ReadAllTextAsync(metrics));
        await Source.CreateTopicAsync("less");
        await Source.CreateTopicAsync("__less");
        Assert.Contains("new backup in file://", Succeeded(await CreateAsync("less,__less")).Output);
        Assert.Contains("restored 2 topics", Succeeded(await clusters.RestoreAsync("less")).Output);

        ToolRun mistyped = await CreateAsync("less,_les");
        ToolRun restore = await clusters.RestoreAsync("less", "--topics", "less,_les", "--rename", "less=least");

        Assert.Equal((1, 1), (mistyped.Code, restore.Code));
        Assert.Matches("(?s)topic __less is in the previous.*'_les'", mistyped.Error);
        Assert.Contains("lost: pattern _les", restore.Error);
        Assert.Equal(1, (await RunAsync(Source, "backup", "list", folder, "--topics", "less,_les")).Code);
        Assert.Matches("missing_topics.*} 2\n", await File.ReadAllTextAsync(metrics));
        ToolRun list = await RunAsync(Source, "backup", "list", folder, "--topics", "_.*", "--output", "json");
        Assert.Equal("__less", Assert.Single(list.Json.EnumerateArray()).GetProperty("matching").GetString());
        ToolRun prune = await RunAsync(Source, "backup", "prune", folder, "--before", "2999-01-01Z");
        Assert.Contains("last restore point of topic __less", prune.Error);
        Assert.DoesNotContain("topic less", prune.Error);
        Directory.Delete(folder, recursive: true);
        ToolRun unmounted = await CreateAsync("less");
        Assert.True(unmounted.Code == 1 && unmounted.Error.Contains("mounted") && !Directory.Exists(folder));

        Task<ToolRun> CreateAsync(string topics) =>
            RunAsync(Source, "backup", "create", folder, "--topics", topics, "--metrics-file", metrics);
    }

    [Theory]
    [InlineData(ApiKey.ListOffsets)]
    [InlineData(ApiKey.DescribeConfigs)]
    public async Task Create_BrokerDoesNotKnowATopicYet_StillSavesIt(ApiKey api)
    {
        string topic = $"lagging{api}";
        await Source.CreateTopicAsync(topic);

        using (Source.Faults.Fail(api, ErrorCode.UnknownTopicOrPartition, times: 3))
        {
            Assert.Contains(": 1 topic,", (await clusters.SaveAsync(topic)).Output);
        }
    }

    [Fact]
    public async Task Create_GroupsHaveNoCoordinator_AddsNoPointWithoutThem()
    {
        await using KafkaTestCluster cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions { Nodes = 3 });
        await using KafkaAdmin admin = cluster.CreateAdmin();
        TestNode node = cluster.Nodes.First(one => one != cluster.Controller);
        await admin.Topics.CreateAsync(new NewTopic("__consumer_offsets") { Assignments = [[node.Id]] });
        await node.StopAsync();
        await Wait.UntilAsync(() => cluster.Nodes.Where(one => one != node).All(
            one => one.Node!.Image.Topics.TryGet("__consumer_offsets", out var topic)
                && topic.Partitions[0].Leader < 0));

        ToolRun run = await RunAsync(cluster, "backup", "create", clusters.FolderOf("offline"), "--timeout-ms", "1000");

        Assert.True(run.Code == 1 && run.Error.Contains("some groups cannot be read"), run.Error);
    }

    [Fact]
    public async Task Restore_GroupWithAMember_IsRefusedUntilTheLossIsAccepted()
    {
        await Source.CreateTopicAsync("busy", 2);
        await CommitAsync("busy", new(0), new(0));
        await clusters.SaveAsync("busy");
        await Target.CreateTopicAsync("elsewhere");
        await Target.ProduceAsync("elsewhere", null, "v");
        await using KafkaConsumer member =
            Target.CreateConsumer(new() { GroupId = "busy", OffsetReset = OffsetReset.Earliest });
        member.Subscribe(["elsewhere"]);
        (await member.PollAsync(Wait.Timeout)).Dispose();

        ToolRun refused = await clusters.RestoreAsync("busy");

        Assert.True(refused.Code == 1 && refused.Error.Contains("lost: group busy: it has members"), refused.Error);
        Assert.DoesNotContain("not finished", refused.Error);
        Assert.Contains("of 0 groups", Succeeded(await clusters.RestoreAsync("busy", "--accept-loss")).Output);
    }

    [Fact]
    public async Task Restore_Schemas_AreServedAndTheNextGetsANewId()
    {
        using HttpClient http = new();
        int first = await RegisterAsync(Source, "string");
        await clusters.SaveAsync("_schemas");
        using HttpResponseMessage before = await http.GetAsync(new Uri($"{Registry(Target)}/subjects"));

        Succeeded(await clusters.RestoreAsync("_schemas"));

        Assert.Contains("string", await http.GetStringAsync(new Uri($"{Registry(Target)}/schemas/ids/{first}")));
        Assert.Equal(first + 1, await RegisterAsync(Target, "long"));

        static string Registry(KafkaTestCluster cluster) => cluster.SchemaRegistryUrls.Split(',')[0];

        async Task<int> RegisterAsync(KafkaTestCluster cluster, string type)
        {
            using HttpResponseMessage response = await http.PostAsJsonAsync(
                $"{Registry(cluster)}/subjects/{type}/versions", new { schema = $"\"{type}\"" });
            return (await response.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetInt32();
        }
    }

    [Theory]
    [InlineData("backup create FOLDER --every 0s", 2, "--every must be")]
    [InlineData("backup create FOLDER --topics (", 2, "no regular expression")]
    [InlineData("backup create FOLDER --existing", 1, "mounted")]
    [InlineData("backup create FOLDER --max-stall 0s", 2, "--max-stall must be")]
    [InlineData("backup prune FOLDER", 2, "--before")]
    [InlineData("backup verify FOLDER", 1, "does not exist")]
    [InlineData("restore FOLDER --until soon", 2, "invalid time")]
    [InlineData("restore FOLDER --rename a=b --rename a=c", 2, "twice")]
    public async Task Command_WrongInput_NamesTheCause(string line, int code, string text)
    {
        ToolRun run = await RunAsync(
            Source, [.. line.Split(' ').Select(word => word.Replace("FOLDER", clusters.FolderOf("none")))]);

        Assert.True(run.Code == code && run.Error.Contains(text), $"{run.Code}: {run.Error}");
    }

    /// <summary>Kills a leader of the topic while a command waits for it, and starts it again afterwards.</summary>
    private static async Task KillDuringAsync(
        KafkaTestCluster cluster, string topic, Func<Task<ToolRun>> command, ApiKey api)
    {
        TestNode node = cluster.Nodes.First(one => one != cluster.Controller);
        int injected = cluster.Faults.InjectedCount;
        Task<ToolRun> run;
        using (cluster.Faults.DropResponse(api, int.MaxValue, node.Id))
        {
            run = command();
            await Wait.UntilAsync(() => run.IsCompleted
                || (cluster.Faults.InjectedCount > injected + 1 && node.Node!.Image.Topics.TryGet(topic, out _)));
            Assert.False(run.IsCompleted, run.IsCompleted ? (await run).Error : "");
            await node.KillAsync();
        }

        Succeeded(await run);
        await node.StartAsync();
    }

    private static async Task TransactAsync(
        KafkaProducer producer, string topic, string value, Func<CancellationToken, Task> end)
    {
        producer.BeginTransaction();
        for (int partition = 0; partition < 2; partition++)
        {
            await producer.SendAsync(
                new() { Topic = topic, Partition = partition, Value = Encoding.UTF8.GetBytes(value) });
        }

        await end(default);
    }

    private async Task WriteAsync(
        string topic, int partition, int count, CompressionCodec codec = CompressionCodec.None, long? timestamp = null,
        int valueBytes = 1)
    {
        await using KafkaProducer producer = Source.CreateProducer(new() { Compression = codec });
        await Task.WhenAll(Enumerable.Range(0, count).Select(i => producer.SendAsync(new ProducerRecord
        {
            Topic = topic,
            Partition = partition,
            TimestampMs = timestamp + (i * (long)TimeSpan.FromDays(25).TotalMilliseconds),
            Value = Encoding.UTF8.GetBytes($"{i}".PadRight(valueBytes, 'x')),
            Headers = [new("null", null), new("empty", Array.Empty<byte>())],
        }).AsTask()));
    }

    /// <summary>Commits the first two partitions for the group with the topic's name.</summary>
    private async Task CommitAsync(string topic, OffsetAndMetadata first, OffsetAndMetadata second)
    {
        await using KafkaAdmin admin = Source.CreateAdmin();
        Dictionary<TopicPartition, OffsetAndMetadata> offsets =
            new() { [new(topic, 0)] = first, [new(topic, 1)] = second };
        (await admin.Groups.AlterOffsetsAsync(topic, offsets)).ThrowIfAnyFailed();
    }

    private async Task<string?> ConfigAsync(string topic, string key, KafkaTestCluster? cluster = null)
    {
        await using KafkaAdmin admin = (cluster ?? Target).CreateAdmin();
        return (await admin.Configs.DescribeAsync(ConfigResource.Topic(topic))).Single(one => one.Name == key).Value;
    }
}
