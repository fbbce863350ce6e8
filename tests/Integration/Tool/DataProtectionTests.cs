using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Messages;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>Units, the warnings before data is lost, and dry runs that refuse what the real run refuses.</summary>
[Trait("Category", "Slow")]
public sealed class DataProtectionTests : IAsyncLifetime
{
    private const string OtherKeysOfACopy =
        ", retention.bytes: -1, cleanup.policy: delete, message.timestamp.type: CreateTime";

    private KafkaTestCluster _cluster = null!;

    public async ValueTask InitializeAsync() => _cluster = await KafkaTestCluster.StartAsync(new TestClusterOptions
    {
        Properties = new Dictionary<string, string>
        {
            ["log.retention.hours"] = "36",
            ["log.retention.check.interval.ms"] = "3600000",
        },
    });

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Configs_WithUnits_AreStoredAsNumbersAndShownInWords()
    {
        ToolRun created = await RunAsync("topics create t -c retention.ms=30d -c retention.bytes=10GB");

        Assert.StartsWith("created topic t: 1 partition, ", created.Output);
        Assert.Contains("retention.ms=2592000000 means 30 days", created.Error);
        Assert.Equal(
            ["retention.bytes 10000000000 10 GB", "retention.ms 2592000000 30 days"],
            (await RunAsync("configs describe topic t")).Rows.Select(row => $"{row[0]} {row[1]} {row[^1]}"));
        Assert.Contains("retention.ms=2592000000\n", (await RunAsync("topics describe t")).Output);
        Assert.Contains("retention.ms=2592000000 (30 days)", (await TypeAsync("topics describe t", "")).Output);
        Assert.Equal(2, (await RunAsync("topics alter t -c retention.ms=10GB")).Code);
    }

    [Theory]
    [InlineData("topics alter t -c retention.ms=1d", "from 30 days to 1 day. This deletes up to 3 records (about")]
    [InlineData("topics alter t --delete-config retention.ms", "to 1 day 12 hours. This deletes up to 2 records")]
    [InlineData("configs alter topic t -s retention.bytes=0", "per partition. This deletes up to 4 records")]
    [InlineData("configs alter topic t --append cleanup.policy=compact", "from delete to compact,delete. Compaction")]
    [InlineData("configs alter broker default -s log.cleanup.policy=compact", "In topic 't', cleanup.policy changes")]
    [InlineData("configs alter broker 1 -s log.retention.bytes=1B", "In topic 't', the retention falls from no limit")]
    public async Task Change_ThatDeletes_AsksOnATerminalAndWarnsAScript(string command, string expected)
    {
        await CreateWithAgesAsync(72, 48, 30, 0);

        Assert.Contains(expected, (await TypeAsync($"{command} --dry-run", "")).Error);
        ToolRun declined = await TypeAsync(command, "\n");
        Assert.Equal(1, declined.Code);
        Assert.Contains("Continue? [y/N]", declined.Error);

        ToolRun script = await RunAsync(command);
        Assert.Equal(0, script.Code);
        Assert.Contains(expected, script.Error); // so nothing was changed before
        Assert.DoesNotContain("Continue?", script.Error);
        Assert.Matches(@"\A(.* means .*\n)?.*: warning: Nothing to .*\n\z", (await RunAsync(command)).Error);
    }

    [Theory]
    [InlineData("retention.ms=60d", "", false)]
    [InlineData("retention.ms=20d", "", false)]
    [InlineData("retention.ms=1d", "y\n", true)]
    [InlineData("retention.ms=1d --yes", "", false)]
    public async Task Change_HarmlessOrAgreed_IsApplied(string change, string typed, bool asks)
    {
        await CreateWithAgesAsync(72);

        ToolRun run = await TypeAsync($"topics alter t -c {change}", typed);

        Assert.Equal((0, asks), (run.Code, run.Error.Contains("Continue?", StringComparison.Ordinal)));
        Assert.NotEqual("30 days", (await RunAsync("configs describe topic t")).Rows[0][^1]);
    }

    [Fact]
    public async Task Consume_FromATime_StartsThere()
    {
        await CreateWithAgesAsync(72, 48, 30, 0);

        Assert.Equal("23", (await RunAsync("consume t --offset @40h --until-end -f %o")).Output);
    }

