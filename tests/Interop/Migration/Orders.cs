using System.Collections.Concurrent;
using Confluent.Kafka;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Interop.Migration;

/// <summary>An application on librdkafka: a producer that aborts some of its transactions, and a group.</summary>
internal sealed class Orders : IDisposable
{
    public const string Topic = "orders";

    private const int PerTransaction = 20;

    private readonly ConcurrentQueue<long> _committed = [];
    private readonly ConcurrentQueue<long> _consumed = [];
    private Task[] _running = [];
    private volatile bool _isStopping;
    private long _next;

    /// <summary>The records that the group got more than once.</summary>
    public int Repeats => _consumed.Count - _consumed.Distinct().Count();

    public Task StartAsync(string bootstrap)
    {
        _isStopping = false;
        _running = [OnThread(() => Produce(bootstrap)), OnThread(() => Consume(bootstrap))];
        return ProgressAsync();
    }

    /// <summary>Waits until the group has read a record that is sent from now on.</summary>
    public Task ProgressAsync()
    {
        long wanted = Volatile.Read(ref _next) + (5 * PerTransaction);
        return UntilAsync(() => _consumed.Any(one => one > wanted), "the group to get new records");
    }

    public Task StopAsync()
    {
        _isStopping = true;
        return Task.WhenAll(_running);
    }

    /// <summary>Stops, and checks that the topic and the group have all committed records and no others.</summary>
    public async Task<string> CountAsync(string bootstrap)
    {
        await ProgressAsync();
        long[] due = [.. _committed];
        await UntilAsync(() => _consumed.ToHashSet().IsSupersetOf(due), "the group to get each committed record");
        await StopAsync();
        Assert.Empty(_consumed.Except(_committed));

        using IConsumer<long, long> audit = Subscribe(bootstrap, $"audit-{Guid.NewGuid()}");
        List<long> stored = [];
        while (audit.Consume(stored.Count < _committed.Count ? Wait.Timeout : TimeSpan.FromSeconds(1)) is { } record)
        {
            stored.Add(record.Message.Value);
        }

        Assert.Equal(_committed.OrderBy(KeyOf), stored.OrderBy(KeyOf));
        return $"{stored.Count} of {_committed.Count} records, once and in order; {_next - stored.Count} aborted ones "
            + $"are hidden; the group repeated {Repeats}";
    }

    public void Dispose() => _isStopping = true;

    private static long KeyOf(long value) => value % PerTransaction;

    private static Task OnThread(Action work) => Task.Factory.StartNew(work, TaskCreationOptions.LongRunning);

    private static IConsumer<long, long> Subscribe(string bootstrap, string group)
    {
        IConsumer<long, long> consumer = new ConsumerBuilder<long, long>(new ConsumerConfig
        {
            BootstrapServers = bootstrap,
            GroupId = group,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            IsolationLevel = IsolationLevel.ReadCommitted,
            CheckCrcs = true,
            ReconnectBackoffMaxMs = 1000,

            // Otherwise Close commits the offset of a fetched transaction marker, past records that were not read.
            EnableAutoOffsetStore = false,
        }).SetLogHandler((_, _) => { }).Build();
        consumer.Subscribe(Topic);
        return consumer;
    }

    private Task UntilAsync(Func<bool> condition, string wanted) => Wait.UntilAsync(
        async () =>
        {
            // A client that has ended throws its error here.
            await await Task.WhenAny([.. _running, Task.Delay(200)]);
            return condition();
        },
        () => $"{_committed.Count} committed, {_consumed.Count} consumed; the first unread are "
            + string.Join(", ", _committed.Except(_consumed).Take(PerTransaction)),
        wanted);

    private void Produce(string bootstrap)
    {
        using IProducer<long, long> producer = new ProducerBuilder<long, long>(new ProducerConfig
        {
            BootstrapServers = bootstrap,
            TransactionalId = "shop",
            TransactionTimeoutMs = 300_000,
            ReconnectBackoffMaxMs = 1000,
        }).SetLogHandler((_, _) => { }).Build();
        producer.InitTransactions(Wait.Timeout);
        for (int round = 1; !_isStopping; round++)
        {
            producer.BeginTransaction();
            List<long> values = [.. Enumerable.Range(0, PerTransaction).Select(_ => Interlocked.Increment(ref _next))];
            values.ForEach(value => producer.Produce(Topic, new() { Key = KeyOf(value), Value = value }));
            producer.Flush();

            // So that most restarts meet an open transaction.
            Thread.Sleep(200);
            if (round % 4 == 0)
            {
                producer.AbortTransaction();
            }
            else
            {
                producer.CommitTransaction();
                values.ForEach(_committed.Enqueue);
            }
        }
    }

    private void Consume(string bootstrap)
    {
        using IConsumer<long, long> consumer = Subscribe(bootstrap, "billing");
        while (!_isStopping)
        {
            if (consumer.Consume(100) is { } record)
            {
                _consumed.Enqueue(record.Message.Value);
                consumer.StoreOffset(record);
            }
        }

        consumer.Close();
    }
}
