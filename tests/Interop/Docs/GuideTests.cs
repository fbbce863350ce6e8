using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Docs;

/// <summary>Runs the commands of the docs. Only addresses and data folders are replaced.</summary>
public sealed class GuideTests(ScriptedNodes cluster) : IClassFixture<ScriptedNodes>
{
    // Bash keeps variables between commands, so a page is one script. This character separates the outputs.
    private const char Separator = '\u001e';

    private const string Prelude = """
        set -euo pipefail
        trap 'echo "failed: $BASH_COMMAND" >&2' ERR
        trap 'kill -9 $(jobs -p) 2>/dev/null || true' EXIT
        PATH=$PWD/scripts:$PATH
        curl() { command curl --noproxy '*' --fail --show-error "$@"; }
        ready() {
          until grep -qs 'Kafka Server started' "$1"; do kill -0 "$2" || { cat "$1" >&2; exit 1; }; sleep 0.1; done
        }

        """;

    [Theory]
    [InlineData("README.md")]
    [InlineData("docs/tour.md")]
    [InlineData("docs/admin.md")]
    [InlineData("docs/operations.md")]
    [InlineData("docs/quorum.md")]
    [InlineData("docs/transactions.md")]
    public async Task ConsoleBlocks_RunInOrder_PrintTheShownOutput(string name)
    {
        string[][] steps =
        [
            .. string.Concat(Page(name).Lines("console").Select(line => "\n" + line)).Split("\n$ ").Skip(1)
                .Select(step => step.Split('\n')),
        ];
        Assert.NotEmpty(steps);

        string script = string.Concat(steps.Select(step => $"{step[0]}\nprintf {Separator}\n"));
        string output = await RunAsync(script.Replace("127.0.0.1:18080", cluster.AdminAddressOf(1)));

        Assert.DoesNotMatch("\"error_code\":[45]", output);
        foreach ((string[] step, string printed) in steps.Zip(output.Split(Separator)))
        {
            Assert.All(
                step.Skip(1).SelectMany(line => line.Split("...", StringSplitOptions.TrimEntries)),
                shown => Assert.Contains(shown, printed, StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task Readme_OneNode_ReturnsTheRecord()
    {
        MarkdownPage page = Page("README.md");
        string server = page.Lines("sh").First(line => line.EndsWith("kraftsharp server", StringComparison.Ordinal));
        IEnumerable<string> commands = page.Lines("console").Where(line => line.Contains(" greetings"));

        string output = await RunAsync(OnOwnPorts($"""
            export KAFKA_LISTENERS=PLAINTEXT://127.0.2.9:9092,CONTROLLER://127.0.2.9:9093
            export KAFKA_KRAFTSHARP_ADMIN_LISTENERS= KRAFTSHARP_BOOTSTRAP=127.0.2.9:9092
            {server} --data "$KRAFTSHARP_DATA/single" &>"$KRAFTSHARP_DATA/single.out" &
            ready "$KRAFTSHARP_DATA/single.out" $!
            {string.Join('\n', commands.Select(line => line[2..]))}
            """));

        Assert.EndsWith("hello, world\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ThreeMachines_OnThreeLoopbackAddresses_ReturnTheRecord()
    {
        MarkdownPage page = Page("docs/three-machines.md");
        page = page with { Text = OnOwnPorts(page.Text.Replace("192.0.2.", "127.0.2.")) };
        for (int node = 1; node <= 3; node++)
        {
            string folder = Directory.CreateDirectory(cluster.PathOf($"machine{node}")).FullName;
            await File.WriteAllTextAsync(Path.Combine(folder, "server.properties"), page.Blocks("properties")[0]
                .Replace("node.id=1", $"node.id={node}").Replace("//127.0.2.1", $"//127.0.2.{node}")
                .Replace("/var/lib/kraftsharp", Path.Combine(folder, "data")));
        }

        string output = await RunAsync($"""
            ID=$(kraftsharp storage random-uuid)
            for n in 1 2 3; do
              cd "$KRAFTSHARP_DATA/machine$n"
              {page.Blocks("sh")[^2].TrimEnd()} &>out &
              echo $! >pid
            done
            for n in 1 2 3; do ready ../machine$n/out "$(cat ../machine$n/pid)"; done
            {page.Blocks("sh")[^1]}
            """);

        Assert.EndsWith("hello\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Compatibility_ApiTable_MatchesARunningBroker()
    {
        string output = await cluster.ToolAsync("apis");

        string[] rows = [.. output.Split('\n').Where(line => line.StartsWith('|'))];
        Assert.Equal(rows, Page("docs/compatibility.md").Text.Split('\n')
            .SkipWhile(line => line != rows[0]).TakeWhile(line => line.StartsWith('|')));
        Assert.Contains("Not yet: nothing.", output, StringComparison.Ordinal);
    }

    private static MarkdownPage Page(string name) => MarkdownPage.Read(Repository.Root, name);

    // The cluster has claimed these ports, and uses them only on 127.0.0.1.
    private string OnOwnPorts(string text) => text.Replace(":9092", $":{cluster.SparePort}")
        .Replace(":9093", $":{cluster.SparePort + 1}").Replace(":8080", $":{cluster.SparePort + 2}");

    private Task<string> RunAsync(string script) => Shell.RunAsync(
        "bash", ["-c", Prelude + script], timeout: TimeSpan.FromMinutes(6),
        environment: new Dictionary<string, string>
        {
            ["KRAFTSHARP_BOOTSTRAP"] = cluster.Bootstrap,
            ["KRAFTSHARP_DATA"] = cluster.PathOf(),
        });
}
