using System.Text;
using KRaftSharp.Client.Producer;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Interop.Clients;
using KRaftSharp.Tests.Interop.Cluster;
using KRaftSharp.Tests.Interop.Groups;

namespace KRaftSharp.Tests.Interop;

/// <summary>A backup of Apache Kafka in S3, and its restore into KRaftSharp and into Kafka.</summary>
[Trait("Category", "Waiting")]
public sealed class BackupTests : IAsyncLifetime
{
    private const string Topic = "orders";
    private const int Partitions = 3;

    private readonly ApacheKafka _kafka = new();
    private readonly ThreeNodes _nodes = new();

    // The test starts the nodes, so that a skipped test starts none.
    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_kafka.DisposeAsync().AsTask(), _nodes.DisposeAsync().AsTask());

    [Fact]
    public async Task Backup_OfKafkaUnderLoad_LetsAJavaGroupContinueOnThreeNewNodes()
    {
        Require.All(Installed.Java, Installed.Kcat, StoreServer.MissingS3);
        await Task.WhenAll(_kafka.InitializeAsync().AsTask(), _nodes.InitializeAsync().AsTask());
        await using StoreServer s3 = await StoreServer.StartS3Async();
        string url = $"{s3.Url}/prod";
        await _kafka.ToolAsync("topics", "create", Topic, "--partitions", $"{Partitions}", "--timeout-ms", "60s");
        using CancellationTokenSource stop = new();
        Task load = LoadAsync(stop.Token);
        using MemberProcess before = await JavaMemberAsync(_kafka);
        await Wait.UntilAsync(() => before.Printed > 30 || load.IsCompleted, before.ToString);
        using (MemberProcess every = new(
            "dotnet", [BuiltTool.Assembly, "backup", "create", url, "--every", "300ms", "-b", _kafka.Bootstrap],
            s3.Variables))
        {
            await Wait.UntilAsync(
                async () => (await ToolAsync(s3, _kafka, "backup", "list", url)).Count(c => c == '\n') >= 3,
                every.ToString);
            await every.StopAsync();
            Assert.Equal(0, every.ExitCode);
        }

        await before.StopAsync();
        await ToolAsync(s3, _kafka, "backup", "create", url);
        await stop.CancelAsync();
        await load;
        string[] original = await ReadAsync(_kafka, Topic, "read_uncommitted");
        string[] copy = ["restore", url, "--rename", $"{Topic}=copy", "--execute"];
        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(() => ToolAsync(s3, _kafka, copy));
        Assert.Contains("add --new-offsets", refusal.Message);
        await ToolAsync(s3, _kafka, [.. copy, "--new-offsets"]);
        string[] renumbered = await ReadAsync(_kafka, "copy", "read_uncommitted");
        string unread = await _kafka.ToolAsync("consume", "copy", "--group", Topic, "--from-beginning", "--until-end");
        await _kafka.KillAsync();

        await ToolAsync(s3, _nodes, "backup", "verify", url);
        await ToolAsync(s3, _nodes, "restore", url, "--execute");

        string[] restored = await ReadAsync(_nodes, Topic, "read_uncommitted");
        string[] committed = await ReadAsync(_nodes, Topic, "read_committed");
        Assert.Empty(restored.Except(original));
        Assert.Equal(committed.Select(WithoutOffset), renumbered.Select(WithoutOffset));
        Assert.Equal(
            committed.Select(line => line.Split(' ')).Count(words => !before.Records.ContainsKey((words[0], words[1]))),
            unread.Count(letter => letter == '\n'));
        Assert.All(committed.GroupBy(line => line.Split(' ')[^1]), parts => Assert.Equal(Partitions, parts.Count()));
        Assert.DoesNotContain(committed, line => line.Contains("aborted", StringComparison.Ordinal));
        await _nodes.ProduceAsync(Topic, ["new\trecord"]);
        using MemberProcess after = await JavaMemberAsync(_nodes);
        await Wait.UntilAsync(() => before.Printed + after.Printed > restored.Length, after.ToString);
        await after.StopAsync();
        Assert.Empty(before.Records.Keys.Intersect(after.Records.Keys));
        Assert.Equal(restored.Length + 1, before.Printed + after.Printed);
    }

    private static string WithoutOffset(string line) => string.Join(' ', line.Split(' ').Where((_, i) => i != 1));

    private static Task<MemberProcess> JavaMemberAsync(LocalNodes cluster) =>
        MemberPrograms.StartAsync(GroupClient.Java, cluster.Bootstrap, Topic, "classic");

    private static Task<string> ToolAsync(StoreServer s3, LocalNodes cluster, params string[] arguments) =>
        Shell.RunAsync(
            "dotnet", [BuiltTool.Assembly, .. arguments, "-b", cluster.Bootstrap], null, TimeSpan.FromMinutes(3),
            s3.Variables);

    /// <summary>Returns partition, offset, timestamp and value of each record, by partition and offset.</summary>
    private static async Task<string[]> ReadAsync(LocalNodes cluster, string topic, string isolation)
    {
        string lines = await Shell.RunAsync("kcat", [
            "-C", "-q", "-e", "-b", cluster.Bootstrap, "-t", topic, "-X", $"isolation.level={isolation}",
            "-f", "%p %o %T %s\\n"]);
        return [.. lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).OrderBy(line => line[0])];
    }

    /// <summary>Writes transactions to all partitions, and aborts every fifth.</summary>
    private async Task LoadAsync(CancellationToken stop)
    {
        await using KafkaProducer producer =
            KafkaProducer.Create(new() { BootstrapServers = _kafka.Bootstrap, TransactionalId = "load" });
        await producer.InitTransactionsAsync(CancellationToken.None);
        for (int number = 1; !stop.IsCancellationRequested; number++)
        {
            bool isAborted = number % 5 == 0;
            byte[] value = Encoding.UTF8.GetBytes($"{(isAborted ? "aborted" : "order")}-{number}");
            producer.BeginTransaction();
            for (int partition = 0; partition < Partitions; partition++)
            {
                await producer.SendAsync(
                    new ProducerRecord { Topic = Topic, Partition = partition, Value = value }, CancellationToken.None);
            }

            await (isAborted
                ? producer.AbortTransactionAsync(CancellationToken.None)
                : producer.CommitTransactionAsync(CancellationToken.None));
        }
    }
}
