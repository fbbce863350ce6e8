using System.Text.RegularExpressions;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Docs;

/// <summary>Runs the commands of the docs in bash. Only addresses and data folders are replaced.</summary>
internal sealed partial class GuideShell(LocalNodes cluster)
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
        patient() { # the tool's ten seconds are too few for four nodes on a busy machine
          printf '%s\n' default.api.timeout.ms=60000 >"$KRAFTSHARP_DATA/patient.properties"
          export KRAFTSHARP_COMMAND_CONFIG=$KRAFTSHARP_DATA/patient.properties
        }
        soon() { # the controller has made the change, but the broker that responds may not know it yet
          for _ in $(seq 20); do "$@" && return; sleep 0.5; done
          "$@"
        }
        green() { until kraftsharp cluster health; do sleep 0.2; done; }

        """;

    public static MarkdownPage Page(string name) => MarkdownPage.Read(Repository.Root, name);

    /// <summary>Returns each command of the console blocks, followed by its output if the page shows any.</summary>
    public static string[][] StepsOf(MarkdownPage page) =>
    [
        .. string.Concat(page.Lines("console").Select(line => "\n" + line)).Split("\n$ ").Skip(1)
            .Select(step => step.Split('\n', 2)),
    ];

    /// <summary>Runs the console blocks of a page in order, and looks for the output that they show.</summary>
    public async Task FollowAsync(string name)
    {
        string[][] steps = StepsOf(Page(name));
        Assert.NotEmpty(steps);

        string script = string.Concat(steps.Select(step => $"{step[0]}\nprintf {Separator}\n"));
        string output = await RunAsync(script
            .Replace("127.0.0.1:19092", cluster.Bootstrap)
            .Replace("127.0.0.1:18080", cluster.AdminAddressOf(1)).Replace("kraftsharp cluster health", "green"));

        Assert.DoesNotMatch("\"error_code\":[45]", output);
        foreach ((string[] step, string printed) in steps.Zip(output.Split(Separator)))
        {
            Assert.All(PatternsOf(step), pattern => Assert.Matches(pattern, printed));
        }
    }

    /// <summary>Writes the config of docs/operate/deploy.md, and more lines, to the folder machineN.</summary>
    public async Task WriteMachineAsync(int node, string lines = "")
    {
        string folder = Directory.CreateDirectory(cluster.PathOf($"machine{node}")).FullName;
        string config = Page("docs/operate/deploy.md").Blocks("properties")[0]
            .Replace("node.id=1", $"node.id={node}").Replace("//192.0.2.1", $"//192.0.2.{node}")
            .Replace("/var/lib/kraftsharp", Path.Combine(folder, "data"));
        await File.WriteAllTextAsync(
            Path.Combine(folder, "server.properties"), OnLoopback(config + LocalNodes.Patience + lines));
    }

    // The cluster has claimed these ports, and uses them only on 127.0.0.1.
    public string OnLoopback(string text) => text.Replace("192.0.2.", "127.0.2.")
        .Replace(":9092", $":{cluster.SparePort}").Replace(":9093", $":{cluster.SparePort + 1}")
        .Replace(":8080", $":{cluster.SparePort + 2}").Replace(":8081", $":{cluster.SparePort + 3}")
        .Replace(":9094", $":{cluster.SparePort + 4}");

    public Task<string> RunAsync(string script) => Shell.RunAsync(
        "bash", ["-c", Prelude + script], timeout: TimeSpan.FromMinutes(10),
        environment: new Dictionary<string, string>
        {
            ["KRAFTSHARP_BOOTSTRAP"] = cluster.Bootstrap,
            ["KRAFTSHARP_DATA"] = cluster.PathOf(),
        });

    /// <summary>Turns the output that a step shows into regular expressions. Three dots stand for any text. If the
    /// command ends with the comment "numbers vary", each number stands for any number.</summary>
    public static IEnumerable<string> PatternsOf(string[] step)
    {
        Func<string, string> toPattern =
            step[0].EndsWith("# numbers vary", StringComparison.Ordinal) ? WithAnyNumbers : Regex.Escape;
        return TableFrame().Replace(step.ElementAtOrDefault(1) ?? "", "")
            .Split(["\n", "..."], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Select(text => text.StartsWith('│') ? PipedRow(text) : toPattern(text));
    }

    private static string WithAnyNumbers(string text) => Number().Replace(Regex.Escape(text), Number().ToString());

    // In a pipe, tabs separate the cells. Their numbers depend on where the replicas were placed.
    private static string PipedRow(string row)
    {
        string[] cells = row.Split('│', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

        // topics describe has six columns in a pipe, and more on a terminal.
        string rest = WithAnyNumbers(string.Concat(cells.Skip(6).Select(cell => '\t' + cell)));
        return WithAnyNumbers(string.Join('\t', cells.Take(6))) + $"({rest}|\\n)";
    }

    /// <summary>Matches the title, the header and the borders of a table, which only a terminal shows.</summary>
    [GeneratedRegex(@"(^\w+:\n)?^╭.*\n.*\n├.*|^╰.*", RegexOptions.Multiline)]
    private static partial Regex TableFrame();

    [GeneratedRegex(@"-?\d+")]
    private static partial Regex Number();
}
