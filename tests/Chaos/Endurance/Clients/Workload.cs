using KRaftSharp.Chaos.Endurance.Judging;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;

namespace KRaftSharp.Chaos.Endurance.Clients;

/// <summary>The topics of the run, and the applications that write and read them.</summary>
internal sealed class Workload
{
    private const int RetainedLeads = 3;
    private static readonly TimeSpan MemberLife = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(1);
    private readonly ClientServices _services;
    private readonly ChaosOptions _options;
    private readonly Ledger _orders;
    private readonly Ledger _payments;
    private readonly Ledger _jobs;
    private readonly Cursor _classic;
    private readonly Cursor _modern;
    private readonly Cursor _queue;
    private readonly List<(string Topic, Ledger Ledger, Cursor Cursor)> _committed = [];
    private readonly CancellationTokenSource _noMoreWrites = new();
    private readonly CancellationTokenSource _noMoreReads = new();
    private readonly List<(string Name, Task Run)> _writers = [];
    private readonly List<(string Name, Task Run)> _readers = [];
    private readonly List<NumberedTopic> _numbered = [];

    public Workload(ClientServices services, ChaosOptions options)
    {
        _services = services;
        _options = options;
        int fast = Math.Max(options.Rate / 3, 1);
        int slow = Math.Max(options.Rate / 15, 1);
        _orders = new Ledger("orders", partitions: 6, fast, services.Findings);
        _payments = new Ledger("payments", partitions: 3, slow, services.Findings);
        _jobs = new Ledger("jobs", partitions: 3, slow, services.Findings);
        Compacted = new Ledger("prices", partitions: 3, fast, services.Findings);
        _classic = _orders.Follow("librdkafka's classic group", Delivery.AtLeastOnce);
        _modern = _orders.Follow("our consumer group", Delivery.AtLeastOnce);
        _queue = _jobs.Follow("our share group", Delivery.AnyOrder);
        FollowCommitted(_payments.Topic, _payments, "librdkafka's transactions");
        FollowCommitted(Copies[0], _orders, "our exactly-once copy");
        if (options.JavaClassPath is not null)
        {
            FollowCommitted(Copies[1], _orders, "Java's exactly-once copy");
        }

        void FollowCommitted(string topic, Ledger ledger, string reader) =>
            _committed.Add((topic, ledger, ledger.Follow(reader, Delivery.ExactlyOnce)));
    }

    public Ledger Compacted { get; }

    public IReadOnlyList<Ledger> Ledgers => [_orders, _payments, _jobs, Compacted];

    /// <summary>The topics without compaction, including the copies.</summary>
    public IReadOnlyList<NumberedTopic> Numbered => _numbered;

    private string[] Copies => _options.JavaClassPath is null ? ["copies"] : ["copies", "java-copies"];

    public async Task StartAsync(KafkaAdmin admin, CancellationToken cancellation)
    {
        foreach (NewTopic topic in Topics())
        {
            await admin.Topics.CreateAsync(topic, cancellation: cancellation);
        }

        LibrdkafkaClients librdkafka = new(_services);
        OwnClients own = new(_services);
        StartReaders(librdkafka, own);
        CancellationToken stop = _noMoreWrites.Token;
        _writers.AddRange(
            Start("librdkafka's writer of orders",
                () => librdkafka.WriteAsync(_orders, [0, 1, 2], "snappy", LibrdkafkaClients.Plain, stop)),
            Start("librdkafka's writer of prices",
                () => librdkafka.WriteAsync(Compacted, [0, 1, 2], "gzip", LibrdkafkaClients.Keyed, stop)),
            Start("librdkafka's writer of payments", () => OnThread(() => librdkafka.Transact(_payments, stop))),
            Start("our writer of orders", () => own.WriteAsync(_orders, [3, 4, 5], "zstd", Payload.Bytes, stop)),
            Start("our writer of jobs", () => own.WriteAsync(_jobs, [0, 1, 2], "lz4", sizeof(long), stop)));
    }

    /// <summary>Stops the writers, and waits until each reader has every record.</summary>
    public async Task DrainAsync(CancellationToken cancellation)
    {
        await _noMoreWrites.CancelAsync();
        Task limit = Task.Delay(Cursor.StallLimit, cancellation);
        while (Unfinished().Any() && !limit.IsCompleted && _services.Findings.All.Count == 0)
        {
            await Task.Delay(200, cancellation);
        }

        foreach (string unfinished in Unfinished())
        {
            _services.Findings.Add(unfinished);
        }
    }

    /// <summary>Stops all clients. It does not wait long, because after a violation the cluster may not respond.
    /// </summary>
    public async Task StopAsync()
    {
        await _noMoreWrites.CancelAsync();
        await _noMoreReads.CancelAsync();
        await Task.WhenAny(Task.WhenAll(_readers.Select(one => one.Run)), Task.Delay(TimeSpan.FromSeconds(10)));
    }

