using System.Globalization;
using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Client.Producer;
using KRaftSharp.Protocol;
using KRaftSharp.Protocol.Records;
using KRaftSharp.Testing;

namespace KRaftSharp.Tests.Integration.Disks;

/// <summary>A real disk fills up. Without a reserve, the node continues without its directory (KIP-112).</summary>
[Trait("Category", "Slow")]
public sealed class FullDiskTests
{
    private const string Topic = "filling";
    private const int ValueBytes = 20_000;

    [Fact]
    public async Task FullDiskWithoutAReserve_GoesOffline_LosesNothingAcknowledged_AndIsBackWithRoom()
    {
        Require.All(SmallDisk.Error);
        using SmallDisk disk = new(16);
        DirectoryInfo home = Directory.CreateTempSubdirectory("kraftsharp-home-");
        List<int> acknowledged = [];
        await using (TestServer server = await StartAsync(home, disk))
        {
            await using KafkaAdmin admin = KafkaAdmin.Create(OptionsFor(server));
            await admin.Topics.CreateAsync(new NewTopic(Topic) { Partitions = 1, ReplicationFactor = 1 });
            disk.Fill(freeBytes: 1 << 20);

            KafkaException error = await FillAsync(server, acknowledged);

            Assert.Contains(error.Code, new[]
            {
                ErrorCode.KafkaStorageError, ErrorCode.LeaderNotAvailable, ErrorCode.NotLeaderOrFollower,
                ErrorCode.RequestTimedOut,
            });
            Assert.NotEmpty(acknowledged);
            IReadOnlyList<LogDirDescription> directories = (await admin.Logs.DescribeDirsAsync([1]))[1].Value;
            Assert.Equal(
                ErrorCode.KafkaStorageError, directories.Single(each => each.Path == disk.Path).State.Error);
            Assert.True(directories.Single(each => each.Path == home.FullName).State.IsOk);

            // Once uncordoned (KIP-1066), the other directory takes new replicas.
            await admin.Configs.AlterAsync(ConfigResource.Broker(1), [ConfigChange.Set("cordoned.log.dirs", "")]);
            await UntilTakenAsync(admin, "elsewhere");
            await SendAsync(server, "elsewhere", 0);
        }

        disk.MakeRoom();
        await using (TestServer server = await StartAsync(home, disk))
        {
            Assert.Equal(acknowledged, (await ReadAsync(server, acknowledged.Count)).Take(acknowledged.Count));
            await SendAsync(server, Topic, acknowledged.Count);
        }

        home.Delete(recursive: true);
    }

    [Fact]
    public async Task Start_AnotherProgramFilledTheDisk_ServesReadsAndResumesWrites()
    {
        Require.All(SmallDisk.Error);
        using SmallDisk disk = new(64);
        await using (TestServer server = await TestServer.StartAsync(("log.dirs", disk.Path)))
        {
            await using KafkaAdmin admin = KafkaAdmin.Create(OptionsFor(server));
            await UntilTakenAsync(admin, Topic);
            await SendAsync(server, Topic, 0);
        }

        disk.Fill(freeBytes: 0);
        await using (TestServer server = await TestServer.StartAsync(("log.dirs", disk.Path)))
        {
            Assert.Equal([0], await ReadAsync(server, 1));

            // A start can do with the few blocks of the files that it deletes. New folders need the ballast.
            await using KafkaAdmin admin = KafkaAdmin.Create(OptionsFor(server));
            await admin.Topics.CreateAsync(new NewTopic("later") { Partitions = 16, ReplicationFactor = 1 });
            await Wait.UntilAsync(() => !File.Exists($"{disk.Path}/.ballast-7"));
            Assert.Contains("The disk of broker 1 is full", (await FillAsync(server, [])).Message);

            disk.MakeRoom();
            await Wait.UntilAsync(() => Task.FromResult(File.Exists($"{disk.Path}/.ballast-7")));
            await Wait.UntilAsync(async () => await Record.ExceptionAsync(() => SendAsync(server, Topic, 1)) is null);
        }
    }

    private static Task<TestServer> StartAsync(DirectoryInfo home, SmallDisk disk) => TestServer.StartAsync(
        ("log.dirs", $"{home.FullName},{disk.Path}"),
        ("cordoned.log.dirs", home.FullName),
        ("kraftsharp.disk.reserve.bytes", "0"),
        ("log.segment.bytes", "1048576"));

    private static ClientOptions OptionsFor(TestServer server) =>
        new() { BootstrapServers = $"127.0.0.1:{server.ClientPort}" };

    private static KafkaProducer ProducerFor(TestServer server) => KafkaProducer.Create(new ProducerOptions
    {
        BootstrapServers = $"127.0.0.1:{server.ClientPort}",
        Linger = TimeSpan.Zero,
        RequestTimeout = TimeSpan.FromSeconds(1),
        DeliveryTimeout = TimeSpan.FromSeconds(2),
        MaxBlock = TimeSpan.FromSeconds(2),
    });

    /// <summary>Produces until the disk is full, and returns the producer's error.</summary>
    private static async Task<KafkaException> FillAsync(TestServer server, List<int> acknowledged)
    {
        await using KafkaProducer producer = ProducerFor(server);
        for (int i = 0; ; i++)
        {
            Assert.True(i < 1000, "the disk does not fill up");
            try
            {
                await producer.SendAsync(RecordOf(Topic, i));
                acknowledged.Add(i);
            }
            catch (KafkaException error)
            {
                return error;
            }
        }
    }

    private static async Task SendAsync(TestServer server, string topic, int number)
    {
        await using KafkaProducer producer = ProducerFor(server);
        await producer.SendAsync(RecordOf(topic, number));
    }

    private static ProducerRecord RecordOf(string topic, int number) => new()
    {
        Topic = topic,
        Value = Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture).PadRight(ValueBytes)),
    };

    /// <summary>Retries topic creation, because the controller learns of the uncordon only with the next
    /// heartbeat.</summary>
    private static Task UntilTakenAsync(KafkaAdmin admin, string topic) => Wait.UntilAsync(async () =>
    {
        try
        {
            await admin.Topics.CreateAsync(new NewTopic(topic) { Partitions = 1, ReplicationFactor = 1 });
            return true;
        }
        catch (KafkaException error) when (error.Code == ErrorCode.InvalidReplicationFactor)
        {
            return false;
        }
    });

    private static async Task<List<int>> ReadAsync(TestServer server, int count)
    {
        await using KafkaConsumer consumer = KafkaConsumer.Create(new ConsumerOptions
        {
            BootstrapServers = $"127.0.0.1:{server.ClientPort}",
            OffsetReset = OffsetReset.Earliest,
        });
        consumer.Assign([new TopicPartition(Topic, 0)]);
        List<int> read = [];
        while (read.Count < count)
        {
            using FetchedRecords fetched = await consumer.PollAsync(TimeSpan.FromSeconds(20));
            Assert.NotEmpty(fetched.Partitions);
            foreach (RecordView record in fetched.Partitions[0])
            {
                read.Add(int.Parse(Encoding.UTF8.GetString(record.Value).TrimEnd(), CultureInfo.InvariantCulture));
            }
        }

        return read;
    }
}
