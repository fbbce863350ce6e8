using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.EntityFrameworkCore;
using KRaftSharp.Client.Hosting;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Client;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace KRaftSharp.Tests.Integration.Databases;

/// <summary>The relay keeps each row and the order of each key, through takeovers, outages and refusals.</summary>
public abstract class OutboxRelayTests(DatabaseFixture? server) : Shop(server)
{
    // Only the query that reads the rows of a round has these words.
    private const string RoundQuery = "NOT EXISTS";

    private static readonly string Large = new('a', 5000);

    [Fact]
    public async Task Backlog_OfTwoInstances_IsSentInOrderAndInFewRounds()
    {
        Options = Options with { MaxBatchSize = 100 };
        IHost[] hosts = [Build(), Build()];
        string[] saves =
            [.. Enumerable.Range(0, 300).Select(i => $"a{i}").Chunk(50).Select(it => string.Join(' ', it))];
        int rounds = 0;
        HooksOf(hosts[0]).Before = sql => Interlocked.Add(ref rounds, sql.Contains("DELETE") ? 1 : 0);
        foreach ((int index, string words) in saves.Index())
        {
            await SaveAsync(hosts[index % 2], words);
        }

        await hosts[0].StartAsync();

        await AssertSentAsync(string.Join(' ', saves));
        Assert.InRange(rounds, 3, 4);
    }

    [Theory]
    [InlineData(5, 7, 1)] // below the first range, and in it
    [InlineData(5, 11, 2)] // below the current round, and in the one that is read ahead
    [InlineData(6, 11, 2)] // in a gap of the current round
    public async Task Backlog_TransactionCommitsBeforeARangeIsRead_KeepsItsOrder(int firstId, int lastId, int range)
    {
        // Each round has four rows. The first one takes the general query, and the later ones take ranges.
        Options = Options with { MaxBatchSize = 4 };
        IHost host = Build();
        int[] late = [firstId, lastId];
        await InsertAsync([.. Enumerable.Range(1, 24).Except(late)], "a");
        int ranges = 0;
        HooksOf(host).Before = sql =>
        {
            if (sql.Contains("\"Value\"") && !sql.Contains(RoundQuery) && ++ranges == range)
            {
                InsertAsync(late, "b").GetAwaiter().GetResult();
            }
        };

        await host.StartAsync();

        IReadOnlyList<TestRecord> sent = await Orders.WaitForAsync(24);
        Assert.Equal(late.Select(id => $"{id}"), sent.Where(it => it.Key == "b").Select(it => it.Value));

        Task<int> InsertAsync(int[] ids, string key) => QueryAsync(db =>
        {
            db.AddRange(ids.Select(id => new KafkaOutboxRow
            {
                Id = id,
                EventId = Guid.NewGuid(),
                Topic = "orders",
                Key = Encoding.UTF8.GetBytes(key),
                Value = Encoding.UTF8.GetBytes($"{id}"),
                TimestampMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(),
            }));
            return db.SaveChangesAsync();
        });
    }

    [Fact]
    public async Task Lease_HolderStops_PassesOnWithoutExpiring()
    {
        Options = Options with { LeaseDuration = TimeSpan.FromHours(1) };
        IHost first = await StartAsync();
        IHost second = Build(it => it.AddSingleton<TimeProvider>(new ShiftedClock { Shift = TimeSpan.FromDays(1) }));
        await SaveAsync(Build(), "a1");
        await AssertSentAsync("a1");
        RelayLease rival = new(new(typeof(ShopDb), second.Services), Options.LeaseDuration);
        Assert.False(await rival.TryAcquireAsync(default));

        await first.StopAsync();
        await SaveAsync(first, "a2");
        await second.StartAsync();

        await AssertSentAsync("a1 a2");
    }

