using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Docs;

/// <summary>Runs the commands of the README and of the reference pages.</summary>
public sealed class GuideTests(ScriptedNodes cluster) : IClassFixture<ScriptedNodes>
{
    private readonly GuideShell _shell = new(cluster);

    [Theory]
    [InlineData("README.md")]
    [InlineData("docs/start/tour.md")]
    [InlineData("docs/reference/admin-endpoint.md")]
    [InlineData("docs/operate/operations.md")]
    [InlineData("docs/operate/quorum.md")]
    [InlineData("docs/concepts/transactions.md")]
    public Task ConsoleBlocks_RunInOrder_PrintTheShownOutput(string name) => _shell.FollowAsync(name);

    [Fact]
    public async Task Quickstart_OneNode_ReturnsTheRecord()
    {
        MarkdownPage page = GuideShell.Page("docs/start/quickstart.md");
        string server = page.CodeSpans.First(span => span.StartsWith("kraftsharp server", StringComparison.Ordinal));
        IEnumerable<string> commands = page.Lines("sh").Where(line => line.Contains(" greetings"));

        string output = await _shell.RunAsync(_shell.OnLoopback($"""
            export KAFKA_LISTENERS=PLAINTEXT://127.0.2.9:9092,CONTROLLER://127.0.2.9:9093
            export KAFKA_KRAFTSHARP_ADMIN_LISTENERS= KRAFTSHARP_BOOTSTRAP=127.0.2.9:9092
            {server} --data "$KRAFTSHARP_DATA/single" &>"$KRAFTSHARP_DATA/single.out" &
            ready "$KRAFTSHARP_DATA/single.out" $!
            {string.Join('\n', commands)}
            """));

        Assert.EndsWith("hello, world\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ThreeMachines_OnThreeLoopbackAddresses_ReturnTheRecord()
    {
        MarkdownPage page = GuideShell.Page("docs/operate/deploy.md");
        for (int node = 1; node <= 3; node++)
        {
            await _shell.WriteMachineAsync(node);
        }

        string output = await _shell.RunAsync($"""
            {_shell.OnLoopback(page.Blocks("sh")[0])}
            for n in 1 2 3; do
              cd "$KRAFTSHARP_DATA/machine$n"
              {page.Blocks("sh")[^2].TrimEnd()} &>out &
              echo $! >pid
            done
            for n in 1 2 3; do ready ../machine$n/out "$(cat ../machine$n/pid)"; done
            {_shell.OnLoopback(page.Blocks("sh")[^1])}
            """);

        Assert.EndsWith("hello\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Compatibility_RunningBroker_ServesAllOfKafkasVersions()
    {
        string output = await cluster.ToolAsync("apis");

        // Like Kafka, a broker advertises Produce from version 0 for old librdkafka, and accepts it from version 3.
        string[] rows = [.. output.Split('\n').Where(line => line.StartsWith('|')).Skip(2)];
        Assert.Equal("| Produce | 0 | 0-13 | 3-13 |", rows[0]);
        Assert.All(rows[1..], row => Assert.Equal(row.Split('|')[4], row.Split('|')[3]));
        Assert.Contains("Not yet: nothing.", output, StringComparison.Ordinal);
    }
}