    [Fact]
    public async Task Deletion_OnATerminal_CountsAndAsks()
    {
        await CreateWithAgesAsync(72, 48, 30, 0);
        foreach ((string command, string expected) in new[]
        {
            ("delete t", "This deletes the topic 't' and its 4 records."),
            ("delete-records t --all", "up to 4 records."),
            ("delete-records t --before-offset 1", "up to 1 record, and keeps 3"),
            ("delete-records t --before-time 2999-01-01Z", "in the future"),
        })
        {
            ToolRun declined = await TypeAsync($"topics {command}", "\n");
            Assert.True(declined.Code == 1 && declined.Error.Contains(expected), declined.Error);
        }

        ToolRun agreed = await TypeAsync("topics delete-records t --before-time 40h", "y\n");
        Assert.Matches("(?s)'40h' means .*1 d 16 h ago.*up to 2 records, and keeps 2", agreed.Error);
        Assert.Equal("t-0 starts at 2\n", agreed.Output);
        Assert.Equal("t-0 starts at 4\n", (await RunAsync("topics delete-records t --before-time 2999-01-01Z")).Output);
        Assert.Equal(0, (await TypeAsync("topics delete t", "")).Code);
    }

    [Theory]
    [InlineData("topics delete t")]
    [InlineData("topics delete-records t --all")]
    public async Task Deletion_OfATopicThatIsReplacedDuringTheQuestion_IsRefused(string line)
    {
        await CreateWithAgesAsync(0);
        using StringWriter error = new();
        await using LateYes yes = new(async () =>
        {
            await RunAsync("topics delete t");
            await CreateWithAgesAsync(0, 0);
        });

        int code = await Cli.Usage.RunAsync(
            Cli.Tool.CreateRoot(_ => null), [.. line.Split(' '), "-b", _cluster.BootstrapServers, "--timeout-ms", "1m"],
            new Cli.Output.ToolConfiguration { InputStream = yes, Output = error, Error = error, CanAsk = true });

        Assert.True(code == 1 && $"{error}".Contains("'t' was created anew"), $"{error}");
        Assert.Equal("01", (await RunAsync("consume t --from-beginning --until-end -f %o")).Output);
    }

    [Fact]
    public async Task Apply_WithAShorterRetention_AsksBeforeAnyChange()
    {
        await CreateWithAgesAsync(72, 48, 30, 0);
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "topics: [{name: first}, {name: t}]\nacls: []");

        ToolRun declined = await TypeAsync($"apply {file} --execute", "\n");
        ToolRun script = await RunAsync($"apply {file} --execute");
        await File.WriteAllTextAsync(file, "topics: [{name: first}, {name: t, configs: {retention.ms: 36h}}]");
        ToolRun stated = await RunAsync($"apply {file} --execute");

