using KRaftSharp.Benchmarks.Load;
using KRaftSharp.Benchmarks.Report;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Configuration;
using KRaftSharp.Client.Producer;

namespace KRaftSharp.Benchmarks.Cores;

/// <summary>One load of scripts/bench.sh cores: clients that repeat an operation until they are stopped.</summary>
internal sealed class CoreLoad(string name, Side side)
{
    public static readonly string[] Names = ["producers", "consumers", "transactions", "commits", "tls"];

    private readonly List<Task> _clients = [];
    private volatile bool _isStopped;
    private long _operations;
    private int _started;

    public long Operations => Volatile.Read(ref _operations);

    private int Partitions => name == "consumers" ? 24 : 192;

    /// <summary>Starts the clients, and waits until each has completed an operation.</summary>
    public async Task StartAsync()
    {
        if (name == "tls")
        {
            await StartSecureAsync();
        }
        else
        {
            StartPlain();
        }

        while (Volatile.Read(ref _started) < _clients.Count)
        {
            await RunAsync(TimeSpan.FromMilliseconds(100));
        }
    }

    /// <summary>Lets the clients run. Throws as soon as one of them fails.</summary>
    public async Task RunAsync(TimeSpan time) => await await Task.WhenAny([.. _clients, Task.Delay(time)]);

    public Task StopAsync()
    {
        _isStopped = true;
        return Task.WhenAll(_clients);
    }

    private async Task StartSecureAsync()
    {
        string properties = await File.ReadAllTextAsync(Path.Combine(side.Data, "security", "admin.properties"));
        ProducerOptions options = ProducerOptions.FromProperties(PropertyFile.Parse(properties));
        await using KafkaAdmin admin = KafkaAdmin.Create(options);
        await admin.Topics.CreateAsync(
            new NewTopic(name) { Partitions = Partitions, ReplicationFactor = (short)side.Nodes });
        _clients.AddRange(Enumerable.Range(0, 48).Select(id => SendAsync(options, id * Partitions / 48, 64_000)));
    }

    private void StartPlain()
    {
        LoadTopic topic = new(new LoadOptions
        {
            Servers = side.Servers.Split(','),
            Topic = name,
            Partitions = Partitions,
            Replicas = (short)side.Nodes,
            RecordBytes = 1000,
        });
        LoadTopic.Partition[] partitions = topic.Create().WaitForLeaders();
        switch (name)
        {
            case "producers":
                AddThreads(partitions, partition => Produce(topic, partition, isCounted: true));
                break;
            case "consumers":
                foreach (string group in Enumerable.Range(0, 20).Select(id => $"group-{id}"))
                {
                    BrokerAddress coordinator = GroupMember.CoordinatorOf(group, topic);
                    AddThreads(partitions, partition => Consume(topic, partition, group, coordinator));
                }

                AddThreads(partitions, partition => Produce(topic, partition, isCounted: false));
                break;
            case "commits":
                BrokerAddress busy = GroupMember.CoordinatorOf(name, topic);
                AddThreads(partitions[..64], partition =>
                {
                    using GroupMember member = new(busy, name, name);
                    Repeat(() => member.Commit(partition.Index, Operations));
                });
                break;
            case "transactions":
                _clients.AddRange(Enumerable.Range(0, 96).Select(id => SendAsync(
                    new() { BootstrapServers = side.Servers, TransactionalId = $"id-{id}" }, id * 2, 1000)));
                break;
        }
    }

    private void AddThreads(LoadTopic.Partition[] partitions, Action<LoadTopic.Partition> client) =>
        _clients.AddRange(partitions.Select(partition => Task.Factory.StartNew(
            () => client(partition), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

    private void Produce(LoadTopic topic, LoadTopic.Partition partition, bool isCounted)
    {
        using LoadConnection leader = new(partition.Address);
        byte[] frame = topic.EncodeProduce(partition.Index);
        Repeat(
            () =>
            {
                leader.Send(frame);
                leader.ReceiveAcknowledgement();
            },
            isCounted);
    }

    private void Consume(LoadTopic topic, LoadTopic.Partition partition, string group, BrokerAddress coordinator)
    {
        using GroupMember member = new(coordinator, group, name);
        using LoadConnection leader = new(partition.Address);
        long offset = 0;
        Repeat(() =>
        {
            offset = topic.Fetch(leader, partition.Index, offset, waitMs: 500).Next;
            member.Commit(partition.Index, offset);
        });
    }

    private void Repeat(Action operation, bool isCounted = true)
    {
        operation();
        Interlocked.Increment(ref _started);
        while (!_isStopped)
        {
            operation();
            Interlocked.Add(ref _operations, isCounted ? 1 : 0);
        }
    }

    /// <summary>Writes through our producer, because the load generator has neither TLS nor transactions.</summary>
    private async Task SendAsync(ProducerOptions options, int firstPartition, int bytes)
    {
        await using KafkaProducer producer = KafkaProducer.Create(options with { Linger = TimeSpan.Zero });
        bool isTransactional = options.TransactionalId is not null;
        if (isTransactional)
        {
            await producer.InitTransactionsAsync();
        }

        byte[] value = new byte[bytes];
        for (int sent = 0; !_isStopped; sent++)
        {
            if (isTransactional)
            {
                producer.BeginTransaction();
            }

            await producer.SendAsync(
                new ProducerRecord { Topic = name, Partition = (firstPartition + sent) % Partitions, Value = value });
            if (isTransactional)
            {
                await producer.CommitTransactionAsync();
            }

            Interlocked.Increment(ref _operations);
            Interlocked.Add(ref _started, sent == 0 ? 1 : 0);
        }
    }
}
