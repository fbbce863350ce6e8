using System.Globalization;
using DotNext.Net.Cluster.Consensus.Raft;

namespace KRaftSharp.Benchmarks.Quorum;

/// <summary>Repeats the trial of docs/decisions/0001-own-quorum.md, for scripts/bench.sh quorum. It takes our Raft and
/// DotNext's through the same two schedules of kills, measures their commits, and prints a Markdown table.</summary>
/// <remarks>Raft promises that an acknowledged record survives while a majority of the voters keeps its disks. Neither
/// schedule touches a disk, so each lost record breaks that promise.</remarks>
internal sealed class EngineTrial(ILookup<string, string> options)
{
    private const string Watched = "watched";
    private const int ManyInFlight = 64;

    private static readonly string[] Engines = [IVoter.Own, IVoter.DotNext];

    private bool _hasFailed;

    private enum Outcome
    {
        Kept,
        Lost,

        /// <summary>The engine promised nothing, so the run does not count.</summary>
        NotAcknowledged,

        /// <summary>The run could not be finished, as when no leader was elected.</summary>
        Unfinished,
    }

    /// <summary>Returns 1 if a run could not be finished, or if our engine lost a record.</summary>
    public async Task<int> RunAsync()
    {
        string[] parts = options["--parts"].LastOrDefault("kills,speed").Split(',');
        List<string> rows = [];
        if (parts.Contains("kills"))
        {
            rows.Add(await CountLossesAsync("Schedule 1", voters: 3, KillAfterTheAcknowledgementAsync));
            rows.Add(await CountLossesAsync("Schedule 2", voters: 5, KillTwoOfFiveAsync));
        }

        if (parts.Contains("speed"))
        {
            rows.AddRange(await MeasureSpeedAsync());
        }

        string version = typeof(RaftCluster).Assembly.GetName().Version!.ToString(3);
        Console.WriteLine($"\n| | KRaftSharp | DotNext {version} |\n|---|--:|--:|\n{string.Join('\n', rows)}");
        return _hasFailed ? 1 : 0;
    }

    /// <summary>Schedule 1. One of three voters is down. The other two acknowledge a record, and are killed at once.
    /// Then the follower and the third voter start. They are a majority, so the follower must still have the record.
    /// </summary>
    private static async Task<Outcome> KillAfterTheAcknowledgementAsync(VoterProcess leader, VoterProcess[] followers)
    {
        followers[1].Dispose();
        if (!await leader.TryCommitAsync(Watched))
        {
            return Outcome.NotAcknowledged;
        }

        leader.Kill();
        followers[0].Kill();
        await TrialQuorum.RestartAsync(followers);
        return await LookForTheRecordAsync(followers);
    }

    /// <summary>Schedule 2. One of five voters was down, and has missed a snapshot. It returns just as two others
    /// freeze and a record is appended, so the leader needs it for a majority. After the acknowledgement, the leader
    /// and its healthy follower are killed. The two frozen voters restart, so only the returned voter can have the
    /// record.</summary>
    private static async Task<Outcome> KillTwoOfFiveAsync(VoterProcess leader, VoterProcess[] followers)
    {
        (VoterProcess healthy, VoterProcess returning, VoterProcess[] frozen) =
            (followers[0], followers[1], followers[2..]);
        returning.Dispose();

        // The process is launched ahead, so that no heartbeat comes between its return and the record.
        await returning.LaunchAsync();
        foreach (string name in (string[])["missed", IVoter.SnapshotRequest, "after-snapshot"])
        {
            await TrialQuorum.CommitOnLeaderAsync(name, leader);
        }

        await returning.JoinAsync();
        Array.ForEach(frozen, voter => voter.Pause());
        if (!await leader.TryCommitAsync(Watched))
        {
            return Outcome.NotAcknowledged;
        }

        leader.Kill();
        healthy.Kill();
        await TrialQuorum.RestartAsync(frozen);
        return await LookForTheRecordAsync([returning, .. frozen]);
    }

    private static async Task<Outcome> LookForTheRecordAsync(VoterProcess[] survivors)
    {
        VoterProcess leader = await TrialQuorum.CommitOnLeaderAsync("last", survivors);
        return await leader.HasAppliedAsync(Watched) ? Outcome.Kept : Outcome.Lost;
    }

    private async Task<string> CountLossesAsync(
        string title, int voters, Func<VoterProcess, VoterProcess[], Task<Outcome>> schedule)
    {
        Dictionary<string, List<Outcome>> outcomes = Engines.ToDictionary(engine => engine, _ => new List<Outcome>());
        foreach (string engine in ByTurns(Number("--runs", 10)))
        {
            using TrialQuorum quorum = CreateQuorum(engine, voters);
            Outcome outcome = Outcome.Unfinished;
            try
            {
                (VoterProcess leader, VoterProcess[] followers) = await quorum.StartAsync();
                outcome = await schedule(leader, followers);
            }
            catch (IOException error)
            {
                Console.Error.WriteLine(error.Message);
            }

            Console.Error.WriteLine($"{title}, {engine}: {outcome}");
            outcomes[engine].Add(outcome);
            _hasFailed |= outcome == Outcome.Unfinished || (outcome == Outcome.Lost && engine == IVoter.Own);
        }

        return Row($"{title}: acknowledged records that were lost", engine => Describe(outcomes[engine]));
    }

    private async Task<string[]> MeasureSpeedAsync()
    {
        int seconds = Number("--seconds", 3);
        List<(string Engine, double Single, double Many)> runs = [];
        foreach (string engine in ByTurns(Number("--rounds", 3)))
        {
            using TrialQuorum quorum = CreateQuorum(engine, voters: 3);
            (VoterProcess leader, _) = await quorum.StartAsync();
            await leader.MeasureAsync(ManyInFlight, 2 * seconds); // lets the JIT compiler optimize the hot paths
            runs.Add((engine, await leader.MeasureAsync(1, seconds), await leader.MeasureAsync(ManyInFlight, seconds)));
        }

        var runsOf = runs.ToLookup(run => run.Engine);
        return
        [
            Row("Commits per second, one at a time", engine => $"{Figure.Of(runsOf[engine].Select(it => it.Single))}"),
            Row(
                $"Commits per second, {ManyInFlight} in flight",
                engine => $"{Figure.Of(runsOf[engine].Select(it => it.Many))}"),
        ];
    }

    private static string Describe(List<Outcome> outcomes)
    {
        int lost = outcomes.Count(it => it == Outcome.Lost), judged = lost + outcomes.Count(it => it == Outcome.Kept);
        return $"{lost} of {judged}" + (judged < outcomes.Count ? $" (in {outcomes.Count} runs)" : "");
    }

    private static IEnumerable<string> ByTurns(int runs) => Enumerable.Range(0, runs).SelectMany(_ => Engines);

    private static string Row(string title, Func<string, string> cell) =>
        $"| {title} | {string.Join(" | ", Engines.Select(cell))} |";

    private TrialQuorum CreateQuorum(string engine, int voters) => new(engine, voters, Number("--port", 9400));

    private int Number(string option, int standard) =>
        options[option].LastOrDefault() is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : standard;
}