        File.Delete(file);
        Assert.Equal((1, 1, 2), (declined.Code, script.Code, stated.Rows.Length));
        Assert.Contains("add to its configs: retention.ms: 2592000000", script.Error);
        Assert.All([declined, script, stated], run => Assert.Contains("This deletes up to 2 records", run.Error));
        Assert.Contains("no authorizer", (await RunAsync("export")).Error);
    }

    [Theory]
    [InlineData("retention.ms: 36h, ")]
    [InlineData("retention.ms: 30d, cleanup.policy: compact, ")]
    [InlineData("")]
    public async Task Unattended_ChangeThatDeletesRecords_NeedsYesAndHoldsBackNothingElse(string configs)
    {
        await CreateWithAgesAsync(72, 48, 30, 0);
        string file = $"topics: [{{name: t, configs: {{{configs}segment.ms: 1d}}}}]\n"
            + "acls: [{principal: 'User:a', topic: t, operations: read}]";

        ToolRun refused = await ApplyUnattendedAsync(file);

        Assert.True(refused.Code == 1 && refused.Error.Contains("of topic 't': In topic 't'"), refused.Error);
        Assert.Contains("the ACLs cannot be read", refused.Error);
        await Wait.UntilAsync(async () => await ConfigsAsync() == "retention.ms=2592000000 segment.ms=86400000");
        Assert.Equal(0, (await ApplyUnattendedAsync(file.Split('\n')[0], " --yes")).Code);
    }

    [Fact]
    public async Task Unattended_RestoredTopic_KeepsItsRecordsEvenWithYesUntilTheOperatorEndsThat()
    {
        const string Stated = "topics: [{name: t, configs: {retention.ms: 30d, segment.ms: 1d}}]";
        DirectoryInfo store = Directory.CreateTempSubdirectory();
        await CreateWithAgesAsync(1000);
        await RunAsync($"backup create {store.FullName}");
        await RunAsync("topics delete t --yes");
        ToolRun restored = await RunAsync($"restore {store.FullName} --execute");
        store.Delete(recursive: true);
        Assert.True(restored.Code == 0, restored.Error);

        foreach (string file in (string[])["topics: [{name: t}]", Stated])
        {
            ToolRun run = await ApplyUnattendedAsync(file, " --yes");
            Assert.True(run.Code == 0 && run.Error.Contains("To end that: kraftsharp topics alter t"), run.Error);
            Assert.Contains("retention.ms=-1", await ConfigsAsync());
        }

        Assert.Contains("kraftsharp.lifted.retention.ms=2592000000", await ConfigsAsync());
        Assert.DoesNotContain("lifted", (await RunAsync("export")).Output);
        string advice = (await ApplyUnattendedAsync(Stated)).Error.Split("To end that: kraftsharp ")[1];
        await RunAsync(advice.Split('\n')[0].Trim());
        await Wait.UntilAsync(async () => await ConfigsAsync() == "retention.ms=2592000000 segment.ms=86400000");
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData(OtherKeysOfACopy, 72)]
    public async Task Unattended_KeysOfACopyWithoutANote_KeepRecordsAndFailUntilTheTopicHasConsent(string keys, int age)
    {
        await CreateWithAgesAsync(age);
        await ApplyUnattendedAsync($"topics: [{{name: t, configs: {{retention.ms: -1{OtherKeysOfACopy}}}}}]");
        string topic = $"name: t, configs: {{retention.ms: 1d{keys}}}";

        ToolRun held = await ApplyUnattendedAsync($"topics: [{{{topic}}}]", " --yes");

        Assert.True(held.Code == 1 && held.Error.Contains("may protect restored or mirrored records"), held.Error);
        Assert.Contains("retention.ms=-1", await ConfigsAsync());
        Assert.Equal(0, (await ApplyUnattendedAsync($"topics: [{{{topic}, allow-destructive: true}}]")).Code);
        Assert.Contains("retention.ms=86400000", await ConfigsAsync());
    }

    [Theory]
    [InlineData("")]
    [InlineData(OtherKeysOfACopy)]
    public async Task Unattended_EmptyTopicWithTheKeysOfACopy_GetsItsRetention(string keys)
    {
        await ApplyUnattendedAsync($"topics: [{{name: t, configs: {{retention.ms: -1{OtherKeysOfACopy}}}}}]");

        ToolRun run = await ApplyUnattendedAsync($"topics: [{{name: t, configs: {{retention.ms: 1d{keys}}}}}]");

        Assert.True(run.Code == 0, run.Error);
        Assert.Contains("retention.ms=86400000", await ConfigsAsync());
    }

    [Theory]
    [InlineData(-2, false, 0)]
    [InlineData(-2, true, 1)]
    [InlineData(2, false, 1)]
    public async Task Unattended_CompactionOfATopicThatAClientHasWritten_NeedsNoConsentIfTheFileWasFirst(
        int fileHours, bool hasSettings, int code)
    {
        await RunAsync($"topics create t{(hasSettings ? " -c segment.ms=1d" : "")}");
        await _cluster.ProduceAsync("t", "key", "value");

        ToolRun run = await ApplyUnattendedAsync(
            "topics: [{name: t, configs: {cleanup.policy: compact}}]",
            $" --written-at {DateTimeOffset.UtcNow.AddHours(fileHours):s}Z");

        Assert.True(run.Code == code, run.Error);
        Assert.Equal(code == 0, (await ConfigsAsync()).Contains("cleanup.policy=compact"));
    }

    [Theory]
    [InlineData(1L << 62, 1)]
    [InlineData((1L << 62) + uint.MaxValue, 1)]
    [InlineData(long.MaxValue, 0)]
    public async Task Unattended_TopicOfAnUnfinishedRestoreWithNewOffsets_IsSkippedEvenWithYes(long ms, int code)
    {
        await RunAsync($"topics create t -c retention.ms={ms}");

        ToolRun run = await ApplyUnattendedAsync("topics: [{name: t, configs: {retention.ms: 1d}}]", " --yes");

        Assert.True(run.Code == code, run.Error);
        Assert.Equal(code == 1, run.Error.Contains("a restore has not finished it"));
        await Wait.UntilAsync(async () => await ConfigsAsync() == $"retention.ms={(code == 1 ? ms : 86_400_000)}");
    }

    [Theory]
    [InlineData("")]
    [InlineData(" --yes")]
    public async Task Unattended_TopicOfAnUnfinishedRestoreWithItsOffsets_IsSkippedUntilTheRestoreEnds(string options)
    {
        const string Shorter = "topics: [{name: t, configs: {retention.ms: 1d}}, {name: other}]";
        await BeginRestoreAsync();

        ToolRun during = await ApplyUnattendedAsync(Shorter, options);

        Assert.True(during.Code == 1 && during.Error.Contains("'t': a restore has not finished it"), during.Error);
        Assert.StartsWith("create\ttopic\tother", Assert.Single(during.Output.Trim().Split('\n')));
        Assert.DoesNotContain("the file does not name", during.Error);

        foreach (string line in (string[])["apply -", "topics alter t -c retention.ms=1d --dry-run"])
        {
            ToolRun warned = await ToolCluster.RunLineAsync(line, _cluster.BootstrapServers, Shorter);
            Assert.Contains("A restore still writes topic 't'", warned.Error);
        }

        await RestoreAsync(RestoreRequests.Finish("slow", []));
        ToolRun after = await ApplyUnattendedAsync(Shorter, options);

        Assert.True(after.Code == 0, after.Error);
        Assert.Equal("retention.ms=86400000", await ConfigsAsync());
    }

    [Fact]
    public async Task Unattended_RestoreBeginsAfterTheClusterWasRead_LeavesItsTopicAlone()
    {
        // The warning about the partitions of the first topic comes after the read.
        await RunAsync("topics create wide --partitions 2");
        await using MemoryStream file = new(
            "topics: [{name: wide, partitions: 1}, {name: t, configs: {retention.ms: 1d}}]"u8.ToArray());
        await using FirstWrite error = new(BeginRestoreAsync);

        int code = await Cli.Usage.RunAsync(
            Cli.Tool.CreateRoot(_ => null),
            ["apply", "-", "--unattended", "--execute", "-b", _cluster.BootstrapServers, "--timeout-ms", "1m"],
            new Cli.Output.ToolConfiguration { InputStream = file, Output = TextWriter.Null, Error = error });

        Assert.True(code == 1 && $"{error}".Contains("TOPIC_ALREADY_EXISTS"), $"{error}");
        Assert.Equal("", await ConfigsAsync());
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData(", min.compaction.lag.ms: 1d", 1)]
    [InlineData(", min.compaction.lag.ms: 7d, delete.retention.ms: 1s", 1)]
    [InlineData(", min.compaction.lag.ms: 8d", 0)]
    public async Task Unattended_EarlierCompaction_NeedsYesOnceTheTopicHasRecords(string configs, int code)
    {
        const string First = "topics: [{name: t, configs: {cleanup.policy: compact, min.compaction.lag.ms: 7d}}]";
        string second = $"topics: [{{name: t, configs: {{cleanup.policy: compact{configs}}}}}]";
        foreach (string file in (string[])[First, second, First])
        {
            Assert.Equal(0, (await ApplyUnattendedAsync(file)).Code);
        }

        await _cluster.ProduceAsync("t", "key", "value");

        Assert.Equal(code, (await ApplyUnattendedAsync(second)).Code);
    }

    [Fact]
    public async Task Unattended_EndlessRetentionFromAnEarlierFile_IsNoProtection()
    {
        await CreateWithAgesAsync(72);
        Assert.Equal(0, (await ApplyUnattendedAsync("topics: [{name: t, configs: {retention.ms: -1}}]")).Code);

        Assert.Equal(1, (await ApplyUnattendedAsync("topics: [{name: t}]")).Code);
        Assert.Equal(0, (await ApplyUnattendedAsync("topics: [{name: t}]", " --yes")).Code);
        Assert.Equal("", await ConfigsAsync());
    }

    [Fact]
    public async Task Apply_FolderOrInput_IsReadAsOneFile()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory();
        folder.CreateSubdirectory("more");
        foreach (string file in (string[])["a.yaml", "b.yml", "more/c.json", "d.txt", ".e.yaml"])
        {
            await File.WriteAllTextAsync(
                Path.Combine(folder.FullName, file), $"topics: [{{name: {Path.GetFileNameWithoutExtension(file)}}}]");
        }

        ToolRun flat = await RunAsync($"apply {folder.FullName} --execute");
        ToolRun deep = await RunAsync($"apply -R -f {folder.FullName} --execute");
        ToolRun twice = await ToolCluster.RunLineAsync(
            $"apply -f {folder.FullName} -f -", _cluster.BootstrapServers, "topics: [{name: b}]");

        folder.Delete(recursive: true);
        Assert.Equal(["a", "b", "c"], [.. flat.Rows.Select(row => row[2]), Assert.Single(deep.Rows)[2]]);
        Assert.Contains("more; -R reads it too", flat.Error);
        Assert.Contains("standard input, line 1: topic 'b' is also in", twice.Error);
    }

    [Fact]
    public async Task GroupDeletion_OnATerminal_Asks()
    {
        await CreateWithAgesAsync();
        await RunAsync("groups reset-offsets g t --to-earliest --execute");

        ToolRun declined = await TypeAsync("groups delete g", "\n");

        Assert.Contains("This deletes the group 'g' and its offsets for 1 partition.\nContinue?", declined.Error);
        Assert.Equal(new ToolRun(0, "deleted group g\n", ""), await RunAsync("groups delete g"));
    }

    [Fact]
    public async Task Change_OfNothing_PrintsNoLineOfSuccess()
    {
        const string Reset = "configs alter topic t --delete segment.ms";
        await CreateWithAgesAsync();

        Assert.Equal("", (await RunAsync(Reset)).Output);
        Assert.False((await RunAsync($"{Reset} --output json")).Json[0].GetProperty("changed").GetBoolean());
        Assert.Equal("", (await TypeAsync(Reset, "")).Output);
    }

    [Fact]
    public async Task Alter_WithTooFewPartitions_LeavesTheConfigs()
    {
        await CreateWithAgesAsync();

        Assert.Equal(1, (await RunAsync("topics alter t -p 1 -c retention.ms=60d")).Code);
        Assert.Equal("30 days", (await RunAsync("configs describe topic t")).Rows[0][^1]);
    }

    [Theory]
    [InlineData("topics delete _schemas")]
    [InlineData("topics delete-records _schemas --all", "compact,delete")]
    [InlineData("topics alter _schemas -c cleanup.policy=delete")]
    public async Task SchemasTopic_IsInternalAndGuarded(string command, string policy = "compact")
    {
        await RunAsync($"topics create _schemas -c cleanup.policy={policy}");
        await _cluster.ProduceAsync("_schemas", "key", "value");

        ToolRun declined = await TypeAsync(command, "no\n");

        Assert.Equal(1, declined.Code);
        Assert.Contains("All schemas are lost", declined.Error);
        Assert.Empty((await RunAsync("topics list")).Rows);
        Assert.True(
            (await RunAsync("topics list --internal --output json")).Json[0].GetProperty("internal").GetBoolean());
        Assert.Equal(1, (await RunAsync(command)).Code);
        Assert.Contains("All schemas are lost", (await RunAsync($"{command} --yes")).Error);
    }

    [Fact]
    public async Task OffsetsTopic_GrowsOnlyWithConsent()
    {
        await RunAsync("topics create __consumer_offsets -p 1 -r 1");

        Assert.Equal(1, (await RunAsync("topics alter __consumer_offsets -p 2")).Code);
        Assert.Equal(0, (await RunAsync("topics alter __consumer_offsets -p 2 --yes")).Code);
    }

    [Theory]
    [InlineData("groups reset-offsets busy t --to-earliest", " --execute")]
    [InlineData("dead-letters replay t --progress-group busy", "")]
    public async Task DryRun_GroupWithAMember_FailsLikeTheRealRun(string command, string execute)
    {
        await CreateWithAgesAsync(0);
        await using KafkaConsumer member =
            _cluster.CreateConsumer(new ConsumerOptions { GroupId = "busy", OffsetReset = OffsetReset.Earliest });
        member.Subscribe("t");
        await member.ReadAsync().FirstAsync();

        ToolRun dry = await RunAsync($"{command} --dry-run");

        Assert.Contains("while it has members", dry.Error);
        Assert.Equal((1, 1), (dry.Code, (await RunAsync(command + execute)).Code));
        Assert.Equal("1", Assert.Single((await RunAsync("groups list")).Rows)[5]);
    }

    [Theory]
    [InlineData("t", "9", "no such broker is registered")]
    [InlineData("t", "1,1", "more than once")]
    [InlineData("t", "", "an empty replica list")]
    [InlineData("t ", "1", "topic 't '")]
    public async Task DryRun_WrongPlan_FailsLikeTheRealRun(string topic, string replicas, string expected)
    {
        await CreateWithAgesAsync();
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(
            file, $$"""{"partitions": [{"topic": "{{topic}}", "partition": 0, "replicas": [{{replicas}}]}]}""");

        ToolRun[] runs = await Task.WhenAll(
            RunAsync($"partitions reassign --plan {file} --dry-run"),
            RunAsync($"partitions reassign --plan {file} --execute"));

        File.Delete(file);
        Assert.All(runs, run => Assert.Equal((1, true), (run.Code, run.Error.Contains(expected))));
    }

    private async Task CreateWithAgesAsync(params int[] hours)
    {
        await RunAsync("topics create t -c retention.ms=30d");
        ToolRun sent = await ToolCluster.RunLineAsync(
            "produce t -f json --timestamps keep", _cluster.BootstrapServers, string.Concat(
            hours.Select(age => DateTimeOffset.UtcNow.AddHours(-age).ToUnixTimeMilliseconds())
                .Select(time => $$"""{"key": "k", "value": "v", "timestamp": {{time}}}""" + "\n")));
        Assert.Equal(0, sent.Code);
    }

    private Task BeginRestoreAsync() => RestoreAsync(RestoreRequests.Begin(
        "slow", new() { Topics = [new() { Name = "t", NumPartitions = 1, ReplicationFactor = 1 }] }));

    private async Task RestoreAsync(WriteTxnMarkersRequest step)
    {
        await using KafkaAdmin admin = _cluster.CreateAdmin();
        await admin.Calls.AnyAsync<WriteTxnMarkersResponse, bool>(
            step, response => Outcome.Of(RestoreRequests.ResultOf(response)!.ErrorCode, null, true), default);
    }

    private async Task<string> ConfigsAsync() =>
        string.Join(' ', (await RunAsync("configs describe topic t")).Rows.Select(row => $"{row[0]}={row[1]}"));

    private Task<ToolRun> ApplyUnattendedAsync(string file, string options = "") => ToolCluster.RunLineAsync(
        $"apply - --unattended --execute --timeout-ms 1m{options}", _cluster.BootstrapServers, file);

    private Task<ToolRun> RunAsync(string line) =>
        ToolCluster.RunLineAsync($"{line} --timeout-ms 1m", _cluster.BootstrapServers);

    private Task<ToolRun> TypeAsync(string line, string typed) =>
        ToolCluster.RunLineAsync($"{line} --timeout-ms 1m", _cluster.BootstrapServers, typed, onTerminal: true);

    private sealed class FirstWrite(Func<Task> before) : StringWriter
    {
        private Task? _done;

        public override void Write(string? value)
        {
            (_done ??= before()).GetAwaiter().GetResult();
            base.Write(value);
        }
    }

    private sealed class LateYes(Func<Task> meanwhile) : MemoryStream("y\n"u8.ToArray())
    {
        public override int Read(byte[] buffer, int offset, int count)
        {
            meanwhile().GetAwaiter().GetResult();
            return base.Read(buffer, offset, count);
        }
    }
}
