using System.Diagnostics;
using System.Text;

namespace KRaftSharp.Tests.Integration.Tool;

[Collection(ToolGroup.Name)]
[Trait("Category", "Slow")]
public sealed class FilesAndPipesTests(ToolCluster cluster) : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task Produce_CommandConfig_AppliesUnlessAnOptionIsGiven()
    {
        await cluster.CreateTopicAsync("configured", partitions: 1);
        await WriteAsync("max.request.size=3000000\ncompression.type=gzip\nlingr.ms=1\n");
        string line = new('x', 2_000_000);
        string[] send = ["produce", "configured", "--command-config", _file];

        ToolRun without = await cluster.RunAsync(send[..2], "a\n" + line);
        ToolRun compressed = await cluster.RunAsync(send, line);
        ToolRun plain = await cluster.RunAsync([.. send, "-z", "none"], line);

        Assert.Equal((1, 0, 1), (without.Code, compressed.Code, plain.Code));
        Assert.Contains("line 2 failed", without.Error);
        Assert.Contains("lingr.ms", compressed.Error);
        Assert.Contains("MESSAGE_TOO_LARGE", plain.Error);

        await cluster.RunAsync("topics", "alter", "configured", "-c", "max.message.bytes=3MB");
        await WriteAsync("max.request.size=1000000");
        ToolRun limited = await cluster.RunAsync(send, "a\n" + line);

        Assert.Equal(0, (await cluster.RunAsync(send[..2], line)).Code);
        Assert.Contains("line 2 is longer than 1000000 bytes: max.request.size", limited.Error);
        Assert.Contains("sent 1 record before", limited.Error);

        await WriteAsync("buffer.memory=1000000");

        Assert.Contains(
            "line 1 is longer than 1000000 bytes: buffer.memory is 1000000; --command-config can raise it",
            (await cluster.RunAsync(send, line)).Error);
    }

    [Fact]
    public async Task Consume_CommandConfig_GivesGroupAndStart()
    {
        await cluster.CreateTopicAsync("from-config", partitions: 1, "a:1", "b:2");
        await WriteAsync("group.id=from-config\nauto.offset.reset=earliest\nenable.auto.commit=true\n");
        string[] read = ["consume", "from-config", "-e", "-n", "1", "--command-config", _file];

        Assert.Equal("1\n", (await cluster.RunAsync(read)).Output);
        Assert.Equal("2\n", (await cluster.RunAsync(read)).Output);
        Assert.Equal("1\n", (await cluster.RunAsync([.. read, "-p", "0"])).Output);
    }

    [Fact]
    public async Task PlanAndOffsets_SavedOnWindows_AreRead()
    {
        await cluster.CreateTopicAsync("saved", partitions: 2, "a:1", "b:2");

        await WriteAsync("""{"partitions": [{"topic": "saved", "partition": 0, "replicas": [2]}]}""");
        Assert.Equal("2", (await cluster.RunAsync("partitions", "reassign", "--plan", _file)).Rows[1][3]);
        await WriteAsync("other,saved,0,2\nmine,saved,0,1\nmine,saved,1,0\n");
        ToolRun reset = await cluster.RunAsync("groups", "reset-offsets", "mine", "saved:0", "--from-file", _file);
        Assert.Equal("1", Assert.Single(reset.Rows)[3]);
        Assert.Contains("skipped the rows of other groups: 'other'", reset.Error);
    }

    [Fact]
    public async Task Describe_AsTsv_PrintsOneHeaderAndOnlyRows()
    {
        await cluster.CreateTopicAsync("tsv-a", partitions: 1);
        await cluster.CreateTopicAsync("tsv-b", partitions: 1);

        ToolRun run = await cluster.RunAsync("topics", "describe", "tsv-a", "tsv-b", "--output", "tsv");

        Assert.Equal(["topic partition", "tsv-a 0", "tsv-b 0"], run.Rows.Select(row => $"{row[0]} {row[1]}"));
    }

    [Fact]
    public async Task Consume_OutputIsClosed_CommitsNothingUnprinted()
    {
        await cluster.CreateTopicAsync("unprinted", partitions: 1, "a:1");
        string[] read = ["consume", "unprinted", "--from-beginning", "-e", "-g", "unprinted"];

        ToolRun closed = await ToolCluster.RunAsync(read, cluster.Bootstrap, "", null, isOutputClosed: () => true);

        Assert.Equal((0, ""), (closed.Code, closed.Output));
        Assert.Contains("--max-messages", closed.Error);
        Assert.Equal("1\n", (await cluster.RunAsync(read)).Output);
    }

    [Fact]
    public async Task Consume_ReaderOfThePipeEnds_Ends()
    {
        await cluster.CreateTopicAsync("piped", partitions: 1, "a:1");
        string[] arguments =
            [typeof(Cli.Tool).Assembly.Location, "consume", "piped", "--from-beginning", "-b", cluster.Bootstrap];
        using Process tool = Process.Start(
            new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true })!;
        try
        {
            Assert.Equal("1", await tool.StandardOutput.ReadLineAsync());
            tool.StandardOutput.Close();

            await tool.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(1));
            Assert.Equal(0, tool.ExitCode);
        }
        finally
        {
            tool.Kill();
        }
    }

    // As Windows PowerShell writes files.
    private Task WriteAsync(string text) =>
        File.WriteAllTextAsync(_file, text.ReplaceLineEndings("\r\n"), Encoding.Unicode);
}
