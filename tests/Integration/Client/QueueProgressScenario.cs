using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Client.Producer;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Client;

/// <summary>Queue workers on one partition that has more jobs than the broker's window. The seed draws the instances,
/// their slots, the bad and the slow jobs, and the start of an outage. A job is its number.</summary>
/// <remarks>The retry delays and the pauses are far shorter than the defaults, so <see cref="TimeLimit"/> leaves
/// room for a slow machine.</remarks>
internal sealed class QueueProgressScenario
{
    private const int Jobs = 2600;
    private const int Attempts = 5;
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(3);

    private readonly string _servers;
    private readonly string _name;
    private readonly Random _random;
    private readonly HashSet<int> _bad;
    private readonly HashSet<int> _slow;
    private readonly int _outageAt;
    private readonly bool _timesOut;
    private readonly Stopwatch _sinceOutage = new();
    private readonly ConcurrentDictionary<int, bool> _handled = [];
    private readonly ConcurrentDictionary<int, int> _lastAttempts = [];

    public QueueProgressScenario(string servers, int seed)
    {
        (_servers, _name, _random, _timesOut) = (servers, $"seed{seed}", new(seed), seed % 2 == 0);
        _bad = [.. Draw(_random.Next(1, 30)), .. Enumerable.Range(_random.Next(500), _random.Next(1, 60))];
        _slow = [.. Draw(_random.Next(4))];
        _outageAt = _random.Next(Jobs);

        IEnumerable<int> Draw(int count) => Enumerable.Range(0, count).Select(_ => _random.Next(Jobs));
    }

    public async Task RunAsync()
    {
        await using KafkaAdmin admin = KafkaAdmin.Create(new() { BootstrapServers = _servers });
        await using KafkaProducer producer = KafkaProducer.Create(new() { BootstrapServers = _servers });
        await admin.Topics.CreateAsync(new NewTopic(_name) { Partitions = 1 });
        await admin.Configs.AlterAsync(
            ConfigResource.Group(_name), [ConfigChange.Set("share.auto.offset.reset", "earliest")]);
        int sent = 0;
        await Task.WhenAll(Enumerable.Range(0, Jobs).Select(_ => SendAsync()));

        using IHost host = Build();
        await host.StartAsync();
        try
        {
            // Only a later success shows that a job is bad, so good jobs keep coming.
            for (Stopwatch time = Stopwatch.StartNew(); !await IsFinishedAsync(); await Task.Delay(100))
            {
                Assert.True(time.Elapsed < TimeLimit, $"{_name}: only {_handled.Count} of {sent} jobs are handled");
                await SendAsync();
            }
        }
        finally
        {
            await host.StopAsync();
        }

        int[] lost = [.. Enumerable.Range(0, Jobs).Except(_bad).Except(_handled.Keys)];
        Assert.True(lost.Length == 0, $"{_name}: {lost.Length} good jobs were given up, from {lost.FirstOrDefault()}");
        Assert.All(_bad, job => Assert.Equal((_name, job, Attempts), (_name, job, _lastAttempts[job])));

        async Task<bool> IsFinishedAsync() => !_handled.IsEmpty
            && (await admin.ShareGroups.ListOffsetsAsync(_name)).Values
                .Any(offset => offset.IsOk && offset.Value.StartOffset >= Jobs);

        Task SendAsync() =>
            producer.SendAsync(new() { Topic = _name, Value = Encoding.UTF8.GetBytes($"{sent++}") }).AsTask();
    }

    private IHost Build()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:kafka"] = _servers;
        IConfigurationSection options = builder.Configuration.GetSection($"Kafka:Workers:{_name}");
        options["MaxConcurrency"] = $"{4 << _random.Next(3)}";
        options["OutageGracePeriod"] = "00:00:01";
        options["RetryDelays"] = "00:00:00.2";
        builder.Services.AddKafka("kafka").AddSingleton(this);
        for (int instances = _random.Next(1, 4); instances > 0; instances--)
        {
            builder.Services.AddKafkaQueueWorker<Working>(_name, _name);
        }

        return builder.Build();
    }

    private async Task HandleAsync(int job, int attempt, CancellationToken stopping)
    {
        _lastAttempts[job] = attempt;
        bool isDown;
        lock (_sinceOutage)
        {
            if (job == _outageAt)
            {
                _sinceOutage.Start();
            }

            isDown = _sinceOutage.IsRunning && _sinceOutage.Elapsed < Outage;
        }

        await Task.Delay(_slow.Contains(job) && !isDown ? 1000 : 0, stopping);
        if (isDown || _bad.Contains(job))
        {
            throw _timesOut ? new TimeoutException() : new InvalidOperationException();
        }

        _handled[job] = true;
    }

    private sealed class Working(QueueProgressScenario scenario) : IKafkaHandler<string, string>
    {
        public ValueTask HandleAsync(TypedRecord<string, string> record, CancellationToken stopping) =>
            new(scenario.HandleAsync(
                int.Parse(record.Value, CultureInfo.InvariantCulture), record.Raw.DeliveryCount!.Value, stopping));
    }
}
