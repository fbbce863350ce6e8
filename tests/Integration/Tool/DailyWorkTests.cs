using System.Text.Json;
using KRaftSharp.Protocol;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>The lists with their figures, and the messages for common slips.</summary>
[Collection(ToolGroup.Name)]
[Trait("Category", "Slow")]
public sealed class DailyWorkTests(ToolCluster cluster)
{
    [Fact]
    public async Task Lists_ShowRecordsSizeMembersAndLag()
    {
        await cluster.CreateTopicAsync("counted", 2, "a:1", "b:2", "c:3", "d:4");
        await RunAsync("topics delete-records counted:0 --before-offset 1");
        await RunAsync("groups reset-offsets counter counted --to-offset 2 --execute");

        JsonElement topic = await FindAsync("topic", "counted");
        Assert.Equal(3, topic.GetProperty("records").GetInt32());
        Assert.InRange(topic.GetProperty("size").GetInt32(), 61, 400);
        JsonElement group = await FindAsync("group", "counter");
        Assert.Equal((0, 2), (group.GetProperty("members").GetInt32(), group.GetProperty("lag").GetInt32()));

        async Task<JsonElement> FindAsync(string kind, string name) =>
            (await RunAsync($"{kind}s list --output json --timeout-ms 1m")).Json.EnumerateArray().Single(
                one => one.GetProperty(kind).GetString() == name);
    }

    [Fact]
    public async Task Groups_ClusterWithAnAdminEndpoint_ShowProgressAndAges()
    {
        await using KafkaTestCluster own = await KafkaTestCluster.StartAsync(new TestClusterOptions
        {
            Properties = new Dictionary<string, string>
            {
                ["kraftsharp.admin.listeners"] = $"http://127.0.0.1:{TestServer.FreePort()}",
            },
        });
        long dayAgo = DateTimeOffset.UtcNow.AddDays(-1).ToUnixTimeMilliseconds();
        await InOwnAsync("produce aged -f json", $$"""{"value": 1, "timestamp": {{dayAgo}}}""");
        await InOwnAsync("groups reset-offsets a/b aged --to-earliest --execute");

        await Wait.UntilAsync(async () => (await InOwnAsync("groups describe a/b")).Output.Contains("unread 1 d 0 h"));
        JsonElement listed = (await InOwnAsync("groups list --output json")).Json[0];

        Assert.Equal(JsonValueKind.String, listed.GetProperty("progress").ValueKind);
        Assert.InRange(listed.GetProperty("lastCommit").GetInt64(), dayAgo + 80_000_000, long.MaxValue);

        Assert.Contains("existing keys can map", (await InOwnAsync("topics alter aged -p 2")).Error);
        await InOwnAsync("groups reset-offsets a/b aged:0 --to-latest --execute");
        await InOwnAsync("produce aged -p 1", "unread");
        await Wait.UntilAsync(async () =>
            (await InOwnAsync("groups describe a/b")).Output.Contains("lag 0, progress Unknown: no commit in 1 "));
        Assert.Contains("leaves out 1 record in 1 partition", (await InOwnAsync("groups describe a/b")).Error);
        Assert.Matches(@"Empty\S* +0 +(\e\[[\d;]+m *)?1\b", await OnTerminalAsync("groups list"));
        Assert.Matches(@"lag 1\b", await OnTerminalAsync("groups describe a/b"));

        async Task<string> OnTerminalAsync(string line) =>
            (await ToolCluster.RunLineAsync($"{line} --timeout-ms 1m", own.BootstrapServers, "", true)).Output;

        Task<ToolRun> InOwnAsync(string line, string input = "") =>
            ToolCluster.RunLineAsync($"{line} --timeout-ms 1m", own.BootstrapServers, input);
    }

    [Theory]
    [InlineData("")]
    [InlineData(" -g of-both")]
    public async Task Consume_SeveralTopics_ReadsAll(string group)
    {
        (string one, string other) = ($"one{group.Length}", $"other{group.Length}");
        await cluster.CreateTopicAsync(one, 1, "a:1");
        await cluster.CreateTopicAsync(other, 1, "b:2");

        ToolRun run = await RunAsync($"consume {one} {other} --from-beginning -e{group}");

        Assert.Equal(["1", "2"], run.Rows.Select(row => row[0]).Order());
    }

