using System.Globalization;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Cluster;

namespace KRaftSharp.Tests.Interop.Queues;

/// <summary>Three ordinary workers handle records with keys, while they are replaced or killed and a node is killed.
/// In each round, the first record of a busy key fails for a while. Each record must be handled, the first successes of
/// a key must be in order, and an orderly replacement must repeat nothing.</summary>
/// <param name="otherRelease">The <see cref="InstanceProgram"/> with the client of another release, or null. Every
/// second instance runs that, and the last round rolls all instances back to it. That release may let records overtake
/// a failed one, and may repeat the records behind a waiting key.</param>
internal sealed class WorkerRun(ThreeNodes nodes, KafkaAdmin admin, KafkaProducer producer, string? otherRelease)
{
    private const string Name = WorkerInstance.Name;
    private const string BusyKey = "busy";
    private const int Partitions = 6;
    private const int Instances = 3;
    private const int Keys = 100;
    private const int RecordsOfWave = 3000;
    private const int FailureMs = 20_000;

    private readonly List<MemberProcess> _started = [];
    private readonly Queue<MemberProcess> _running = [];
    private readonly List<string> _keys = [];

    /// <inheritdoc cref="QueueRun.RunAsync"/>
    public static async Task RunAsync(string[] options)
    {
        Dictionary<string, string> given = options.Chunk(2).ToDictionary(pair => pair[0], pair => pair[1]);
        await using ThreeNodes nodes = new()
        {
            KafkaJars = given.GetValueOrDefault("--kafka"),
            NativeBinary = given.GetValueOrDefault("--native"),
        };
        await nodes.InitializeAsync();
        await using KafkaAdmin admin = KafkaAdmin.Create(new() { BootstrapServers = nodes.Bootstrap });
        await using KafkaProducer producer = KafkaProducer.Create(new() { BootstrapServers = nodes.Bootstrap });
        await admin.Topics.CreateAsync(new NewTopic(Name) { Partitions = Partitions });
        WorkerRun run = new(nodes, admin, producer, given.GetValueOrDefault("--other"));
        try
        {
            await run.RunRoundsAsync();
        }
        finally
        {
            run._started.ForEach(instance => instance.Dispose());
        }
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private async Task RunRoundsAsync()
    {
        for (int i = 0; i < Instances; i++)
        {
            AddInstance();
        }

        await Wait.UntilAsync(async () => (await admin.Groups.ListOffsetsAsync(Name)).Keys
            .Count(partition => partition.Topic == Name) == Partitions);
        await RoundAsync("a deployment", () => ReplaceAllAsync(isRollback: false), mayRepeat: otherRelease is not null);
        await RoundAsync("a killed instance", KillInstanceAsync, mayRepeat: true);
        await RoundAsync("a killed node", KillNodeAsync, mayRepeat: true);
        if (otherRelease is not null)
        {
            await RoundAsync("a rollback", () => ReplaceAllAsync(isRollback: true), mayRepeat: true);
        }
    }

    private async Task RoundAsync(string title, Func<Task> disturb, bool mayRepeat)
    {
        int first = _keys.Count;
        await SendWaveAsync(failsUntilMs: Environment.TickCount64 + FailureMs);
        await Wait.UntilAsync(() => Successes(first).Count() >= RecordsOfWave / 2, Describe);
        await Task.WhenAll(disturb(), SendWaveAsync(failsUntilMs: 0));
        await Task.Delay(FailureMs);
        await Wait.UntilAsync(() => Successes(first).Distinct().Count() == 2 * RecordsOfWave, Describe);

        long[] all = [.. Successes(first)];
        Assert.All(
            all.Distinct().GroupBy(number => _keys[(int)number]).Where(it => otherRelease is null || it.Key != BusyKey),
            ofKey => Assert.True(ofKey.SequenceEqual(ofKey.Order()), $"{title}: the key {ofKey.Key} is out of order"));
        int repeated = all.Length - (2 * RecordsOfWave);
        Assert.True(mayRepeat || repeated == 0, $"{title}: {repeated} records were repeated");
        Console.WriteLine($"{title}: {2 * RecordsOfWave} records are handled, with {repeated} repeated calls");

        string Describe() => $"{title}: {Successes(first).Distinct().Count()} are handled";
    }

    private void AddInstance(bool isRollback = false)
    {
        bool isOther = otherRelease is not null && (isRollback || _started.Count % 2 == 1);
        string program = isOther ? otherRelease! : typeof(WorkerRun).Assembly.Location;
        _started.Add(new("dotnet", [program, "instance", Name, nodes.Bootstrap], new Dictionary<string, string>()));
        _running.Enqueue(_started[^1]);
    }

    private async Task ReplaceAllAsync(bool isRollback)
    {
        for (int i = 0; i < Instances; i++)
        {
            AddInstance(isRollback);
            await _running.Dequeue().StopAsync();
        }
    }

    private Task KillInstanceAsync()
    {
        _running.Dequeue().Kill();
        AddInstance();
        return Task.CompletedTask;
    }

    private async Task KillNodeAsync()
    {
        await nodes.KillAsync(1);
        await nodes.StartAsync(1);
    }

    // A third of the records have the busy key, so that its gaps do not fit into the metadata of a commit one by one.
    private async Task SendWaveAsync(long failsUntilMs)
    {
        TypedProducer<string?, string?> texts = new(producer, Serializers.Utf8, Serializers.Utf8);
        List<Task> sends = [];
        for (int i = 0; i < RecordsOfWave; i++)
        {
            string key = i % 3 == 0 ? BusyKey : $"key-{i % Keys}";
            sends.Add(texts.SendAsync(Name, key, $"{_keys.Count} {(i == 0 ? failsUntilMs : 0)}").AsTask());
            _keys.Add(key);
        }

        await Task.WhenAll(sends);
    }

    /// <summary>Returns the numbers of the handled records from a number on, in the order of their calls.</summary>
    private IEnumerable<long> Successes(int first) =>
        from instance in _started
        from line in instance.Records.Keys
        let number = Number(line.Partition)
        where number >= first
        orderby Number(line.Offset)
        select number;
}
