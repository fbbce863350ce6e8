using System.Text.Json.Nodes;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Answers;

/// <summary>Replays requests recorded with Apache Kafka and compares the responses field by field.</summary>
internal static class DifferentialTester
{
    // The runs are mostly idle, which allows high parallelism.
    private const int RunsAtATime = 32;

    // A group gets a new assignment at most once a second, and Kafka's heartbeats were recorded within that second.
    // Behind the requests of many other runs, ours would not be.
    private const int HeartbeatRunsAtATime = 3;

    private const int Repetitions = 3;

    private const string Recording = "kafka-4.4.0.recording.json.gz";
    private const string ThreeNodesRecording = "kafka-4.4.0-three-nodes.recording.json.gz";

    private static readonly string[] Newest =
        Environment.GetEnvironmentVariable("KRAFTSHARP_DIFF_VERSIONS") == "all" ? [] : ["--versions", "latest"];

    private enum Need
    {
        Nothing,
        QuickResponses,
        WholeNode,
    }

    private static string Folder => Path.Combine(Installed.PeersFolder!, "diff");

    /// <summary>Runs all single-node cases at every API version. Exclusive cases take a second each, so they run only
    /// at the latest version unless KRAFTSHARP_DIFF_VERSIONS is "all".</summary>
    public static async Task<IReadOnlyList<DifferingRun>> CompareAsync(OneNode node)
    {
        ILookup<Need, string> cases = Cases();

        // Run this case first: share-acknowledge-unknown was recorded with the share session that it leaves for the
        // unnamed group.
        await RunAsync(node, Recording, ["share-fetch-errors"], ["--versions", "latest"]);
        return
        [
            .. await RunAsync(node, Recording, cases[Need.Nothing], []),
            .. await RunAsync(node, Recording, cases[Need.QuickResponses], [], HeartbeatRunsAtATime),
            .. await RunAsync(node, Recording, cases[Need.WholeNode], Newest),
        ];
    }

    /// <summary>Runs all three-node cases at every API version.</summary>
    /// <remarks>Many cases create a topic, wait until its leader serves it, and then ask another node. On a busy
    /// machine, that node may not have read the topic from the metadata log yet, as can happen in Kafka too. Only such
    /// a run is repeated, with the cluster to itself. Any other difference counts at once.</remarks>
    public static async Task<IReadOnlyList<DifferingRun>> CompareAsync(ThreeDefaultNodes cluster)
    {
        List<DifferingRun> runs = await RunAsync(cluster, ThreeNodesRecording, ["*"], []);
        for (int repetition = 0; repetition < Repetitions && runs.Exists(run => run.IsTopicUnknown); repetition++)
        {
            string[] cases = [.. runs.Where(run => run.IsTopicUnknown).Select(run => run.Case).Distinct()];
            runs.RemoveAll(run => run.IsTopicUnknown);
            runs.AddRange(await RunAsync(cluster, ThreeNodesRecording, cases, [], jobs: 1));
        }

        return runs;
    }

    /// <summary>Returns the case names, by what they need of the node.</summary>
    private static ILookup<Need, string> Cases() => Directory.EnumerateFiles(Path.Combine(Folder, "cases"), "*.yaml")
        .SelectMany(file => ("\n" + File.ReadAllText(file)).Split("\ncase: ").Skip(1))
        .ToLookup(NeedOf, text => text[..text.IndexOf('\n')].Trim());

    /// <summary>True for a changed default, and for the one answer that protocol.md lists as a fixed bug: a late commit
    /// is fenced.</summary>
    private static bool DiffersOnPurpose(JsonNode run) => run["differences"] switch
    {
        JsonArray and [{ } only] when (string)run["case"]! == "transaction-times-out" =>
            only.ToJsonString().Contains("PRODUCER_FENCED", StringComparison.Ordinal),
        JsonArray { Count: > 0 } differences => differences.All(ChangedDefaults.Explain),
        _ => false,
    };

    private static Need NeedOf(string text) => text switch
    {
        _ when text.Contains("\nexclusive: true", StringComparison.Ordinal) => Need.WholeNode,
        _ when text.Split("GroupHeartbeat: {").Length > 2 => Need.QuickResponses,
        _ => Need.Nothing,
    };

    private static async Task<List<DifferingRun>> RunAsync(
        ThreeNodes cluster, string recording, IEnumerable<string> cases, string[] options, int jobs = RunsAtATime)
    {
        string report = cluster.PathOf("report.json");

        // Exit code 1 means differences, which the report lists.
        await Shell.RunAsync(
            "bash",
            [
                "-c", "\"$@\"; [ $? -le 1 ]", "diff", Path.Combine(Folder, "diff.sh"),
                "--replay", Path.Combine(Folder, recording), "--candidate", cluster.AddressOf(1),
                "--jobs", $"{jobs}", "--verbose", "--report", report,
                "--only", string.Join(',', cases), .. options,
            ],
            timeout: TimeSpan.FromMinutes(5));

        JsonArray runs = (JsonArray)JsonNode.Parse(await File.ReadAllTextAsync(report))!["runs"]!;
        Assert.NotEmpty(runs);
        return
        [
            .. runs.Where(run => (string)run!["verdict"]! != "agree" && !DiffersOnPurpose(run))
                .Select(run => new DifferingRun(run!)),
        ];
    }
}
