using KRaftSharp.Tests.Interop.Cluster;
using KRaftSharp.Tests.Interop.Docs;

namespace KRaftSharp.Tests.Interop.Upgrade;

/// <summary>Runs the manual's console blocks and the samples of a release against this code.</summary>
/// <remarks>They use the default ports, so each cluster gets a network namespace.</remarks>
internal static class ReleasedUseRun
{
    private const string Prelude = """
        set -o pipefail
        ip link set lo up
        cd "$(mktemp -d)" && ln -s "$SOURCES/samples" . || exit
        unset KRAFTSHARP_BOOTSTRAP
        export KRAFTSHARP_DATA=$PWD/data no_proxy='*'
        kraftsharp() { dotnet "$TOOL" "$@"; }
        scripts/cluster.sh() { kraftsharp dev "$@" --script; }
        trap 'set +e; kill $(jobs -p); kraftsharp dev down >&2; rm -rf "${KRAFTSHARP_DATA%/data}"' EXIT

        """;

    private const string Samples = """
        set -e
        sample() { exec dotnet "samples/$1/bin/Release/net11.0/$1.dll" "${@:2}"; }
        prints() {
          sample "${@:2}" >out &
          until [ "$(wc -l <out)" -ge "$1" ]; do kill -0 $!; sleep 0.2; done
          kill $!
        }
        (sample Testing) >&2
        (sample Shop.Tests) >&2
        kraftsharp dev up >&2
        kraftsharp configs alter group packers --set share.auto.offset.reset=earliest >&2
        (sample Producer)
        (sample Transactions) | wc -l
        prints 1001 Consumer
        prints 1101 ShareConsumer
        echo '{"id":7,"failures":1}' | kraftsharp produce parcels
        prints 1 Retries 127.0.0.1:19092 parcels
        cut -f 3 out
        kraftsharp topics create loud >&2
        sample ExactlyOnce 127.0.0.1:19092 bills loud one &
        kraftsharp consume loud --from-beginning --max-messages 10 | tail -1
        """;

    /// <summary>The commands of the release's manual that docs/operate/upgrade.md tells its users to change.</summary>
    private static readonly (string Old, string New)[] UpgradeSteps =
    [
        ("consume transfers --from-beginning -n 1",
            "consume transfers --from-beginning -n 1 --isolation-level read_uncommitted"),
        ("--topic risky --replica-assignment $A:$B",
            "--topic risky --replica-assignment $A:$B --config kraftsharp.acks.leader.only=true"),
    ];

    /// <param name="sources">The files of the release, with its samples built against this code.</param>
    public static async Task RunAsync(string sources, string oldTool, string newTool)
    {
        string[] names = Directory.GetFiles(Path.Combine(sources, "docs"), "*.md", SearchOption.AllDirectories);
        int breaks = 0;
        foreach (string name in names.Select(path => Path.GetRelativePath(sources, path)).Append("README.md").Order())
        {
            string[][] steps = GuideShell.StepsOf(MarkdownPage.Read(sources, name));
            if (steps.Length == 0)
            {
                continue;
            }

            string[] commands = [.. steps.Select(step => step[0])];
            Outcome[][] sides = await Task.WhenAll(
                FollowAsync(commands, sources, oldTool), FollowAsync([.. commands.Select(Upgraded)], sources, newTool));
            string[] found =
            [
                .. from step in steps.Zip(sides[0], sides[1])
                   from change in step.Third.BreaksOf(step.Second, step.First)
                   select $"{name}: '{step.First[0]}' {change}",
            ];
            int failed = sides[0].Count(outcome => outcome.ExitCode != "0");
            Console.WriteLine($"{name}: {steps.Length} commands, {failed} fail on the release, {found.Length} breaks");
            Array.ForEach(found, Console.WriteLine);
            breaks += found.Length;
        }

        Assert.Equal(
            "the last order is in orders-0 at offset 1000\n10\n7\nBILL 9\n",
            await RunScriptAsync(Samples, sources, newTool));
        Console.WriteLine("samples: all compile and run");
        Assert.True(breaks == 0, "scripts of the release would break");
    }

    private static string Upgraded(string command) =>
        UpgradeSteps.Aggregate(command, (text, step) => text.Replace(step.Old, step.New));

    private static async Task<Outcome[]> FollowAsync(string[] commands, string sources, string tool)
    {
        bool startsItself = commands.Any(command => command.StartsWith("kraftsharp dev up", StringComparison.Ordinal));
        string script = (startsItself ? "" : "kraftsharp dev up >&2 || exit\n")
            + string.Concat(commands.Select(command => $"{command}\nprintf '\\036%s\\036' $?\n"));
        string[] parts = (await RunScriptAsync(script, sources, tool)).Split('\u001e');
        Assert.Equal((2 * commands.Length) + 1, parts.Length);
        return [.. parts[..^1].Chunk(2).Select(pair => new Outcome(pair[0], pair[1]))];
    }

    private static Task<string> RunScriptAsync(string script, string sources, string tool) => Shell.RunAsync(
        "unshare", ["--map-root-user", "--net", "bash", "-c", Prelude + script], timeout: TimeSpan.FromMinutes(10),
        environment: new Dictionary<string, string> { ["SOURCES"] = sources, ["TOOL"] = tool });
}
