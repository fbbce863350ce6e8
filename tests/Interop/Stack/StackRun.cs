using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Stack;

/// <summary>Runs applications under kills, and moves them as docs/recover/migration-from-kafka.md says.</summary>
/// <param name="damage">The options that spoil the first count.</param>
internal sealed class StackRun(Workbench bench, List<Application> applications, string[] damage)
{
    private const string Remove = "--remove-record";
    private const string Double = "--double-record";
    private const string Validated = "--validated";

    private static readonly Dictionary<string, Func<string, Workbench, Application>> Known = new()
    {
        ["connect"] = (name, bench) => new FileConnectors(name, bench),
        ["debezium"] = (name, bench) => new Debezium(name, bench),
        ["mirror-maker"] = (name, bench) => new MirrorMaker(name, bench),
        ["streams-classic"] = (name, bench) => new StreamsApplication(name, bench, "classic"),
        ["streams-streams"] = (name, bench) => new StreamsApplication(name, bench, "streams"),
        ["flink"] = (name, bench) => new FlinkApplication(name, bench),
    };

    private readonly Numbers _input = new(applications);
    private readonly List<StackNodes> _clusters = [];
    private ValidatedTopics? _validated;

    /// <summary>The cluster that has the applications.</summary>
    private StackNodes Current => _clusters[0];

    /// <param name="arguments">Options, and the names of applications. Without a name, all run.</param>
    public static async Task RunAsync(string[] arguments)
    {
        string[] names = [.. arguments.Except([Remove, Double, Validated])];
        Assert.True(names.All(Known.ContainsKey), $"unknown application (known: {string.Join(", ", Known.Keys)})");
        bool validates = arguments.Contains(Validated);
        string[] usual = validates ? ["connect", "streams-classic", "streams-streams"] : [.. Known.Keys];
        Workbench bench = new();
        await bench.InitializeAsync();
        List<Application> chosen = [.. (names.Length > 0 ? names : usual).Select(name => Known[name](name, bench))];
        chosen.AddRange(validates ? [new JavaProducer("java", bench)] : []);
        StackRun run = new(bench, chosen, [.. arguments.Except(names)]);
        try
        {
            await run.StartAsync(validates);
            await run.KillNodesAsync();
            if (run._validated is { } topics)
            {
                await topics.ExpectRefusalsAsync();
                return;
            }

            await run.MoveAsync();
            await run.LoseClustersAsync();
        }
        finally
        {
            await run.EachAsync(one => one.KillAsync());
            await Task.WhenAll(
                [bench.DisposeAsync().AsTask(), .. run._clusters.Select(cluster => cluster.DisposeAsync().AsTask())]);
        }
    }

    private async Task StartAsync(bool validates)
    {
        // One by one, because Maven may download the same jars for them.
        foreach (Application application in applications)
        {
            await application.InstallAsync();
        }

        await AddClusterAsync(LocalNodes.Count);
        string[] topics = [Numbers.Topic, .. applications.Select(one => one.Topic)];
        await Current.RunAsync(["topics", "create", .. topics]);
        _validated = validates ? new(Current, topics) : null;
        await (_validated?.EnforceAsync() ?? Task.CompletedTask);
        await EachAsync(one => one.StartAsync(Current.Bootstrap));
    }

    private async Task KillNodesAsync()
    {
        await FlowDuringAsync(async () =>
        {
            await ProgressAsync();
            await BackUpAsync();
            for (int node = 1; node <= LocalNodes.Count; node++)
            {
                await Current.KillAsync(node);
                await (_validated?.RegisterAsync() ?? Task.CompletedTask);
                await ProgressAsync();
                await Current.StartAsync(node);
                await Workbench.UntilAsync(
                    async () => (await Record.ExceptionAsync(() => Current.RunAsync("cluster", "health")))?.Message);
                Console.WriteLine($"ok kills: all went on without node {node}");
            }
        });
        await DamageAsync(applications[0].Topic);
        await CountAsync("kills");
        await CheckAlertsAsync("kills");
    }

    private async Task MoveAsync()
    {
        StackNodes next = await AddClusterAsync(LocalNodes.Count);
        await FlowDuringAsync(() => FollowAsync("mirror create", next));
        await EachAsync(one => one.LeaveAsync(next.Bootstrap));
        Assert.Contains("transactional ids", await FollowAsync("mirror promote", next));

        // The old cluster runs on, so that the mirror sees a client that was left behind.
        _clusters.Reverse();
        await EachAsync(one => one.StartAsync(next.Bootstrap));
        await FlowDuringAsync(ProgressAsync);
        await CountAsync("move");
        Assert.DoesNotContain("warning", await FollowAsync("mirror delete", next));
        await RemoveClusterAsync(_clusters[1]);
        await CheckAlertsAsync("move");
    }

