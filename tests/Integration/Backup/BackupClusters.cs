using System.Text;
using KRaftSharp.Client;
using KRaftSharp.Client.Admin;
using KRaftSharp.Client.Consumer;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Backup;

/// <summary>A cluster of three nodes to save, another to restore into, and a folder for backups.</summary>
public sealed class BackupClusters : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("kraftsharp-backup-");

    public KafkaTestCluster Source { get; private set; } = null!;

    public KafkaTestCluster Target { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        TestClusterOptions options = new() { Nodes = 3, SchemaRegistry = true };
        KafkaTestCluster[] both =
            await Task.WhenAll(KafkaTestCluster.StartAsync(options), KafkaTestCluster.StartAsync(options));
        (Source, Target) = (both[0], both[1]);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Source.DisposeAsync().AsTask(), Target.DisposeAsync().AsTask());
        _folder.Delete(recursive: true);
    }

    public string FolderOf(string name) => Path.Combine(_folder.FullName, name);

    /// <summary>Adds a point of the topics that begin with a name, to the backup of that name.</summary>
    public async Task<ToolRun> SaveAsync(string name) =>
        Succeeded(await RunAsync(Source, "backup", "create", FolderOf(name), "--topics", $"{name}.*"));

    public Task<ToolRun> RestoreAsync(string name, params string[] options) =>
        RunAsync(Target, ["restore", FolderOf(name), "--execute", .. options]);

    public static Task<ToolRun> RunAsync(KafkaTestCluster cluster, params string[] arguments) =>
        ToolCluster.RunAsync(arguments, cluster.BootstrapServers, "", terminalWidth: null);

    public static ToolRun Succeeded(ToolRun run)
    {
        Assert.True(run.Code == 0, run.Error);
        return run;
    }

    /// <summary>Returns all that a consumer sees of each record, by partition and offset.</summary>
    public static async Task<string[]> ReadAsync(
        KafkaTestCluster cluster, string topic, IsolationLevel isolation = IsolationLevel.ReadCommitted)
    {
        await using KafkaConsumer consumer = cluster.CreateConsumer(new() { IsolationLevel = isolation });
        await using KafkaAdmin admin = cluster.CreateAdmin();
        TopicPartition[] partitions =
            [.. (await consumer.TopicAsync(topic)).Partitions.Select(one => new TopicPartition(topic, one.Index))];
        var ends = await admin.Logs.ListOffsetsAsync(partitions, OffsetSpec.Latest);
        consumer.Assign(partitions);
        Array.ForEach(partitions, consumer.SeekToBeginning);
        List<ConsumerRecord> records = [];
        await Wait.UntilAsync(async () =>
        {
            using FetchedRecords fetched = await consumer.PollAsync(TimeSpan.FromMilliseconds(20));
            records.AddRange(fetched.ToRecords());
            return partitions.All(one => consumer.Position(one) >= ends[one].Value.Offset);
        });
        return
        [
            .. records.OrderBy(one => one.Partition).Select(one => $"{one.Partition}/{one.Offset} {one.TimestampMs} "
                + $"{Text(one.Key)}={Text(one.Value)}"
                + string.Concat(one.Headers.Select(header => $" {Text(header.Key)}:{Text(header.Value)}"))),
        ];
    }

    private static string Text(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } some ? Encoding.UTF8.GetString(some.Span) : "null";
}
