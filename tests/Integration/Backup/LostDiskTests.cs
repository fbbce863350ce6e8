using KRaftSharp.Tests.Integration.Hosting;
using KRaftSharp.Tests.Integration.Tool;

namespace KRaftSharp.Tests.Integration.Backup;

[Trait("Category", "Slow")]
public sealed class LostDiskTests
{
    [Fact]
    public async Task OnlyReplica_GetsANewDisk_IsNamedByTheHealthAndByEachBackupCommand()
    {
        await using FileCluster cluster = new(1);
        (FileNode node, string backup) = (cluster.Nodes[0], $"{cluster.Folder}/backup");
        node.Edit($"metadata.log.dir={node.Folder}/metadata");
        await cluster.FoundAsync();
        await cluster.UntilAsync("topics create orders --partitions 1");
        Assert.Equal(0, (await cluster.RunAsync("produce orders", "1\n2\n3\n")).Code);
        await cluster.SucceedAsync($"backup create {backup}");

        await cluster.KillAsync();
        Directory.Delete($"{node.Folder}/data", recursive: true);
        ToolRun format = await ToolCluster.RunLineAsync(
            $"storage format --config {node.ConfigFile} --cluster-id files --ignore-formatted --no-initial-controllers",
            "", "");
        Assert.True(format.Code == 0, format.Error);
        await cluster.StartAsync();
        await cluster.UntilAsync("cluster health", run => run.Output.Contains("replicas-lost"));
        await cluster.UntilAsync("events", run => run.Output.Contains("partition 0 can have lost all records"));
        await cluster.KillAsync();
        await cluster.StartAsync();
        await cluster.UntilAsync("cluster health", run => run.Output.Contains("replicas-lost"));
        Assert.Equal(0, (await cluster.RunAsync("produce orders", "a\nb\nc\nd\n")).Code);

        string warnings = await ExpectAsync(1, $"backup create {backup} --metrics-file {cluster.Folder}/metrics");
        Assert.Contains("Topic orders has only new disks", warnings);
        Assert.Matches(
            "(?s)lost_offsets\\S* 3\n.*incomplete_topics\\S* 1\n",
            await File.ReadAllTextAsync($"{cluster.Folder}/metrics"));
        await ExpectAsync(0, $"backup list {backup}");
        await ExpectAsync(0, $"backup list {backup} --topics orders");
        await ExpectAsync(0, $"backup prune {backup} --older-than 0s --execute");
        string refusal = await ExpectAsync(1, $"restore {backup} --rename orders=old --execute");
        string time = refusal.Split("--until ")[1].Split(',')[0];
        await cluster.SucceedAsync($"restore {backup} --rename orders=old --until {time} --execute");
        Assert.Equal("1\n2\n3\n", (await cluster.SucceedAsync("consume old --from-beginning --until-end")).Output);
        Assert.Equal(0, (await cluster.RunAsync($"backup create {backup} --accept-loss")).Code);

        async Task<string> ExpectAsync(int code, string line)
        {
            ToolRun run = await cluster.RunAsync(line);
            Assert.True(run.Code == code && run.Error.Contains("the offsets 0 to 2 of partition 0"), run.Error);
            return run.Error;
        }
    }
}
