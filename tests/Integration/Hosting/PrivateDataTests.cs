using System.Runtime.Versioning;
using KRaftSharp.Server.Hosting;
using KRaftSharp.Testing;
using KRaftSharp.Tests.Integration.KafkaCommands;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Hosting;

/// <summary>Other users of a machine cannot read a node's files, and no command prints a secret unasked.</summary>
[Trait("Category", "Slow")]
public sealed class PrivateDataTests
{
    private const UnixFileMode Open = (UnixFileMode)0b111_101_101;

    [Fact]
    [SupportedOSPlatform("linux")]
    public async Task Start_FilesThatOthersCanRead_ClosesThemAndKeepsTheGroup()
    {
        Require.Linux("file modes");
        await using FileCluster cluster = new(1);
        FileNode node = cluster.Nodes[0];
        node.Variables = [];
        await cluster.FoundAsync();
        await node.KillAsync();
        string data = node.ReadConfig().MetadataDirectory;
        Assert.False(IsOpen(Directory.GetFiles($"{data}/__cluster_metadata-0", "*.log")[0]));
        string foreign = $"{data}/notes.txt";
        await File.WriteAllTextAsync(foreign, "");
        await File.WriteAllTextAsync($"{data}/cleaner-offset-checkpoint", "0\n0\n");
        string[] own =
        [
            $"{data}/__cluster_metadata-0", $"{data}/meta.properties", $"{data}/kraftsharp-metadata-flush-point",
            Directory.CreateDirectory($"{data}/metadata_before_recovery_1").FullName,
            $"{data}/cleaner-offset-checkpoint",
            Directory.CreateDirectory($"{data}/t-0.{new string('a', 32)}-stray").FullName,
        ];
        Array.ForEach([.. own, foreign, data], path => File.SetUnixFileMode(path, Open));

        await node.StartAsync();

        Assert.All(own, path => Assert.Equal(Open & ~FileRights.OfOthers, File.GetUnixFileMode(path)));
        Assert.True(IsOpen(foreign) && IsOpen(data));

        static bool IsOpen(string path) => (File.GetUnixFileMode(path) & FileRights.OfOthers) != 0;
    }

    [Fact]
    public async Task Commands_Password_ShowItOnlyOnRequest()
    {
        await using KafkaTestCluster cluster =
            await KafkaTestCluster.StartAsync(new TestClusterOptions { Storage = TestStorage.Disk });
        string[] alter =
        [
            "configs", "alter", "broker", "1", "--set", "listener.name.plaintext.ssl.key.password=sesame",
            "--set", "my.plugin.token=sesame", "--set", "log.cleaner.backoff.ms=12345",
        ];
        string data = cluster.Nodes[0].Node!.Config.MetadataDirectory;
        string segment = Directory.GetFiles($"{data}/__cluster_metadata-0", "*.log")[0];
        string dumpLog = $"kafka-dump-log --files '{segment}' --cluster-metadata-decoder";
        string dumpBytes = $"kafka-dump-log --files '{segment}' --print-data-log";

        string[] outputs =
        [
            await RunAsync([.. alter, "--dry-run", "--output", "json"]), await RunAsync(alter),
            await RunAsync(["dump", segment]), (await CommandCluster.RunAsync(dumpLog)).Output,
            (await CommandCluster.RunAsync(dumpBytes)).Output,
        ];

        Assert.All(outputs, output => Assert.DoesNotContain("sesame", output));
        Assert.All(outputs, output => Assert.Contains("12345", output));
        Assert.Contains("sesame", await RunAsync(["dump", segment, "--show-secrets"]));
        Assert.Contains("sesame", (await CommandCluster.RunAsync($"{dumpLog} --show-secrets")).Output);
        Assert.Contains("sesame", (await CommandCluster.RunAsync($"{dumpBytes} --show-secrets")).Output);

        async Task<string> RunAsync(string[] words)
        {
            string bootstrap = words[0] == "dump" ? "" : cluster.BootstrapServers;
            ToolRun result = await ToolCluster.RunAsync(words, bootstrap, "", null);
            return result.Output + result.Error;
        }
    }
}