    [Theory]
    [InlineData("old-deleted", "retention.ms=1d", 1)]
    [InlineData("old-kept", "retention.ms=-1", 0)]
    [InlineData("old-compacted", "cleanup.policy=compact", 0)]
    [InlineData("old-stamped", "message.timestamp.type=LogAppendTime", 0)]
    public async Task Produce_TimestampsInSeconds_AreRefusedIfTheyExpire(string topic, string config, int code)
    {
        const string Line = """{"key": "k", "value": 1, "timestamp": 1790000000}""";
        await RunAsync($"topics create {topic} -c {config}");

        ToolRun run = await RunAsync($"produce {topic} -q -f json --timeout-ms 1m", $"{Line}\n{Line}");

        Assert.Equal((code, code), (run.Code, run.Error.Split("1970-01-21").Length - 1));
    }

    [Fact]
    public async Task Since_InEachCommand_FindsTheSameRecord()
    {
        await RunAsync("topics create since-when -c retention.ms=-1");
        await RunAsync("produce since-when -f json", "{\"value\": 1, \"timestamp\": 5}\n{\"value\": 2}");

        Assert.Equal("2\n", (await RunAsync("consume since-when --since yesterday -e")).Output);
        Assert.Contains("1", (await RunAsync("partitions offsets since-when --since yesterday")).Rows[0]);
        ToolRun byAge = await RunAsync("groups reset-offsets late since-when --by-duration 1d");
        Assert.Contains("'1d' means ", byAge.Error);
        Assert.Equal(byAge.Rows, (await RunAsync("groups reset-offsets late since-when --since yesterday")).Rows);
        Assert.Equal("since-when", Assert.Single((await RunAsync("topics list WHEN si*e")).Rows)[0]);
    }

    [Fact]
    public async Task Unregister_RunningBroker_AsksOnATerminal()
    {
        ToolRun run = await ToolCluster.RunLineAsync(
            "cluster unregister 2 --timeout-ms 1m", cluster.Bootstrap, "n\n", onTerminal: true);

        Assert.Matches("(?s)Broker 2 is running.*nothing was changed", run.Error);
    }

    [Theory]
    [InlineData(1, "Controller 1 is a voter. Remove it from the voters")]
    [InlineData(9, "CONTROLLER_ID_NOT_REGISTERED")]
    public async Task Unregister_VoterOrUnknownController_IsRejected(int id, string expected)
    {
        ToolRun run = await ToolCluster.RunLineAsync(
            $"cluster unregister {id} --controller --yes --timeout-ms 1m", cluster.Bootstrap);

        Assert.Equal(1, run.Code);
        Assert.Matches(expected, run.Error);
    }

    [Fact]
    public async Task Events_WithAResult_SayHowFarBackTheyReach()
    {
        await cluster.CreateTopicAsync("remembered");

        Assert.Contains("events: node ", (await RunAsync("events --topic remembered")).Error);
    }

    [Fact]
    public async Task Restore_DeletedTopic_GivesACommandThatRestoresIt()
    {
        await using KafkaTestCluster own = await KafkaTestCluster.StartAsync();
        string folder = Directory.CreateTempSubdirectory().FullName, backup = $"backup create {folder}";
        foreach (string line in (string[])["produce gone", "produce kept", backup, "topics delete gone", backup])
        {
            await ToolCluster.RunLineAsync(line, own.BootstrapServers, "tea");
        }

        ToolRun run = await ToolCluster.RunLineAsync($"restore {folder} --topics gone --execute", own.BootstrapServers);
        run = await ToolCluster.RunLineAsync(run.Error.Split("hint: kraftsharp ")[1].Trim().Replace("'", ""), "");

        Directory.Delete(folder, recursive: true);
        Assert.Contains("restored 1 topic", run.Error + run.Output);
    }