    [Fact]
    public async Task Relay_FrozenWithRowsThatItHasRead_IsReplacedAndFenced()
    {
        // The first relay never renews its lease, so only Kafka can tell it that it has been replaced.
        Options = Options with { LeaseDuration = TimeSpan.FromHours(1) };
        IHost frozen = await StartAsync();
        await SaveAsync(frozen, "a1");
        await AssertSentAsync("a1");
        SemaphoreSlim hasRead = new(0), thaw = new(0);
        HooksOf(frozen).AfterRows = async sql =>
        {
            if (sql.Contains(RoundQuery))
            {
                hasRead.Release();
                await thaw.WaitAsync(Wait.Timeout);
            }
        };
        await SaveAsync(frozen, "a2");
        Assert.True(await hasRead.WaitAsync(Wait.Timeout));
        Options = Options with { LeaseDuration = TimeSpan.FromMilliseconds(300) };
        IHost successor = await StartAsync();
        await SaveAsync(successor, "a3");
        await AssertSentAsync("a1 a2 a3");

        Task roundEnd = HooksOf(frozen).NextAsync("UPDATE", "DELETE");
        thaw.Release();
        await roundEnd;
        await SaveAsync(frozen, "a4");

        await AssertSentAsync("a1 a2 a3 a4");
        await WorkerHost.UntilHealthAsync(frozen, HealthStatus.Healthy);
    }

    [Fact]
    public async Task Kafka_IsDown_HostStartsAndSavesAndSendsLater()
    {
        await Cluster.Nodes[0].StopAsync();
        IHost host = await StartAsync();
        await SaveAsync(host, "a1");
        await Cluster.Nodes[0].StartAsync();
        await AssertSentAsync("a1");

        await Cluster.Nodes[0].StopAsync();
        await SaveAsync(host, "a2 a3");
        await Cluster.Nodes[0].StartAsync();

        await AssertSentAsync("a1 a2 a3");
    }

    [Fact]
    public async Task Database_IsCreatedAfterTheStart_IsReportedAndThenUsed()
    {
        Options = Options with { LeaseDuration = TimeSpan.FromMilliseconds(500) };
        await DeleteDatabaseAsync();
        IHost host = await StartAsync();
        await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "the outbox of ShopDb cannot use its lease");

        await QueryAsync(db => db.Database.EnsureCreatedAsync());
        await SaveAsync(host, "a1");

