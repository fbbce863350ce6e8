namespace KRaftSharp.Tests.Integration.Tool;

// Of six partitions, Java puts the key alice into 3, and librdkafka into 5.
[Collection(ToolGroup.Name)]
[Trait("Category", "Slow")]
public sealed class ImportTests(ToolCluster cluster) : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("narrow", "retention.ms=-1", "'value':1,'partition':5", "--partitions 6")]
    [InlineData("compact", "cleanup.policy=compact", "'value':1", "line 2: the record has no key")]
    [InlineData("small", "max.message.bytes=500", "'value':1,'headers':{'h':'LONG'}", "line 2: the record takes")]
    [InlineData("past", "message.timestamp.before.max.ms=60000", "'value':1,'ts':5", "before.max.ms")]
    [InlineData("future", "message.timestamp.after.max.ms=60000", "'value':1,'ts':99999999999999", "after.max.ms")]
    public async Task Produce_FileThatTheTopicWouldReject_SendsNothing(
        string name, string config, string fields, string expected)
    {
        await RunAsync($"topics create import-{name} -p 2 -c {config}");
        await WriteAsync("{'key':'a','value':1,'partition':0}\n{" + fields + "}");

        ToolRun sent = await RunAsync($"produce import-{name} -f json --file {_file}");

        Assert.Equal(1, sent.Code);
        Assert.Contains(expected, sent.Error);
        Assert.Empty(await ReadAsync($"import-{name}", "%o"));
    }

    [Fact]
    public async Task Produce_WholeFileThatFitsOnlyCompressed_IsOneRecord()
    {
        await RunAsync("topics create import-whole -c max.message.bytes=500");
        await WriteAsync("{\r\n  'a': 'LONG'\r\n}\n");

        await RunAsync($"produce import-whole --whole --key k -z gzip --file {_file}");

        Assert.Equal("k" + await File.ReadAllTextAsync(_file), await ReadAsync("import-whole", "%k%s"));
    }

    [Theory]
    [InlineData("efbbbfc3a90a", "string", "efbbbfc3a90a")]
    [InlineData("fffee9000a00", "string", "fffee9000a00")]
    [InlineData("fffe00d84100", "string", "fffe00d84100")]
    [InlineData("fffe320061000a00", "hex", "2a")]
    public async Task Produce_WholeFileWithAByteOrderMark_IsUnchangedUnlessItIsParsed(
        string saved, string format, string sent)
    {
        await RunAsync($"topics create import-{saved}");
        await File.WriteAllBytesAsync(_file, Convert.FromHexString(saved));

        await RunAsync($"produce import-{saved} --whole -f {format} --file {_file}");

        Assert.Equal(sent, await ReadAsync($"import-{saved}", "%x"), ignoreCase: true);
    }

    [Fact]
    public async Task ForKey_KeyThatIsNotWritten_NamesThePartitionOfEachHash()
    {
        await RunAsync("topics create import-hashes -p 6");

        ToolRun run = await RunAsync("partitions for-key import-hashes alice");

        Assert.Equal(["murmur2 3", "crc32 5"], run.Rows.Select(row => $"{row[0]} {row[1]}"));
    }

    [Theory]
    [InlineData(5, "", "5", false)]
    [InlineData(3, "", "3", false)]
    [InlineData(1, "", "1", true)]
    [InlineData(8, " --partitioner murmur2", "3", false)]
    [InlineData(9, " --partitioner crc32", "5", false)]
    public async Task Produce_Copy_KeepsItsPartitionOrIsPlacedByKey(int from, string option, string to, bool warns)
    {
        await RunAsync($"topics create import-{from} -p 6");

        ToolRun sent = await RunAsync(
            $"produce import-{from} -f json{option}", $$"""{"key":"alice","value":1,"partition":{{from}}}""");

        Assert.Equal(to, await ReadAsync($"import-{from}", "%p"));
        Assert.Equal(warns, sent.Error.Contains("do not fit their keys"));
    }

    [Fact]
    public async Task Produce_Tombstone_ReachesEachPartitionOfTheKeyAndNoOther()
    {
        await RunAsync("topics create import-keys -p 6");
        await RunAsync("produce import-keys --key alice --partitioner crc32", "a");
        await RunAsync("produce import-keys --key alice -p 0", "b");
        await RunAsync("produce import-keys --key bob -p 3", "c");

        Assert.Equal(0, (await RunAsync("produce import-keys --key alice --tombstone")).Code);
        Assert.Equal(1, (await RunAsync("produce import-keys --key alic --tombstone")).Code);

        ToolRun shown = await cluster.OnTerminalAsync(80, "consume", "import-keys", "-o", "0", "-e", "-f", "%p%s ");
        Assert.Equal(["0b", "0null", "3c", "5a", "5null"], shown.Output.Trim().Split(' ').Order());
        Assert.DoesNotContain("null", await ReadAsync("import-keys", "%s"));
    }

    [Theory]
    [InlineData("topics list")]
    [InlineData("produce import-config -q")]
    [InlineData("consume import-config -o 0 -e")]
    public async Task CommandConfig_KeysOfOtherClients_OnlyATypoGetsAWarning(string command)
    {
        await RunAsync("topics create import-config");
        await WriteAsync("acks=all\nsession.timeout.ms=45000\nretries=3\ncompression.codec=gzip\nclient.rack=a\n"
            + "basic.auth.credentials.source=USER_INFO\nlingr.ms=1");

        ToolRun run = await RunAsync($"{command} --command-config {_file}");

        Assert.Contains("lingr.ms", Assert.Single(run.Error.Trim().Split('\n')));
    }

    [Theory]
    [InlineData("consume a --until 1h", 2, "kraftsharp search")]
    [InlineData("topics alter a --replication-factor 3", 2, "partitions reassign")]
    [InlineData("topics alter a -c retention.ms=1 segment.ms=1", 2, "--config before each setting")]
    [InlineData("topics rename a b", 2, "kraftsharp produce NEW")]
    [InlineData("topics count a", 2, "| wc -l")]
    [InlineData("topics purge a", 2, "delete-records TOPIC --all")]
    [InlineData("search a b text", 2, "unknown argument 'text'; give several topics with commas")]
    [InlineData("groups list --topic a", 2, "clients --topic")]
    [InlineData("topics delete a*", 1, "patterns work only in lists")]
    [InlineData("produce a --tombstone", 2, "requires --key")]
    [InlineData("produce a -p 1 --partitioner crc32", 2, "cannot be combined")]
    public async Task Command_Mistaken_NamesTheRightWay(string line, int code, string expected)
    {
        ToolRun run = await ToolCluster.RunLineAsync(line, cluster.Bootstrap, onTerminal: true);

        Assert.Contains(expected, run.Error);
        Assert.Equal(code, run.Code);
    }

    private Task WriteAsync(string text) =>
        File.WriteAllTextAsync(_file, text.Replace('\'', '"').Replace("LONG", new string('x', 1000)));

    private Task<ToolRun> RunAsync(string line, string input = "") => cluster.RunAsync(line.Split(' '), input);

    private async Task<string> ReadAsync(string topic, string format) =>
        (await RunAsync($"consume {topic} -o 0 -e -f {format}")).Output;
}
