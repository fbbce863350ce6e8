using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Registry;

[Collection(nameof(RegistryGroup))]
public sealed class SchemaToolTests(RegistryFixture three)
{
    [Fact]
    public async Task Schemas_FromRegistrationToDeletion_PrintEachStep()
    {
        string first = Write("a.json", "\uFEFF{'properties':{'a':{'type':'string'}}}\r\n");
        string second = Write("b.json", "{'properties':{'b':{'type':'string'}}}");

        Assert.Equal(1, (await RunAsync($"schemas register life {first} --output json")).Json[0].GetProperty("version")
            .GetInt32());
        await ExpectAsync(0, "compatible", $"schemas check life {first}");
        await ExpectAsync(1, "LENIENT", $"schemas check life {second}");
        await ExpectAsync(0, "NONE", "schemas config life --compatibility none");
        await ExpectAsync(0, "version 2", $"schemas register life {second}");
        await ExpectAsync(0, "life\t2\t", "schemas list");
        await ExpectAsync(0, "life\t1\t", "schemas list life");
        await ExpectAsync(0, "-     \"a\": {\n+     \"b\": {", "schemas show life --diff 1");
        await ExpectAsync(0, "\"a\"", "schemas show life --version 1");
        await ExpectAsync(0, "BACKWARD", "schemas config life --compatibility default");
        await ExpectAsync(1, "not deleted first", "schemas delete life --permanent");
        await ExpectAsync(0, "deleted", "schemas delete life");
        await ExpectAsync(1, "no subject 'life'", "schemas show life");
    }

    [Theory]
    [InlineData("avro", "{'type':'enum','name':'E','symbols':['A','B']}",
        "{'type':'record','name':'R','fields':[{'name':'e','type':'E'}]}")]
    [InlineData("json-schema", "{'enum':['A','B']}", "{'properties':{'e':{'$ref':'E'}}}")]
    [InlineData("protobuf", "enum E { A = 0; B = 1; }", "import 'E'; message R { optional E e = 1; }")]
    public async Task ProduceAndConsume_SchemaWithAReference_RoundTripJson(string format, string used, string schema)
    {
        const string Line = "{\"e\":\"B\"}\n";
        string produce = $"produce {format} -f {format}";
        await three.Cluster.CreateTopicAsync(format);
        await ExpectAsync(0, "version 1", $"schemas register e-{format} {Write("e", used)} -f {format}");

        await ExpectAsync(0, "1 record", $"{produce} --schema {Write("r", schema)} --reference E=e-{format}", Line);
        await ExpectAsync(2, "line 2", produce, Line + Line.Replace('B', 'C'));
        string latin1 = Path.Combine(three.Folder, "latin1");
        await File.WriteAllBytesAsync(latin1, [.. "{\"e\":\"B\",\"x\":\""u8, 0xFC, .. "\"}"u8]);
        await ExpectAsync(2, "line 1: the text is not valid UTF-8", $"{produce} --file {latin1}");

        await ExpectAsync(0, Line + Line, $"consume {format} -f {format} --from-beginning --until-end");

        ToolRun stored = await ToolCluster.RunLineAsync(
            $"consume {format} -f %x -o 0 -n 1", three.Cluster.BootstrapServers);
        await ToolCluster.RunLineAsync(
            $"produce {format} -f hex --key {stored.Output}", three.Cluster.BootstrapServers, stored.Output);
        await ExpectAsync(0, $"{Line.Trim()}={Line}", $"consume {format} --decode -f %k=%s\\n -o 0 -e");
    }

    private string Write(string name, string text)
    {
        string path = Path.Combine(three.Folder, name);
        File.WriteAllText(path, text.Replace('\'', '"'));
        return path;
    }

    private Task<ToolRun> RunAsync(string line, string input = "") => ToolCluster.RunAsync(
        [.. line.Split(' '), "--registry", three.Cluster.SchemaRegistryUrls], three.Cluster.BootstrapServers, input,
        null);

    private async Task ExpectAsync(int code, string text, string line, string input = "")
    {
        ToolRun run = await RunAsync(line, input);
        string printed = run.Output + run.Error;
        Assert.True(run.Code == code && printed.Contains(text), $"{line}: {run.Code} {printed}");
    }
}
