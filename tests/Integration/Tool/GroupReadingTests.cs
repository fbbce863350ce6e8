using System.Diagnostics;
using System.Text;
using KRaftSharp.Cli.Output;

namespace KRaftSharp.Tests.Integration.Tool;

/// <summary>The output of <c>consume</c> for transactions, and its commits for a group.</summary>
[Collection(ToolGroup.Name)]
[Trait("Category", "Slow")]
[Trait("Category", "Long")]
public sealed class GroupReadingTests(ToolCluster cluster)
{
    [Fact]
    public async Task Consume_OpenTransaction_PrintsOnlyCommittedRecordsAndReportsTheRest()
    {
        await cluster.CreateTopicAsync("half-done", partitions: 1, "a:1");
        await using var open = await OpenTransaction.BeginAsync(cluster.Bootstrap, "half-done", "half-done");
        string[] read = ["consume", "half-done", "--from-beginning", "-e"];

        ToolRun all = await cluster.RunAsync([.. read, "--isolation-level", "read_uncommitted"]);
        ToolRun committed = await cluster.RunAsync([.. read, "--timeout-ms", "3s"]);

        Assert.Equal((0, "1\nopen\n"), (all.Code, all.Output));
        Assert.Equal((1, "1\n"), (committed.Code, committed.Output));
        Assert.Contains("stopped at an open transaction", committed.Error);
    }

    [Theory]
    [InlineData("head", "-e", 0, true, "1\n2\n3\n")]
    [InlineData("endless-head", "--skip-message-on-error", 0, true, "1\n2\n3\n")]
    [InlineData("counted-head", "-n=2", 0, true, "3\n")]
    [InlineData("short-head", "-n=2", 2, true, "1\n2\n3\n")]
    [InlineData("cat", "-e", 0, false, "")]
    public async Task Consume_IntoAPipe_CommitsOnlyWhatItsReaderWanted(
        string name, string option, int unread, bool readerEnds, string rest)
    {
        name = $"pipe-{name}";
        await cluster.CreateTopicAsync(name, partitions: 1, "a:1", "b:2", "c:3");

        string error =
            await IntoPipeAsync(["consume", name, "-g", name, "--from-beginning", option], unread, readerEnds);

        Assert.Equal(rest.StartsWith('1'), error.Contains("--max-messages", StringComparison.Ordinal));
        Assert.Equal(rest, (await cluster.RunAsync("consume", name, "-g", name, "--from-beginning", "-e")).Output);
    }

    [Theory]
    [InlineData("--group", false, "1\n")]
    [InlineData("--group", true, "2\n")]
    [InlineData("--share-group", false, "1\n")]
    [InlineData("--share-group", true, "2\n")]
    public async Task Consume_ReaderPausesLongerThanTheTimeout_CommitsOnlyIfItReadsOn(
        string option, bool readsOn, string next)
    {
        string name = $"pager{option}-{readsOn}";
        await cluster.CreateTopicAsync(name, partitions: 1, "a:1", "b:2");
        string[] start = option == "--group" ? ["--from-beginning"] : [];
        string[] read = ["consume", name, option, name, "-n=1", .. start];
        Stopwatch paused = new();

        await IntoPipeAsync(
            read, written => readsOn && IsOver(written) ? 0 : 2, written => !readsOn && IsOver(written));

        Assert.Equal(next, (await cluster.RunAsync(read).WaitAsync(TimeSpan.FromMinutes(2))).Output);

        bool IsOver(long written)
        {
            if (written > 0)
            {
                paused.Start();
            }

            return paused.Elapsed > TimeSpan.FromSeconds(4);
        }
    }

    [Theory]
    [InlineData(0, "2\n")]
    [InlineData(2, "1\n2\n")]
    public async Task Consume_Interrupted_CommitsOnlyIfThePipeIsEmpty(int unread, string rest)
    {
        string name = $"interrupted-{unread}";
        await cluster.CreateTopicAsync(name, partitions: 1, "a:1");
        string[] read = ["consume", name, "-g", name, "--from-beginning"];
        using CancellationTokenSource interrupt = new();

        await IntoPipeAsync(read, Interrupt, _ => false, cancellation: interrupt.Token);

        await ToolCluster.RunLineAsync($"produce {name}", cluster.Bootstrap, "2");
        Assert.Equal(rest, (await cluster.RunAsync([.. read, "-e"])).Output);

        int Interrupt(long written)
        {
            interrupt.CancelAfter(written > 0 ? 0 : Timeout.Infinite);
            return written > 0 ? unread : 0;
        }
    }