    private async Task LoseClustersAsync()
    {
        await Task.WhenAll(applications.Where(one => one is not StatefulApplication).Select(one => one.KillAsync()));
        applications.RemoveAll(one => one is not StatefulApplication);
        if (applications.Count == 0)
        {
            return;
        }

        StackNodes standby = await AddClusterAsync(1);
        await LoseAsync(() => FollowAsync("mirror create", standby));
        await RecoverAsync("failover", await FollowAsync("mirror failover", standby));

        string backup = BackupOf(standby);
        StackNodes empty = await AddClusterAsync(1);
        await LoseAsync(BackUpAsync);
        await RecoverAsync(
            "restore", await bench.FollowAsync("kraftsharp restore", ("BACKUP", backup), ("NEW", empty.Bootstrap)));
    }

    /// <summary>Copies the cluster while the applications run, and kills both.</summary>
    private async Task LoseAsync(Func<Task> copy)
    {
        await FlowDuringAsync(async () =>
        {
            await ProgressAsync();
            await Task.WhenAll(applications.Cast<StatefulApplication>().Select(one => one.SaveAsync()));
            await ProgressAsync();
            await copy();
        });
        await EachAsync(one => one.KillAsync());
        await RemoveClusterAsync(Current);
    }

    private async Task RecoverAsync(string stage, string plan)
    {
        Assert.Contains("transactional ids", plan);
        await _input.RefillAsync(Current);
        await Task.WhenAll(applications.Cast<StatefulApplication>().Select(one => one.RecoverAsync(Current.Bootstrap)));
        await FlowDuringAsync(ProgressAsync);
        await CountAsync(stage, mayRepeat: true);
    }

    /// <summary>Runs the work under input, and waits until the applications have processed all of it.</summary>
    private async Task FlowDuringAsync(Func<Task> work)
    {
        await _input.FlowDuringAsync(Current.Bootstrap, work);
        await ReachAsync(_input.Last);
    }

    private Task ProgressAsync() => ReachAsync(_input.Last + 1);

    private async Task ReachAsync(int number)
    {
        foreach (Application one in applications)
        {
            await Workbench.UntilAsync(async () =>
            {
                await one.CheckAliveAsync();
                int missing = Tally.Of(await Current.ReadAsync(one.Topic), number).Missing;
                return missing > 0 ? $"{one.Name} lacks {missing} of {number} records" : null;
            });
        }
    }

    private async Task CountAsync(string stage, bool mayRepeat = false)
    {
        foreach (Application one in applications)
        {
            Tally tally = Tally.Of(await Current.ReadAsync(one.Topic), _input.Last);
            string report = $"{stage}: {one.Name}: {_input.Last} records, {tally}";
            Assert.True(tally.IsRight(mayRepeat), $"FAILED {report}");
            Console.WriteLine($"ok {report}{await one.CountSinkAsync(_input.Last)}");
        }
    }

    private async Task DamageAsync(string topic)
    {
        if (damage.Contains(Double))
        {
            await Current.ProduceAsync(topic, [$"again\t{(await Current.ReadAsync(topic))[^1]}"]);
        }

        if (damage.Contains(Remove))
        {
            string[] first = (await Current.RunAsync(
                "consume", topic, "--from-beginning", "--max-messages", "1", "--isolation-level", "read_committed",
                "--format", "%p %o")).Split(' ');
            await Current.RunAsync(
                "topics", "delete-records", $"{topic}:{first[0]}", "--yes",
                "--before-offset", $"{long.Parse(first[1], provider: null) + 1}");
        }
    }

    private async Task CheckAlertsAsync(string stage)
    {
        await BackUpAsync();
        await Workbench.UntilAsync(() => Alerts.FindAsync(Current, Current.PathOf("backup.prom")));
        await Workbench.UntilAsync(() => Alerts.FindRebalanceAsync(Current));
        Console.WriteLine($"ok {stage}: no alert fires, and no group rebalances");
    }

    private string BackupOf(StackNodes cluster) => bench.PathOf(Path.GetFileName(cluster.PathOf()));

    private Task BackUpAsync() =>
        Current.RunAsync("backup", "create", BackupOf(Current), "--metrics-file", Current.PathOf("backup.prom"));

    private Task<string> FollowAsync(string words, StackNodes next) =>
        bench.FollowAsync(words, ("OLD", Current.Bootstrap), ("NEW", next.Bootstrap));

    private Task EachAsync(Func<Application, Task> step) => Task.WhenAll(applications.Select(step));

    private async Task<StackNodes> AddClusterAsync(int nodes)
    {
        _clusters.Add(new StackNodes(nodes));
        await _clusters[^1].InitializeAsync();
        return _clusters[^1];
    }

    private Task RemoveClusterAsync(StackNodes cluster)
    {
        _clusters.Remove(cluster);
        return cluster.DisposeAsync().AsTask();
    }
}
