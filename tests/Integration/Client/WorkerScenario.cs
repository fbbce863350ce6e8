using System.Collections.Concurrent;
using System.Globalization;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using KRaftSharp.Client.Serialization;
using KRaftSharp.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>Instances of a worker with default options. The seed draws the keys, the records that fail for a while or
/// always, one that ends its process, and the moments at which instances join, stop and are killed. A record's value is
/// its number.</summary>
/// <remarks>An even seed has its records waiting before the first instance starts.</remarks>
internal sealed class WorkerScenario(int seed)
{
    private const int Records = 150;
    private const int Partitions = 3;
    private const int Disturbances = 4;
    private const int Always = int.MaxValue;

    // Twice the time that the default delays of one record take, for each owner that it can have.
    private static readonly TimeSpan LongestRun = TimeSpan.FromMinutes(23 * (Disturbances + 5));
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(10);

    private readonly Random _random = new(seed);
    private readonly List<Instance> _instances = [];
    private readonly List<Task> _endings = [];
    private readonly ConcurrentQueue<int> _successes = [];
    private readonly int[] _calls = new int[Records];
    private KafkaTestCluster _cluster = null!;
    private string?[] _keys = [];
    private int[] _failures = [];
    private int[] _letters = [];
    private int _fatal;
    private int _started;

    private IEnumerable<int> Open => Enumerable.Range(0, Records).Except(_successes).Except(_letters);

    public async Task RunAsync()
    {
        await using KafkaTestCluster cluster = _cluster = await KafkaTestCluster.StartAsync();
        await cluster.CreateTopicAsync("t", Partitions);
        Draw();
        try
        {
            await BeginAsync();
            await DisturbUntilFinishedAsync();
        }
        finally
        {
            await Task.WhenAll([.. _endings, .. _instances.Select(instance => instance.StopAsync())]);
        }

        Assert.DoesNotContain(_letters, record => _failures[record] == 0 && record != _fatal);
        Assert.Contains(_fatal, _letters);
    }

    private void Draw()
    {
        _keys = _random.GetItems([null, .. Enumerable.Range(0, 12).Select(key => (string?)$"k{key}")], Records);
        _failures = _random.GetItems([.. Enumerable.Repeat(0, 20), 1, 1, 2], Records);
        _failures[_random.Next(Records)] = Always;
        _fatal = _random.Next(Records);
    }

    private async Task BeginAsync()
    {
        await (seed % 2 == 0 ? SendAsync() : Task.CompletedTask);
        await StartAsync();
        if (seed % 2 != 0)
        {
            await using KafkaAdmin admin = _cluster.CreateAdmin();
            await _cluster.Group("g").AssignedAsync();
            await Wait.UntilAsync(async () =>
                (await admin.Groups.ListOffsetsAsync("g")).Keys.Count(it => it.Topic == "t") == Partitions);
            await SendAsync();
        }
    }

    private async Task SendAsync()
    {
        await using KafkaProducer producer = _cluster.CreateProducer();
        TypedProducer<string?, string?> texts = new(producer, Serializers.Utf8, Serializers.Utf8);
        await Task.WhenAll(_keys.Select((key, record) => texts.SendAsync("t", key, $"{record}").AsTask()));
    }

    private async Task DisturbUntilFinishedAsync()
    {
        int disturbances = 0;
        for (TimeSpan passed = default; Open.Any(); passed += Step)
        {
            Assert.True(passed < LongestRun, $"seed {seed}: records {string.Join(' ', Open)} are not finished");
            foreach (Instance crashed in _instances.FindAll(instance => instance.IsDead))
            {
                await ReplaceAsync(crashed);
            }

            if (disturbances < Disturbances && _random.Next(4) == 0)
            {
                await DisturbAsync(disturbances++);
            }

            await _cluster.Clock.AdvanceAsync(Step);
            await ReadLettersAsync();
            CheckOrder();
        }
    }

    // Only one kill is drawn, because the worker rightly blames a record that was running at several.
    private async Task DisturbAsync(int number)
    {
        Instance victim = _instances[_random.Next(_instances.Count)];
        if (number == 1)
        {
            victim.Kill();
            return;
        }

        await StartAsync();
        if (_random.Next(2) == 0)
        {
            _instances.Remove(victim);
            _endings.Add(victim.StopAsync());
        }
    }

    private async Task ReplaceAsync(Instance crashed)
    {
        _instances.Remove(crashed);
        _endings.Add(crashed.StopAsync());
        await StartAsync();
    }

    private async Task ReadLettersAsync()
    {
        await using KafkaAdmin admin = _cluster.CreateAdmin();
        if ((await admin.Topics.DescribeAsync(["t.g.dlq"]))["t.g.dlq"].IsOk)
        {
            IReadOnlyList<TestRecord> letters = await _cluster.ReadAllAsync("t.g.dlq");
            _letters = [.. letters.Select(letter => int.Parse(letter.Value!, CultureInfo.InvariantCulture))];
        }
    }

    private void CheckOrder()
    {
        foreach (var ofKey in _successes.Distinct().Where(it => _keys[it] is not null).GroupBy(it => _keys[it]))
        {
            Assert.True(
                ofKey.SequenceEqual(ofKey.Order()), $"seed {seed}: {ofKey.Key} has {string.Join(' ', ofKey)}");
        }
    }

    private async Task StartAsync()
    {
        Instance instance = new(this, $"instance-{_started++}");
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:kafka"] = _cluster.BootstrapServers;
        builder.Configuration["Kafka:ClientId"] = instance.ClientId;
        builder.Services.AddSingleton(instance).AddSingleton<TimeProvider>(_cluster.Clock);
        builder.Services.AddKafka("kafka").AddKafkaWorker<Working>("g", "t");
        instance.Host = builder.Build();
        _instances.Add(instance);
        await instance.Host.StartAsync();
    }

    private sealed class Instance(WorkerScenario scenario, string clientId)
    {
        private volatile bool _isDead;

        public string ClientId => clientId;

        public IHost Host { get; set; } = null!;

        public bool IsDead => _isDead;

        /// <summary>Cuts the instance off from the cluster, and makes its further calls do nothing.</summary>
        public void Kill()
        {
            scenario._cluster.Faults.CutOff(clientId);
            _isDead = true;
        }

        public async Task StopAsync()
        {
            await Host.StopAsync();
            Host.Dispose();
        }

        public Task HandleAsync(int record, CancellationToken stopping)
        {
            if (record == scenario._fatal && !_isDead)
            {
                Kill();
            }

            if (_isDead)
            {
                return Task.Delay(Timeout.Infinite, stopping);
            }

            if (Interlocked.Increment(ref scenario._calls[record]) <= scenario._failures[record])
            {
                throw record % 2 == 0 ? new HttpRequestException() : (Exception)new InvalidOperationException();
            }

            scenario._successes.Enqueue(record);
            return Task.CompletedTask;
        }
    }

    private sealed class Working(Instance instance) : IKafkaHandler<string, string>
    {
        public ValueTask HandleAsync(TypedRecord<string, string> record, CancellationToken stopping) =>
            new(instance.HandleAsync(int.Parse(record.Value, CultureInfo.InvariantCulture), stopping));
    }
}