    [Fact]
    public async Task Consume_ReaderNeverReads_FailsAndCommitsNothing()
    {
        await cluster.CreateTopicAsync("unread", partitions: 1, "a:1");
        string[] read = ["consume", "unread", "-g", "unread", "--from-beginning", "-e"];
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "max.poll.interval.ms=4000");

        string error = await IntoPipeAsync([.. read, "--command-config", file], _ => 2, _ => false, code: 1);
        File.Delete(file);

        Assert.Contains("has stopped reading", error);
        Assert.Equal("1\n", (await cluster.RunAsync(read)).Output);
    }

    [Fact]
    public async Task ConsumeShared_ReaderEndsEarly_AcceptsNothing()
    {
        await cluster.CreateTopicAsync("pipe-shared", partitions: 1, "a:1");
        string[] read = ["consume", "pipe-shared", "--share-group", "pipe-shared"];

        Assert.Contains("--max-messages", await IntoPipeAsync(read, unread: 0, readerEnds: true));

        Assert.Equal("1\n", (await cluster.RunAsync([.. read, "-n", "1"]).WaitAsync(TimeSpan.FromMinutes(2))).Output);
    }

    [Fact]
    public async Task DescribeShared_AsTsv_HasStartOffsetsThatAResetReads()
    {
        await cluster.CreateTopicAsync("saved-queue", partitions: 1, "a:1", "b:2");
        await cluster.RunAsync("consume", "saved-queue", "--share-group", "saved-queue", "-n", "1");
        ToolRun saved = await cluster.RunAsync("groups", "describe", "saved-queue", "--output", "tsv");
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, saved.Output);

        ToolRun plan = await cluster.RunAsync("groups", "reset-offsets", "saved-queue", "--from-file", file);
        File.Delete(file);

        Assert.Contains("startOffset", saved.Rows[0]);
        Assert.Equal("saved-queue", Assert.Single(plan.Rows)[0]);
    }

    [Fact]
    public async Task Consume_FromBeginningInAGroupThatHasRead_SaysThatItHasNoEffect()
    {
        await cluster.CreateTopicAsync("continued", partitions: 1, "a:1");
        string[] read = ["consume", "continued", "-g", "continued", "-e", "--timeout-ms", "60s"];

        ToolRun first = await cluster.RunAsync([.. read, "--from-beginning"]);
        ToolRun second = await cluster.RunAsync([.. read, "--from-beginning"]);
        ToolRun plain = await cluster.RunAsync(read);

        Assert.DoesNotContain("no effect", first.Error + plain.Error);
        Assert.Contains("--from-beginning has no effect", second.Error);
    }

    /// <summary>Runs a command whose reader can end as soon as it has got some bytes, and returns the errors.</summary>
    private Task<string> IntoPipeAsync(string[] arguments, int unread, bool readerEnds) =>
        IntoPipeAsync(arguments, _ => unread, written => readerEnds && written > 0);

    /// <summary>The two functions get the number of written bytes.</summary>
    private async Task<string> IntoPipeAsync(
        string[] arguments, Func<long, int> unread, Func<long, bool> hasEnded, int code = 0,
        CancellationToken cancellation = default)
    {
        using MemoryStream output = new();
        StringBuilder text = new();
        await using StringWriter error = new(text);
        ToolConfiguration configuration = new()
        {
            OutputStream = output,
            Error = TextWriter.Synchronized(error),
            IsOutputClosed = () => hasEnded(output.Length),
            CountUnreadOutput = () => unread(output.Length),
        };
        Assert.Equal(code, await Cli.Tool.CreateRoot().Parse([.. arguments, "-b", cluster.Bootstrap])
            .InvokeAsync(configuration, cancellation).WaitAsync(TimeSpan.FromMinutes(2), CancellationToken.None));
        return text.ToString();
    }
}