        await AssertSentAsync("a1");
    }

    [Fact]
    public async Task Row_TooLargeForTheClient_HoldsItsKeyAndIsReportedUntilItIsRemoved()
    {
        ConcurrentDictionary<(string Name, double Value), Meter> gauges = [];
        using MeterListener listener = Listen(gauges);
        Settings.Add("Kafka:Producer:MaxRequestSize=2000");
        ShiftedClock clock = new();
        IHost host = await StartAsync(services => services.AddSingleton<TimeProvider>(clock));

        await SaveAsync(host, $"a1 {Large} b1 a2 b2");
        await AssertSentAsync("a1 b1 b2", rowsLeft: 2);
        clock.Shift = TimeSpan.FromSeconds(777);
        await SaveAsync(host, "a3 b3");

        await AssertSentAsync("a1 b1 b2 b3", rowsLeft: 3);
        await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "Kafka refuses row 2 for topic orders");
        await Wait.UntilAsync(() =>
        {
            listener.RecordObservableInstruments();
            return gauges.TryGetValue(("kafka.outbox.age", 777), out Meter? own)
                && gauges.GetValueOrDefault(("kafka.outbox.backlog", 3)) == own;
        });
        await QueryAsync(db => db.Set<KafkaOutboxRow>().Where(row => row.Id == 2).ExecuteDeleteAsync());
        await AssertSentAsync("a1 b1 b2 b3 a2 a3");
        await WorkerHost.UntilHealthAsync(host, HealthStatus.Healthy);
    }

    [Fact]
    public async Task Row_TooLargeForItsTopic_HoldsItsKeyUntilTheLimitIsRaised()
    {
        await Cluster.CreateTopicAsync("small", 1, new Dictionary<string, string> { ["max.message.bytes"] = "2000" });
        IHost host = await StartAsync(services => services.AddTopicProducer<string, string>("small"));
        await SaveAsync(host, $"a1 {Large} b1 a2", "small");
        await SaveAsync(host, "a9", "orders");
        await AssertSentAsync("a1 b1", rowsLeft: 2, "small");
        await AssertSentAsync("a9", rowsLeft: 2);

        await using KafkaAdmin admin = Cluster.CreateAdmin();
        await admin.Configs.AlterAsync(ConfigResource.Topic("small"), [ConfigChange.Delete("max.message.bytes")]);

        await AssertSentAsync($"a1 b1 {Large} a2", topic: "small");
    }

    [Fact]
    public async Task Row_WithoutAKeyForACompactedTopic_IsKeptUntilItIsCorrected()
    {
        await Cluster.CreateTopicAsync("state", 1, new Dictionary<string, string> { ["cleanup.policy"] = "compact" });
        var (db, outbox) = Open<string>(await StartAsync(it => it.AddTopicProducer<string, string>("state")), "state");
        outbox.Add(null, "keyless");
        outbox.Add("b", "b1");
        await db.SaveChangesAsync();
        await AssertSentAsync("b1", rowsLeft: 1, "state");

        byte[] key = [1];
        await db.Set<KafkaOutboxRow>().IgnoreQueryFilters()
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.Key, key));

        await AssertSentAsync("b1 keyless", topic: "state");
    }

    [Fact]
    public async Task Topic_IsMissing_HoldsOnlyItsRowsUntilItIsCreated()
    {
        IHost host = await StartAsync(services => services.AddTopicProducer<string, string>("returns"));
        await SaveAsync(host, "a1 a2", "returns");
        await SaveAsync(host, "a3", "orders");

        await AssertSentAsync("a3", rowsLeft: 2);
        await WorkerHost.UntilHealthAsync(host, HealthStatus.Degraded, "topic returns");
        await Cluster.CreateTopicAsync("returns");
        await AssertSentAsync("a1 a2", topic: "returns");
    }

    [Theory]
    [InlineData(RefusalCause.NotAuthorized)]
    [InlineData(RefusalCause.Policy)]
    public async Task Topic_RefusesAllWrites_HoldsOnlyItsRows(RefusalCause cause)
    {
        await Cluster.CreateTopicAsync("returns");
        IHost host = await StartAsync(services => services.AddTopicProducer<string, string>("returns"));
        using (Cluster.Faults.RefuseWrites("returns", cause: cause))
        {
            await SaveAsync(host, "a1 a2", "returns");
            await SaveAsync(host, "a3", "orders");
            await AssertSentAsync("a3", rowsLeft: 2);
        }

        await AssertSentAsync("a1 a2", topic: "returns");
    }

    [Theory]
    [InlineData("DELETE")]
    [InlineData("\"Error\" =")]
    public async Task Row_GetsAnotherEventDuringItsRound_IsNeitherDeletedNorRefused(string statement)
    {
        // After a failover to a replica that lags, the new primary gives the same numbers to new events.
        Settings.Add("Kafka:Producer:MaxRequestSize=2000");
        Options = Options with { RetryInterval = TimeSpan.FromHours(1) };
        IHost host = Build();
        await SaveAsync(host, statement == "DELETE" ? "old" : Large);
        (Guid id, byte[] value, int hits) = (Guid.NewGuid(), "new"u8.ToArray(), 0);
        HooksOf(host).Before = sql => _ = sql.Contains(statement) && ++hits == 1
            ? QueryAsync(db => db.Set<KafkaOutboxRow>().ExecuteUpdateAsync(
                set => set.SetProperty(row => row.EventId, id).SetProperty(row => row.Value, value))).Result
            : 0;

        await host.StartAsync();

        await AssertSentAsync(statement == "DELETE" ? "old new" : "new");
    }

    [Fact]
    public async Task Job_SavesAndStopsAtOnce_SendsItsEventsWithoutAWarning()
    {
        IHost[] jobs = [await StartAsync(), Build()];
        await SaveAsync(jobs[0], "a1");
        await jobs[0].StopAsync();
        Assert.Empty(await RowsAsync());

        await SaveAsync(jobs[1], "a2");
        await jobs[1].StartAsync();
        await jobs[1].StopAsync();

        await AssertSentAsync("a1 a2");
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task Lease_CreatedByAnotherInstanceAtTheSameMoment_LogsNoError()
    {
        IHost[] hosts = [Build(), Build()];
        RelayLease[] leases =
            [.. hosts.Select(host => new RelayLease(new(typeof(ShopDb), host.Services), Options.LeaseDuration))];
        HooksOf(hosts[0]).Before = sql => _ = sql.Contains("INSERT") && leases[1].TryAcquireAsync(default).Result;

        Assert.False(await leases[0].TryAcquireAsync(default));

        Assert.True(leases[1].IsHeld);
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task Row_IsRefusedAndFillsARound_DoesNotShrinkTheRoundsOfTheOthers()
    {
        Options = Options with { RetryInterval = TimeSpan.FromHours(1) };
        IHost host = Build();
        string words = string.Join(' ', Enumerable.Range(0, 200).Select(i => $"b{i}"));
        await SaveAsync(host, $"{new string('a', 3 << 20)} {words}");
        int rounds = 0;
        HooksOf(host).Before = sql => Interlocked.Add(ref rounds, sql.Contains("DELETE") ? 1 : 0);

        await host.StartAsync();

        await AssertSentAsync(words, rowsLeft: 1);
        Assert.InRange(rounds, 1, 4);
    }

    [Fact]
    public async Task Rows_ManyAreRefused_AreLoggedOnce()
    {
        Settings.Add("Kafka:Producer:MaxRequestSize=2000");
        IHost host = await StartAsync();

        await SaveAsync(host, $"b{Large} c{Large} d{Large} a1");

        await AssertSentAsync("a1", rowsLeft: 3);
        Assert.Contains("Kafka refuses row 1", Assert.Single(Warnings));
    }

    private static MeterListener Listen(ConcurrentDictionary<(string Name, double Value), Meter> gauges)
    {
        MeterListener listener = new()
        {
            InstrumentPublished = (gauge, self) =>
            {
                if (gauge.Name.StartsWith("kafka.outbox.", StringComparison.Ordinal))
                {
                    self.EnableMeasurementEvents(gauge);
                }
            },
        };
        listener.SetMeasurementEventCallback<long>((gauge, value, _, _) => gauges[(gauge.Name, value)] = gauge.Meter);
        listener.SetMeasurementEventCallback<double>((gauge, value, _, _) => gauges[(gauge.Name, value)] = gauge.Meter);
        listener.Start();
        return listener;
    }

    public sealed class OnSqlite() : OutboxRelayTests(null);

    /// <summary>The cases that need several transactions at a time, which SQLite does not have.</summary>
    public abstract class OnServer(DatabaseFixture server) : OutboxRelayTests(server)
    {
        [Fact]
        public async Task Transaction_StaysOpenWithAnEvent_HoldsBackNoOtherEvent()
        {
            IHost host = Build();
            await SaveAsync(host, "a1 a2");
            var (db, outbox) = Open(host);
            await using IDbContextTransaction import = await db.Database.BeginTransactionAsync();
            outbox.Add("b", "late");
            await db.SaveChangesAsync();
            await host.StartAsync();
            await AssertSentAsync("a1 a2");
            await SaveAsync(host, "a3 a4 a5");
            await AssertSentAsync("a1 a2 a3 a4 a5");

            await import.CommitAsync();

            await AssertSentAsync("a1 a2 a3 a4 a5 late");
        }

        [Fact]
        public async Task Row_CommitsWhileItsNeighboursAreSent_IsNeitherSkippedNorDeleted()
        {
            IHost host = Build();
            await SaveAsync(host, "a1");
            var (db, outbox) = Open(host);
            await using IDbContextTransaction late = await db.Database.BeginTransactionAsync();
            outbox.Add("b", "late");
            await db.SaveChangesAsync();
            await SaveAsync(host, "a2");
            HooksOf(host).Before = sql =>
            {
                if (sql.Contains("DELETE"))
                {
                    db.Database.CurrentTransaction?.Commit();
                }
            };

            await host.StartAsync();

            await AssertSentAsync("a1 a2 late");
        }
    }

    [Trait("Category", "Slow")]
    public sealed class OnPostgres(DatabaseFixture.Postgres server)
        : OnServer(server), IClassFixture<DatabaseFixture.Postgres>;

    [Trait("Category", "Slow")]
    public sealed class OnMariaDb(DatabaseFixture.MariaDb server)
        : OnServer(server), IClassFixture<DatabaseFixture.MariaDb>;
}