    private static Task OnThread(Action blocking) => Task.Factory.StartNew(
        blocking, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Short segments and delays let the size of a log reach its steady state within two minutes.</summary>
    private static NewTopic Topic(string name, Ledger ledger, params (string, string)[] configs) => new(name)
    {
        Partitions = ledger.Partitions,
        Configs = new Dictionary<string, string>(configs.ToDictionary())
        {
            ["segment.ms"] = "15000",
            ["file.delete.delay.ms"] = "5000",
        },
    };

    private static (string, string) SizeLimit(Ledger ledger) =>
        ("retention.bytes", $"{(long)RetainedLeads * ledger.Lead * Payload.Bytes}");

    private NewTopic[] Topics() =>
    [
        _options.PlantsLoss
            ? Topic(_orders.Topic, _orders, SizeLimit(_orders), ("flush.messages", $"{long.MaxValue}"))
            : Topic(_orders.Topic, _orders, SizeLimit(_orders)),
        .. Copies.Select(name => Topic(name, _orders, SizeLimit(_orders))),
        Topic(_payments.Topic, _payments, SizeLimit(_payments)),

        // A node checks retention by time every five minutes, and only node 1 lives that long.
        Topic(_jobs.Topic, _jobs, SizeLimit(_jobs), ("retention.ms", $"{2 * Cursor.StallLimit.TotalMilliseconds}")),
        Topic(
            Compacted.Topic, Compacted, ("cleanup.policy", "compact"),
            ("delete.retention.ms", $"{2 * Cursor.StallLimit.TotalMilliseconds}")),
    ];

    private void StartReaders(LibrdkafkaClients librdkafka, OwnClients own)
    {
        for (int member = 0; member < 2; member++)
        {
            Repeat(_classic.Reader, leave => OnThread(() => librdkafka.ReadInGroup(_orders.Topic, _classic, leave)));
            Repeat(_modern.Reader, leave => own.ReadInGroupAsync(_orders.Topic, _modern, leave));
            Repeat(_queue.Reader, leave => own.WorkAsync(_jobs.Topic, _queue, leave));
        }

        _numbered.Add(new NumberedTopic(_orders.Topic, _orders, _orders.Acknowledged));
        _numbered.Add(new NumberedTopic(_jobs.Topic, _jobs, _jobs.Acknowledged));
        foreach ((string topic, Ledger ledger, Cursor cursor) in _committed)
        {
            _numbered.Add(new NumberedTopic(topic, ledger, cursor.Next));
            _readers.Add(Start($"the reader of {topic}", () => OnThread(
                () => librdkafka.ReadCommitted(topic, ledger.Partitions, cursor, _noMoreReads.Token))));
        }

        Repeat("our copier", leave => own.CopyAsync(_orders.Topic, Copies[0], leave));
        if (_options.JavaClassPath is { } classPath)
        {
            JavaClients java = new(_services, classPath);
            Repeat("Java's copier", kill => java.CopyAsync(_orders.Topic, Copies[1], kill));
        }
    }

    /// <summary>Replaces a member after a random time, and after an error, as a service manager would.</summary>
    private void Repeat(string name, Func<CancellationToken, Task> live) => _readers.Add(Start(name, async () =>
    {
        while (!_noMoreReads.IsCancellationRequested)
        {
            using CancellationTokenSource life = CancellationTokenSource.CreateLinkedTokenSource(_noMoreReads.Token);
            life.CancelAfter(MemberLife * (1 + Random.Shared.NextDouble()));
            try
            {
                await live(life.Token);
            }
            catch (Exception error) when (error is KafkaException or Confluent.Kafka.KafkaException)
            {
                _services.OnError(name, error.Message);
            }

            await Task.Delay(RestartDelay);
        }
    }));

    private (string Name, Task Run) Start(string name, Func<Task> run) => (name, Task.Run(async () =>
    {
        try
        {
            await run();
        }
        catch (Exception error)
        {
            _services.Log.Write(name, error.ToString());
            _services.Findings.Add($"{name} has failed: {error.Message}");
        }
    }));

    private IEnumerable<string> Unfinished() =>
    [
        .. _writers.Where(one => !one.Run.IsCompleted).Select(one => $"{one.Name} has not finished its writes"),
        .. from ledger in Ledgers
           from partition in Enumerable.Range(0, ledger.Partitions)
           where ledger.Acknowledged(partition) < ledger.Sent(partition)
           select $"{ledger.Topic}-{partition} has writes without an acknowledgement",
        .. from ledger in Ledgers
           from cursor in ledger.Cursors
           where cursor.Total != ledger.Total
           select $"{cursor.Reader} has {cursor.Total} of {ledger.Total} acknowledged records",
    ];
}