    [Fact]
    public async Task MistypedTopic_IsNamedWithTheRightOne()
    {
        await cluster.CreateTopicAsync("greetings");

        Assert.Contains(
            "topic 'greetngs' does not exist (UNKNOWN_TOPIC_OR_PARTITION)\n  hint: did you mean 'greetings'?",
            (await RunAsync("topics delete greetngs")).Error);
        Assert.Contains(
            "hint: did you mean 'greetings'? If not, add --create-topic",
            (await RunAsync("produce greetngs", "hi\n")).Error);
        Assert.Contains(
            "created topic greetngs\n1 record (2 B) in ",
            (await RunAsync("produce greetngs --create-topic", "hi\n")).Error);
        Assert.DoesNotContain("created", (await RunAsync("produce greetngs", "hi\n")).Error);
    }

    [Theory]
    [InlineData("string", "", 2, "61=62")]
    [InlineData("hex", "", 2, "a=b")]
    [InlineData("msgpack", "", 2, "61=>")]
    [InlineData("string", " --allow-missing-key", 0, "61=62 = =63")]
    public async Task Produce_LineWithoutTheSeparator_StopsWithItsNumber(
        string format, string option, int code, string expected)
    {
        string topic = $"keyed-{format}{option.Length}";
        await cluster.CreateTopicAsync(topic, 1);

        ToolRun run = await RunAsync($"produce {topic} -k \\t -f {format}{option}", "61\t62\n\n63\n");

        Assert.Equal(code, run.Code);
        Assert.Equal(code != 0, run.Error.Contains(@"line 3: no key separator '\t' in '63'", StringComparison.Ordinal));
        Assert.Equal(
            expected,
            string.Join(' ', (await RunAsync($@"consume {topic} --from-beginning -e -f %k=%s\n")).Rows.Select(
                row => row[0])));
    }

    [Theory]
    [InlineData("{\"value\":1}\n{\"value\":x}", "line 2: ", "(byte 10)\n")]
    [InlineData("[{\"value\":1}]", "line 1: ", "jq -c '.[]'")]
    [InlineData("{\n\"value\":1\n}", "line 1: ", "jq -c . ")]
    public async Task Produce_WrongJson_NamesOneLineAndAWayOut(string input, string line, string expected)
    {
        string error = (await RunAsync("produce wrong-json -f json", input)).Error;

        Assert.Contains(line, error);
        Assert.Contains(expected, error);
        Assert.DoesNotContain("LineNumber", error);
    }

    [Theory]
    [InlineData("-b localhost", "", "hint: write each broker as HOST:PORT")]
    [InlineData("--command-config FILE", "security.protocol=\"SSL\"", "hint: remove the quotes")]
    [InlineData("--command-config FILE", "request.timeout.ms='5'", "hint: remove the quotes")]
    public async Task WrongAddressOrQuotedValue_GetsAHint(string options, string properties, string expected)
    {
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, properties);

        ToolRun run = await RunAsync($"topics list {options.Replace("FILE", file)}");

        File.Delete(file);
        Assert.Equal(2, run.Code);
        Assert.Contains(expected, run.Error);
    }

    [Fact]
    public async Task Produce_RetriedUntilTheTimeout_NamesTheLastCause()
    {
        await using KafkaTestCluster own = await KafkaTestCluster.StartAsync();
        await own.CreateTopicAsync("thin");
        own.Faults.Fail(ApiKey.Produce, ErrorCode.NotEnoughReplicas, int.MaxValue);

        ToolRun run = await ToolCluster.RunLineAsync("produce thin --timeout-ms 5s", own.BootstrapServers, "x");

        Assert.Equal(1, run.Code);
        Assert.Single(run.Error.Split('\n'), line => line.Contains("(REQUEST_TIMED_OUT)"));
        Assert.Contains("NOT_ENOUGH_REPLICAS", run.Error);
        Assert.Contains("which replicas are out of sync", run.Error);
    }

    private Task<ToolRun> RunAsync(string line, string input = "") =>
        ToolCluster.RunLineAsync(line, cluster.Bootstrap, input);
}
