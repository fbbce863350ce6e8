using System.Diagnostics;
using KRaftSharp.Benchmarks.Cores;
using KRaftSharp.Benchmarks.Load;

namespace KRaftSharp.Benchmarks.Counts;

/// <summary>Runs one load on a cluster, and counts what each broker spends for one operation.</summary>
internal sealed class LoadRun(CountedCluster cluster, CountedLoad load) : IDisposable
{
    // A garbage collection or a rare timer adds to the count of the stretch that it falls into. So each count is the
    // lowest of several stretches.
    private const int BusyStretches = 4;
    private const int IdleStretches = 2;

    // A node reports its allocations in steps of some KB, and without valgrind longer stretches cost little time.
    private const int LongerWithoutValgrind = 3;

    private readonly List<IDisposable> _connections = [];
    private int _leader;

    /// <summary>Returns the counts for each row of the table.</summary>
    /// <param name="keepProfile">Receives the name and the file of each broker's profile under load.</param>
    public async Task<List<(string Row, Count Count)>> CountAsync(Action<string, string> keepProfile)
    {
        Action operation = StartClients();
        int operations = load.Operations * (cluster.Brokers[0].Counter is Callgrind ? 1 : LongerWithoutValgrind);
        await ReadAsync(); // The first reading costs a node more than later ones.
        Repeat(operation, load.Operations);
        await ReadAsync();
        Stretch[] busy = await CountAsync(BusyStretches, () => Repeat(operation, operations));
        string?[] profiles = [.. cluster.Brokers.Select(broker => (broker.Counter as Callgrind)?.LastProfile)];

        // A broker's timers have run during the load too, and a reading has its own cost. An idle stretch of the same
        // length has only these two, so it is subtracted.
        TimeSpan length = TimeSpan.FromSeconds(busy.Select(one => one.Seconds).Median());
        Stretch[] idle = await CountAsync(IdleStretches, () => Thread.Sleep(length));

        List<(string Row, Count Count)> rows = [];
        foreach ((int index, string? profile) in profiles.Index().OrderBy(one => one.Index + 1 != _leader))
        {
            (string role, int brokers) = index + 1 == _leader ? ("leader", 1) : ("follower", load.Brokers - 1);
            if (profile is not null)
            {
                keepProfile($"{load.Name}-{role}", profile);
            }

            Count[] eachSecond = Lowest(idle.Select(one => one.Counts[index].Select(count => count / one.Seconds)));
            Count[] own = Lowest(
                busy.Select(one => one.Counts[index].Concat(eachSecond.Select(count => count * -one.Seconds))));
            string row = load.Brokers == 1 ? load.Row : $"{load.Row}, {role}";
            rows.AddRange(own.Select(count => (row, count / (operations * brokers))));
        }

        return rows;
    }

    public void Dispose() => _connections.ForEach(connection => connection.Dispose());

    /// <summary>Returns, for each measure, the counts of the stretch with the lowest sum.</summary>
    private static Count[] Lowest(IEnumerable<IEnumerable<Count>> stretches) =>
    [
        .. Count.Measures.SelectMany(measure => stretches
            .Select(counts => counts.Where(count => count.Measure == measure))
            .MinBy(counts => counts.Sum(count => count.Value))!),
    ];

    /// <summary>Creates the topic and its clients, and returns the operation.</summary>
    private Action StartClients()
    {
        LoadTopic topic = new(new LoadOptions
        {
            Servers = cluster.Servers,
            Topic = load.Name,
            Partitions = load.Partitions,
            Replicas = (short)load.Brokers,
        });
        _leader = topic.Create().WaitForLeaders()[0].Leader;
        if (load.IsCommit)
        {
            GroupMember member = new(GroupMember.CoordinatorOf(load.Name, topic), load.Name, load.Name);
            _connections.Add(member);
            long offset = 0;
            return () => member.Commit(partition: 0, offset++);
        }

        IdempotentWriter writer = new(Connect(), load);
        List<TopicReader> readers =
            [.. Enumerable.Range(0, load.Consumers).Select(_ => new TopicReader(Connect(), load))];
        readers.ForEach(reader => reader.SendFetch());
        return () =>
        {
            writer.Write();
            readers.ForEach(reader => CatchUp(reader, writer.Records));
        };
    }

    private void CatchUp(TopicReader reader, long records)
    {
        while (reader.Records < records)
        {
            reader.Receive();
            cluster.WaitUntilAsleep();
            reader.SendFetch();
        }
    }

    private LoadConnection Connect()
    {
        LoadConnection connection = cluster.Connect(_leader);
        _connections.Add(connection);
        return connection;
    }

    private void Repeat(Action operation, int times)
    {
        cluster.WaitUntilAsleep();
        for (int done = 0; done < times; done++)
        {
            operation();
            cluster.WaitUntilAsleep();
        }
    }

    private async Task<Stretch[]> CountAsync(int stretches, Action work)
    {
        Stretch[] counted = new Stretch[stretches];
        for (int index = 0; index < stretches; index++)
        {
            Stopwatch time = Stopwatch.StartNew();
            work();
            counted[index] = new Stretch(time.Elapsed.TotalSeconds, await ReadAsync());
        }

        return counted;
    }

    private Task<List<Count>[]> ReadAsync() => Task.WhenAll(cluster.Brokers.Select(broker => broker.ReadAsync()));

    /// <param name="Counts">What each broker has spent between two readings.</param>
    private sealed record Stretch(double Seconds, List<Count>[] Counts);
}
